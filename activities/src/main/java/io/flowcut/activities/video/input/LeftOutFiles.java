package io.flowcut.activities.video.input;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.video.decode.Fragments;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Footage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Something below the inputs of a job that is in no video.
 *
 * @param reason the name of a {@link Reason}. It is text, so that a worker can pass on the reasons of a newer one
 * @param place the URI of the folder that has the names, or of the file that has the streams
 * @param names of files, of folders with all that is in them, or the numbers of streams
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record LeftOutFiles(String reason, String place, List<String> names) {
    private static final Logger LOG = LoggerFactory.getLogger(LeftOutFiles.class);

    /** The names that the summary gives for each reason. */
    private static final int NAMED = 3;

    /** Those whose loss is most likely unwanted come first. */
    public enum Reason {
        otherStream(
                "further video streams of a file; copy each into a file of its own: ffmpeg -i FILE -map 0:NUMBER -c copy NEW.mp4"),
        fragment("fragments of a recording; " + Fragments.REMEDY),
        otherSeries("images from a different series than the frames in their folder; to label a series, give it a"
                + " folder of its own"),
        besideFrames("other files in a folder of frames; to label a video among them, name it as an input"),
        besideVideos("images beside videos; to label them as frames, give them a folder of their own"),
        tooDeep("more than " + FolderScan.MAX_DEPTH + " folders deep; name them as inputs"),
        link("links back to a folder above them"),
        notAVideo("neither videos nor frames"),
        mask("masks, and other images that were derived from a frame"),
        thumbnails("folders of thumbnails"),
        system("recycle bins, snapshots and other system folders"),
        damaged("damaged images", /* expected= */ true),
        groundTruth("ground truth beside its frames", /* expected= */ true),
        besideOutputs("FlowCut's own output files", /* expected= */ true),
        hidden("hidden", /* expected= */ true);

        private final String words;

        /** Whether it needs no warning: it surprises nobody, or its video has one. */
        private final boolean expected;

        Reason(String words) {
            this(words, /* expected= */ false);
        }

        Reason(String words, boolean expected) {
            this.words = words;
            this.expected = expected;
        }
    }

    public LeftOutFiles {
        names = List.copyOf(names);
    }

    static LeftOutFiles of(Reason reason, String place, List<String> names) {
        return new LeftOutFiles(reason.name(), place, names);
    }

    /** The list that a job has stored with its request. Labels are worth more than it, so they are published without it where the store has lost it. */
    public static List<LeftOutFiles> stored(ArtifactStore store, Optional<ArtifactRef> list) {
        Optional<ArtifactRef> present = list.flatMap(store::present);
        if (list.isPresent() && present.isEmpty()) {
            LOG.warn(
                    "the store has lost the list of what the job leaves out of its inputs; flowcut plan INPUT shows it");
        }
        return present.map(ref -> List.of(StoredJson.read(store, ref, LeftOutFiles[].class)))
                .orElse(List.of());
    }

    /** What the probe has left out of a video. */
    public static Stream<LeftOutFiles> ofVideo(String uri, Footage footage) {
        return Stream.of(streams(uri, footage.otherStreams()), of(Reason.damaged, uri, footage.damagedImages()))
                .filter(one -> !one.names.isEmpty());
    }

    public static LeftOutFiles streams(String uri, List<Integer> numbers) {
        return of(Reason.otherStream, uri, numbers.stream().map(String::valueOf).toList());
    }

    /** Whether the probe of a video has found it, and not the search for videos. */
    public boolean cameFromAProbe() {
        return has(Reason.otherStream) || has(Reason.damaged);
    }

    boolean has(Reason other) {
        return reason.equals(other.name());
    }

    /** What each of its names stands for, as messages call it. */
    private Stream<String> paths() {
        Location where = Location.of(place);
        return names.stream()
                .map(name -> has(Reason.otherStream)
                        ? "stream " + name + " of " + where
                        : where.resolve(name).toString());
    }

    /** All names, a line each, under a line for each reason. */
    public static List<String> lines(List<LeftOutFiles> all) {
        List<String> lines = new ArrayList<>();
        for (Reason reason : Reason.values()) {
            List<String> paths = all.stream()
                    .filter(one -> one.has(reason))
                    .flatMap(LeftOutFiles::paths)
                    .toList();
            if (!paths.isEmpty()) {
                lines.add(paths.size() + " left out (" + reason.words + "):");
                paths.forEach(path -> lines.add("  " + FlowCutException.oneLine(path)));
            }
        }
        return lines;
    }

    /** One line with the first names for each reason; empty where nothing unexpected is left out. */
    public static Optional<String> summary(List<LeftOutFiles> all) {
        List<String> parts = new ArrayList<>();
        for (Reason reason : Reason.values()) {
            List<LeftOutFiles> own = all.stream().filter(one -> one.has(reason)).toList();
            if (!reason.expected && !own.isEmpty()) {
                long more = own.stream().mapToLong(one -> one.names.size()).sum() - NAMED;
                String first = own.stream()
                        .flatMap(LeftOutFiles::paths)
                        .limit(NAMED)
                        .map(FlowCutException::oneLine)
                        .collect(Collectors.joining(", "));
                parts.add(first + (more > 0 ? " and " + more + " more" : "") + " (" + reason.words + ")");
            }
        }
        return parts.isEmpty() ? Optional.empty() : Optional.of("not labelled: " + String.join("; ", parts));
    }
}
