package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.endtoend.HubModelsTest;
import io.flowcut.worker.output.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An output that a later release has written is refused, and stays as it is. */
@Tag("slow")
class NewerFormatTest extends CommandTest {
    private static final int NEWER = OutputFormat.CURRENT + 1;
    private static final String REFUSAL = "run.json: has format version " + NEWER;

    private Path labels;

    @BeforeEach
    void writeANewerOutput() throws IOException {
        unpackRelease("88d90d8d");
        labels = folder.resolve("labels");
        Files.writeString(folder.resolve("tracks.xml"), """
                <annotations><meta><task><name>a</name><size>30</size><labels><label><name>red</name></label></labels></task></meta>
                <track label="red"><box frame="0" xtl="1" ytl="1" xbr="9" ybr="9"/></track></annotations>""");
        // A later format need not have the fields that this one requires.
        ObjectNode summary = ((ObjectNode) json("labels/run.json")).put("formatVersion", NEWER);
        Files.write(labels.resolve(OutputNames.SUMMARY), Json.bytes(summary.without("digests")));
    }

    private Map<Path, String> contents() throws IOException {
        Map<Path, String> digests = new TreeMap<>();
        try (Stream<Path> all = Files.walk(labels)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                digests.put(file, Sha256.of(Files.readAllBytes(file)));
            }
        }
        return digests;
    }

    /** {@code @} stands for the folder of the test. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "label @videos/a.mp4 --out @labels",
                "label @videos/a.mp4 --out @labels --append",
                "remove a --from @labels",
                "import @tracks.xml --into @labels",
                "review @labels --out @new",
                "review @labels --serve --port 0",
                "export @labels --format coco --out @new.json",
                "export @labels/annotations.json --format table --out @new",
                "dataset assemble @labels --out @new",
                "evaluate davis --gt @labels/masks --pred @labels/masks",
                "evaluate ytvis --gt @labels/annotations.json --pred @labels/annotations.json",
                "evaluate tracks --gt @labels/masks/a --pred @labels/masks/a",
                "evaluate mot --gt @labels --pred @labels",
                "plan --frames 100 --measured @labels",
                "gc @labels --older-than 0"
            })
    void everyCommandRefusesItInOneLine(String line) throws IOException {
        assertRefused(line);
    }

    @Test
    void itIsRefusedAsPrompts(@TempDir Path models) throws IOException {
        HubModelsTest.add("facebook/sam2.1-hiera-tiny", models);
        assertRefused("label @videos/a.mp4 --prompts @labels --out @new --set models.cache=" + models);
    }

    private void assertRefused(String line) throws IOException {
        Map<Path, String> before = contents();

        int status = run(Stream.of(line.split(" "))
                .map(word -> word.startsWith("@") ? path(word.substring(1)) : word)
                .toArray(String[]::new));

        assertThat(status).as("%s", err).isOne();
        assertThat(err.toString().strip().lines())
                .last()
                .asString()
                .contains(REFUSAL)
                .endsWith("upgrade FlowCut");
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void itsInterruptedCommitIsLeftToTheReleaseThatBeganIt() throws IOException {
        Path staged =
                Files.createDirectories(labels.resolve(OutputNames.STAGING).resolve("x"));
        Files.move(labels.resolve(OutputNames.SUMMARY), staged.resolve(OutputNames.SUMMARY));
        Files.writeString(labels.resolve(OutputNames.PUBLISHING), """
                {"opened": "then", "lock": "", "commit": {"staging": "x", "masks": [], "outdatedMasks": [], "ownFiles": {}}}""");
        Map<Path, String> before = contents();

        try (Storage storage = new Storage(Output.store(FlowCutConfig.DEFAULT.storage(), labels.toString()))) {
            Output output = new Output(FlowCutConfig.DEFAULT, labels.toString(), storage);
            assertThatThrownBy(() -> output.write(Duration.ZERO)).hasMessageContaining(REFUSAL);
        }

        assertThat(contents()).isEqualTo(before);
    }
}
