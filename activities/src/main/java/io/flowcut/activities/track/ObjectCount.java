package io.flowcut.activities.track;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.probe.Selection;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * How many individuals the user has counted.
 *
 * @param each in each region, or in the whole view if there are none; 0 if it is not known
 * @param regions disjoint masks of the view's size, which no individual leaves
 */
public record ObjectCount(int each, List<Rle> regions) {
    public static final ObjectCount UNKNOWN = new ObjectCount(0, List.of());

    /** With the regions that the user gave for the view of a video. */
    public static ObjectCount of(int each, VideoInfo view, ArtifactStore store) {
        return each == 0 ? UNKNOWN : new ObjectCount(each, Selection.regions(view, store));
    }

    /** What a key needs beside the digest of the view, which is that of all regions together and does not tell where one of them ends. */
    public static String identity(int each, VideoInfo view) {
        return each == 0 ? "" : each + " " + Json.text(view.source().choice());
    }

    /** The number of groups that are counted. */
    public int groups() {
        return Math.max(1, regions.size());
    }

    /** Sorts objects into the regions that hold most of them. One that lies in none is left out. */
    public <T> List<List<T>> group(List<T> objects, Function<T, Rle> maskOf) {
        if (groups() == 1) {
            return List.of(objects);
        }
        List<List<T>> groups = new ArrayList<>();
        regions.forEach(region -> groups.add(new ArrayList<>()));
        for (T object : objects) {
            Rle mask = maskOf.apply(object);
            int best = -1;
            long most = 0;
            for (int i = 0; i < regions.size(); i++) {
                long inside = regions.get(i).box().meets(mask.box()) ? Rle.intersection(regions.get(i), mask) : 0;
                best = inside > most ? i : best;
                most = Math.max(most, inside);
            }
            if (best >= 0) {
                groups.get(best).add(object);
            }
        }
        return groups;
    }
}
