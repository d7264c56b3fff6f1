package io.flowcut.worker.review;

import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the places of a video where an identity is likely switched or an object is likely missed, from the boxes of its tracks alone. An object
 * that has no track in any frame is not found. Time counts labelled frames, and distances count the size of the object.
 */
final class Suspects {
    private static final int MOST = 200;

    /** Frames over which a velocity is measured. */
    private static final int WINDOW = 6;

    /** Frames for which an object may be unseen between two tracks of it. */
    private static final int LONGEST_BREAK = 30;

    /** From this distance to where it was expected, a mask is likely of another object. */
    private static final double FAR = 0.7;

    /** From this IoU of their boxes on, two objects can be confused. */
    private static final double TOUCHING = 0.2;

    /** Two doubts in one frame are of one crossing if the objects are within so many of their sizes. */
    private static final double NEARBY = 2;

    /** A shorter track that ends is more likely junk than a lost object. */
    private static final int LASTING = 8;

    private final Scene video;
    private final LabelledFrames labelled;
    private final List<Path> paths = new ArrayList<>();
    private final Map<Integer, List<Path>> byTime = new HashMap<>();
    private final List<Suspect> found = new ArrayList<>();

    /**
     * @param kind {@code switch} or {@code missed}; the {@link Checklist} adds {@code doubt} and {@code contact}
     * @param tracks those that an edit would be for
     * @param place where to look
     * @param weight from 0 to 1; likelier ones have more
     * @param missing the frames in which the object lacks its mask
     */
    record Suspect(
            String kind,
            int frame,
            List<Integer> tracks,
            Place place,
            String why,
            double weight,
            @Nullable FrameRange missing) {
        /** What it adds to the doubt about its tracks. A switch spoils a track, and a miss only leaves it short. */
        double doubt() {
            return kind.equals("switch") ? 2 * weight : weight;
        }

        String summary() {
            return kind.equals("switch") ? "id switch?" : "missed frames?";
        }
    }

    /** @param shots the first frame of each */
    record Scene(int width, int height, LabelledFrames labelled, List<Integer> shots) {
        static Scene of(VideoResult video) {
            VideoInfo info = video.info();
            return new Scene(info.width(), info.height(), info.labelled(), video.shots());
        }
    }

    private record Motion(double x, double y) {
        double to(Motion other) {
            return Math.hypot(x - other.x, y - other.y);
        }
    }

    private record Path(int id, String className, NavigableMap<Integer, Box> boxes, BitSet doubted) {
        /** Whether it is seen before a time and after it. */
        boolean passes(int time) {
            return boxes.firstKey() < time && time < boxes.lastKey();
        }

        Box at(int time) {
            return Objects.requireNonNull(boxes.get(time));
        }

        /** Between a time at which it is seen and the furthest one at most some frames later, or earlier. */
        Motion velocity(int time, int reach) {
            int other =
                    Objects.requireNonNull(reach > 0 ? boxes.floorKey(time + reach) : boxes.ceilingKey(time + reach));
            Motion from = centre(at(time));
            Motion to = centre(at(other));
            return other == time
                    ? new Motion(0, 0)
                    : new Motion((to.x() - from.x()) / (other - time), (to.y() - from.y()) / (other - time));
        }

        /** How far a box is from where the object would be some frames after a time, whether it went on or stopped. */
        double surprise(int time, int frames, Box box) {
            Motion from = centre(at(time));
            Motion velocity = velocity(time, -WINDOW);
            Motion expected = new Motion(from.x() + frames * velocity.x(), from.y() + frames * velocity.y());
            return Math.min(expected.to(centre(box)), from.to(centre(box))) / Math.max(size(at(time)), size(box));
        }
    }

    private Suspects(Scene video, List<Track> tracks) {
        this.video = video;
        labelled = video.labelled();
        for (Track track : tracks) {
            Path path = new Path(track.id(), track.className(), new TreeMap<>(), new BitSet());
            for (TrackMask mask : track.masks()) {
                if (mask.mask().area() > 0 && labelled.contains(mask.frame())) {
                    int time = labelled.before(mask.frame());
                    path.boxes().put(time, mask.mask().box());
                    path.doubted().set(time, mask.hasDoubt());
                    byTime.computeIfAbsent(time, none -> new ArrayList<>()).add(path);
                }
            }
            if (!path.boxes().isEmpty()) {
                paths.add(path);
            }
        }
    }

