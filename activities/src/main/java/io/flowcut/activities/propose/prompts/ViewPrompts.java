package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.objects.ColourHistogram;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.KeyFrameSegmenter;
import io.flowcut.activities.segment.sam.Click;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/** The labels of a video in the frames and pixels of its view. */
final class ViewPrompts {
    /** Of a box in a frame that --fps leaves out, and of one that is carried. */
    static final double ROUGH_BOX = 0.75;

    private final VideoPrompts prompts;
    private final View view;
    /** The view at the size that is worked on. */
    final VideoInfo worked;

    /** For each frame of the view that has labels, the frame of the whole video that they are of. */
    private final NavigableMap<Integer, Integer> frames = new TreeMap<>();

    /**
     * An object in a frame, at the size that is worked on.
     *
     * @param object has an identity: the given one, or else one of this frame alone
     * @param points empty unless they are all that is known
     */
    record Prompt(FrameObject object, List<Click> points) {
        Identity identity() {
            return Objects.requireNonNull(object.identity());
        }

        boolean isVisible() {
            return object.mask().area() > 0;
        }
    }

    ViewPrompts(VideoPrompts prompts, View view, VideoInfo worked) {
        this.prompts = prompts;
        this.view = view;
        this.worked = worked;
        LabelledFrames labelled = view.labelled();
        for (int frame : prompts.frames().subSet(labelled.first(), labelled.end())) {
            int before = view.at(frame);
            boolean later = !labelled.contains(frame)
                    && before + 1 < view.frames()
                    && view.start(before + 1) - frame < frame - view.place(before);
            int own = later ? before + 1 : before;
            frames.merge(
                    own, frame, BinaryOperator.minBy(Comparator.comparingInt(one -> Math.abs(one - view.place(own)))));
        }
    }

    NavigableSet<Integer> frames() {
        return frames.navigableKeySet();
    }

    /** The frame of the whole video that a frame with labels shows. */
    int wholeFrame(int frame) {
        int whole = Objects.requireNonNull(frames.get(frame));
        return view.labelled().contains(whole) ? whole : view.place(frame);
    }

    boolean isComplete() {
        return prompts.isComplete();
    }

    /** The prompt of an object in a frame that has one. */
    static Prompt of(Identity identity, List<Prompt> frame) {
        return frame.stream()
                .filter(prompt -> prompt.identity().equals(identity))
                .findFirst()
                .orElseThrow();
    }

    /** An object that is not visible, or lies outside the region, has an empty mask. */
    List<Prompt> at(int frame) {
        Integer whole = frames.get(frame);
        List<Prompt> all = new ArrayList<>();
        // A label of a frame that --fps leaves out only tells roughly where the object is in this one.
        boolean own = whole != null && view.labelled().contains(whole);
        Box region = view.region();
        for (VideoPrompts.Given given : whole == null ? List.<VideoPrompts.Given>of() : prompts.at(whole)) {
            boolean exact = own && given.isMask();
            List<Click> points = new ArrayList<>();
            for (double[] some : given.points()) {
                for (int i = 0; i < some.length; i += 2) {
                    float x = (float) (some[i] - region.left()) / region.width();
                    float y = (float) (some[i + 1] - region.top()) / region.height();
                    if (x >= 0 && x <= 1 && y >= 0 && y <= 1) {
                        points.add(new Click(x, y, /* on= */ true));
                    }
                }
            }
            Rle mask = view.inView(given.pixels()).resized(worked.width(), worked.height());
            double score = exact ? 1 : own ? KeyFrameSegmenter.GIVEN_BOX : ROUGH_BOX;
            Identity identity =
                    given.id() > 0 ? Identity.given(given.id()) : new Identity(frame, all.size(), /* whole= */ true);
            FrameObject object =
                    new FrameObject(mask, !exact, score, ColourHistogram.NONE, identity, given.category(), null);
            all.add(new Prompt(object, points));
        }
        return all;
    }
}
