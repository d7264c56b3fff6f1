package io.flowcut.activities.video.input;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.video.input.LeftOutFiles.Reason;
import io.flowcut.activities.video.input.VideoIds.Candidate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects what is {@link LeftOutFiles} while the inputs of a job are searched. Not thread-safe. */
final class InputAccount {
    private record Group(Location folder, Reason reason) {}

    private final SetMultimap<Group, String> names = LinkedHashMultimap.create();

    void add(Location folder, Reason reason, Collection<String> leftOut) {
        names.putAll(new Group(folder, reason), leftOut);
    }

    void add(Location place, Reason reason) {
        add(place.parent(), reason, List.of(place.name()));
    }

    /** What is left out in the end. A video may be one that was passed over at first: another input names it, or it is a photograph. */
    List<LeftOutFiles> without(List<Candidate> videos) {
        SetMultimap<String, String> used = HashMultimap.create();
        Set<String> folders =
                names.keySet().stream().map(group -> key(group.folder)).collect(Collectors.toSet());
        for (int i = 0; i < videos.size() && !folders.isEmpty(); i++) {
            Location video = Location.of(videos.get(i).uri());
            if (folders.contains(key(video.parent()))) {
                used.put(key(video.parent()), video.name());
            }
        }
        List<LeftOutFiles> all = new ArrayList<>();
        for (Group group : names.keySet()) {
            Set<String> rest = Sets.difference(names.get(group), used.get(key(group.folder)));
            if (!rest.isEmpty()) {
                all.add(LeftOutFiles.of(
                        group.reason,
                        group.folder.uri(),
                        rest.stream().sorted(new NaturalOrder()).toList()));
            }
        }
        return all;
    }

    /** A key that is equal for the relative and the absolute path of a folder. */
    private static String key(Location folder) {
        return String.join("/", folder.names());
    }
}
