package io.flowcut.activities.output;

import io.flowcut.activities.output.Split.Video;
import io.flowcut.activities.video.input.NaturalOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Splits one recording by time: its end is kept for validation, and a gap before that is left out, since neighbouring frames are nearly the same. The
 * files of the recording are put on one timeline first, so that a frame which several of them have is in one split. As the recording grows, the cut
 * moves later, so no training frame becomes a validation frame. The cut is late enough for training to get at least half of the frames of each class.
 */
final class TimeSplit {
    /** The gap has one in so many of the frames with objects, within these limits. */
    private static final int ONE_IN = 10;

    private static final int SHORTEST_GAP = 2;
    private static final int LONGEST_GAP = 250;

    /** Where a file is on the timeline: its frame {@code f} has the time {@code offset + scale * f}. */
    private static final class Clip {
        private final Video video;
        private double offset;
        private double scale = 1;

        /** The clips whose times are tied to its own, itself included. */
        private List<Clip> tied = new ArrayList<>(List.of(this));

        Clip(Video video) {
            this.video = video;
        }

        double time(double frame) {
            return offset + scale * frame;
        }

        int firstFrameFrom(double time) {
            return (int) Math.max(0, Math.ceil((time - offset) / scale));
        }
    }

    /** By their contents, in the order of the files. */
    private final Map<String, Clip> clips = new LinkedHashMap<>();

    private TimeSplit(List<Video> videos, List<Link> links) {
        videos.stream()
                .sorted(Comparator.comparing(Video::uri, new NaturalOrder()).thenComparing(Video::content))
                .forEach(video -> clips.putIfAbsent(video.content(), new Clip(video)));
        links.forEach(this::tie);
        Map<String, Video> byFile = new HashMap<>();
        for (Video channel : videos) {
            tie(Link.at(byFile.computeIfAbsent(channel.uri(), any -> channel), channel, 0));
        }
        putInSequence();
    }

    /**
     * @param videos of one recording
     * @param links where they contradict each other, the first ones count
     * @return the placement of each content; none where the recording is too short to be split, or where training would then lack a class
     */
    static Map<String, Placement> of(List<Video> videos, List<Link> links, double share) {
        // The frames of an edited video cannot be put on the timeline.
        Set<String> edited = links.stream()
                .filter(link -> !link.aligned())
                .map(link -> link.follower().content())
                .collect(Collectors.toSet());
        List<Video> others = videos.stream()
                .filter(video -> !edited.contains(video.content()))
                .toList();
        if (!edited.isEmpty() && !classes(others).containsAll(classes(videos))) {
            return Map.of();
        }
        Map<String, Placement> placements = new TimeSplit(others, links).cut(others, share);
        if (!placements.isEmpty()) {
            videos.forEach(video -> placements.putIfAbsent(video.content(), Placement.LEFT_OUT));
        }
        return placements;
    }

    private static Set<String> classes(List<Video> videos) {
        return videos.stream()
                .filter(Video::hasObjects)
                .flatMap(video -> video.reader().framesByClass().keySet().stream())
                .collect(Collectors.toSet());
    }

    private void tie(Link link) {
        Clip leader = clips.get(link.leader().content());
        Clip follower = clips.get(link.follower().content());
        if (leader == null || follower == null || leader.tied.get(0).equals(follower.tied.get(0))) {
            return;
        }
        double stretch = leader.scale * link.scale() / follower.scale;
        double shift = leader.time(link.offset()) - stretch * follower.offset;
        for (Clip clip : follower.tied) {
            clip.offset = shift + stretch * clip.offset;
            clip.scale *= stretch;
            leader.tied.add(clip);
            clip.tied = leader.tied;
        }
    }

    /** Files that have no frame in common follow each other in the order of their names. */
    private void putInSequence() {
        double end = 0;
        for (Clip first :
                clips.values().stream().map(clip -> clip.tied.get(0)).distinct().toList()) {
            double shift = end
                    - first.tied.stream().mapToDouble(clip -> clip.offset).min().orElseThrow();
            for (Clip clip : first.tied) {
                clip.offset += shift;
                end = Math.max(end, clip.time(clip.video.frames()));
            }
        }
    }

    private Map<String, Placement> cut(List<Video> videos, double share) {
        long[] times = videos.stream()
                .filter(Video::hasObjects)
                .flatMapToLong(video -> {
                    Clip clip = Objects.requireNonNull(clips.get(video.content()));
                    return video.reader().framesWithObjects().mapToLong(frame -> (long) clip.time(frame));
                })
                .sorted()
                .distinct()
                .toArray();
        Map<String, Placement> placements = new HashMap<>();
        int cut = times.length - (int) Math.round(share * times.length);
        if (cut == times.length || times[times.length - 1] + 1 - times[0] < ONE_IN * SHORTEST_GAP) {
            return placements;
        }
        long last = times[times.length - 1];
        long start = times[cut];
        long gap = Math.clamp(start - times[Math.max(0, cut - times.length / ONE_IN)], SHORTEST_GAP, LONGEST_GAP);
        long end = start - gap;
        long needed = endForAllClasses(videos);
        if (needed > end) {
            end = needed;
            // The gap may take only half of what is left.
            start = Math.max(start, end + Math.clamp((last + 1 - end) / 2, SHORTEST_GAP, gap));
        }
        if (times[0] < end && start <= last) {
            for (Clip clip : clips.values()) {
                placements.put(
                        clip.video.content(),
                        new Placement(clip.firstFrameFrom((double) end), clip.firstFrameFrom((double) start)));
            }
        }
        return placements;
    }

    /** The earliest end of training that leaves it half of the frames of each class. With a single class, the share alone decides. */
    private long endForAllClasses(List<Video> videos) {
        Map<String, LongStream.Builder> byClass = new HashMap<>();
        for (Video video : videos.stream().filter(Video::hasObjects).toList()) {
            Clip clip = Objects.requireNonNull(clips.get(video.content()));
            video.reader()
                    .framesByClass()
                    .forEach((name, frames) -> frames.stream()
                            .mapToLong(frame -> (long) Math.ceil(clip.time(frame)))
                            .forEach(byClass.computeIfAbsent(name, any -> LongStream.builder())));
        }
        return byClass.size() < 2
                ? Long.MIN_VALUE
                : byClass.values().stream()
                        .map(times -> times.build().sorted().distinct().toArray())
                        .mapToLong(times -> times[(times.length - 1) / 2] + 1)
                        .max()
                        .orElseThrow();
    }
}
