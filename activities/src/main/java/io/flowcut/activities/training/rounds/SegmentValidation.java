package io.flowcut.activities.training.rounds;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.evaluation.ytvis.ApMetrics;
import io.flowcut.activities.evaluation.ytvis.YtvisEvaluator;
import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.TrackBuilder;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.DatasetFrames;
import io.flowcut.activities.training.input.DatasetSide;
import io.flowcut.activities.training.input.DatasetSide.LabelledSegment;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.Validation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * Compares a model with the labels of a dataset's validation segments by YouTube-VIS AP, with each segment as a video. Of
 * many segments it takes some, evenly spread.
 */
public record SegmentValidation(AssembledDataset dataset, Storage storage, int most) {
    /** Limit to the frames that are kept in memory. */
    private static final long KEPT_BYTES = 64 << 20;

    private static final Motion STILL = new Motion(FlowPair.NONE, Homography.IDENTITY);

    /** Neither links nor drops tracks: average precision needs the doubtful ones as well. */
    private static final MatchingConfig ALL_TRACKS = new MatchingConfig(1, MatchingConfig.DEFAULT.minIou(), 0, 1, 0, 0);

    /**
     * Scores a model. Step, time and samples are left to the caller.
     *
     * @param minScore score of an object that counts as found
     * @param samples is offered every segment that is looked at
     * @param alive called after each segment; what it throws ends the work
     * @throws FlowCutException of type BadInput when the dataset has nothing to validate on
     */
    public Validation process(InstanceModel model, double minScore, ValidationSamples samples, Runnable alive) {
        DatasetSide side = requireVal();
        int count = Math.min(most, side.size());
        int[] chosen = IntStream.range(0, count)
                .map(i -> (int) ((long) i * side.size() / count))
                .toArray();
        try (WorkFolder folder = new WorkFolder();
                DatasetFrames frames =
                        new DatasetFrames(storage, model.objectness(), model.width(), model.height(), KEPT_BYTES)) {
            Path truth = folder.path().resolve("truth.json");
            Path found = folder.path().resolve("found.json");
            write(truth, side, chosen, (number, segment) -> truth(segment));
            write(found, side, chosen, (number, segment) -> {
                DatasetVideo video = segment.video();
                Rle ignored = video.ignored();

                // Where nobody looked, a prediction is neither right nor wrong.
                ClipFrames clip = frames.read(segment);
                List<Track> tracks = tracks(model, clip, video.width(), video.height(), minScore).stream()
                        .filter(track -> ignored == null
                                || !track.masks().stream()
                                        .allMatch(mask -> mask.mask().liesMostlyIn(ignored)))
                        .toList();
                samples.offer(number, count, segment, tracks);
                alive.run();
                return tracks;
            });
            return metrics(truth, found, count);
        } catch (IOException e) {
            throw FlowCutException.storage("validation", "cannot be written: " + e.getMessage(), e);
        }
    }

    /** The tracks of one clip, from its frame 0: by the identities that the model gives, or else by overlap. */
    private static List<Track> tracks(InstanceModel model, ClipFrames frames, int width, int height, double minScore) {
        List<List<FrameObject>> clip = model.predict(frames, width, height, minScore);
        TrackBuilder overlapping = new TrackBuilder(ALL_TRACKS, TrackingRules.EVERY_FRAME, MaskSpill.temporary());
        Map<Integer, List<TrackMask>> identified = new TreeMap<>();
        for (int t = 0; t < clip.size(); t++) {
            List<FrameObject> unknown = new ArrayList<>();
            for (FrameObject object : clip.get(t)) {
                if (object.identity() == null) {
                    unknown.add(new FrameObject(object.mask(), object.score()));
                } else {
                    identified
                            .computeIfAbsent(object.identity().number(), none -> new ArrayList<>())
                            .add(new TrackMask(t, object.mask(), object.score()));
                }
            }
            overlapping.add(new FrameObjects(t, width, height, unknown), STILL);
        }
        List<Track> tracks = new ArrayList<>(overlapping.finish());
        identified
                .values()
                .forEach(masks ->
                        tracks.add(new Track(tracks.size() + 1, masks.get(0).score(), masks)));
        return tracks;
    }

    private DatasetSide requireVal() {
        if (!dataset.hasVal()) {
            throw FlowCutException.badInput(
                    dataset.toString(), "no video is kept for validation; assemble it with assembly.valShare above 0");
        }
        return dataset.val();
    }

    private static List<Track> truth(LabelledSegment segment) {
        List<Track> tracks = new ArrayList<>();
        for (Segment.SegmentObject object : segment.segment().objects()) {
            // The metric is class-agnostic.
            tracks.add(new Segment.SegmentObject(object.score(), object.masks()).asTrack(tracks.size() + 1));
        }
        return tracks;
    }

    /** @param labeller gives the objects of a segment, by its number among the chosen ones */
    private static void write(
            Path file, DatasetSide side, int[] chosen, BiFunction<Integer, LabelledSegment, List<Track>> labeller)
            throws IOException {
        try (YouTubeVisWriter writer = new YouTubeVisWriter(
                Files.newOutputStream(file), "validation", "model", null, List.of(ClassNames.NONE))) {
            for (int index : chosen) {
                write(writer, side.segment(index));
            }
            for (int i = 0; i < chosen.length; i++) {
                LabelledSegment segment = side.segment(chosen[i]);
                int length = segment.segment().frames().size();
                for (Track track : labeller.apply(i, segment)) {
                    writer.annotation(i + 1, length, track);
                }
            }
        }
    }

    /** Each segment has a folder of its own, by which its results are told from those of others. */
    private static void write(YouTubeVisWriter writer, LabelledSegment segment) throws IOException {
        List<String> files = new ArrayList<>();
        for (int frame : segment.segment().frames()) {
            files.add(String.format(Locale.ROOT, "segment%d/%05d.jpg", writer.videos() + 1, frame));
        }
        writer.video(segment.video().width(), segment.video().height(), files);
    }

    private static Validation metrics(Path truth, Path found, int segments) {
        VisFile labels = VisFile.open(truth);
        ApMetrics metrics = new YtvisEvaluator()
                .evaluate(labels, VisFile.openResults(found, labels))
                .classAgnostic();
        return new Validation(0, 0, figure(metrics, "AP50"), figure(metrics, "AP"), segments, Optional.empty());
    }

    /** Without a true object a figure is -1, and with no result its mean may not be defined. */
    private static double figure(ApMetrics metrics, String name) {
        double value = metrics.summary().getOrDefault(name, 0.0);
        return Double.isFinite(value) ? Math.max(0, value) : 0;
    }
}
