package io.flowcut.activities.video.probe;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.FileSystem.Entry;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.video.probe.VideoProber.Probed;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Remembers in the store what was found out about some files, by path, size, time of change and inode, so that an unchanged video
 * is not read again. A file on a disk that changed in the last seconds is not remembered: it may change once more within the
 * resolution of its time stamp (the "racy" files of git's index).
 *
 * @param key names the state of the files in the store
 * @param settled whether the files are old enough to be remembered
 */
record ProbeCache(ArtifactStore store, String key, boolean settled) {
    private static final String VERSION = "probe-18";
    private static final Duration SETTLED = Duration.ofSeconds(3);

    /** The lock of each part that some thread is computing or waiting for. */
    private static final LoadingCache<String, Lock> IN_WORK =
            Caffeine.newBuilder().weakValues().build(key -> new ReentrantLock());

    private record Remembered(
            Probed probed, ArtifactRef index, Optional<ArtifactRef> distinct, Optional<VideoInfo.Distinct> keyFrames) {}

    /** Looks at files, not into them. Each choice of frames and pixels is remembered by itself. */
    static ProbeCache of(ArtifactStore store, Clock clock, List<Entry> files, Optional<VideoSource.Choice> choice) {
        Instant latest = clock.instant().minus(SETTLED);
        boolean settled = files.stream()
                .allMatch(file ->
                        file.location().path().isEmpty() || file.modified().isBefore(latest));
        return new ProbeCache(store, keyOf(files, choice), settled);
    }

    /**
     * What is found out about a whole recording. All of its clips share that, so it is computed once, and the clips that a process probes meanwhile wait
     * for it.
     */
    VideoProber.Result ofRecording(
            List<Entry> files, VideoSource clip, String effort, Supplier<VideoProber.Result> probe) {
        FootageConfig settings = clip.settings();
        String part = "recording "
                + List.of(effort, settings.toneMap(), settings.channel(), settings.slice(), clip.readsAsEarlier());
        ProbeCache shared = new ProbeCache(store, keyOf(files, Optional.empty()), settled);
        Lock lock = IN_WORK.get(shared.key(part));
        while (!Uninterruptibles.tryLockUninterruptibly(lock, 1, TimeUnit.SECONDS)) {
            SignOfLife.give();
        }
        try {
            return shared.remembered(part, VideoProber.Result.class, probe);
        } finally {
            lock.unlock();
        }
    }

    /** For the probe of a video, whose result depends on whether its frames are only listed. */
    ProbeCache of(VideoSource source) {
        return source.listOnly() ? new ProbeCache(store, key("listed"), settled) : this;
    }

    private static String keyOf(List<Entry> files, Optional<VideoSource.Choice> choice) {
        Sha256 digest =
                new Sha256().text(VERSION).text(choice.map(Object::toString).orElse(""));
        files.forEach(digest::state);
        return digest.hex();
    }

    /** For a question that must not write to the store. It knows nothing, and remembers nothing. */
    static ProbeCache unused(ArtifactStore store) {
        return new ProbeCache(store, "", /* settled= */ false);
    }

    /** What was found out, if it is remembered and its indices are still in the store. */
    Optional<VideoInfo> find(VideoSource source) {
        return StoredJson.find(store, key, Remembered.class).flatMap(known -> {
            Probed probed = known.probed();
            Optional<ArtifactRef> distinct = known.distinct().flatMap(store::present);
            Optional<VideoInfo.Distinct> keyFrames = known.keyFrames()
                    .flatMap(view -> store.present(view.index())
                            .map(index -> new VideoInfo.Distinct(view.digest(), view.frames(), index)));
            return store.present(known.index())
                    .filter(index -> distinct.isPresent() || probed.viewDigest() == null)
                    .filter(index -> keyFrames.isPresent() || known.keyFrames().isEmpty())
                    .map(index -> probed.info(source, index, distinct))
                    .map(info -> info.withViews(info.distinct(), keyFrames));
        });
    }

    void remember(
            Probed probed, ArtifactRef index, Optional<ArtifactRef> distinct, Optional<VideoInfo.Distinct> keyFrames) {
        if (settled) {
            StoredJson.keep(store, key, new Remembered(probed, index, distinct, keyFrames));
        }
    }

    /** For what holds of one of its files, whichever frames and pixels are chosen. */
    ProbeCache ofFile(Entry file) {
        return new ProbeCache(store, keyOf(List.of(file), Optional.empty()), settled);
    }

    /** The digest of the files, which is computed unless it is remembered. */
    String digest(Supplier<String> compute) {
        return remembered("digest", String.class, compute);
    }

    /** The SHA-256 of one of its files, likewise. */
    String digest(FileSystem files, Entry file, StepProgress progress) {
        return ofFile(file)
                .digest(() -> Sha256.of(files, file.location(), progress.countingBytes("hashed", file.size())));
    }

    <T> T remembered(String part, Class<T> type, Supplier<T> compute) {
        return settled
                ? StoredJson.computeIfAbsent(store, key(part), type, compute)
                : find(part, type).orElseGet(compute);
    }

    /** A part of the probe's work, such as a section of a long video, if some worker has stored it. */
    <T> Optional<T> find(String part, Class<T> type) {
        return StoredJson.find(store, key(part), type);
    }

    /** Stores such a part, unless the files may still be changing. */
    void keep(String part, Object value, StepProgress progress) {
        if (settled) {
            StoredJson.keep(store, key(part), value);
            progress.stored();
        }
    }

    private String key(String part) {
        return new Sha256().text(part).text(key).hex();
    }
}