    /**
     * The likeliest first.
     *
     * @param complete frames that a person vouches for, which have none
     */
    static List<Suspect> of(Scene video, List<Track> tracks, List<FrameRange> complete) {
        Suspects all = new Suspects(video, tracks);
        all.paths.forEach(all::jumpsAndGaps);
        all.crossings();
        all.paths.forEach(all::doubtedCrossings);
        all.ends();
        return all.found.stream()
                .filter(one -> !FrameRanges.contain(complete, one.frame()))
                .sorted(Comparator.comparingDouble(Suspect::weight).reversed().thenComparingInt(Suspect::frame))
                .limit(MOST)
                .toList();
    }

    private void jumpsAndGaps(Path path) {
        int before = path.boxes().firstKey();
        for (int time : path.boxes().tailMap(before, false).keySet()) {
            int frames = time - before;
            // The longer an object is unseen, the less is known of where it should be.
            double surprise = path.surprise(before, frames, path.at(time)) / Math.sqrt(1 + (frames - 1.0) / WINDOW);
            if (surprise > FAR) {
                found.add(switched(time, path.at(before).with(path.at(time)), "jumps", 0.3 + surprise / 4, path));
            } else if (frames > 2) {
                Motion from = centre(path.at(before));
                Motion to = centre(path.at(time));
                Box between = path.at(before).moved((int) (to.x() - from.x()) / 2, (int) (to.y() - from.y()) / 2);
                int middle = before + frames / 2;
                if (!isCovered(between, middle)) {
                    String why = "has no mask in " + (frames - 1) + " frames";
                    FrameRange gap = new FrameRange(labelled.frame(before) + 1, labelled.frame(time));
                    found.add(suspect(middle, between, why, 0.3 + Math.min(0.3, frames / 50.0), gap, path));
                }
            }
            before = time;
        }
    }

    /** Two tracks meet, and each goes on as the other one came. */
    private void crossings() {
        Map<List<Integer>, Suspect> best = new HashMap<>();
        BinaryOperator<Suspect> likelier = BinaryOperator.maxBy(Comparator.comparingDouble(Suspect::weight));
        byTime.forEach((time, seen) -> {
            List<Box> boxes = seen.stream().map(path -> path.at(time)).toList();
            for (int i = 0; i < seen.size(); i++) {
                for (int k = 0; k < i; k++) {
                    if (boxes.get(i).iou(boxes.get(k)) >= TOUCHING) {
                        crossing(seen.get(k), seen.get(i), time)
                                .ifPresent(one -> best.merge(one.tracks(), one, likelier));
                    }
                }
            }
        });
        found.addAll(best.values());
    }

    /** What the tracker has doubted. Each place is offered once, in its last frame: a swap is from where the two part. */
    private void doubtedCrossings(Path path) {
        path.doubted().stream().filter(time -> !path.doubted().get(time + 1)).forEach(time -> {
            Box box = path.at(time);
            Optional<Path> other = byTime.getOrDefault(time, List.of()).stream()
                    .filter(one -> one.id() != path.id() && one.doubted().get(time))
                    .filter(one -> box.grown(NEARBY).meets(one.at(time)))
                    .min(Comparator.comparingDouble(one -> centre(one.at(time)).to(centre(box))));
            if (other.isEmpty()) {
                found.add(switched(time, box, "may switch to another object here", 0.8, path));
                return;
            }
            Path[] both = Stream.of(path, other.get())
                    .sorted(Comparator.comparingInt(Path::id))
                    .toArray(Path[]::new);
            Suspect crossing = switched(time, box.with(other.get().at(time)), "cross, and may be swapped", 1, both);
            if (!found.contains(crossing)) {
                found.add(crossing);
            }
        });
    }

    private Optional<Suspect> crossing(Path one, Path other, int time) {
        if (!one.passes(time) || !other.passes(time)) {
            return Optional.empty();
        }
        Motion in = one.velocity(time, -WINDOW);
        Motion out = one.velocity(time, WINDOW);
        Motion otherIn = other.velocity(time, -WINDOW);
        Motion otherOut = other.velocity(time, WINDOW);
        double kept = in.to(out) + otherIn.to(otherOut);
        double swapped = in.to(otherOut) + otherIn.to(out);
        double gain = (kept - swapped) * WINDOW / Math.max(size(one.at(time)), size(other.at(time)));
        Box both = one.at(time).with(other.at(time));
        return swapped < kept / 2 && gain > FAR / 2
                ? Optional.of(switched(time, both, "may be swapped", 0.4 + gain / 4, one, other))
                : Optional.empty();
    }

