package io.flowcut.activities.training.rounds;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.models.trained.TrainingVideos;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.DatasetSide;
import io.flowcut.activities.training.input.Example;
import io.flowcut.activities.training.input.UnreadableVideos;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.video.FrameRange;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The validation videos that a model may be scored on: those that can be read, and that no model in the comparison has learned from. */
public final class ValidationVideos {
    private static final int NAMED = 20;

    private final AssembledDataset dataset;
    private final UnreadableVideos unreadable;

    /** The frames that any of the models has learned from, by the names of the validation videos that have some of them. */
    private final SortedMap<String, FrameRange> learned = new TreeMap<>();

    /** @param models what each model in the comparison has learned from, apart from the training side of this dataset */
    public ValidationVideos(AssembledDataset dataset, Storage storage, TrainingVideos... models) {
        this.dataset = dataset;
        unreadable = new UnreadableVideos(dataset, Split.VAL, storage.files());
        for (TrainingVideos model : models) {
            for (DatasetVideo video : dataset.videos(Split.VAL)) {
                learnedBy(model, video).ifPresent(frames -> learned.merge(video.name(), frames, FrameRanges::around));
            }
        }
    }

    private static Optional<FrameRange> learnedBy(TrainingVideos model, DatasetVideo video) {
        return model.framesOf(video.digest()).filter(frames -> FrameRanges.overlap(frames, video.range()));
    }

    /** The names of those of some videos that have frames which a model has learned from. */
    static List<String> learnedBy(TrainingVideos model, List<DatasetVideo> videos) {
        return videos.stream()
                .filter(video -> learnedBy(model, video).isPresent())
                .map(DatasetVideo::name)
                .toList();
    }

    static String named(Collection<String> videos) {
        return FolderListing.some(List.copyOf(videos), NAMED);
    }

    /** Each is read when it is asked for. */
    List<Example> segments() {
        DatasetSide all = dataset.val();
        Map<String, FrameRange> leftOut = leftOut();
        if (leftOut.isEmpty()) {
            return all;
        }
        int[] kept = IntStream.range(0, all.size())
                .filter(index -> {
                    VisFile.Origin segment = all.origin(index);
                    List<FrameRange> lost =
                            Stream.ofNullable(leftOut.get(segment.videoId())).toList();
                    return segment.frames().stream().noneMatch(frame -> FrameRanges.contain(lost, frame));
                })
                .toArray();
        return new ComputedList<>(kept.length, index -> all.get(kept[index]));
    }

    UnreadableVideos unreadable() {
        return unreadable;
    }

    Set<String> learned() {
        return learned.keySet();
    }

    /** The frames that have been left out so far for either reason, by the names of their videos. */
    SortedMap<String, FrameRange> leftOut() {
        SortedMap<String, FrameRange> all = new TreeMap<>(learned);
        unreadable.names().forEach(name -> all.put(name, new FrameRange(0, Integer.MAX_VALUE)));
        return all;
    }
}
