package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.objects.Ellipse;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The sightings of one object, from where it appears to where it is lost. The steps that decide who it is change it in place. */
final class Fragment {
    static final int UNKNOWN = -1;

    /** By frame. */
    final NavigableMap<Integer, Sighting> sightings = new TreeMap<>();
    /** The frames in which it may have changed places with another object. */
    final Set<Integer> doubtful = new HashSet<>();
    /** The number of the individual that it belongs to, or {@link #UNKNOWN}. */
    int individual;
    /** While it is followed: what is known of the object, and the frame in which it was last seen. */
    Body body;

    int seen;

    Fragment(int individual, Body body, int seen) {
        this.individual = individual;
        this.body = body;
        this.seen = seen;
    }

    Sighting first() {
        return sightings.firstEntry().getValue();
    }

    Sighting last() {
        return sightings.lastEntry().getValue();
    }

    /** Whether it gets further from its first place than its own size. */
    boolean travels() {
        Ellipse start = first().pixels().ellipse();
        double size = Math.sqrt(first().body().area());
        return sightings.values().stream()
                .anyMatch(one -> one.pixels().ellipse().apart(start) > size);
    }
}
