package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code flowcut train} from an earlier default model. */
@Tag("slow")
@Tag("extended")
class FineTuningTest extends CommandTest {

    private void train(String data, String output, String... settings) {
        List<String> arguments = new ArrayList<>(List.of(
                "train",
                "--data",
                path(data),
                "--out",
                path(output),
                "--set=training.steps=1",
                "--set=training.batch=1"));
        Stream.of(settings).forEach(setting -> arguments.add("--set=" + setting));
        succeed(arguments.toArray(String[]::new));
    }

    private String size(String file) throws IOException {
        JsonNode network = json(file).get("network");
        return network.get("width") + "x" + network.get("height");
    }

    @Test
    void itKeepsTheChosenInputSizeAndIsNotValidatedOnWhatAnyParentLearnedFrom() throws IOException {
        succeed("generate", "--clips", "2", "--frames", "2", "--size", "96x64", "--out", path("first"));
        succeed("generate", "--clips", "1", "--seed", "9", "--frames", "2", "--size", "96x64", "--out", path("other"));
        succeed("dataset", "assemble", path("first"), "--out", path("all"), "--set=assembly.valShare=0");
        succeed("dataset", "assemble", path("other"), "--out", path("next"));
        succeed("dataset", "assemble", path("first"), "--out", path("split"));

        train("all", "parent", "network.width=96", "network.height=64");
        assertThat(size("parent/model/model.json"))
                .as("enlarged for small objects")
                .isNotEqualTo("96x64");
        train("next", "child", "network.weights=" + path("parent/model"));
        assertThat(size("child/config.json")).isEqualTo("96x64");

        train("split", "grandchild", "network.weights=" + path("child/model"), "network.width=128");
        assertThat(size("grandchild/config.json")).isEqualTo("128x64");
        assertThat(json("grandchild/model/training-videos.json").get("sha256")).hasSize(3);
        assertThat(out + "" + err).contains("has learned from them: seed", "the model is not validated");
    }
}
