package io.flowcut.activities.output;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.output.Split.Video;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.IntFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Finds the videos that were cut out of others, or overlap them, also in another size, quality or frame rate. Every frame of every video is looked up
 * among a few {@link Landmark}s of the others, so the work grows with the number of frames, and not with that of the pairs of videos. The nearest
 * matches of a landmark are then followed in both videos, frame by frame. They count only if they last, and show enough motion.
 */
final class Excerpts {
    /** The landmarks of so many videos are in memory at a time, in about 60 MB. */
    private static final int BATCH = 5000;

    /** The matches of a landmark that are followed. */
    private static final int NEAREST = 4;

    /** Frames in a row that must differ to end a match. A single one may be a badly encoded frame. */
    private static final int MISSES = 3;

    /** The different images that a match must show if it is all of one video, and if it is only a part of both. */
    private static final int POSES_OF_WHOLE = 4;

    private static final int POSES_OF_PART = 20;

    /** A match that breaks off must be this share of one video. A title or an advertisement that many videos have does not make them one recording. */
    private static final double EDITED_SHARE = 0.25;

    /** Encoding may change a cell by so many levels, and by more where it has few pixels. */
    private static final int LEAST_ERROR = 7;

    private static final double ERROR_OF_ONE_PIXEL = 80;

    /** A labelled range of a video. */
    private record Clip(Video video, Thumbnails thumbnails) {
        double rate() {
            return thumbnails.format().rate();
        }

        int error() {
            FrameSize size = thumbnails.format().size();
            double cellSide = Math.sqrt((double) size.width() * size.height()) / Thumbnails.SIDE;
            return (int) (LEAST_ERROR + ERROR_OF_ONE_PIXEL / cellSide);
        }
    }

    /**
     * A frame of another video that looks like a landmark.
     *
     * @param scale the frames of that video for each frame of the landmark's
     */
    private record Match(int video, int frame, double scale, int error) {
        static final Comparator<Match> BEST_FIRST = Comparator.comparingInt(Match::error);
    }

    private final List<Clip> clips = new ArrayList<>();
    private final Runnable alive;

    /** By the numbers of their two videos. An edited video has a link for each of its pieces. */
    private final ListMultimap<Set<Integer>, Link> links = LinkedListMultimap.create();

    private Excerpts(Runnable alive) {
        this.alive = alive;
    }

    /**
     * @param videos of different contents
     * @param alive is called often, and may throw to end the work
     */
    static List<Link> among(List<Video> videos, Runnable alive) {
        Excerpts search = new Excerpts(alive);
        Map<String, List<Thumbnails>> ranges =
                Split.readAll(videos.size() < 2 ? List.of() : videos, Split.Reader::thumbnails);
        for (Video video : videos) {
            ranges.getOrDefault(video.content(), List.of()).forEach(range -> search.clips.add(new Clip(video, range)));
        }
        Lists.partition(IntStream.range(0, search.clips.size()).boxed().toList(), BATCH)
                .forEach(search::searchFor);
        return List.copyOf(search.links.values());
    }

    private void searchFor(List<Integer> batch) {
        Map<Landmark, List<Match>> nearest = new LinkedHashMap<>();
        for (int video : batch) {
            Landmark.of(video, clips.get(video).thumbnails()).forEach(one -> nearest.put(one, new ArrayList<>()));
            alive.run();
        }
        LandmarkIndex index = new LandmarkIndex(List.copyOf(nearest.keySet()));
        for (int video = 0; video < clips.size(); video++) {
            matchesIn(video, index).forEach((landmark, match) -> {
                List<Match> matches = Objects.requireNonNull(nearest.get(landmark));
                matches.add(match);
                matches.sort(Match.BEST_FIRST);
                matches.subList(Math.min(NEAREST, matches.size()), matches.size())
                        .clear();
            });
        }
        nearest.forEach((landmark, matches) -> matches.forEach(match -> {
            List<Link> known = links.get(Set.of(landmark.video, match.video()));
            if (known.stream().noneMatch(link -> explains(link, landmark, match))) {
                follow(landmark, match).ifPresent(known::add);
            }
        }));
    }

    private boolean explains(Link link, Landmark landmark, Match match) {
        Link toMatch = link.follower().equals(clips.get(landmark.video).video()) ? link : link.reversed();
        return Math.abs(toMatch.offset() + toMatch.scale() * landmark.frame - match.frame())
                <= MISSES * Math.max(1, toMatch.scale());
    }

