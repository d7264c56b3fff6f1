package io.flowcut.activities.corrections;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.output.Coverage;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The frames in which a person says that no object is missing. That holds for the content of a video and for what the person saw of it, so a
 * labelling of another region or at another rate does not inherit it. The files lie in {@code checked/} with an ending of their own, which
 * older workers pass over. Not thread-safe.
 */
public final class CompleteFrames {
    private static final Logger log = LoggerFactory.getLogger(CompleteFrames.class);
    private static final String ENDING = ".complete";
    private static final int DIGITS = 24;

    private final FileSystem files;
    private final Location folder;
    private final ArtifactStore store;
    private final Map<String, List<FrameRange>> byFile = new HashMap<>();

    /** @param video its id at the time, for people to read */
    private record Stored(String video, List<FrameRange> frames) {}

    public CompleteFrames(FileSystem files, Location output, ArtifactStore store) {
        this.files = files;
        this.store = store;
        folder = output.resolve(OutputNames.CHECKED);
        files.list(folder, entry -> {
            Location file = entry.location();
            if (file.name().endsWith(ENDING) && !file.name().startsWith(".")) {
                files.read(file).ifPresent(content -> byFile.put(file.name(), read(file, content)));
            }
        });
    }

    private static List<FrameRange> read(Location file, byte[] content) {
        try {
            return Json.complete(Stored.class).<Stored>readValue(content).frames();
        } catch (IOException e) {
            // A run reads this after its labels are in place, when it is too late to refuse it.
            log.warn("{}: is damaged, so its frames do not count as complete", file);
            return List.of();
        }
    }

    /** Ascending, and no two touch. */
    public List<FrameRange> of(VideoInfo video) {
        return byFile.isEmpty() ? List.of() : of(video, Coverage.of(video, store));
    }

    /** The complete frames, for a caller that knows what was seen of the video. */
    public List<FrameRange> of(VideoInfo video, Coverage seen) {
        LabelledFrames labelled = video.labelled();
        List<FrameRange> all =
                byFile.isEmpty() ? List.of() : byFile.getOrDefault(name(video.digest(), seen), List.of());
        return FrameRanges.within(all, labelled.first(), labelled.end());
    }

    /** Stores the complete frames of a video. Those beyond its labelled range belong to other parts of it, and stay. */
    public void put(VideoInfo video, List<FrameRange> frames) {
        if (frames.equals(of(video))) {
            return;
        }
        String name = name(video, store);
        FrameRange own =
                new FrameRange(video.labelled().first(), video.labelled().end());
        List<FrameRange> all =
                FrameRanges.with(FrameRanges.without(byFile.getOrDefault(name, List.of()), List.of(own)), frames);
        Stored stored = new Stored(video.source().videoId(), all);
        files.write(folder.resolve(name), out -> out.write(Json.line(stored)));
        byFile.put(name, all);
    }

    /** Gives a video the complete frames of its earlier version, if it is labelled in the same region and at the same rate. */
    public void carryOver(Continuation video) {
        Coverage before = video.before().coverage();
        Coverage now = Coverage.of(video.now(), store);
        List<FrameRange> marked = byFile.getOrDefault(name(video.before().digest(), before), List.of());
        LabelledFrames labelled = now.frames();
        boolean seenAlike = Objects.equals(before.ignored(), now.ignored())
                && labelled.frames()
                        .filter(frame -> frame >= before.frames().first()
                                && frame < before.frames().end())
                        .allMatch(before.frames()::contains);
        if (seenAlike) {
            put(
                    video.now(),
                    FrameRanges.with(of(video.now()), FrameRanges.within(marked, labelled.first(), labelled.end())));
        }
    }

    static String name(VideoInfo video, ArtifactStore store) {
        return name(video.digest(), Coverage.of(video, store));
    }

    private static String name(String video, Coverage seen) {
        LabelledFrames frames = seen.frames();
        boolean every = frames.count() == frames.end() - frames.first();
        Sha256 digest = new Sha256()
                .text(video)
                .text(every ? "" : Json.text(frames))
                .text(seen.ignored() == null ? "" : seen.ignored().compressed());
        return digest.hex().substring(0, DIGITS) + ENDING;
    }
}
