package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.objects.Ellipse;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The sightings of one object, from where it appears to where it is lost. */
final class Fragment {
    static final int UNKNOWN = -1;

    private final NavigableMap<Integer, Sighting> sightings = new TreeMap<>();
    private final Set<Integer> doubtful = new HashSet<>();
    private int individual;

    /** @param individual the number of the one that it continues, or {@link #UNKNOWN} */
    Fragment(int individual) {
        this.individual = individual;
    }

    /** By frame; to be changed in place. */
    NavigableMap<Integer, Sighting> sightings() {
        return sightings;
    }

    /** The frames in which it may have changed places with another object; to be changed in place. */
    Set<Integer> doubtful() {
        return doubtful;
    }

    Sighting first() {
        return sightings.firstEntry().getValue();
    }

    Sighting last() {
        return sightings.lastEntry().getValue();
    }

    int individual() {
        return individual;
    }

    void belongTo(int number) {
        individual = number;
    }

    /** Whether it gets further from its first place than its own size. */
    boolean travels() {
        Ellipse start = first().pixels().ellipse();
        double size = Math.sqrt(first().body().area());
        return sightings.values().stream()
                .anyMatch(seen -> seen.pixels().ellipse().apart(start) > size);
    }
}
