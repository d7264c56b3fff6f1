package io.flowcut.activities.models.python;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.testing.PythonModelFiles;
import io.flowcut.activities.testing.TestImages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModelRevisionsTest {
    private static final List<RgbImage> IMAGE = List.of(TestImages.moving(80, 50, 0, 0, 0));

    @TempDir
    Path folder;

    private Interpreter python;
    private ModelRevisions revisions;
    private PythonSource source;

    @BeforeEach
    void prepare() {
        python = new Interpreter(PythonModelFiles.python(), "cpu", 0, Duration.ofMinutes(1));
        revisions = new ModelRevisions(DiskFiles.FAST, Location.of(folder.resolve("store")));
        source = new PythonSource(folder.resolve("mine.py"));
    }

    /** Stores a sample of a model whose code sets SCORE, and may read from the folder HERE. */
    private void detectWith(String code) throws IOException {
        Files.writeString(
                source.path(),
                "import subprocess, sys\nHERE = '" + folder + "'\n" + code + "\ndef load(device, classes):\n"
                        + "    return lambda images: [dict(xyxy=[[1, 2, 30, 40]], confidence=[SCORE], class_id=[0])]");
        try (PythonDetector model = new PythonDetector(python, source, source.digest(), List.of("cat"))) {
            revisions.keepSample(model, "", IMAGE, model.detectAll(IMAGE));
        }
    }

    private String check() {
        return revisions.check(python, source, source.digest());
    }

    @Test
    void importedCodeGivesANewRevisionEvenIfTheStoredFrameShowsNoChange() throws IOException {
        Path helper = Files.writeString(folder.resolve("helper.py"), "SCORE = 0.9");
        detectWith("sys.path.append(HERE); from helper import SCORE; print(file=open(HERE + '/log', 'a+'))");
        assertThat(check()).isEmpty();

        Files.writeString(helper, "SCORE = 0.9; OTHER = 1");

        assertThat(check()).isNotEmpty().isEqualTo(check()).isEqualTo(revisions.current(source.digest()));
    }

    @Test
    void weightsThatPythonDoesNotOpenGiveANewRevisionUnlessOnlyTheLastDigitsDiffer() throws IOException {
        Path weights = Files.writeString(folder.resolve("weights"), "0.9");
        detectWith("SCORE = float(subprocess.check_output(['cat', HERE + '/weights']))");

        Files.writeString(weights, "0.901");
        assertThat(check()).isEmpty();

        Files.writeString(weights, "0.85");
        assertThat(check()).isNotEmpty();
    }
}
