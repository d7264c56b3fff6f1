package io.flowcut.activities.output;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Lists;
import io.flowcut.activities.output.Split.Video;
import io.flowcut.activities.video.input.NaturalOrder;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the files that a camera has cut one recording into. */
final class Continuations {
    /** A file is compared with so many that follow it, since a recorder's cameras take turns in its folder. */
    private static final int NEIGHBOURS = 16;

    /** The ends of so many videos are read side by side, and take about 20 MB. */
    private static final int AT_A_TIME = 256;

    /** The chapters of a GoPro, as GH010042 and GH020042 or GOPR0042 and GP010042, and those of a DJI camera, as DJI_0042_001. */
    private static final Pattern CHAPTER = Pattern.compile(
            "(?i)(.*/)(?:(G[HXS])\\d\\d(\\d{4})|(?:GOPR|GP\\d\\d)(\\d{4})|(DJI_\\d{4})_\\d{3})\\.(?:mp4|mov|360)");

    private Continuations() {}

    /** The links from videos to those that overlap them or go on where they end, in the order of the files. */
    static List<Link> among(List<Video> videos) {
        List<Video> byPath = videos.stream()
                .sorted(Comparator.comparing(Video::uri, new NaturalOrder()).thenComparing(Video::content))
                .toList();
        Set<Link> links = new LinkedHashSet<>();
        Map<String, Video> lastChapters = new HashMap<>();
        for (Video video : byPath) {
            Matcher chapter = CHAPTER.matcher(video.uri());
            Video before = chapter.matches() ? lastChapters.put(chapter.replaceFirst("$1$2$3$4$5"), video) : null;
            if (before != null) {
                links.add(Link.at(before, video, before.frames()));
            }
        }
        linkNeighbours(byPath, links);
        // A dash camera moves the files that are to be kept into another folder.
        List<Video> byName = byPath.stream()
                .sorted(Comparator.comparing(video -> video.uri().replaceFirst(".*/(?=.)", ""), new NaturalOrder()))
                .toList();
        if (!byName.equals(byPath)) {
            linkNeighbours(byName, links);
        }
        return List.copyOf(links);
    }

    /** It holds the thumbnails of some videos at a time. */
    private static void linkNeighbours(List<Video> videos, Set<Link> links) {
        record Read(Video video, VideoEnds ends) {}
        Queue<Read> recent = EvictingQueue.create(NEIGHBOURS);
        for (List<Video> some : Lists.partition(videos.size() < 2 ? List.<Video>of() : videos, AT_A_TIME)) {
            Map<String, Optional<VideoEnds>> read = Split.readAll(some, Split.Reader::ends);
            some.forEach(video -> Objects.requireNonNull(read.get(video.content()))
                    .ifPresent(ends -> {
                        recent.forEach(before -> before.ends
                                .overlapWith(ends)
                                .ifPresent(frames ->
                                        links.add(Link.at(before.video, video, before.video.frames() - frames))));
                        recent.add(new Read(video, ends));
                    }));
        }
    }
}
