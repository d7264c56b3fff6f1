package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.mlflow.Outbox;
import io.flowcut.mlflow.TrackingEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ablation and assembly through the command line, on one short generated clip. */
class AblateAndAssembleTest {
    @TempDir
    Path folder;

    @Test
    @Tag("slow")
    void settingsShareWhatTheyHaveInCommonAndTheirLabelsBecomeADataset() throws IOException {
        Path frames = Outputs.clip(folder.resolve("clip"), 6);
        Path masks = frames.resolveSibling("masks");
        Path out = folder.resolve("ablation");
        Outputs.Run run = Outputs.run(List.of(
                "ablate",
                frames.toString(),
                "--gt",
                masks.toString(),
                "--settings",
                "full,crf-off,background-off",
                "--out",
                out.toString(),
                "--set",
                "storage.scratch=" + folder.resolve("scratch"),
                "--set",
                "crf.iterations=2",
                "--json"));
        assertThat(run.exitCode()).as(run.err()).isZero();
        JsonNode settings = run.json().get("settings");
        assertThat(settings).hasSize(3);
        assertThat(settings.get(2).get("setting").asText()).isEqualTo("instances.without=background");
        assertThat(settings.get(2).get("reused").asLong()).isPositive();
        assertThat(settings.get(2).get("allTracksIou"))
                .isNotEqualTo(settings.get(0).get("allTracksIou"));
        JsonNode full = settings.get(0);
        assertThat(full.get("meanJ").asDouble()).isBetween(0.0, 1.0);
        assertThat(full.get("allTracksIou").asDouble()).isPositive();
        assertThat(full.get("reused").asLong()).isZero();
        // Without refinement only that and the matching are done again.
        assertThat(settings.get(1).get("computed").asLong()).isEqualTo(12);
        assertThat(settings.get(1).get("setting").asText()).isEqualTo("crf.enabled=false");
        assertThat(new Outbox(out.resolve("full").resolve(OutputNames.TRACKING)).runs())
                .hasSize(1);
        assemble(out);
    }

    private void assemble(Path out) throws IOException {
        Path dataset = folder.resolve("dataset");
        Outputs.Run run = Outputs.run(List.of(
                "dataset",
                "assemble",
                out.resolve("full").toString(),
                out.resolve("crf-off").toString(),
                "--out",
                dataset.toString(),
                "--set",
                "assembly.minScore=0",
                "--json"));
        assertThat(run.exitCode()).as(run.err()).isZero();
        JsonNode result = run.json();
        assertThat(result.at("/train/videos").asInt()).isEqualTo(1);
        assertThat(result.at("/train/segments").asInt()).isPositive();
        assertThat(result.at("/warnings/0").asText()).contains("only one video");
        JsonNode train =
                new ObjectMapper().readTree(dataset.resolve("train.json").toFile());
        assertThat(train.get("videos")).hasSize(result.at("/train/segments").asInt());
        Outbox outbox = new Outbox(dataset.resolve(OutputNames.TRACKING));
        assertThat(outbox.all(outbox.runs().get(0)))
                .map(Outbox.Entry::event)
                .anyMatch(event -> event instanceof TrackingEvent.DatasetLogged logged
                        && logged.digest().equals(result.get("digest").asText()));
    }

    @Test
    void mistakesAreNamed() {
        Outputs.Run unknown = Outputs.run(List.of(
                "ablate",
                "x",
                "--gt",
                folder.toString(),
                "--settings",
                "beta",
                "--out",
                folder.resolve("o").toString()));
        assertThat(unknown.exitCode()).isEqualTo(2);
        assertThat(unknown.err()).contains("beta", "full, crf-off, motion");
        Outputs.Run cuts = Outputs.run(List.of(
                "ablate",
                "x",
                "--gt",
                folder.toString(),
                "--settings",
                "tau-0.1",
                "--out",
                folder.resolve("o").toString()));
        assertThat(cuts.exitCode()).isEqualTo(2);
        assertThat(cuts.err()).contains("tau-0.1 is for cuts with a network, which features.model names");
        Outputs.Run nothing = Outputs.run(List.of(
                "ablate",
                "x",
                "--gt",
                folder.toString(),
                "--out",
                folder.resolve("o").toString()));
        assertThat(nothing.exitCode()).isEqualTo(1);
        assertThat(nothing.err()).contains("no PNG in it");
        Outputs.Run missing = Outputs.run(List.of(
                "dataset",
                "assemble",
                folder.resolve("gone").toString(),
                "--out",
                folder.resolve("d").toString()));
        assertThat(missing.exitCode()).isEqualTo(1);
        assertThat(missing.err()).contains("gone", "expected the output folder of flowcut label");
    }
}
