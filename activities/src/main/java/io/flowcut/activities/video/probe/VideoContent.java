package io.flowcut.activities.video.probe;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.video.FrameChecksums;
import io.flowcut.activities.video.ReleasedReading;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Tells whether a file or a folder of frames is the video that was labelled under a digest. It reads all bytes, and decodes few frames. */
public final class VideoContent {
    /** A command reads run.json several times, and a review again and again. */
    private static final Cache<Question, Boolean> ANSWERS =
            Caffeine.newBuilder().maximumSize(100_000).build();

    private record Question(FileSystem.Entry video, String digest, String fingerprint) {}

    private VideoContent() {}

    /** Which of some digests is that of a video. What is missing, or is no video, has none. */
    public static Optional<String> among(Storage storage, String uri, Set<String> digests) {
        return among(storage, new VideoSource("video", uri, Optional.empty()), digests);
    }

    /** Which of some digests is that of a video that may have a list of frames. */
    public static Optional<String> among(Storage storage, VideoSource video, Set<String> digests) {
        try {
            return find(storage, video.uri(), video.frameList(), digests);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return Optional.empty();
        }
    }

    private static Optional<String> find(
            Storage storage, String uri, Optional<ArtifactRef> frameList, Set<String> digests) {
        VideoProber prober = new VideoProber(storage);
        VideoSource start = new VideoSource("video", uri, frameList).with(FootageConfig.DEFAULT.between(0, 2));
        Map<VideoSource, VideoInfo> probed = new HashMap<>();
        Predicate<String> fits = digest -> {
            VideoInfo now = probed.computeIfAbsent(prober.asLabelled(start, digest), prober::probe);
            return ReleasedReading.of(now, digest, now.width(), now.height(), storage.artifacts())
                    .isPresent();
        };
        try {
            // The digest of most video files, and of a single image, is that of the bytes.
            return ofBytesAmong(storage, uri, digests)
                    .or(() -> digests.stream().filter(fits).findFirst());
        } catch (FlowCutException e) {
            FileSystem.rethrowUnlessOfFile(e);
            return Optional.empty();
        }
    }

    /** Like {@link #among}, for a file whose digest is that of its bytes. It decodes nothing. */
    public static Optional<String> ofBytesAmong(Storage storage, String uri, Set<String> digests) {
        try {
            return Optional.of(Location.of(uri))
                    .filter(storage.files()::isFile)
                    .map(file -> Sha256.of(storage.files(), file, bytes -> {}))
                    .filter(digests::contains);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return Optional.empty();
        }
    }

    /** Whether a video has the frames of a fingerprint, and perhaps more after them. What is missing, or is no video, has none. */
    public static boolean hasFrames(Storage storage, String uri, String fingerprint) {
        VideoSource source = new VideoSource("video", uri, Optional.empty());
        ChecksumReader reader = new ChecksumReader(storage);
        try {
            return !fingerprint.isEmpty()
                    && FrameChecksums.start(reader.first(source).fingerprint())
                            .equals(FrameChecksums.start(fingerprint))
                    && reader.all(source).match(fingerprint) != FrameChecksums.Match.OTHER;
        } catch (FlowCutException e) {
            FileSystem.rethrowUnlessOfFile(e);
            return false;
        }
    }

    /**
     * Whether a video on a disk has a digest or the frames of a fingerprint, for a caller that has no store.
     *
     * @throws HostFault when it cannot be read, or may not be
     */
    static boolean matches(Path video, String digest, String fingerprint) {
        return DiskFiles.FAST
                .stat(Location.of(video))
                .filter(entry -> ANSWERS.get(new Question(entry, digest, fingerprint), VideoContent::answer))
                .isPresent();
    }

    private static boolean answer(Question question) {
        try (WorkFolder work = new WorkFolder()) {
            String store = work.path().resolve("store").toString();
            Path scratch = work.path().resolve("scratch");
            try (Storage storage =
                    new Storage(new StorageOptions(store, "", "", false, "", 0, scratch, Long.MAX_VALUE, Set.of()))) {
                String uri = question.video().location().uri();
                return find(storage, uri, Optional.empty(), Set.of(question.digest()))
                                .isPresent()
                        || hasFrames(storage, uri, question.fingerprint());
            }
        }
    }
}
