package io.flowcut.activities.track;

import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * What a proposer asks the tracker where it finds objects that touch as one blob: which objects are expected in each. The tracker's first step
 * follows the blobs of some frames backward, which divides those whose objects part later, and then forward, which divides those whose objects have
 * met. Unlike the matching, it sees the colour of each pixel.
 *
 * @param count how many objects there are; 0 if that is not known
 * @param usualArea that of one, in pixels
 */
public record BlobSeparation(int count, double usualArea) {
    /** A blob below this share of the usual area is a new object only if no other is near: it may be a wing or a shadow. */
    private static final double SMALL = 0.4;

    /** Frames for which an object that is not seen is still expected. */
    private static final int MAX_GAP = 10;

    /**
     * An object in one frame.
     *
     * @param blob the index of the blob that it is, or is a part of
     * @param alone whether it touches no other
     */
    public record Sighting(int frame, int blob, Blob pixels, boolean alone) {}

    /**
     * The objects in the blobs of each frame. Each list has the sightings of one, for as long as it could be followed, by which a proposer can tell
     * noise from objects.
     */
    public List<List<Sighting>> process(List<List<Blob>> frames) {
        List<List<Sighting>> whole = new ArrayList<>();
        List<List<Sighting>> divided = new ArrayList<>();
        for (List<Blob> blobs : frames) {
            int frame = whole.size();
            whole.add(IntStream.range(0, blobs.size())
                    .mapToObj(i -> new Sighting(frame, i, blobs.get(i), /* alone= */ true))
                    .toList());
            divided.add(new ArrayList<>());
        }
        for (List<Sighting> object : follow(whole.reversed(), /* all= */ true)) {
            object.forEach(seen -> divided.get(seen.frame()).add(seen));
        }
        return follow(divided, /* all= */ false);
    }

    /** @param all whether the blobs that begin no object are kept, each by itself */
    private List<List<Sighting>> follow(List<List<Sighting>> frames, boolean all) {
        List<List<Sighting>> objects = new ArrayList<>();
        FrameLinker<Integer> linker = new FrameLinker<>(MAX_GAP);
        Contacts<Integer> contacts = new Contacts<>(linker, count, usualArea);
        for (List<Sighting> frame : frames) {
            List<Blob> blobs = frame.stream().map(Sighting::pixels).toList();
            linker.advance(Optional.empty(), Optional.empty());
            List<Body> found = IntStream.range(0, blobs.size())
                    .mapToObj(i -> Body.of(blobs.get(i), i))
                    .toList();
            for (Contacts.Individual<Integer> one : contacts.process(found)) {
                Body body = one.body();
                boolean followed = one.owner().isPresent() || !isOvershadowed(body.pixels(), blobs);
                if (followed || all) {
                    int number = one.owner().orElse(objects.size());
                    if (number == objects.size()) {
                        objects.add(new ArrayList<>());
                    }
                    Sighting source = frame.get(body.index());
                    objects.get(number).add(new Sighting(source.frame(), source.blob(), body.pixels(), body.isAlone()));
                    if (followed) {
                        linker.link(number, body);
                    }
                }
            }
        }
        return objects;
    }

    private boolean isOvershadowed(Blob blob, List<Blob> all) {
        int side = (int) Math.sqrt(usualArea);
        Box around = blob.box().grown(side, side);
        return blob.area() <= SMALL * usualArea
                && all.stream()
                        .anyMatch(other ->
                                other.area() > 2 * blob.area() && other.box().meets(around));
    }
}
