package io.flowcut.activities.models.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PythonSourceTest {
    @TempDir
    Path folder;

    private Path write(String name, String content) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return Files.writeString(folder.resolve(name), content);
    }

    private String digest(String name) {
        return PythonSource.at(folder.resolve(name)).orElseThrow().digest();
    }

    @Test
    void aFileHasItsOwnDigestAlsoAsTheOnlyFileOfAFolder() throws IOException {
        write("forklifts.py", "code");
        write("added/model.py", "code");

        assertThat(digest("forklifts.py")).isEqualTo(Sha256.of("code")).isEqualTo(digest("added"));
    }

    @Test
    void theDigestOfAFolderFollowsItsCodeAndWeightsButNoCachesOrHiddenFiles() throws IOException {
        write("m/model.py", "code");
        Files.createSymbolicLink(folder.resolve("m/best.pt"), write("elsewhere", "weights"));
        String first = digest("m");
        assertThat(first)
                .isEqualTo(Sha256.of(Sha256.of("weights") + "  best.pt\n" + Sha256.of("code") + "  model.py\n"));

        write("m/__pycache__/model.pyc", "cache");
        write("m/.git/HEAD", "main");
        assertThat(digest("m")).isEqualTo(first);

        write("elsewhere", "other weights");
        assertThat(digest("m")).isNotEqualTo(first);
    }

    @Test
    void aScriptBesideAnotherKindOfModelDoesNotMakeItOneInPython() throws IOException {
        write("m/model.py", "code");
        write("m/model.onnx", "graph");
        write("m/card.json", "{\"name\": \"m\", \"kind\": \"flow\", \"file\": \"model.onnx\"}");

        assertThat(PythonSource.at(folder.resolve("m"))).isEmpty();
    }
}
