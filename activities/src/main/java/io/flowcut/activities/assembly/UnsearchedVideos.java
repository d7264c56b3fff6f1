package io.flowcut.activities.assembly;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import io.flowcut.activities.assembly.DatasetVideos.IndexedVideo;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.SearchedClasses;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Keeps the videos out of a dataset that were not searched for all of its classes, since a model would learn their unlabelled objects as background. */
final class UnsearchedVideos {
    private static final String LIST_CLASSES =
            "annotate any such objects and add these classes to the dataset's list (labels.txt if it has none)";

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
                    .forEach(group -> groups.put(selection, group.among(ids::contains)));
        }
        List<SearchedClasses> all = List.copyOf(groups.values());
        List<String> warnings = new ArrayList<>();
        for (Map.Entry<SegmentSelection, SearchedClasses> entry : groups.entries()) {
            SegmentSelection selection = entry.getKey();
            SearchedClasses group = entry.getValue();
            Location labels = Location.of(selection.labels());
            gap(group, all, choice).ifPresent(gap -> {
                if (!choice.isGiven()) {
                    throw SearchedClasses.refusal(
                            labels,
                            gap,
                            selection.listedClasses().isEmpty() ? SearchedClasses.LABEL_AGAIN : LIST_CLASSES);
                }
                Set<String> ids = Set.copyOf(group.videos());
                videos(index, selection).removeIf(video -> ids.contains(video.videoId()));
                warnings.add(labels + ": " + Markdown.count(ids.size(), "video") + " left out, since " + gap);
            });
        }
        if (choice.isGiven() && !warnings.isEmpty() && index.values().stream().allMatch(List::isEmpty)) {
            throw FlowCutException.config(
                    "assembly.classes: no video was searched for all of these classes; choose fewer, or join some");
        }
        return warnings;
    }

    /** What the videos of a group were not searched for: a chosen class, or else a member of a joined one. */
    static Optional<String> gap(SearchedClasses group, List<SearchedClasses> all, ClassChoice choice) {
        UnaryOperator<SearchedClasses> chosen =
                one -> new SearchedClasses(choice.names(one.classes()), one.videos(), one.uncertain());
        return chosen.apply(group)
                .gap(all.stream().map(chosen).toList())
                .or(() -> choice.names(group.classes()).stream()
                        .flatMap(name -> gapAmongMembers(name, group, all, choice).stream())
                        .findFirst());
    }

    /** Members of a joined class may be synonyms, unless some videos were searched for both of them. */
    private static Optional<String> gapAmongMembers(
            String joined, SearchedClasses group, List<SearchedClasses> all, ClassChoice choice) {
        UnaryOperator<SearchedClasses> members =
                one -> new SearchedClasses(choice.members(joined, one.classes()), one.videos(), /* uncertain= */ false);
        SearchedClasses own = members.apply(group);
        return own.gap(all.stream()
                .filter(other -> !other.uncertain())
                .map(members)
                .filter(other -> !Collections.disjoint(other.classes(), own.classes()))
                .toList());
    }

    private static List<IndexedVideo> videos(Map<String, List<IndexedVideo>> index, SegmentSelection selection) {
        return Objects.requireNonNull(index.get(selection.segments().sha256()));
    }
}
