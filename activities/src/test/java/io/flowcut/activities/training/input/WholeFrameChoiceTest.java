package io.flowcut.activities.training.input;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.WholeFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WholeFrameChoiceTest {
    @TempDir
    Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());

    @Test
    void theCompleteFrameComesFirstAndNegativesComeFromFramesWithoutLabels() throws IOException {
        RedBoxes boxes = RedBoxes.local(folder, storage, 6, 2).write(1);
        Rle deleted = Rle.ofBox(new Box(0, 0, 8, 8), RedBoxes.WIDTH, RedBoxes.HEIGHT);
        Path file = folder.resolve("dataset/videos.jsonl");
        ObjectNode video = (ObjectNode) Json.COMPACT.readTree(file.toFile());
        video.put("length", 9);
        video.set("complete", Json.COMPACT.valueToTree(List.of(new FrameRange(4, 5))));
        video.set("negatives", Json.COMPACT.valueToTree(List.of(new TrackMask(8, deleted, 1))));
        Files.writeString(file, video.toString());
        try (ClipSource clips = DatasetClips.open(boxes.uri(), Configs.scene(1, ""), storage, Runtimes.OBJECTNESS)) {
            List<WholeFrame> frames = clips.labelledFrames(3);
            assertThat(frames).extracting(WholeFrame::complete).containsExactly(true, false, false);
            assertThat(frames).extracting(frame -> frame.objects().size()).containsExactly(2, 0, 2);
            assertThat(frames.get(1).negatives()).containsExactly(deleted);
            assertThat(clips.unlabelledFrames(100)).hasSize(9);
        }
    }
}
