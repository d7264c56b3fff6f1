package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.models.layers.OnnxSignature;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What comes from {@code features.model=davis} states its terms. */
@Tag("slow")
class DavisTermsTest extends CommandTest {
    private static final String TERMS = "non-commercial (CC BY-NC 4.0)";

    private String text(String file) throws IOException {
        return Files.readString(folder.resolve(file));
    }

    @Test
    void theTermsFollowTheLabelsIntoDatasetsAndModels() throws IOException {
        succeed("generate", "--clips=2", "--frames=12", "--objects=1", "--size=216x120", "--out", path("clips"));
        String first = path("clips/frames/seed1-00000");
        String second = path("clips/frames/seed1-00001");

        succeed("label", first, "--out", path("out"));
        assertThat(text("out/run.json") + text("out/annotations.json")).doesNotContain(TERMS, "flowcut-davis");

        succeed("label", second, "--out", path("out"), "--append", "--set=features.model=davis");
        assertThat(err.toString() + out).contains(TERMS);
        assertThat(text("out/run.json")).contains(TERMS, "flowcut-davis-objectness", "flowcut-davis-fusion");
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
