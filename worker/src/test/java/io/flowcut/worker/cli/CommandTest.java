package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.testing.TestData;
import io.flowcut.worker.FlowCut;
import io.flowcut.worker.service.Pipeline;
import io.flowcut.worker.service.StandardPipeline;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;

/** Tests that run commands of the program in this process, with a folder of their own and what was printed. */
abstract class CommandTest {
    final StringWriter out = new StringWriter();
    final StringWriter err = new StringWriter();
    Map<String, String> environment = Map.of();
    Pipeline pipeline = new StandardPipeline(Map.of());

    @TempDir
    Path folder;

    /** The exit code of a command line. */
    final int run(String... arguments) {
        Terminal terminal = new Terminal(new PrintWriter(out), new PrintWriter(err), false);
        return new FlowCut(terminal, environment, pipeline).run(arguments);
    }

    /** Runs a command line that must succeed. */
    final void succeed(String... arguments) {
        assertThat(run(arguments)).as("%s: %s", List.of(arguments), err).isZero();
    }

    /** Unpacks what a release wrote into the folder of the test. */
    final void unpackRelease(String commit) throws IOException {
        TestData.unpackRelease(commit, folder);
    }

    /** A JSON file in the folder of the test. */
    final JsonNode json(String name) throws IOException {
        return new ObjectMapper().readTree(folder.resolve(name).toFile());
    }

    /** The video, frame, class and mask of each object in train.json of a dataset, whichever segments have it. */
    final Set<List<JsonNode>> trainingObjects(String dataset) throws IOException {
        JsonNode train = json(dataset + "/train.json");
        Set<List<JsonNode>> objects = new HashSet<>();
        for (JsonNode object : train.get("annotations")) {
            JsonNode segment = train.get("videos").get(object.get("video_id").asInt() - 1);
            for (int side = 0; side < 2; side++) {
                objects.add(List.of(
                        segment.get("file_names").get(side),
                        segment.get("frames").get(side),
                        object.get("category_id"),
                        object.get("segmentations").get(side)));
            }
        }
        return objects;
    }

    /** A path in the folder of the test. */
    final String path(String name) {
        return folder.resolve(name).toString();
    }

    /** Writes labels as an indexed PNG. */
    final void write(String name, int width, int... labels) throws IOException {
        byte[] bytes = new byte[labels.length];
        for (int i = 0; i < labels.length; i++) {
            bytes[i] = (byte) labels[i];
        }
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, PalettePng.encode(new LabelMap(width, labels.length / width, bytes)));
    }
}
