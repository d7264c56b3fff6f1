package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.Orientation;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.ViewFrames;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.decode.ToneMap;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides the {@link View} of a video, from what the user chose and what a {@link Survey} detects in that. To be used once. */
final class ViewFinder {
    /** To be raised, with the version of {@link ProbeCache}, when the same view has other pixels. */
    private static final int VERSION = 1;

    private final Storage storage;
    private final VideoProber.Result whole;
    private final VideoInfo video;
    private final Selection selection;
    private final StepProgress progress;

    /** @param view the index of the view; empty where that is the video as it is */
    record Found(VideoProber.Probed probed, ArtifactRef index, Optional<ArtifactRef> view) {}

    ViewFinder(Storage storage, VideoSource source, VideoProber.Result whole, StepProgress progress) {
        this.storage = storage;
        this.whole = whole;
        this.progress = progress;
        selection = new Selection(source, storage.artifacts());
        video = new VideoInfo(
                source,
                whole.digest(),
                whole.index().frames(),
                whole.size().width(),
                whole.size().height(),
                StoredJson.write(storage.artifacts(), whole.index()),
                List.of());
    }

    Found process() {
        FootageConfig settings = selection.settings();
        LabelledFrames labelled = selection.frames(video.frames(), whole.index().seconds());
        View.Layout layout = selection.layout(labelled, whole.size(), new Box(0, 0, video.width(), video.height()));
        Survey survey = whole.survey().isPresent() ? whole.survey().get() : survey(layout);
        Optional<Box> image = settings.cropBars() ? survey.withoutBars(layout.region()) : Optional.empty();
        if (image.isPresent()) {
            // Speeds and sizes count in shares of the image, so the rest is detected as if there had never been bars.
            layout = selection.layout(labelled, whole.size(), image.get());
            survey = survey(layout);
        }
        return describe(
                survey.finish(layout, Selection.rate(labelled, whole.index().seconds()), settings), image.isPresent());
    }

    private Survey survey(View.Layout layout) {
        Survey survey = new Survey();
        View view = new View(layout.starts(), layout);
        StepProgress surveyed = progress.counting("frames surveyed", view.frames());
        try (FrameSource frames =
                new ViewFrames(side -> VideoIndex.open(video, storage, side), view, WorkingFrames.REDUCED)) {
            for (int frame = 0; frame < view.frames(); frame++) {
                survey.add(SmallImage.of(frames.read(frame)), Orientation.AS_STORED);
                surveyed.finished(frame + 1);
            }
        }
        return survey;
    }

    private Found describe(Survey.Found found, boolean bars) {
        View.Layout layout = found.layout();
        int[] places = found.places();
        boolean toneMapped = whole.hdr().isPresent() && selection.settings().toneMap();
        Footage footage = new Footage(
                layout.labelled(),
                layout.region(),
                bars,
                layout.overlays(),
                Math.round(10 * found.stride()) / 10.0,
                found.idle(),
                whole.hdr().map(ToneMap::name).orElse(Footage.SDR),
                toneMapped,
                whole.index() instanceof VideoIndex.Stack stack ? stack.interval() : 0,
                whole.index() instanceof VideoIndex.Stack stack ? stack.pixelSize() : 0);
        boolean plain = layout.hasAllPixels()
                && layout.labelled().equals(LabelledFrames.all(video.frames()))
                && found.distinct() == places.length
                && !toneMapped;
        Optional<ArtifactRef> view = plain && places.length == video.frames()
                ? Optional.empty()
                : Optional.of(StoredJson.write(
                        storage.artifacts(),
                        new VideoIndex.Distinct(
                                video.digest(), video.index(), video.frames(), places, plain ? null : layout)));
        // The video keeps its digest, for corrections are bound to that; the keys of all steps follow from this one.
        Sha256 digest = new Sha256().text("distinct " + RepeatFinder.VERSION).text(video.digest());
        if (!plain) {
            digest.text(Json.text(List.of(VERSION, places, layout, toneMapped)));
        }
        List<String> warnings = new ArrayList<>(VideoProber.warnings(
                layout.labelled().count(),
                places.length,
                layout.region().width(),
                layout.region().height()));
        warnings.addAll(whole.warnings());
        if (FrameSampler.isApproximate(layout.labelled())) {
            warnings.add(
                    "its frame rate changes so often that the labelled frames are only about evenly spaced in time; in shorter ranges they are exact");
        }
        return new Found(
                new VideoProber.Probed(
                        video.digest(),
                        video.frames(),
                        video.width(),
                        video.height(),
                        warnings,
                        view.isPresent() ? digest.hex() : null,
                        places.length,
                        footage),
                video.index(),
                view);
    }
}
