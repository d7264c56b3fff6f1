package io.flowcut.activities.segment;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** How the objects of a proposer get their final masks, at the size of the frame. Asking for keys loads no network. Thread-safe. */
public interface Segmenter {
    /**
     * What a proposer has stored of a video.
     *
     * @param objects the key of the objects of a chunk
     */
    record Proposals(VideoKeys keys, Function<FrameRange, StepKey> objects) {}

    /** Whether the cells of the proposer's masks are a few pixels wide, and not whole tokens. */
    default boolean getsFineMasks() {
        return true;
    }

    /** The SAM that it needs, by its name in the model cache. */
    default Optional<String> sam() {
        return Optional.empty();
    }

    default List<ModelUse> models() {
        return List.of();
    }

    /** The sections of the settings that it reads, as it gets them. */
    List<Record> settings();

    /** Whether the masks of each chunk are stored together, or else those of each {@linkplain VideoKeys#parts part}. These are its units. */
    default boolean storesChunks() {
        return true;
    }

    default List<FrameRange> units(VideoKeys keys) {
        return storesChunks() ? keys.chunks() : keys.parts();
    }

    /** The units that begin among some frames, and whose masks it has to make. */
    default List<FrameRange> units(VideoKeys keys, FrameRange frames) {
        return keys.chunksOf(frames).stream()
                .filter(chunk -> chunk.first() >= frames.first())
                .toList();
    }

    /** The key of the masks of a unit. */
    StepKey key(Proposals proposals, FrameRange unit);

    /** Makes the masks of a unit, unless they are stored. */
    StepStats run(Proposals proposals, FrameRange unit, Host host, StepProgress progress);
}
