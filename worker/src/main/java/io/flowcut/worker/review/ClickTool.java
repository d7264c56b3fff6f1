package io.flowcut.worker.review;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.segment.sam.Click;
import io.flowcut.activities.segment.sam.ClickTracker;
import io.flowcut.activities.segment.sam.SoftMask;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.VideoInfo;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Answers clicks and boxes with SAM's masks, and applies strokes to masks. Nothing is saved here. Thread-safe: SAM answers one request at a time. */
final class ClickTool implements AutoCloseable {
    /** A first click that is further from a mask than this share of its size is on another object. */
    private static final double NEAR = 0.25;

    private final SamSessions sessions;
    private final Cache<String, Answer> answers =
            Caffeine.newBuilder().expireAfterAccess(Duration.ofHours(12)).build();

    /** On the video that was clicked in last. */
    private SamSessions.@Nullable OnVideo open;

    /**
     * What a person did in one frame.
     *
     * @param track the one that is fixed; 0 for a new object
     * @param box two opposite corners of a box around the object, or none
     * @param chosen an earlier answer that the person chose, which the clicks refine; or empty
     * @param choice 0 for SAM's likeliest answer, then its alternatives in turn
     */
    record Prompt(String video, int frame, int track, List<Click> clicks, List<Click> box, String chosen, int choice) {}

    /**
     * What a person drew in one frame with the brush, the eraser and the polygon. The page has masks only at the size of its images, so it sends the strokes, and
     * the rest of the mask keeps its resolution.
     *
     * @param answer SAM's mask that was drawn on; empty where that is the track's mask, or none
     * @param painted run lengths as the player has them, like those that are erased
     */
    record Strokes(int frame, String answer, int[] painted, int[] erased) {}

    /**
     * @param mask at the size of the video
     * @param rough whether a crop of its own would give a finer mask
     */
    record Answer(String id, VideoInfo video, int frame, Rle mask, Optional<SoftMask> soft, boolean rough) {}

    ClickTool(SamSessions sessions) {
        this.sessions = sessions;
    }

    /** The mask that a prompt means, if any. An empty prompt encodes the frame, so that the first click is answered at once. */
    synchronized Optional<Answer> mask(OpenVideo video, Prompt prompt, boolean quick) {
        if (!prompt.box().isEmpty() && prompt.box().size() != 2) {
            throw FlowCutException.badInput("the box", "it needs two corners");
        }
        int frame = video.labelled(prompt.frame());
        SamSessions.OnVideo sam = open(video.info());
        int seen = sam.view().at(frame);
        Optional<Rle> earlier = prompt.chosen().isEmpty()
                ? fixed(video, prompt)
                : Optional.of(find(prompt.chosen(), video.info()).mask());
        ClickTracker.Clicks clicks =
                new ClickTracker.Clicks(seen, prompt.clicks(), prompt.box(), earlier, prompt.choice());
        String id = UUID.randomUUID().toString();
        Optional<Answer> answer = sam.tracker()
                .mask(clicks, quick)
                .map(one -> new Answer(id, video.info(), frame, sam.inWhole(one.mask(), seen), one.soft(), one.rough()))
                .filter(one -> one.mask().area() > 0);
        answer.ifPresent(one -> answers.put(id, one));
        return answer;
    }

    /** The mask that the clicks start from. A box, or a first click far from the mask, says that the track is on the wrong object. */
    private static Optional<Rle> fixed(OpenVideo video, Prompt prompt) {
        Optional<Click> first = prompt.clicks().stream().findFirst().filter(Click::on);
        return TrackMask.at(video.masks(prompt.track()), prompt.frame())
                .map(TrackMask::mask)
                .filter(mask -> prompt.box().isEmpty() && (first.isEmpty() || isNear(first.get(), mask)));
    }

    private static boolean isNear(Click click, Rle mask) {
        Box pixel = new Box((int) (click.x() * mask.width()), (int) (click.y() * mask.height()), 1, 1);
        return mask.box().grown(NEAR).meets(pixel);
    }

    /**
     * The mask that some strokes give. It needs no SAM.
     *
     * @param track the one that is fixed; 0 for a new object
     */
    Rle drawn(OpenVideo video, int track, Strokes strokes) {
        int frame = video.labelled(strokes.frame());
        Optional<Rle> base = strokes.answer().isEmpty()
                ? TrackMask.at(video.masks(track), frame).map(TrackMask::mask)
                : Optional.of(find(strokes.answer(), video.info()).mask());
        Rle painted = video.section().mask(strokes.painted(), frame);
        return base.map(painted::or).orElse(painted).without(video.section().mask(strokes.erased(), frame));
    }

    /** Keeps the mask that some strokes give like an answer, so that SAM can propagate it. */
    Answer keep(OpenVideo video, int track, Strokes strokes) {
        Rle mask = drawn(video, track, strokes);
        if (mask.area() == 0) {
            throw FlowCutException.badInput("the mask", "it is empty");
        }
        String id = UUID.randomUUID().toString();
        Answer answer = new Answer(id, video.info(), strokes.frame(), mask, Optional.empty(), /* rough= */ false);
        answers.put(id, answer);
        return answer;
    }

    /** An earlier answer. It does not wait for SAM. */
    Answer find(String id, VideoInfo video) {
        return Optional.ofNullable(answers.getIfPresent(id))
                .filter(one -> one.video().digest().equals(video.digest()))
                .orElseThrow(() -> new Conflict("This mask has expired. Click again."));
    }

    private SamSessions.OnVideo open(VideoInfo video) {
        if (open == null || !open.video().equals(video)) {
            SamSessions.OnVideo next = sessions.open(video);
            close();
            open = next;
        }
        return open;
    }

    @Override
    public synchronized void close() {
        if (open != null) {
            open.close();
            open = null;
        }
    }
}
