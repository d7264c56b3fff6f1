package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.Orientation;
import io.flowcut.activities.video.FrameChecksums;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.ViewFrames;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.decode.ToneMap;
import io.flowcut.activities.video.input.Photographs;
import io.flowcut.activities.video.probe.VideoProber.Probed;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Decides the {@link View} of a video, from what the user chose and what a {@link Survey} detects in that, and remembers it. */
record ViewFinder(Storage storage, Selection selection, ProbeCache cache, StepProgress progress) {
    /** To be raised, with the version of {@link ProbeCache}, when the same view has other pixels. */
    private static final int VERSION = 1;

    private static final int SMALLEST_USEFUL = 64;

    VideoInfo process(VideoProber.Result whole) {
        VideoSource source = selection.source();
        FrameSize size = whole.size();
        ArtifactRef index = StoredJson.write(storage.artifacts(), whole.index());
        VideoInfo video = new VideoInfo(
                source, whole.digest(), whole.index().frames(), size.width(), size.height(), index, List.of());
        LabelledFrames labelled = selection.frames(whole.index());
        View.Layout layout = selection.layout(labelled, size);
        if (source.listOnly()) {
            int[] all = layout.starts();
            Survey.Result asListed = new Survey.Result(all, layout, all.length, 1, 0);
            return describe(
                    video, whole, asListed, IntStream.range(0, all.length).toArray(), /* bars= */ false);
        }
        Survey survey = whole.survey().isPresent() ? whole.survey().get() : survey(video, layout);
        Optional<Box> image = source.settings().cropBars() ? survey.withoutBars(layout.region()) : Optional.empty();
        if (image.isPresent()) {
            // Speeds and sizes count in shares of the image, so the rest is detected as if there had never been bars.
            layout = selection.layout(labelled, size, image.get());
            survey = survey(video, layout);
        }
        double rate = Selection.rate(labelled, whole.index().seconds());
        Survey.Result found = survey.finish(layout, rate, source.settings());
        int[] keys = source.settings().autoStride()
                ? survey.keyFrames(found, whole.index().seconds())
                : IntStream.range(0, found.places().length).toArray();
        return describe(video, whole, found, keys, image.isPresent());
    }

    private Survey survey(VideoInfo video, View.Layout layout) {
        Survey survey = new Survey();
        View view = new View(layout.starts(), layout);
        StepProgress surveyed = progress.counting("frames surveyed", view.frames());
        try (FrameSource frames =
                new ViewFrames(side -> VideoIndex.open(video, storage, side), view, WorkingFrames.REDUCED)) {
            while (survey.frames() < view.frames()) {
                int first = survey.frames();
                int end = first + Math.min(Survey.SECTION, view.frames() - first);
                String part =
                        "section " + first / Survey.SECTION + " surveyed " + video.frames() + " " + layout.region();
                boolean full = end - first == Survey.SECTION;
                Optional<Survey.Section> stored = full ? cache.find(part, Survey.Section.class) : Optional.empty();
                Survey.Section section = stored.orElseGet(() -> survey(frames, new FrameRange(first, end), surveyed));
                if (full && stored.isEmpty()) {
                    cache.keep(part, section, progress);
                }
                survey.add(section);
            }
        }
        return survey;
    }

    private static Survey.Section survey(FrameSource frames, FrameRange range, StepProgress surveyed) {
        SurveySection section = new SurveySection(range.first());
        for (int frame = range.first(); frame < range.end(); frame++) {
            section.add(SmallImage.of(frames.read(frame)), Orientation.AS_STORED);
            surveyed.finished(frame + 1);
        }
        return section.finish();
    }

