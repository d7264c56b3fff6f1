package io.flowcut.activities.collection;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.video.FrameChecksums;
import io.flowcut.activities.video.FrameChecksums.Match;
import io.flowcut.activities.video.probe.ChecksumReader;
import io.flowcut.activities.video.probe.VideoContent;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads as little of an input as it takes to compare it with a video that an output has. An input that is missing or unreadable matches no video; the job
 * reports why. Thread-safe.
 */
final class KnownContent {
    private static final Logger LOG = LoggerFactory.getLogger(KnownContent.class);

    /** Up to so many digests are also compared in the ways of stacks and mirrored videos, which takes decoding. */
    private static final int PROBED = 16;

    private final Storage storage;
    private final FileStates states;
    private final ChecksumReader reader;
    private final Map<VideoSource, String> starts = new ConcurrentHashMap<>();

    /** By the URI of an input and the digest of a video. */
    private final Map<List<String>, Match> matches = new ConcurrentHashMap<>();

    /**
     * What an output has recorded of the content of a video.
     *
     * @param source where it was, and which of its images or channels were read
     * @param state as {@link io.flowcut.workflows.video.VideoOrigin#file}
     * @param fingerprint as {@link FrameChecksums#fingerprint}; may be empty
     */
    record Recorded(VideoSource source, String digest, String state, String fingerprint) {
        String start() {
            return FrameChecksums.start(fingerprint);
        }

        /** An input that is read in the same way. */
        VideoSource at(String input) {
            return new VideoSource("video", input, source.frameList(), source.choice(), Optional.empty());
        }
    }

    KnownContent(Storage storage, FileStates states) {
        this.storage = storage;
        this.states = states;
        reader = new ChecksumReader(storage);
    }

    static VideoSource plain(String input) {
        return new VideoSource("video", input, Optional.empty());
    }

    /** As {@link FrameChecksums#start}; empty where the input has no checksums. */
    String start(VideoSource input) {
        // Only a folder can be read in several ways.
        VideoSource source = states.of(input.uri()).isEmpty() ? input : plain(input.uri());
        String start = starts.get(source);
        if (start == null) {
            start = attempt(() -> FrameChecksums.start(reader.first(source).fingerprint()), "");
            starts.put(source, start);
        }
        return start;
    }

    FrameChecksums checksums(VideoSource input) {
        return attempt(() -> reader.all(input), FrameChecksums.NONE);
    }

    Match match(Recorded video, String input) {
        List<String> key = List.of(input, video.digest());
        Match match = matches.get(key);
        if (match == null) {
            match = compare(video, input);
            matches.put(key, match);
        }
        return match;
    }

    private Match compare(Recorded video, String input) {
        VideoSource source = video.at(input);
        // Images have no recorded state. The store remembers their checksums instead, so unchanged ones are not read.
        boolean images = video.state().isEmpty();
        if (!video.fingerprint().isEmpty() && (images || start(source).equals(video.start()))) {
            Match match = checksums(source).match(video.fingerprint());
            if (match != Match.OTHER) {
                return match;
            }
        }
        boolean sameSize = images || FileStates.size(video.state()).equals(FileStates.size(states.of(input)));
        return sameSize && digestAmong(source, Set.of(video.digest())).isPresent() ? Match.SAME : Match.OTHER;
    }

    /** Which of some digests is that of an input. */
    Optional<String> digestAmong(VideoSource input, Set<String> digests) {
        return attempt(
                () -> digests.size() <= PROBED || states.of(input.uri()).isEmpty()
                        ? VideoContent.among(storage, input, digests)
                        : VideoContent.ofBytesAmong(storage, input.uri(), digests),
                Optional.empty());
    }

    /** Whether an input has any frame, if it is read as a recorded video was. */
    boolean isReadable(Recorded video, String input) {
        FootageConfig settings = video.source().settings();
        VideoSource whole = video.at(input).with(FootageConfig.DEFAULT.inPlane(settings.channel(), settings.slice()));
        if (storage.files().isFolder(Location.of(input))) {
            // The length of a folder counts its damaged images too.
            return attempt(() -> Optional.of(reader.all(whole)), Optional.empty())
                    .isPresent();
        }
        return !start(video.at(input)).isEmpty()
                || attempt(
                        () -> new VideoProber(storage).length(whole).labelled().count() > 0, false);
    }

    private static <T> T attempt(Supplier<T> read, T otherwise) {
        try {
            return read.get();
        } catch (FlowCutException e) {
            // The store may have lost the list of frames of an earlier video.
            if (e.type() != ErrorType.BAD_INPUT && e.type() != ErrorType.LOST_ARTIFACT && !FileSystem.isDenied(e)) {
                throw e;
            }
            LOG.debug("not compared with earlier videos: {}", e.getMessage());
            return otherwise;
        }
    }
}
