package io.flowcut.activities.training.input;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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
}
