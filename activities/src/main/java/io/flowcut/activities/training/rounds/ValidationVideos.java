package io.flowcut.activities.training.rounds;

import com.google.common.collect.Sets;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.trained.TrainingVideos;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.DatasetSide;
import io.flowcut.activities.training.input.Example;
import io.flowcut.activities.training.input.UnreadableVideos;
import io.flowcut.activities.video.input.FolderListing;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The validation videos that a model may be scored on: those that can be read, and that no model in the comparison has learned from. */
public final class ValidationVideos {
    private static final int NAMED = 20;

    private final AssembledDataset dataset;
    private final UnreadableVideos unreadable;
    private final SortedSet<String> learned = new TreeSet<>();

    /** @param models what each model in the comparison has learned from, apart from the training side of this dataset */
    public ValidationVideos(AssembledDataset dataset, Storage storage, TrainingVideos... models) {
        this.dataset = dataset;
        unreadable = new UnreadableVideos(dataset, Split.VAL, storage.files());
        for (TrainingVideos model : models) {
            learned.addAll(learnedBy(model, dataset.videos(Split.VAL)));
        }
    }

    /** The names of those of some videos that a model has learned from. */
    static List<String> learnedBy(TrainingVideos model, List<DatasetVideo> videos) {
        return videos.stream()
                .filter(video -> model.sha256().contains(video.digest()))
                .map(DatasetVideo::name)
                .toList();
    }

    static String named(Collection<String> videos) {
        return FolderListing.some(List.copyOf(videos), NAMED);
    }

    /** Each is read when it is asked for. */
    List<Example> segments() {
        DatasetSide all = dataset.val();
        Set<String> leftOut = leftOut();
        if (leftOut.isEmpty()) {
            return all;
        }
        int[] kept = IntStream.range(0, all.size())
                .filter(index -> !leftOut.contains(all.origin(index).videoId()))
                .toArray();
        return new ComputedList<>(kept.length, index -> all.get(kept[index]));
    }

    UnreadableVideos unreadable() {
        return unreadable;
    }

    SortedSet<String> learned() {
        return learned;
    }

    /** The names of the videos that have been left out so far, for either reason. */
    SortedSet<String> leftOut() {
        return new TreeSet<>(Sets.union(learned, unreadable.names()));
    }
}
