package io.flowcut.activities.track;

import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.track.FrameLinker.Link;
import io.flowcut.activities.track.Tracklet.Sighting;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Checks who is who after two objects have met: they have overlapped, or each would have fitted the other's link nearly as well. The first step has
 * decided that by motion. Where the {@link Traits} of individuals in the frames that follow say otherwise more surely, their tracklets exchange their
 * ends. A crossing that stays unsure is marked for the review.
 */
final class Crossings {
    /** Bodies overlap below this {@linkplain Ellipse#separation separation}. */
    private static final double OVERLAP = 9;

    /** The separation of the two halves of a blob in which two bodies cover each other. */
    private static final double COVERING = 3;

    /** The logarithm of the odds that motion is right when one has covered the other. */
    private static final double MOTION = 1;

    /** A decision with a smaller logarithm of its odds is doubtful. */
    private static final double SURE = 3;

    /** Links are sure if they fit this many times as well as they would if they were exchanged. */
    private static final double CLEARLY = 2;

    /** The sightings on each side of a crossing whose traits are compared, at most. */
    private static final int COMPARED = 60;

    /** The sightings in which an object that is partly hidden was likely seen whole. */
    private static final int RECENT = 8;

    private final boolean exchanges;

    /** Those that are not decided, in the order of their last frames. */
    private final List<Meeting> meetings = new ArrayList<>();

    /** Two tracklets that meet in some frames in a row. */
    private static final class Meeting {
        private Tracklet one;
        private Tracklet other;
        private int last;

        /** The frame in which motion is least sure, and the logarithm of its odds there. */
        private int nearest;

        private double odds = Double.POSITIVE_INFINITY;

        Meeting(Tracklet one, Tracklet other) {
            this.one = one;
            this.other = other;
        }

        boolean isOf(Tracklet first, Tracklet second) {
            return (one.equals(first) && other.equals(second)) || (one.equals(second) && other.equals(first));
        }
    }

    /** @param exchanges whether traits may overrule motion. They are reliable only for individuals, which are seen whole between their crossings */
    Crossings(boolean exchanges) {
        this.exchanges = exchanges;
    }

    /** Takes the links of the next frame. */
    void add(int frame, List<Link<Tracklet>> links) {
        for (int i = 0; i < links.size(); i++) {
            for (Link<Tracklet> other : links.subList(0, i)) {
                double odds = Math.min(oddsOfLinks(links.get(i), other), oddsOfOverlap(links.get(i), other));
                if (Double.isFinite(odds)) {
                    meet(frame, links.get(i).owner(), other.owner(), odds);
                }
            }
        }
    }

    /** Infinite where there is no doubt. */
    private static double oddsOfLinks(Link<Tracklet> one, Link<Tracklet> other) {
        if (one.expected() == null || other.expected() == null) {
            return Double.POSITIVE_INFINITY;
        }
        double kept = one.stability() * other.stability();
        double first = one.expected().likeness(other.found());
        double exchanged =
                first > FrameLinker.LEAST_LIKENESS ? first * other.expected().likeness(one.found()) : 0;
        // As a ratio of odds, since a link that fits almost exactly is sure even beside one that fits well.
        double ratio = kept * (1 - exchanged) / (exchanged * (1 - kept));
        return ratio < CLEARLY ? Math.max(0, SURE * Math.log(ratio) / Math.log(CLEARLY)) : Double.POSITIVE_INFINITY;
    }

    private static double oddsOfOverlap(Link<Tracklet> one, Link<Tracklet> other) {
        if (!mask(one).box().grown(1, 1).meets(mask(other).box())) {
            return Double.POSITIVE_INFINITY;
        }
        double separation = whole(one).separation(whole(other));
        if (separation >= OVERLAP) {
            return Double.POSITIVE_INFINITY;
        }
        return reappears(one) || reappears(other) ? MOTION : MOTION + Math.max(0, separation - COVERING);
    }

    /** Whether it was not seen in the frame before, in which the other one may have covered all of it. */
    private static boolean reappears(Link<Tracklet> link) {
        Tracklet owner = link.owner();
        return link.expected() != null && !owner.sightings().containsKey(owner.last() - 1);
    }

