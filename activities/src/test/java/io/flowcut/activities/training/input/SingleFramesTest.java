package io.flowcut.activities.training.input;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SingleFramesTest {
    @Test
    void aFrameHasTheObjectsOfAllItsSegments(@TempDir Path folder) throws IOException {
        Storage storage = new LocalStorage(new MemoryStore());
        RedBoxes boxes = RedBoxes.local(folder, storage, 3, 2).write(1);
        Path file = folder.resolve("dataset/train.json");
        ObjectNode train = (ObjectNode) Json.COMPACT.readTree(file.toFile());
        // The first segment loses the blue box, and the second one the red box.
        train.withArray("annotations").remove(1);
        train.withArray("annotations").remove(1);
        Json.COMPACT.writeValue(file.toFile(), train);
        try (AssembledDataset dataset = AssembledDataset.open(boxes.uri(), storage)) {
            List<Example> frames = dataset.train().singleFrames();
            assertThat(IntStream.range(0, frames.size())
                            .map(i -> frames.get(i).objects().size()))
                    .containsExactly(1, 2, 1);
        }
    }

    @Test
    void objectsOfOneSegmentStayApartHoweverMuchTheyOverlap(@TempDir Path folder) throws IOException {
        Storage storage = new LocalStorage(new MemoryStore());
        RedBoxes boxes = RedBoxes.local(folder, storage, 3, 2).write(1);
        Path file = folder.resolve("dataset/train.json");
        ObjectNode train = (ObjectNode) Json.COMPACT.readTree(file.toFile());
        // The second object of the first segment gets the masks that the red box has a frame later.
        ((ObjectNode) train.at("/annotations/1")).set("segmentations", train.at("/annotations/2/segmentations"));
        Json.COMPACT.writeValue(file.toFile(), train);
        try (AssembledDataset dataset = AssembledDataset.open(boxes.uri(), storage)) {
            assertThat(dataset.train().singleFrames().get(0).objects()).hasSize(2);
        }
    }

    @Test
    void theFramesOfAnAnnotatedDatasetAreCompleteExceptInTheFirstRecipe(@TempDir Path folder) throws IOException {
        Storage storage = new LocalStorage(new MemoryStore());
        RedBoxes boxes = RedBoxes.local(folder, storage, 3, 2).write(1);
        File description = folder.resolve("dataset/videos.jsonl").toFile();
        Json.COMPACT.writeValue(description, ((ObjectNode) Json.COMPACT.readTree(description)).put("annotated", true));
        TrainingConfig usual = Configs.dinov2(RedBoxes.HEIGHT, RedBoxes.WIDTH, 1);

        for (int recipe : List.of(0, 1)) {
            TrainingConfig config =
                    Settings.with(usual, Map.of("loop", Settings.with(usual.loop(), Map.of("recipe", recipe))));
            try (ClipSource clips = DatasetClips.open(boxes.uri(), config, storage, Runtimes.OBJECTNESS)) {
                assertThat(clips.clip(0).complete()).isEqualTo(recipe == 1);
            }
        }
    }
}