    /** A track that ends in the open goes on under another number, or its object is missed from there on; likewise one that begins there. */
    private void ends() {
        NavigableMap<Integer, List<Path>> byStart = new TreeMap<>();
        paths.forEach(path -> byStart.computeIfAbsent(path.boxes().firstKey(), none -> new ArrayList<>())
                .add(path));
        Set<Integer> continuing = new HashSet<>();
        for (Path path : paths) {
            int last = path.boxes().lastKey();
            if (!goesOn(last) || !isInside(path.at(last))) {
                continue;
            }
            Optional<Path> next = byStart.subMap(last, false, last + LONGEST_BREAK, true).values().stream()
                    .flatMap(List::stream)
                    .filter(other -> other.className().equals(path.className()))
                    .filter(other -> distance(path, other) < FAR)
                    .min(Comparator.comparingDouble(other -> distance(path, other)));
            if (next.isPresent()) {
                Path other = next.get();
                int first = other.boxes().firstKey();
                continuing.add(other.id());
                double weight = 0.95 - 0.7 * distance(path, other);
                found.add(switched(first, other.at(first), "may be one object", weight, path, other));
            } else {
                missed(path, last, last + 1, "is lost here");
            }
        }
        for (Path path : paths) {
            int first = path.boxes().firstKey();
            if (goesOn(first - 1) && isInside(path.at(first)) && !continuing.contains(path.id())) {
                missed(path, first, first - 1, "begins after this frame");
            }
        }
    }

    private static double distance(Path path, Path next) {
        int last = path.boxes().lastKey();
        int first = next.boxes().firstKey();
        return path.surprise(last, first - last, next.at(first))
                + Math.abs(Math.log(size(path.at(last)) / size(next.at(first)))) / 4
                + 0.2 * (first - last) / LONGEST_BREAK;
    }

    private void missed(Path path, int seen, int unseen, String why) {
        int length = path.boxes().size();
        if (length >= LASTING && !isCovered(path.at(seen), unseen)) {
            FrameRange rest = unseen > seen
                    ? new FrameRange(labelled.frame(unseen), labelled.end())
                    : new FrameRange(labelled.first(), labelled.frame(seen));
            found.add(suspect(unseen, path.at(seen), why, 0.3 + Math.min(0.3, length / 200.0), rest, path));
        }
    }

    /** Whether the next labelled frame is of the same shot. */
    private boolean goesOn(int time) {
        return time >= 0
                && time + 1 < labelled.count()
                && video.shots().stream()
                        .noneMatch(cut -> labelled.frame(time) < cut && cut <= labelled.frame(time + 1));
    }

    /** Whether another object may hide the one in a box. */
    private boolean isCovered(Box box, int time) {
        return byTime.getOrDefault(time, List.of()).stream()
                .anyMatch(other -> 2 * other.at(time).within(box).area() > box.area());
    }

    private boolean isInside(Box box) {
        int margin = 2 + video.width() / 100;
        return Math.min(box.left(), box.top()) > margin
                && box.right() < video.width() - margin
                && box.bottom() < video.height() - margin;
    }

    private Suspect switched(int time, Box box, String why, double weight, Path... tracks) {
        return suspect(time, box, why, weight, null, tracks);
    }

    private Suspect suspect(
            int time, Box box, String why, double weight, @Nullable FrameRange missing, Path... tracks) {
        List<Integer> ids = Stream.of(tracks).map(Path::id).toList();
        String who = ids.size() == 1 ? "track " + ids.get(0) : "tracks " + ids.get(0) + " and " + ids.get(1);
        String kind = missing == null ? "switch" : "missed";
        Place place = Place.of(box, video.width(), video.height());
        return new Suspect(kind, labelled.frame(time), ids, place, who + " " + why, Math.min(1, weight), missing);
    }

    private static Motion centre(Box box) {
        return new Motion(box.left() + box.width() / 2.0, box.top() + box.height() / 2.0);
    }

    private static double size(Box box) {
        return Math.sqrt((double) box.area());
    }
}
