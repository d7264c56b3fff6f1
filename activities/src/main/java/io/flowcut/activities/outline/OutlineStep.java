package io.flowcut.activities.outline;

import io.flowcut.activities.crf.CrfStep;
import io.flowcut.activities.mask.FrameMasks;
import io.flowcut.activities.mask.FrameMasksCodec;
import io.flowcut.activities.step.FrameStep;
import io.flowcut.activities.step.Lending;
import io.flowcut.activities.storage.StepKey;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Masks whose outlines a network draws, after a conditional random field drew them. Frames are worked on in groups, which begin
 * at the same frames whatever is computed together.
 */
public final class OutlineStep implements FrameStep<OutlineStep.Input> {
    /** To be raised whenever the same masks and frames give other outlines. */
    private static final int VERSION = 3;
    /** Frames that vote on each other's outlines. */
    private static final int GROUP = 8;

    private final FrameRange frames;
    private final CrfStep refining;
    private final Lending<Outliner> outliners;
    private final FrameMasksCodec codec = new FrameMasksCodec();
    private Optional<Group> group = Optional.empty();

    /** A frame, and the group that it is of. */
    public record Input(Group group, int place) {}

    /**
     * @param refining closed with this
     * @param outliners make outliners, which are used by one thread at a time and closed with this
     */
    public OutlineStep(FrameRange frames, CrfStep refining, Supplier<Outliner> outliners) {
        this.frames = frames;
        this.refining = refining;
        this.outliners = new Lending<>(outliners, Outliner::close);
    }

    /**
     * The key of the masks of a chunk.
     *
     * @param refined key of the masks that a conditional random field would draw
     * @param network identity of the network
     */
    public static StepKey key(StepKey refined, String network) {
        return StepKey.of("outline", VERSION).input(refined.hex()).input(network);
    }

    /** Frames in a row, computed when the first of them is asked for. */
    public final class Group {
        private final List<CrfStep.Input> inputs;
        private List<byte[]> records = List.of();

        private Group(List<CrfStep.Input> inputs) {
            this.inputs = inputs;
        }

        private synchronized byte[] record(int place) {
            if (records.isEmpty()) {
                List<FrameMasks> masks = inputs.stream().map(refining::refine).toList();
                records = outliners
                        .with(outliner -> outliner.process(
                                inputs.stream().map(CrfStep.Input::picture).toList(), masks))
                        .stream()
                        .map(codec::encode)
                        .toList();
            }
            return records.get(place);
        }
    }

    @Override
    public Input read(int frame) {
        int place = (frame - frames.first()) % GROUP;
        if (place == 0) {
            List<CrfStep.Input> inputs = new ArrayList<>(GROUP);
            for (int next = frame; next < Math.min(frames.end(), frame + GROUP); next++) {
                inputs.add(refining.read(next));
            }
            group = Optional.of(new Group(inputs));
        }
        return new Input(group.orElseThrow(), place);
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        return inputs.stream().map(input -> input.group().record(input.place())).toList();
    }

    @Override
    public int batch() {
        return GROUP;
    }

    @Override
    public long bytes() {
        return refining.bytes();
    }

    @Override
    public int place() {
        return refining.place();
    }

    @Override
    public void close() {
        outliners.close();
        refining.close();
    }
}
