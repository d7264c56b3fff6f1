package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepeatedFramesTest {
    /** Which frame of a clip each frame shows: some once, some twice, and a pause longer than a chunk. */
    private static final int[] SHOWN = {0, 0, 1, 2, 2, 3, 3, 3, 3, 3, 3, 4, 5, 5};

    @TempDir
    Path folder;

    @Test
    @Tag("slow")
    void repeatsHaveTheMasksOfWhatTheyRepeatAndChangeNoOther() throws IOException {
        Path once = Outputs.clip(folder.resolve("clip"), 6);
        List<Path> images;
        try (Stream<Path> files = Files.list(once)) {
            images = files.sorted().toList();
        }
        Path repeated = Files.createDirectory(folder.resolve("repeated"));
        for (int frame = 0; frame < SHOWN.length; frame++) {
            Files.copy(images.get(SHOWN[frame]), repeated.resolve("%05d.jpg".formatted(frame)));
        }
        JsonNode plain = label(once, "plain");
        JsonNode labels = label(repeated, "out");

        assertThat(labels.get("annotations"))
                .hasSameSizeAs(plain.get("annotations"))
                .isNotEmpty();
        for (int track = 0; track < plain.get("annotations").size(); track++) {
            JsonNode expected = plain.get("annotations").get(track);
            JsonNode found = labels.get("annotations").get(track);
            assertThat(found.get("score")).isEqualTo(expected.get("score"));
            assertThat(found.get("segmentations")).hasSize(SHOWN.length);
            for (int frame = 0; frame < SHOWN.length; frame++) {
                assertThat(found.get("segmentations").get(frame))
                        .isEqualTo(expected.get("segmentations").get(SHOWN[frame]));
            }
        }
        assertThat(folder.resolve("out/masks/repeated")).isDirectoryContaining("glob:**/00013.png");
        assertThat(json("out/segments.json").get("videos"))
                .hasSameSizeAs(json("plain/segments.json").get("videos"));
    }

    private JsonNode label(Path frames, String out) throws IOException {
        Outputs.Run run = Outputs.label(frames, folder.resolve(out));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return json(out + "/annotations.json");
    }

    private JsonNode json(String file) throws IOException {
        return new ObjectMapper().readTree(folder.resolve(file).toFile());
    }
}