    /** The best match in one video for each landmark of another. */
    private Map<Landmark, Match> matchesIn(int video, LandmarkIndex index) {
        Thumbnails thumbnails = clips.get(video).thumbnails();
        IntFunction<byte[]> images = thumbnails.open();
        Map<Landmark, Match> best = new HashMap<>();
        IntStream.range(thumbnails.range().first(), thumbnails.range().end()).forEach(frame -> {
            alive.run();
            byte[] image = images.apply(frame);
            index.forEachMatch(image, landmark -> {
                if (clips.get(landmark.video)
                        .video()
                        .content()
                        .equals(clips.get(video).video().content())) {
                    return;
                }
                // Frames without times, or with wrong ones, match one by one whatever the rates are.
                for (double scale : DoubleStream.of(1, ratio(landmark.video, video))
                        .distinct()
                        .toArray()) {
                    double later = frame + scale * (landmark.later - landmark.frame);
                    int error = error(landmark.laterImage, thumbnails, images, later, scale, landmark.tolerance);
                    if (error <= landmark.tolerance) {
                        error += Thumbnails.difference(landmark.image, image, landmark.tolerance);
                        best.merge(
                                landmark,
                                new Match(video, frame, scale, error),
                                BinaryOperator.minBy(Match.BEST_FIRST));
                    }
                }
            });
        });
        return best;
    }

    /** The frames of the second video for each frame of the first. Rates are measured, so nearly equal ones count as equal. */
    private double ratio(int first, int second) {
        double ratio = clips.get(second).rate() / clips.get(first).rate();
        return Math.abs(ratio - 1) < 1e-4 ? 1 : ratio;
    }

    /** How far an image is from the frame at a position. Where frames were dropped or repeated, the ones beside that position may be it too. */
    private static int error(
            byte[] image, Thumbnails video, IntFunction<byte[]> images, double position, double scale, int limit) {
        int reach = scale == 1 ? 0 : (int) Math.ceil(scale);
        int least = Integer.MAX_VALUE;
        for (long frame = Math.round(position) - reach; frame <= Math.round(position) + reach; frame++) {
            if (video.has(frame)) {
                least = Math.min(least, Thumbnails.difference(image, images.apply((int) frame), limit));
            }
        }
        return least;
    }

    /** It steps through the video with the lower frame rate, since the other one has all its frames. */
    private Optional<Link> follow(Landmark landmark, Match match) {
        Clip own = clips.get(landmark.video);
        Clip other = clips.get(match.video());
        int tolerance = Math.min(landmark.tolerance, Math.max(own.error(), other.error()));
        Run run = match.scale() >= 1
                ? new Run(own, landmark.frame, other, match.frame(), match.scale(), tolerance)
                : new Run(other, match.frame(), own, landmark.frame, 1 / match.scale(), tolerance);
        return run.follow();
    }

    /** The frames around a match that two videos have in common. The frame {@code f} of the first is the frame {@code offset + scale * f} of the second. */
    private final class Run {
        private final Clip first;
        private final Clip second;
        private final IntFunction<byte[]> ofFirst;
        private final IntFunction<byte[]> ofSecond;
        private final int start;
        private final double offset;
        private final double scale;
        private final int tolerance;
        private int frames;
        private int poses = 1;

        Run(Clip first, int start, Clip second, int startOfSecond, double scale, int tolerance) {
            this.first = first;
            this.second = second;
            this.start = start;
            this.scale = scale;
            this.tolerance = tolerance;
            offset = startOfSecond - scale * start;
            ofFirst = first.thumbnails().open();
            ofSecond = second.thumbnails().open();
        }

        Optional<Link> follow() {
            boolean toTheStart = extend(start - 1, -1);
            boolean aligned = extend(start, 1) && toTheStart;
            double shorter = Math.min(
                    first.thumbnails().range().size(),
                    second.thumbnails().range().size() / scale);
            boolean whole = aligned && frames >= shorter - MISSES;
            if (poses < (whole ? POSES_OF_WHOLE : POSES_OF_PART) || (!aligned && frames < EDITED_SHARE * shorter)) {
                return Optional.empty();
            }
            // An excerpt follows the longer video. Of two that overlap, the later one follows, as where one file
            // continues another.
            boolean secondLeads = (aligned && !whole)
                    ? offset > 0
                    : second.video().frames() > scale * first.video().frames();
            Link link = new Link(second.video(), first.video(), offset, scale, aligned);
            return Optional.of(secondLeads ? link : link.reversed());
        }

        /** Returns whether the match lasts until one of the videos ends. */
        private boolean extend(int from, int step) {
            byte[] pose = ofFirst.apply(start);
            int misses = 0;
            for (int frame = from; misses < MISSES; frame += step) {
                alive.run();
                double position = offset + scale * frame;
                if (!first.thumbnails().has(frame) || !second.thumbnails().has(Math.round(position))) {
                    return true;
                }
                byte[] image = ofFirst.apply(frame);
                if (error(image, second.thumbnails(), ofSecond, position, scale, tolerance) > tolerance) {
                    misses++;
                    continue;
                }
                frames += 1 + misses;
                misses = 0;
                if (Thumbnails.difference(image, pose, 2 * tolerance) > 2 * tolerance) {
                    poses++;
                    pose = image;
                }
            }
            return false;
        }
    }
}
