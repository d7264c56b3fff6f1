package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.models.hub.Snapshot;
import io.flowcut.activities.testing.ExportedModels;
import io.flowcut.activities.testing.Golden;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** DETR's published weights through transformers, against FlowCut's port. The benchmark street-python does the same on all four clips. */
@Tag("slow")
@Tag("extended")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PythonDetrTest {
    private static final String DETR = "facebook/detr-resnet-50";
    private static final String CLIP = "TUD-Stadtmitte";

    @TempDir
    Path folder;

    private Outputs.Run succeed(String... words) {
        Outputs.Run run = Outputs.run(List.of(words));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private void withModels(String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.add("--set=models.cache=" + folder.resolve("models"));
        arguments.add("--set=models.python=" + ExportedModels.makersPython());
        succeed(arguments.toArray(String[]::new));
    }

    private double hota(Path street, String detector) throws IOException {
        String out = folder.resolve("out").toString();
        String video = street.resolve("Videos/" + CLIP + ".mp4").toString();
        withModels("label", video, "--out", out, "--detector", detector, "--classes", "person");
        String truth = street.resolve("gt/" + CLIP + ".txt").toString();
        return succeed("evaluate", "mot", "--gt", truth, "--pred", out, "--json")
                .json()
                .get("HOTA")
                .asDouble();
    }

    @Test
    void atTheSameInputSizeBothHaveTheSameHota() throws IOException {
        Path street = Golden.shared().resolve("data/street");
        ExportedModels.makersPython();
        HubModelsTest.add(DETR, folder.resolve("models"));
        HubModelsTest.add("facebook/sam2.1-hiera-tiny", folder.resolve("models"));
        List<String> names = List.of("config.json", "preprocessor_config.json", "model.safetensors");
        Snapshot published =
                new HuggingFaceHub(HubOptions.of(System.getenv())).fetch(DETR, "main", names, Progress.NONE);
        Path checkpoint = Files.createDirectory(folder.resolve("detr-480"));
        for (String name : names) {
            Files.copy(published.file(name), checkpoint.resolve(name));
        }
        Path sizes = checkpoint.resolve("preprocessor_config.json");
        Files.writeString(sizes, Files.readString(sizes).replace("800", "480").replace("1333", "800"));
        withModels("models", "add", checkpoint.toString());

        double port = hota(street, "detr-resnet-50");

        assertThat(port).isGreaterThan(0.5);
        assertThat(hota(street, "detr-480")).isCloseTo(port, within(0.02));
    }
}
