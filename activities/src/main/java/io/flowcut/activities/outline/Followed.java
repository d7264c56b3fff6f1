package io.flowcut.activities.outline;

import io.flowcut.activities.mask.Rle;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** An object that SAM follows through a shot. Not thread-safe. */
final class Followed {
    private final Lead lead;
    private final Drawn seed;
    private final NavigableMap<Integer, Drawn> drawings = new TreeMap<>();

    /** @param seed the drawing that says which object it is */
    Followed(Lead lead, Drawn seed) {
        this.lead = lead;
        this.seed = seed;
        add(seed);
    }

    Lead lead() {
        return lead;
    }

    Drawn seed() {
        return seed;
    }

    /** Takes an answer, also one that does not see the object. */
    void add(Drawn drawn) {
        drawings.put(drawn.frame(), drawn);
    }

    /** Its drawing in a frame where SAM saw it. */
    Optional<Drawn> at(int frame) {
        return Optional.ofNullable(drawings.get(frame)).filter(Drawn::isSeen);
    }

    /** The answers from one frame to another, both included. */
    NavigableMap<Integer, Drawn> between(int first, int last) {
        return drawings.subMap(first, true, last, true);
    }

    /** All drawings that show it. */
    List<Drawn> seen() {
        return drawings.values().stream().filter(Drawn::isSeen).toList();
    }

    /** Whether others have most of it, as a man has his arm. */
    boolean isPartOf(List<Followed> others) {
        return seen().stream()
                        .mapToDouble(drawn -> taken(drawn, others))
                        .average()
                        .orElse(0)
                > 0.5;
    }

    /** The share that objects have of a drawing, which is not empty. */
    static double taken(Drawn drawn, List<Followed> objects) {
        return objects.stream()
                        .flatMap(object -> object.at(drawn.frame()).stream())
                        .mapToLong(other -> Rle.intersection(other.mask(), drawn.mask()))
                        .sum()
                / (double) drawn.mask().area();
    }
}
