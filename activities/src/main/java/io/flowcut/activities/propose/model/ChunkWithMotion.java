package io.flowcut.activities.propose.model;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.storage.Content;
import io.flowcut.activities.base.storage.RecordStore;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.shots.TokensStep;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.workflows.video.FrameRange;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * Stores the flow and the colours of a chunk together with its objects, in the place of the stages that would decode it again for them. The chunk counts as
 * stored only with all three.
 */
final class ChunkWithMotion implements RecordStore, StagedPrediction.MotionListener {
    private final RecordStore store;
    private final String flowKey;
    private final String coloursKey;
    private final Map<Integer, byte[]> flows = new ConcurrentSkipListMap<>();
    private final Map<Integer, byte[]> colours = new ConcurrentSkipListMap<>();

    ChunkWithMotion(RecordStore store, VideoKeys keys, FrameRange chunk) {
        this.store = store;
        flowKey = keys.coarseFlow(chunk).hex();
        coloursKey = keys.tokens(chunk).hex();
    }

    @Override
    public void accept(int frame, RgbImage reduced, Optional<FlowField> forward) {
        flows.put(frame, CoarseFlow.encode(new FlowPair(forward, Optional.empty())));
        colours.put(frame, TokensStep.coloursOf(reduced).encode());
    }

    @Override
    public boolean has(String key) {
        return Stream.of(key, flowKey, coloursKey).allMatch(store::has);
    }

    @Override
    public void write(String key, Content objects) {
        store.write(key, objects);
        Records.write(store, flowKey, flows.values());
        Records.write(store, coloursKey, colours.values());
    }

    @Override
    public Optional<InputStream> open(String key) {
        return store.open(key);
    }

    @Override
    public void remove(String key) {
        store.remove(key);
    }
}
