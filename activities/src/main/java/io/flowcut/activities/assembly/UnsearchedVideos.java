package io.flowcut.activities.assembly;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.flowcut.activities.assembly.DatasetVideos.IndexedVideo;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.SearchedClasses;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Keeps the videos out of a dataset that were not searched for all of its classes, since a model would learn their unlabelled objects as background. */
final class UnsearchedVideos {
    private UnsearchedVideos() {}

    /**
     * Removes such videos if the user has chosen the classes, and returns a warning for each group of them.
     *
     * @param index the videos of each selection, by the SHA-256 of its segments
     * @param expired such videos are not trained on, and so do not count
     * @throws FlowCutException of type BadInput when there are such videos, and the classes were not chosen
     */
    static List<String> removeFrom(
            Map<String, List<IndexedVideo>> index,
            WriteRequest request,
            Reviews reviews,
            Predicate<IndexedVideo> expired) {
        ClassChoice choice = new ClassChoice(request.config());
        ListMultimap<SegmentSelection, SearchedClasses> groups = LinkedListMultimap.create();
        for (SegmentSelection selection : request.selections()) {
            Set<String> ids = videos(index, selection).stream()
                    .filter(expired.negate())
                    .map(IndexedVideo::videoId)
                    .collect(Collectors.toCollection(LinkedHashSet::new));
            List<SearchedClasses> recorded = selection.listedClasses().isEmpty()
                    ? reviews.searchedClasses(selection)
                    : List.of(new SearchedClasses(selection.listedClasses(), List.copyOf(ids), /* uncertain= */ false));
            recorded.stream()
                    .filter(group -> !group.classes().isEmpty())
                    .map(group -> new SearchedClasses(choice.names(group.classes()), group.videos(), group.uncertain()))
                    .forEach(group -> groups.put(selection, group.among(ids::contains)));
        }
        List<SearchedClasses> all = List.copyOf(groups.values());
        List<SearchedClasses> ofOutputs = List.copyOf(Multimaps.filterKeys(
                        groups, selection -> selection.listedClasses().isEmpty())
                .values());
        List<String> warnings = new ArrayList<>();
        for (Map.Entry<SegmentSelection, SearchedClasses> entry : groups.entries()) {
            SegmentSelection selection = entry.getKey();
            SearchedClasses group = entry.getValue();
            Location labels = Location.of(selection.labels());
            boolean annotated = !selection.listedClasses().isEmpty();
            // Annotated datasets, such as one of cats and one of dogs, are often made to be joined.
            group.gap(annotated ? ofOutputs : all)
                    .ifPresentOrElse(
                            gap -> {
                                if (!choice.isGiven()) {
                                    throw SearchedClasses.refusal(
                                            labels,
                                            annotated ? gap + " (going by the dataset's list of classes)" : gap);
                                }
                                Set<String> ids = Set.copyOf(group.videos());
                                videos(index, selection).removeIf(video -> ids.contains(video.videoId()));
                                warnings.add(labels + ": " + Markdown.count(ids.size(), "video") + " left out, since "
                                        + gap);
                            },
                            () -> group.gap(all)
                                    .ifPresent(gap -> warnings.add(labels + ": " + gap
                                            + ", so any such objects there are learned as background")));
        }
        if (choice.isGiven() && !warnings.isEmpty() && index.values().stream().allMatch(List::isEmpty)) {
            throw FlowCutException.config(
                    "assembly.classes: no video was searched for all of these classes; choose fewer, or join some");
        }
        return warnings;
    }

    private static List<IndexedVideo> videos(Map<String, List<IndexedVideo>> index, SegmentSelection selection) {
        return Objects.requireNonNull(index.get(selection.segments().sha256()));
    }
}
