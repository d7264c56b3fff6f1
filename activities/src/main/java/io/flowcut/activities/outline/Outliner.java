package io.flowcut.activities.outline;

import io.flowcut.activities.crf.ColourMeter;
import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.Way;
import io.flowcut.activities.inference.ModelRuntime;
import io.flowcut.activities.mask.FrameMask;
import io.flowcut.activities.mask.FrameMasks;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.video.RgbImage;
import io.flowcut.workflows.video.ModelUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Draws the outlines of objects by SAM 2.1, which is shown FlowCut's own masks. It looks at {@linkplain View views} of every
 * second frame, and the frames near each other {@linkplain Vote vote} on the outlines of all. Not thread-safe.
 */
public final class Outliner implements AutoCloseable {
    /** What a drawing counts in its own frame, in the next one, and in the one after that. */
    private static final float[] WEIGHTS = {1, 0.6f, 0.3f};
    /** Square of the distance in pixels of the flow by which it may fail to lead back. */
    private static final double FLOW_NOISE = 1;

    private final ModelRuntime.Model model;
    private final FlowEstimator flow;
    private final Drawing drawing;

    /** @param model closed with this, as is the estimator */
    public Outliner(ModelRuntime.Model model, FlowEstimator flow) {
        this.model = model;
        this.flow = flow;
        drawing = new Drawing(model);
    }

    /** What the outlines depend on beside frames and masks. */
    public String identity() {
        return model.identity() + "-" + flow.identity();
    }

    /** The network, as labels name it. */
    public ModelUse model() {
        return model.use();
    }

    /**
     * Draws the outlines.
     *
     * @param frames the pictures of frames in a row; empty where there is no mask
     * @param masks their masks, perhaps at another size
     * @return as many frames; each mask keeps its score
     */
    public List<FrameMasks> process(List<Optional<RgbImage>> frames, List<FrameMasks> masks) {
        List<FrameMasks> result = new ArrayList<>(masks);
        int first = 0;
        while (first < frames.size()) {
            List<Frame> row = new ArrayList<>();
            for (int t = first; t < frames.size() && frames.get(t).isPresent(); t++) {
                row.add(new Frame(frames.get(t).orElseThrow(), masks.get(t)));
            }
            draw(row);
            join(row);
            for (int t = 0; t < row.size(); t++) {
                FrameMasks given = masks.get(first + t);
                List<FrameMask> outlined = outlined(row, t).stream()
                        .map(mask -> mask.resized(given.width(), given.height()))
                        .toList();
                result.set(first + t, new FrameMasks(given.frame(), given.width(), given.height(), outlined));
            }
            // A frame without a picture ends a row.
            first += row.size() + 1;
        }
        return result;
    }

    /** A frame in work. */
    private static final class Frame {
        private final RgbImage picture;
        /** At the size of the picture, the best first. */
        private final List<FrameMask> masks;

        private final List<Drawn> drawings = new ArrayList<>();
        private Way toNext = Way.staying();
        private Way toLast = Way.staying();

        Frame(RgbImage picture, FrameMasks given) {
            this.picture = picture;
            masks = given.masks().stream()
                    .map(mask -> mask.resized(picture.width(), picture.height()))
                    .filter(mask -> mask.mask().area() > 0)
                    .sorted(Comparator.comparingDouble(FrameMask::score).reversed())
                    .toList();
        }

        List<Rle> pixels() {
            return masks.stream().map(FrameMask::mask).toList();
        }

        Way way(int step) {
            return step > 0 ? toNext : toLast;
        }
    }

    /** SAM sees the first view of every second frame. The two next ones take turns, which bounds the time of a crowded frame. */
    private void draw(List<Frame> row) {
        for (int t = 1 - row.size() % 2; t < row.size(); t += 2) {
            Frame frame = row.get(t);
            List<View> views = View.of(frame.pixels());
            for (int view : new int[] {0, 1 + t / 2 % 2}) {
                if (view < views.size()) {
                    frame.drawings.addAll(drawing.process(frame.picture, views.get(view)));
                }
            }
        }
    }

    private void join(List<Frame> row) {
        for (int t = 1; t < row.size(); t++) {
            FlowField forward = flow.estimate(row.get(t - 1).picture, row.get(t).picture);
            FlowField backward = flow.estimate(row.get(t).picture, row.get(t - 1).picture);
            row.get(t - 1).toNext = Way.of(forward, backward, FLOW_NOISE);
            row.get(t).toLast = Way.of(backward, forward, FLOW_NOISE);
        }
    }

    private static List<FrameMask> outlined(List<Frame> row, int t) {
        Frame frame = row.get(t);
        List<FrameMask> outlined = new ArrayList<>();
        List<Rle> voted = frame.masks.isEmpty() ? List.of() : vote(row, t);
        for (int i = 0; i < voted.size(); i++) {
            Rle mask = voted.get(i);
            if (mask.area() > 0) {
                outlined.add(new FrameMask(
                        mask, frame.masks.get(i).score(), ColourMeter.process(frame.picture, mask.decode())));
            }
        }
        return outlined;
    }

    private static List<Rle> vote(List<Frame> row, int t) {
        Vote vote = new Vote(row.get(t).pixels());
        for (int other = 0; other < row.size(); other++) {
            int distance = Math.abs(other - t);
            if (distance < WEIGHTS.length && !row.get(other).drawings.isEmpty()) {
                vote.add(row.get(other).drawings, way(row, t, other), WEIGHTS[distance]);
            }
        }
        return vote.finish();
    }

    private static Way way(List<Frame> row, int from, int to) {
        if (from == to) {
            return Way.staying();
        }
        int step = Integer.signum(to - from);
        Way first = row.get(from).way(step);
        return from + step == to ? first : first.then(way(row, from + step, to));
    }

    @Override
    public void close() {
        drawing.close();
        flow.close();
        model.close();
    }
}
