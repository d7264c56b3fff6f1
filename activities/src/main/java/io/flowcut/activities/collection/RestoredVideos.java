package io.flowcut.activities.collection;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.Naming;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stores the results of a video again from its published labels, since the video itself may have expired. The labels do not tell the times of its frames,
 * which of them repeat another, or what its tracks were before they were corrected.
 *
 * @param namedBy the model that has named the tracks of the labels; empty if none has
 */
record RestoredVideos(ArtifactStore store, LabelReadBack labels, String namedBy) {

    /** Whether the store has all that writing its labels takes. */
    boolean isStored(VideoResult video) {
        return isStored(video.info())
                && areStored(Stream.concat(
                        Stream.of(video.tracks(), video.segments()), video.naming().map(Naming::classes).stream()));
    }

    private boolean isStored(VideoInfo video) {
        return areStored(Stream.of(video.index(), video.view().index()));
    }

    private boolean areStored(Stream<ArtifactRef> objects) {
        return objects.distinct().allMatch(object -> store.present(object).isPresent());
    }

    /**
     * @param known its outcome, if the store still has that
     * @param told what run.json says of it
     * @param searched the classes that it was searched for
     */
    VideoResult restore(SourceVideo video, Optional<VideoResult> known, VideoOrigin told, List<String> searched) {
        LabelReadBack.Labels read = labels.of(video);
        Optional<VideoInfo> probed = known.map(VideoResult::info).filter(this::isStored);
        ArtifactRef none = JsonLines.store(store, List.of());
        VideoOrigin origin = known.flatMap(VideoResult::origin).orElse(told);
        VideoOrigin.Kept kept = origin.kept().orElseThrow();
        return new VideoResult(
                probed.orElseGet(() -> info(video, read, known, told)),
                none,
                JsonLines.store(store, read.tracks()),
                JsonLines.store(store, read.segments()),
                read.tracks().stream().mapToInt(track -> track.masks().size()).sum(),
                read.tracks().size(),
                read.segments().size(),
                known.map(VideoResult::stats).orElse(List.of()),
                video.shots(),
                naming(none, searched),
                known.flatMap(VideoResult::plan),
                Optional.of(origin.with(
                        new VideoOrigin.Kept(kept.startedAt(), kept.ignored(), kept.restored() || probed.isEmpty()))));
    }

    private Optional<Naming> naming(ArtifactRef none, List<String> searched) {
        if (namedBy.isEmpty()) {
            return Optional.empty();
        }
        ClassDefinitions classes = new ClassDefinitions(ClassDefinitions.Definition.all(labels.classes()), List.of());
        return Optional.of(new Naming(
                namedBy, classes.store(store), none, StoredJson.write(store, List.of()), 0, Optional.of(searched), ""));
    }

    private VideoInfo info(
            SourceVideo video, LabelReadBack.Labels read, Optional<VideoResult> known, VideoOrigin told) {
        ArtifactRef index = StoredJson.write(store, VideoIndex.Folder.ofNames(read.frameNames()));
        Footage footage = video.footage();
        return new VideoInfo(
                known.map(one -> one.info().source()).orElseGet(() -> source(video, footage, told)),
                video.digest(),
                video.frames(),
                video.width(),
                video.height(),
                index,
                List.of(),
                view(video, footage, index),
                Optional.of(footage),
                0,
                video.fixedCamera(),
                video.doubts(),
                Optional.empty(),
                Map.of());
    }

    private VideoSource source(SourceVideo video, Footage footage, VideoOrigin told) {
        VideoSource source = new VideoSource(video.videoId(), video.uri(), Optional.empty()).with(video.membership());
        if (video.ignored() != null) {
            // Only a video with a region is asked for the pixels that are left out. Its view has their exact shape.
            Box box = footage.region();
            String region = box.left() + "," + box.top() + "," + box.width() + "," + box.height();
            source = source.with(Settings.with(FootageConfig.DEFAULT, Map.of("region", region)));
        }
        if (Provenance.of(told.labelledBy()).has(Provenance.Source.PROMPTS)) {
            // The tracks that people gave count as checked only in a video with prompts.
            ArtifactRef lost = JsonLines.store(store, List.of());
            source = source.with(
                    new PromptsConfig.Labels("", lost, /* named= */ false, /* exact= */ false, /* parents= */ false));
        }
        return source;
    }

    /** Each labelled frame stands for itself. */
    private Optional<VideoInfo.Distinct> view(SourceVideo video, Footage footage, ArtifactRef index) {
        LabelledFrames labelled = footage.labelled();
        Box region = footage.region();
        if (labelled.count() == video.frames() && video.ignored() == null) {
            return Optional.empty();
        }
        Rle ignored = Optional.ofNullable(video.ignored())
                .map(whole -> Rle.encode(whole.decode().cut(region)))
                .filter(inside -> inside.area() > 0)
                .orElse(null);
        int[] places = labelled.frames().toArray();
        View.Layout layout =
                new View.Layout(places, labelled, video.width(), video.height(), region, ignored, footage.overlays());
        ArtifactRef stored =
                StoredJson.write(store, new VideoIndex.Distinct(video.digest(), index, video.frames(), places, layout));
        return Optional.of(new VideoInfo.Distinct(stored.sha256(), places.length, stored));
    }
}
