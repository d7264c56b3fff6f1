package io.flowcut.worker.selection;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.output.KeptScans;
import io.flowcut.activities.select.ClipChoice;
import io.flowcut.activities.select.ClipChooser;
import io.flowcut.activities.select.Scan;
import io.flowcut.activities.select.Signature;
import io.flowcut.activities.select.StoredScans;
import io.flowcut.activities.training.sampling.CollectionSample;
import io.flowcut.activities.training.sampling.CollectionSample.Nearest;
import io.flowcut.activities.training.sampling.CollectionSample.Part;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the parts that one round of a self-training labels, as a selection chooses clips, and measures how near each video is to them. */
public final class SampleChooser {
    /** The labelled frames of a part: enough for a model of the background, and for tracks that show their steadiness. */
    private static final int FRAMES = 240;

    /** Several clips of a short video become one part, so this many clips are chosen for each part. */
    private static final int CLIPS_PER_PART = 4;

    /** The moments of a video that are compared with the sample. */
    private static final int MOMENTS = 32;

    /** Leaves room for the number of a frame in the longest id. */
    private static final int LONGEST_ID = 100;

    private static final Logger LOG = LoggerFactory.getLogger(SampleChooser.class);

    private final ScanReader reader;
    private final List<VideoSource> videos;
    private final Map<String, VideoSource> byId;
    private final Map<String, Summary> summaries = new LinkedHashMap<>();
    private final Map<Part, ScanReader.Avoided> parts = new LinkedHashMap<>();

    /** What is remembered of a video that can be read. */
    private record Summary(LabelledFrames labelled, double rate, List<Signature> scenes) {}

    /**
     * @param output URI of the folder for which the store keeps the scans
     * @throws io.flowcut.workflows.error.FlowCutException of type BadInput when no video can be read
     */
    public SampleChooser(StoredScans scans, List<VideoSource> videos, String output, StepProgress progress) {
        this.videos = videos;
        byId = Maps.uniqueIndex(videos, VideoSource::videoId);
        reader = new ScanReader(scans, List.of(), progress);
        try (KeptScans kept = new KeptScans(scans.storage().artifacts())) {
            reader.forEach(videos, read -> {
                kept.add(read.entry());
                summaries.put(read.source().videoId(), summarise(read));
            });
            // The prediction lists them among the videos that it skips.
            reader.failuresOf(videos)
                    .forEach(failure -> LOG.warn("{}; it is left out of the sample", failure.message()));
            kept.commit(output);
        }
    }

    private static Summary summarise(ScanReader.Read read) {
        List<Scan.Sample> samples =
                read.scan().samples().stream().filter(sample -> !sample.blank()).toList();
        int count = Math.min(MOMENTS, samples.size());
        List<Signature> scenes = IntStream.range(0, count)
                .mapToObj(i -> samples.get((int) ((2L * i + 1) * samples.size() / (2L * count)))
                        .scene())
                .toList();
        return new Summary(
                read.video().listed().labelled(), read.video().listed().rate(), scenes);
    }

    /**
     * @param earlier parts that stay as far as the videos still have them. Those of this round count towards its number
     * @param count the parts that this round adds
     * @param unlike the ids of videos that get a part before the others do
     */
    public CollectionSample choose(List<Part> earlier, int round, int count, List<String> unlike) {
        earlier.stream().filter(this::fits).forEach(this::take);
        int wanted = (int) parts.keySet().stream()
                        .filter(part -> part.round() < round)
                        .count()
                + count;
        unlike.stream()
                .filter(summaries::containsKey)
                .map(byId::get)
                .forEach(video -> chooseFrom(List.of(video), Math.min(wanted, parts.size() + 1), round));
        chooseFrom(videos, wanted, round);
        return new CollectionSample(
                List.copyOf(parts.keySet()),
                summaries.entrySet().stream()
                        .flatMap(video -> nearest(video.getKey(), video.getValue()).stream())
                        .toList());
    }

    private boolean fits(Part part) {
        Summary video = summaries.get(part.videoId());
        return video != null
                && video.labelled().first() <= part.frames().first()
                && part.frames().end() <= video.labelled().end();
    }

    /** Adds parts of some videos until the sample has so many. */
    private void chooseFrom(List<VideoSource> some, int wanted, int round) {
        if (parts.size() >= wanted) {
            return;
        }
        double[] rates = some.stream()
                .map(VideoSource::videoId)
                .filter(summaries::containsKey)
                .map(summaries::get)
                .mapToDouble(Summary::rate)
                .sorted()
                .toArray();
        ClipChooser chooser = new ClipChooser(FRAMES / rates[rates.length / 2]);
        parts.forEach((part, footage) -> footage.in(part.videoId(), chooser));
        reader.forEach(some, read -> chooser.add(read.source().videoId(), read.scan()));
        ClipChoice choice = chooser.choose(CLIPS_PER_PART * (wanted - parts.size()));
        for (ClipChoice.Clip clip : choice.clips()) {
            Part part = partOf(choice.recordings().get(clip.recording()).name(), clip.frames(), round);
            if (parts.size() < wanted && parts.keySet().stream().map(Part::id).noneMatch(part.id()::equals)) {
                take(part);
            }
        }
    }

    /** A video that is too short for two parts is one. */
    private Part partOf(String video, FrameRange frames, int round) {
        LabelledFrames labelled = Objects.requireNonNull(summaries.get(video)).labelled();
        if (labelled.count() < 2 * FRAMES) {
            return new Part(video, video, new FrameRange(labelled.first(), labelled.end()), round);
        }
        // At a reduced rate, it has to begin on a frame that the model's labels will have too.
        int first = labelled.frame(labelled.before(frames.first() + 1) - 1);
        String stem = video.length() <= LONGEST_ID
                ? video
                : video.substring(0, LONGEST_ID) + Sha256.of(video).substring(0, 8);
        return new Part(stem + ".from-" + first, video, new FrameRange(first, frames.end()), round);
    }

    private void take(Part part) {
        reader.forEach(
                List.of(Objects.requireNonNull(byId.get(part.videoId()))),
                read -> parts.put(part, read.footage(part.frames())));
    }

    /** Empty where the video or the sample has no scene to compare. */
    private Optional<Nearest> nearest(String video, Summary summary) {
        long covered = parts.keySet().stream()
                .filter(part -> part.videoId().equals(video))
                .mapToLong(part -> part.frames().size())
                .sum();
        LabelledFrames labelled = summary.labelled();
        boolean exhausted = covered > 0 && labelled.end() - labelled.first() - covered < FRAMES * labelled.step();
        return summary.scenes().stream()
                .flatMap(scene -> parts.entrySet().stream()
                        .filter(part -> !part.getValue().samples().isEmpty())
                        .map(part -> new Nearest(
                                video,
                                distance(scene, part.getValue().samples()),
                                part.getKey().id(),
                                exhausted))
                        .min(Comparator.comparingDouble(Nearest::distance))
                        .stream())
                .max(Comparator.comparingDouble(Nearest::distance));
    }

    /** To the first, the middle or the last sample of a part, on the scale of sample.json. */
    private static double distance(Signature scene, List<Scan.Sample> part) {
        double angle = IntStream.of(0, part.size() / 2, part.size() - 1)
                .mapToDouble(i -> scene.distance(part.get(i).scene()))
                .min()
                .orElseThrow();
        return Math.round(1000 * Math.min(1, angle * CollectionSample.UNLIKE / ClipChooser.OTHER_SCENE)) / 1000.0;
    }
}