    private VideoInfo describe(
            VideoInfo video, VideoProber.Result whole, Survey.Result found, int[] keys, boolean bars) {
        View.Layout layout =
                video.source().settings().mirrored() ? found.layout().inMirror() : found.layout();
        int[] places = found.places();
        int frames = video.frames();
        boolean toneMapped =
                whole.hdr().isPresent() && video.source().settings().toneMap();
        Footage footage = new Footage(
                layout.labelled(),
                layout.region(),
                bars,
                layout.overlays(),
                Math.round(10 * found.stride()) / 10.0,
                found.idle(),
                whole.hdr().map(ToneMap::name).orElse(Footage.SDR),
                toneMapped,
                whole.index() instanceof VideoIndex.TimeLapse lapse ? lapse.interval() : 0,
                whole.pixelSize(),
                whole.index().hasTimes() ? Footage.FROM_FILE : Footage.ASSUMED,
                whole.otherStreams(),
                whole.damagedImages(),
                FrameChecksums.of(whole.index()).fingerprint());
        boolean plain = layout.hasAllPixels()
                && !layout.mirrored()
                && layout.labelled().equals(LabelledFrames.all(frames))
                && found.distinct() == places.length
                && !toneMapped;
        VideoIndex index =
                new VideoIndex.Distinct(video.digest(), video.index(), frames, places, plain ? null : layout);
        Optional<ImageReading> fitted = fittedLevels(whole.index());
        // Shots and key frames follow the times of photographs, which earlier releases did not read.
        boolean timed = whole.index() instanceof VideoIndex.Folder folder && folder.hasExifTimes();
        // Decoding may find fewer frames than were listed, so results for the two must not be mixed.
        boolean listed = video.source().listOnly();
        boolean asItIs = plain && places.length == frames && fitted.isEmpty() && !timed && !listed;
        Optional<ArtifactRef> view =
                asItIs ? Optional.empty() : Optional.of(StoredJson.write(storage.artifacts(), index));
        // The video keeps its digest, for corrections are bound to that; the keys of all steps follow from this one.
        // A digest that lists the frames does not depend on the version that found them.
        Sha256 digest = new Sha256()
                .text("distinct " + (plain ? RepeatFinder.VERSION : 1))
                .text(video.digest());
        fitted.map(Json::text).ifPresent(digest::text);
        if (timed) {
            digest.text("with EXIF times");
        }
        if (listed) {
            digest.text("listed");
        }
        if (!plain) {
            digest.text(Json.text(List.of(VERSION, places, layout, toneMapped)));
        }
        String viewDigest = asItIs ? null : digest.hex();
        List<String> warnings = warnings(layout, places.length, whole.warnings());
        selection.doubtfulEnd(whole.index()).ifPresent(warnings::add);
        Probed probed = new Probed(
                video.digest(), frames, video.width(), video.height(), warnings, viewDigest, places.length, footage);
        VideoInfo info = probed.info(video.source(), video.index(), view);
        Optional<VideoInfo.Distinct> keyFrames = keyFrames(info, layout, places, keys);
        cache.remember(probed, video.index(), view, keyFrames);
        return info.withViews(info.distinct(), keyFrames);
    }

    /** The view of some frames of the video's view; empty where these are all. */
    private Optional<VideoInfo.Distinct> keyFrames(VideoInfo video, View.Layout layout, int[] places, int[] keys) {
        if (keys.length == places.length) {
            return Optional.empty();
        }
        int[] starts = IntStream.of(keys).map(key -> layout.starts()[key]).toArray();
        VideoIndex index = new VideoIndex.Distinct(
                video.digest(),
                video.index(),
                video.frames(),
                IntStream.of(keys).map(key -> places[key]).toArray(),
                layout.with(starts, layout.overlays()));
        String digest =
                new Sha256().text(video.view().digest()).text(Json.text(keys)).hex();
        return Optional.of(new VideoInfo.Distinct(digest, keys.length, StoredJson.write(storage.artifacts(), index)));
    }

    /** Levels that were fitted to the noise, which the digest of the video does not cover. */
    private static Optional<ImageReading> fittedLevels(VideoIndex index) {
        return Optional.ofNullable(index instanceof VideoIndex.TimeLapse lapse ? lapse.reading() : null)
                .filter(reading -> reading.byPercentiles() != null);
    }

    /** @param distinct number of frames that are worked on */
    private List<String> warnings(View.Layout layout, int distinct, List<String> ofWhole) {
        List<String> warnings = new ArrayList<>();
        int frames = layout.labelled().count();
        Location place = Location.of(selection.source().uri());
        if (distinct == 1 && !Photographs.isImage(storage.files(), place)) {
            warnings.add((frames == 1 ? "one frame only" : "nothing moves in all " + frames + " frames")
                    + ": there is no flow, masks follow the image alone");
        }
        Box region = layout.region();
        if (Math.min(region.width(), region.height()) < SMALLEST_USEFUL) {
            warnings.add(region.width() + "x" + region.height() + " is small; masks will be coarse");
        }
        warnings.addAll(ofWhole);
        if (FrameSampler.isApproximate(layout.labelled())) {
            warnings.add(
                    "its frame rate changes so often that the labelled frames are only about evenly spaced in time; in shorter ranges they are exact");
        }
        return warnings;
    }
}
