package io.flowcut.activities.output;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.SpelledPath;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** How the frames of a video are called in the outputs. */
@FunctionalInterface
public interface FrameNames {
    /**
     * Names of all frames, in order, without an ending; no two alike.
     *
     * @throws FlowCutException of type BadInput when a name cannot be a file name
     */
    List<String> of(VideoInfo video);

    /** The names that the probe has noted. They need no video, which may have expired. */
    static FrameNames stored(ArtifactStore store) {
        return video -> ofFiles(VideoIndex.fileNames(video, store), video);
    }

    /**
     * The names of the frames' files without their endings, composed in Unicode whatever the disk has. Where two are the same (one image in two
     * formats), or the frames are no files, all are called by their index with five digits.
     */
    static List<String> ofFiles(List<String> files, VideoInfo video) {
        List<String> numbered = new ComputedList<>(video.frames(), FrameSource::numbered);
        List<String> own = ComputedList.of(files, Location::stem);
        // Those of a video file, which may be millions, are not kept.
        if (own.isEmpty() || own.equals(numbered)) {
            return numbered;
        }
        List<String> names = own.stream()
                .map(name -> SafeNames.require(
                        SpelledPath.composed(name), video.source().uri()))
                .toList();
        return repeated(names).isEmpty() ? names : numbered;
    }

    /**
     * The names of all frames of a video whose label files list only some, as they do for a clip. Such frames are always numbered.
     *
     * @param other makes a name like the listed ones from the number of a frame, such as {@code 00042}
     */
    static List<String> around(List<String> listed, int first, int frames, UnaryOperator<String> other) {
        return new ComputedList<>(
                frames,
                frame -> frame >= first && frame - first < listed.size()
                        ? listed.get(frame - first)
                        : other.apply(FrameSource.numbered(frame)));
    }

    /** A name that two frames have. It takes no memory where the names count up. */
    static Optional<String> repeated(List<String> names) {
        if (countUp(names)) {
            return Optional.empty();
        }
        Set<String> seen = new HashSet<>();
        return names.stream().filter(name -> !seen.add(name)).findFirst();
    }

    /** Finds frames by their names, and gives a negative number for other names. It takes no memory where they count up. */
    static ToIntFunction<String> index(List<String> names) {
        if (countUp(names)) {
            return name -> Collections.binarySearch(names, name, FrameNames::compareAsNumbers);
        }
        Map<String, Integer> frames = new HashMap<>();
        names.forEach(name -> frames.put(name, frames.size()));
        return name -> frames.getOrDefault(name, -1);
    }

    private static boolean countUp(List<String> names) {
        return IntStream.range(1, names.size()).allMatch(i -> compareAsNumbers(names.get(i - 1), names.get(i)) < 0);
    }

    private static int compareAsNumbers(String one, String other) {
        return one.length() == other.length() ? one.compareTo(other) : one.length() - other.length();
    }
}
