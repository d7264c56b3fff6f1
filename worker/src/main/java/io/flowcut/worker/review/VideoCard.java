package io.flowcut.worker.review;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.classes.TrackEmbeddings;
import io.flowcut.activities.evaluation.LabelChanges;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.DoubtfulTracks;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.worker.comparison.ComparedTracks;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What the gallery knows of a video. The cards of all videos stay in memory, so they hold two masks of a track and not all.
 *
 * @param revision as {@link OpenVideo} has it
 * @param complete the share of its labelled frames that a person marked as complete
 * @param unsure none unless a trained model found the tracks
 */
record VideoCard(
        String id,
        String revision,
        List<TrackCard> tracks,
        float complete,
        List<UnsureFrames.Frame> unsure,
        @JsonIgnore VideoInfo info) {
    /** Hexadecimal digits of a look. */
    private static final int DIGITS = 20;

    /**
     * @param name its class
     * @param size mean share of the frame that it covers
     * @param frames in how many it is seen
     * @param why the reasons to doubt it
     * @param unmatched the share of its masks that the other labels of a self-training lack
     * @param look the same for tracks with the same views; thumbnails and embeddings go by it
     * @param frame that of its first view
     * @param ends its first and its last mask, by which the page knows it again after an edit
     * @param views the masks that show it best
     * @param shape a digest of the place and size of all its masks
     */
    record TrackCard(
            int id,
            String name,
            boolean checked,
            float score,
            float size,
            int frames,
            float doubt,
            String why,
            float unmatched,
            String look,
            int frame,
            List<End> ends,
            @JsonIgnore List<TrackMask> views,
            @JsonIgnore String shape) {}

    record End(int frame, Place place) {}

    static VideoCard of(OpenVideo video, ComparedTracks compared) {
        VideoInfo info = video.info();
        LabelledVideo whole = new LabelledVideo(0, info.source().videoId(), info.width(), info.height(), info.frames());
        int[] labelled = info.labelled().frames().toArray();
        List<Integer> shots = video.result().shots();
        Function<TrackMask, End> end =
                mask -> new End(mask.frame(), Place.of(mask.mask().box(), info.width(), info.height()));
        List<TrackCard> cards = new ArrayList<>();
        for (Track track : video.tracks()) {
            boolean sure = video.section().isChecked(track);
            List<TrackMask> masks = track.masks();
            LabelledTrack judged = new LabelledTrack(track.id(), 1, track.score(), masks);
            DoubtfulTracks.Doubt doubt = DoubtfulTracks.judge(whole, labelled, judged, shots);
            double area = masks.stream()
                    .map(TrackMask::mask)
                    .mapToLong(Rle::area)
                    .average()
                    .orElse(0);
            Optional<Suspects.Suspect> suspect = video.suspects().stream()
                    .filter(one -> one.tracks().contains(track.id()))
                    .findFirst();
            Optional<LabelChanges.Matched> matched = compared.of(whole.name(), track);
            List<String> reasons = new ArrayList<>();
            matched.filter(LabelChanges.Matched::alone)
                    .ifPresent(one -> reasons.add(compared.change() + " by the model"));
            suspect.map(Suspects.Suspect::summary).ifPresent(reasons::add);
            Optional.of(doubt.why()).filter(why -> !why.isEmpty()).ifPresent(reasons::add);
            double suspicion = suspect.map(Suspects.Suspect::doubt).orElse(0.0);
            List<TrackMask> views = TrackEmbeddings.views(masks);
            cards.add(new TrackCard(
                    track.id(),
                    track.className(),
                    sure,
                    (float) track.score(),
                    (float) (area / info.width() / info.height()),
                    masks.size(),
                    sure ? 0 : (float) (doubt.doubt() + suspicion),
                    sure ? "" : String.join("; ", reasons),
                    matched.map(LabelChanges.Matched::share).orElse(0.0).floatValue(),
                    look(info, views),
                    views.get(0).frame(),
                    Stream.of(masks.get(0), masks.getLast()).map(end).toList(),
                    views,
                    shape(masks)));
        }
        LabelledFrames frames = info.labelled();
        List<FrameRange> complete = video.checked().complete();
        float count = complete.stream()
                .mapToInt(range -> frames.before(range.end()) - frames.before(range.first()))
                .sum();
        List<UnsureFrames.Frame> unsure =
                video.learned() ? UnsureFrames.of(frames, shots, video.tracks(), complete) : List.of();
        return new VideoCard(whole.name(), video.revision(), List.copyOf(cards), count / frames.count(), unsure, info);
    }

    private static String look(VideoInfo video, List<TrackMask> views) {
        Sha256 digest = new Sha256().text(video.digest());
        views.forEach(view -> digest.text(view.frame() + " " + view.mask().compressed()));
        return digest.hex().substring(0, DIGITS);
    }

    private static String shape(List<TrackMask> masks) {
        Sha256 digest = new Sha256();
        masks.forEach(one -> digest.text(one.frame() + " " + one.mask().area()
                + Arrays.toString(one.mask().boundingBox())));
        return digest.hex().substring(0, DIGITS);
    }

    /** @throws Conflict when no track has that look any more */
    TrackCard track(String look) {
        return tracks.stream()
                .filter(track -> track.look().equals(look))
                .findFirst()
                .orElseThrow(() -> new Conflict("This track has changed in the meantime."));
    }
}
