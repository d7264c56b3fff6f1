package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.worker.service.ProgramProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the last release has made with {@code features.model=davis} keeps its terms, although that setting is gone. */
@Tag("slow")
class DavisTermsTest extends CommandTest {
    private static final String TERMS = "non-commercial (CC BY-NC 4.0)";

    private String text(String file) throws IOException {
        return Files.readString(folder.resolve(file));
    }

    @Test
    void theTermsFollowTheLabelsIntoDatasetsAndModels() throws IOException, InterruptedException {
        succeed("generate", "--clips=2", "--frames=12", "--objects=1", "--size=216x120", "--out", path("clips"));
        String first = path("clips/frames/seed1-00000");
        String second = path("clips/frames/seed1-00001");

        List<String> withDavis = List.of("label", first, "--out", path("out"), "--set=features.model=davis");
        try (ProgramProcess release = ProgramProcess.released(folder, "release", Map.of(), withDavis)) {
            assertThat(release.waitFor(300)).as(release::err).isZero();
        }
        assertThat(run(withDavis.toArray(String[]::new))).isNotZero();
        assertThat(err.toString()).contains("features.model: davis has been removed", "remove the setting");

        succeed("label", second, "--out", path("out"), "--append");
        assertThat(err.toString() + out).contains(TERMS);
        assertThat(text("out/run.json")).contains(TERMS, "davis and flowcut");
        assertThat(text("out/report.html")).contains(TERMS);
        assertThat(json("out/annotations.json").at("/info/terms").asText()).contains(TERMS);

        succeed("export", path("out"), "--format=coco", "--out", path("coco.json"));
        assertThat(err.toString()).contains(TERMS);

        succeed("dataset", "assemble", path("out"), "--out", path("data"), "--set=assembly.valShare=0");
        assertThat(text("data/dataset.json")).contains(TERMS);
        assertThat(text("data/README.md")).contains(TERMS);

        succeed(
                "train",
                "--data",
                path("data"),
                "--out",
                path("training"),
                "--set=training.steps=1",
                "--set=training.batch=1");
        assertThat(text("training/model/model.json")).contains(TERMS);
        assertThat(text("training/model/MLmodel")).contains(TERMS);
        assertThat(OnnxSignature.read(folder.resolve("training/model/model.onnx"))
                        .orElseThrow()
                        .says("terms"))
                .contains(TERMS);
    }
}
