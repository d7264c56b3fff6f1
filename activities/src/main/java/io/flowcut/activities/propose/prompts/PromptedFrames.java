package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.objects.TrackSheet;
import io.flowcut.activities.propose.prompts.ViewPrompts.Prompt;
import io.flowcut.activities.segment.DetectionMasksStep;
import io.flowcut.activities.segment.sam.BoxSegmenter;
import io.flowcut.activities.segment.sam.ClickTracker;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The prompts of a video as tracks that have masks in the prompted frames alone. SAM makes those of boxes and points.
 *
 * @param video the view
 * @param key covers the prompts, the video and SAM. Each frame's masks are stored, so that a kill costs one frame
 */
record PromptedFrames(VideoInfo video, Host host, ModelRuntime runtime, Optional<String> sam, StepKey key) {

    /** In frames and pixels of the whole video. Each object without an identity is a track, with a number above the identities. */
    List<Track> process(VideoPrompts given, MaskSpill spill, StepProgress progress) {
        View view = View.ofView(video, host.store());
        ViewPrompts prompts = new ViewPrompts(given, view, WorkingFrames.of(video));
        StepProgress done = progress.tally("prompted frames segmented");
        TrackSheet sheet = new TrackSheet(spill);
        int last = given.lastId();
        try (FrameSource source = host.videos().apply(video)) {
            for (int frame : prompts.frames()) {
                // GivenMasks adds the others, pixel for pixel.
                List<Prompt> open = prompts.at(frame).stream()
                        .filter(prompt -> prompt.isVisible() && prompt.object().boxOnly() && sam.isPresent())
                        .toList();
                List<Rle> masks = open.isEmpty() ? List.of() : stored(frame, open, source, done);
                for (int i = 0; i < open.size(); i++) {
                    Identity identity = open.get(i).identity();
                    String category = open.get(i).object().category();
                    Rle mask = view.inWhole(masks.get(i).resized(video.width(), video.height()), frame);
                    sheet.add(
                            Identity.isGiven(identity) ? identity.number() : ++last,
                            category == null ? null : new TrackClass(category, null),
                            new TrackMask(prompts.wholeFrame(frame), mask, DetectionMasksStep.GIVEN_BOX));
                }
            }
        }
        return new GivenMasks(given, VideoIndex.whole(video, host.store()), host.store())
                .process(sheet.tracks(), spill, () -> done.finished(0));
    }

    private List<Rle> stored(int frame, List<Prompt> open, FrameSource source, StepProgress done) {
        String own = key.input("frame " + frame).hex();
        Supplier<Rle[]> compute = () -> segment(source.read(frame), open, done).toArray(Rle[]::new);
        return List.of(StoredJson.computeIfAbsent(host.store(), own, Rle[].class, compute));
    }

    private List<Rle> segment(RgbImage image, List<Prompt> open, StepProgress done) {
        List<BoxSegmenter.Boxed> boxes = open.stream()
                .filter(prompt -> prompt.points().isEmpty())
                .map(prompt -> prompt.object().mask().box())
                .map(box -> new BoxSegmenter.Boxed(box, box))
                .toList();
        try (BoxSegmenter boxed = new BoxSegmenter(runtime, sam.orElseThrow());
                ClickTracker clicked =
                        new ClickTracker(runtime, sam.orElseThrow(), any -> image, image.width(), image.height())) {
            Iterator<Rle> ofBoxes = boxed.ofObjects(image, boxes).iterator();
            List<Rle> masks = new ArrayList<>();
            for (Prompt prompt : open) {
                ClickTracker.Clicks clicks =
                        new ClickTracker.Clicks(0, prompt.points(), List.of(), Optional.empty(), 0);
                masks.add(
                        prompt.points().isEmpty()
                                ? ofBoxes.next()
                                : clicked.mask(clicks, /* quick= */ false)
                                        .map(ClickTracker.Answer::mask)
                                        .orElseGet(() -> Rle.empty(image.width(), image.height())));
                done.finished(0);
            }
            return masks;
        }
    }
}
