package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.track.Blob;
import io.flowcut.activities.track.BlobSeparation;
import io.flowcut.activities.track.BlobSeparation.Sighting;
import io.flowcut.activities.track.ObjectCount;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Finds the objects in the blobs of a part. It asks the tracker which are expected in each blob, and leaves out what does not last.
 *
 * @param usualArea that of one object, in pixels of the blobs
 * @param masks gives the mask of a blob in the view
 */
record BlobObjects(ObjectCount count, double usualArea, Function<Blob, Rle> masks) {
    /** What is seen in fewer frames is noise. */
    private static final int FEWEST_FRAMES = 5;

    /**
     * The objects of each frame of the part.
     *
     * @param blobs the objects of the frame before the part, and then the blobs of each of its frames
     */
    List<List<Sighting>> process(List<List<Blob>> blobs) {
        int frames = blobs.size() - 1;
        List<List<Sighting>> objects = new ArrayList<>();
        IntStream.range(0, frames).forEach(frame -> objects.add(new ArrayList<>()));
        List<List<List<Blob>>> grouped =
                blobs.stream().map(some -> count.group(some, masks)).toList();
        for (int group = 0; group < count.groups(); group++) {
            int own = group;
            List<List<Blob>> inRegion =
                    grouped.stream().map(all -> all.get(own)).toList();
            new BlobSeparation(count.each(), usualArea)
                    .process(inRegion).stream()
                            .filter(sightings -> isObject(sightings, frames))
                            .flatMap(List::stream)
                            .filter(seen -> seen.frame() > 0)
                            .forEach(seen -> objects.get(seen.frame() - 1).add(seen));
        }
        return objects;
    }

    /** What stays in its place must be of the usual size and steadily there, unlike a blinking light. What is far smaller must last, unlike a crumb that is kicked. */
    private boolean isObject(List<Sighting> sightings, int frames) {
        Sighting first = sightings.get(0);
        if (first.frame() == 0) {
            return true;
        }
        double area = Median.of(
                sightings.stream().mapToDouble(seen -> seen.pixels().area()).toArray());
        int span = sightings.get(sightings.size() - 1).frame() - first.frame() + 1;
        boolean steady = area > BlobSeparation.SMALL * usualArea && sightings.size() > 0.8 * span;
        boolean travels = sightings.stream()
                .anyMatch(seen -> seen.pixels().ellipse().apart(first.pixels().ellipse()) > Math.sqrt(area));
        boolean crumb = area < Subtraction.SMALLEST * usualArea;
        return sightings.size() >= Math.min(crumb ? frames : FEWEST_FRAMES, frames / 2) && (steady || travels);
    }
}
