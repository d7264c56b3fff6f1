package io.flowcut.activities.evaluation.comparison;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.evaluation.Predictions;
import io.flowcut.activities.evaluation.frames.FrameInstance;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.DatasetImages;
import io.flowcut.activities.formats.pairing.Pairing;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.jspecify.annotations.Nullable;

/** The output of one model, as the predictions for the frames of a ground truth. A frame is found by its video's content, place or name, in this order. */
public final class PredictedOutput {
    private final LabelledDataset dataset;
    private final StoredSummary run;
    private final DatasetImages images;
    private final Pairing pairing = new Pairing();
    private final ListMultimap<String, LabelledVideo> byContent = ArrayListMultimap.create();
    private final ListMultimap<String, LabelledVideo> byName = ArrayListMultimap.create();
    private final Map<String, LabelledVideo> byUri = new HashMap<>();
    private @Nullable Loaded recent;

    /** A frame of a predicted video. */
    record Frame(LabelledVideo video, int number) {
        FrameSize size() {
            return new FrameSize(video.width(), video.height());
        }
    }

    private record Loaded(LabelledVideo video, FrameSize size, TracksByFrame tracks) {}

    /** @param dataset knows which frames were predicted */
    public PredictedOutput(LabelledDataset dataset, StoredSummary run, DatasetImages images, GroundTruth truth) {
        this.dataset = dataset;
        this.run = run;
        this.images = images;
        Map<String, SourceVideo> sources = run.byId();
        for (LabelledVideo video : dataset.videos()) {
            SourceVideo source = Objects.requireNonNull(sources.get(video.name()));
            byContent.put(source.digest(), video);
            // Of the files that were stored in one place, the last one is there now.
            byUri.put(Location.of(source.uri()).toString(), video);
        }
        Set<String> names = truth.videos().stream()
                .flatMap(video -> Stream.of(video.name(), folderOf(video)))
                .collect(Collectors.toSet());
        ListMultimap<String, LabelledVideo> recordings = Predictions.byRecording(dataset, names);
        new Pairing()
                .videos(names, recordings.keySet())
                .forEach((name, own) -> byName.putAll(name, recordings.get(own)));
    }

    /** An export has the frames of a video as single images in a folder. */
    private static String folderOf(TrueVideo video) {
        return video.frames().length == 1 ? StringUtils.substringBeforeLast(video.name(), "/") : video.name();
    }

    public StoredSummary run() {
        return run;
    }

    List<String> classes() {
        return dataset.categories().stream().map(VisFile.Category::name).toList();
    }

    /** The predicted frame for each frame of a video that has one. */
    Map<Integer, Frame> framesFor(TrueVideo truth) {
        List<LabelledVideo> sameContent = byContent.get(truth.digest());
        Map<Integer, Frame> frames = new HashMap<>();
        for (LabelledVideo video : sameContent.isEmpty() ? others(truth) : sameContent) {
            List<String> names = sameContent.isEmpty() ? truth.frameNames().get() : List.of();
            int[] partners = names.isEmpty() || (names.size() == 1 && video.frames() == 1)
                    ? IntStream.range(0, video.frames()).toArray()
                    : pairing.frames(
                            truth.name(), names, ComputedList.of(dataset.frameNames(video), Location::stemOfPath));
            LabelledFrames predicted = dataset.coverage(video).frames();
            for (int frame : truth.frames()) {
                if (partners[frame] >= 0 && predicted.contains(partners[frame])) {
                    frames.putIfAbsent(frame, new Frame(video, partners[frame]));
                }
            }
        }
        return frames;
    }

    private List<LabelledVideo> others(TrueVideo truth) {
        boolean placed = truth.digest().isEmpty() && !truth.uri().isEmpty();
        LabelledVideo inPlace = placed ? byUri.get(Location.of(truth.uri()).toString()) : null;
        if (inPlace != null) {
            return List.of(inPlace);
        }
        // Another file with the name of a labelled one is not the video that was labelled.
        return !truth.digest().isEmpty()
                ? List.of()
                : byName.get(byName.containsKey(truth.name()) ? truth.name() : folderOf(truth));
    }

    List<FrameInstance> objects(Frame frame, FrameSize size) {
        if (recent == null
                || !recent.video().equals(frame.video())
                || !recent.size().equals(size)) {
            recent = new Loaded(frame.video(), size, new TracksByFrame(dataset, frame.video(), size));
        }
        return recent.tracks().objects(frame.number());
    }

    /** Empty where the video has expired. */
    Optional<RgbImage> image(Frame frame) {
        return images.image(frame.video(), frame.number());
    }

    List<String> notes() {
        return pairing.notes();
    }
}
