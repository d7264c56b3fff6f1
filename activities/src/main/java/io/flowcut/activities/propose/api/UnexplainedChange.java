package io.flowcut.activities.propose.api;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tells the user where the masks cover little of what changes before a still camera. It compares a few pairs of neighbouring frames, and says
 * nothing where much of the image changes, as it does when the camera moves.
 *
 * @param video the whole video
 */
public record UnexplainedChange(Host host, VideoInfo video, StepProgress progress) {
    private static final int VERSION = 1;
    private static final int PAIRS = 6;
    private static final int PIXELS = 320 * 240;

    /** Levels of a colour channel that are more than noise, in a reduced image. */
    private static final int CHANGE = 24;

    /** Share of the values above which the camera moves, and below which nothing has happened. */
    private static final double MOST_CHANGED = 0.03;

    private static final double LEAST_CHANGED = 0.00005;

    /** Pixels of the reduced image by which a change may lie beside the box of a mask. */
    private static final int MARGIN = 2;

    private static final double LITTLE = 0.4;

    /** Colour values of all pairs together. */
    record Measured(long looked, long changed, long covered) {}

    /** The video with a warning, if these tracks call for one that it does not have yet. */
    public VideoInfo describe(ArtifactRef tracks) {
        return warning(tracks)
                .filter(warning -> !video.warnings().contains(warning))
                .map(video::withWarning)
                .orElse(video);
    }

    private Optional<String> warning(ArtifactRef tracks) {
        String key = StepKey.of("unexplained change", VERSION)
                .input(video.view().digest())
                .input(tracks)
                .hex();
        Measured found = StoredJson.computeIfAbsent(host.store(), key, Measured.class, () -> measure(tracks));
        if (found.changed() <= LEAST_CHANGED * found.looked()
                || found.changed() > MOST_CHANGED * found.looked()
                || found.covered() >= LITTLE * found.changed()) {
            return Optional.empty();
        }
        return Optional.of("the masks cover only " + 100 * found.covered() / found.changed()
                + "% of what changes in the image. If objects are missing, try "
                + (video.fixedCamera().isEmpty() ? "--set fixed.camera=always, " : "")
                + "--region around them, or --prompts");
    }

    private Measured measure(ArtifactRef tracks) {
        View view = View.of(video, host.store());
        Box region = view.region();
        FrameSize size = new FrameSize(region.width(), region.height()).withinPixels(PIXELS);
        double scale = (double) size.width() / region.width();
        // By the first frame of each pair, in the view.
        Map<Integer, BinaryMask> covered = new TreeMap<>();
        for (int i = 0; i < PAIRS && view.frames() > 1; i++) {
            covered.put(
                    (int) ((2L * i + 1) * (view.frames() - 1) / (2 * PAIRS)),
                    BinaryMask.empty(size.width(), size.height()));
        }
        VideoTracks.forEach(
                host.store(),
                tracks,
                progress,
                track -> covered.forEach((frame, mask) -> {
                    for (int place : List.of(view.place(frame), view.place(frame + 1))) {
                        List<TrackMask> masks = track.masks();
                        for (TrackMask shown :
                                masks.subList(TrackMask.before(masks, place), TrackMask.before(masks, place + 1))) {
                            Box box = shown.mask().box().moved(-region.left(), -region.top());
                            View.paint(box.scaled(scale, scale).grown(MARGIN, MARGIN), mask, 1);
                        }
                    }
                }));
        long changed = 0;
        long inMasks = 0;
        StepProgress compared = progress.tally("frames compared");
        try (FrameSource source = host.videos().apply(video.view())) {
            for (Map.Entry<Integer, BinaryMask> pair : covered.entrySet()) {
                byte[] before = PlaneFilter.pixels(source.read(pair.getKey()), size.width(), size.height());
                byte[] after = PlaneFilter.pixels(source.read(pair.getKey() + 1), size.width(), size.height());
                for (int i = 0; i < before.length; i++) {
                    if (Math.abs((before[i] & 255) - (after[i] & 255)) > CHANGE) {
                        changed++;
                        inMasks += pair.getValue().pixels()[i / 3];
                    }
                }
                compared.finished(0);
            }
        }
        return new Measured(3L * size.width() * size.height() * covered.size(), changed, inMasks);
    }
}