    private static Rle mask(Link<Tracklet> link) {
        return link.owner().sightings().lastEntry().getValue().object().mask();
    }

    /** The place and shape of an object with what is hidden of it. Unless its footprint knows that, it has the shape of its largest recent mask. */
    private static Ellipse whole(Link<Tracklet> link) {
        if (link.found() instanceof Body body) {
            return body.ellipse();
        }
        Ellipse seen = Ellipse.of(mask(link));
        Ellipse largest = Ellipse.of(link.owner().sightings().descendingMap().values().stream()
                .limit(RECENT)
                .map(sighting -> sighting.object().mask())
                .max(Comparator.comparingLong(Rle::area))
                .orElseThrow());
        return largest.moved(seen.x() - largest.x(), seen.y() - largest.y());
    }

    private void meet(int frame, Tracklet one, Tracklet other, double odds) {
        Meeting meeting = new Meeting(one, other);
        for (int i = meetings.size() - 1; i >= 0 && meetings.get(i).last >= frame - 1; i--) {
            if (meetings.get(i).isOf(one, other)) {
                meeting = meetings.remove(i);
                break;
            }
        }
        meeting.last = frame;
        if (odds < meeting.odds) {
            meeting.odds = odds;
            meeting.nearest = frame;
        }
        meetings.add(meeting);
    }

    /**
     * Decides the crossings that have ended before a frame.
     *
     * @param linker learns which tracklets have exchanged their ends
     */
    void resolve(int before, FrameLinker<Tracklet> linker) {
        List<Meeting> ended = meetings.stream().filter(one -> one.last < before).toList();
        for (Meeting meeting : ended) {
            Tracklet one = meeting.one.current();
            Tracklet other = meeting.other.current();
            // The beginning of a very long meeting has settled.
            if (one.sightings().containsKey(meeting.nearest)
                    && other.sightings().containsKey(meeting.nearest)
                    && !one.equals(other)) {
                decide(one, other, meeting, linker);
            }
        }
        meetings.subList(0, ended.size()).clear();
    }

    private void decide(Tracklet one, Tracklet other, Meeting meeting, FrameLinker<Tracklet> linker) {
        double odds = meeting.odds + oddsOfTraits(one, other, meeting);
        if (exchanges && odds < 0) {
            odds = -odds;
            one.exchangeEnds(other, meeting.nearest);
            UnaryOperator<Tracklet> exchanged =
                    any -> any.current().equals(one) ? other : any.current().equals(other) ? one : any;
            linker.replaceOwners(exchanged);
            for (Meeting later : meetings) {
                if (later.nearest >= meeting.nearest) {
                    later.one = exchanged.apply(later.one);
                    later.other = exchanged.apply(later.other);
                }
            }
        }
        if (odds < SURE) {
            one.doubt(meeting.nearest);
            other.doubt(meeting.nearest);
        }
    }

    private static double oddsOfTraits(Tracklet one, Tracklet other, Meeting meeting) {
        Traits first = before(one, meeting.nearest);
        Traits second = before(other, meeting.nearest);
        Traits firstAfter = after(one, meeting.last);
        Traits secondAfter = after(other, meeting.last);
        if (!Stream.of(first, second, firstAfter, secondAfter).allMatch(Traits::areKnown)) {
            return 0;
        }
        return first.distance(secondAfter)
                + second.distance(firstAfter)
                - first.distance(firstAfter)
                - second.distance(secondAfter);
    }

    private static Traits before(Tracklet tracklet, int frame) {
        Collection<Sighting> earlier =
                tracklet.sightings().headMap(frame, false).descendingMap().values();
        return tracklet.settledTraits()
                .with(earlier.stream().filter(Sighting::alone).limit(COMPARED));
    }

    /** In the next run of frames in which an object is alone; after that, it may be another one again. */
    private static Traits after(Tracklet tracklet, int frame) {
        return Traits.NONE.with(tracklet.sightings().tailMap(frame, false).values().stream()
                .dropWhile(seen -> !seen.alone())
                .takeWhile(Sighting::alone)
                .limit(COMPARED));
    }
}
