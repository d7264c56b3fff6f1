package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Remembers in the store what was found out about files, by path, size, time of change and inode, so that an unchanged video
 * is not read again. A file on a disk that changed in the last seconds is not remembered: it may change once more within the
 * resolution of its time stamp (the "racy" files of git's index).
 */
record ProbeCache(ArtifactStore store, Clock clock) {
    private static final String VERSION = "probe-6";
    private static final String INDEX = "index";
    private static final String DISTINCT = "distinct";
    private static final Duration SETTLED = Duration.ofSeconds(3);

    /**
     * The state of some files.
     *
     * @param key names the state in the store
     * @param settled whether the files are old enough to be remembered
     */
    record State(String key, boolean settled) {}

    /** Looks at files, not into them. Each choice of frames and pixels has a state of its own. */
    State state(List<FileSystem.Entry> files, Optional<VideoSource.Choice> choice) {
        Sha256 digest =
                new Sha256().text(VERSION).text(choice.map(Object::toString).orElse(""));
        // Earlier releases took every rate for constant. Their probes of all frames still hold.
        choice.filter(one -> one.settings().fps() > 0).ifPresent(one -> digest.text("by time stamps"));
        Instant newest = Instant.MIN;
        boolean onDisk = false;
        for (FileSystem.Entry file : files) {
            digest.text(file.location().uri()).text(file.size() + " " + file.modified() + " " + file.stamp());
            newest = file.modified().isAfter(newest) ? file.modified() : newest;
            onDisk |= file.location().path().isPresent();
        }
        return new State(
                digest.hex(), !onDisk || newest.isBefore(clock.instant().minus(SETTLED)));
    }

    /** What was found out about files in this state, if it is remembered and its indices still in the store. */
    Optional<VideoInfo> find(State state, VideoSource source) {
        Optional<ArtifactRef> index = store.find(key(INDEX, state));
        Optional<ArtifactRef> distinct = store.find(key(DISTINCT, state));
        return StoredJson.find(store, state.key, VideoProber.Probed.class)
                .filter(probed -> index.isPresent() && (distinct.isPresent() || probed.viewDigest() == null))
                .map(probed -> probed.info(source, index.get(), distinct));
    }

    /** Remembers, when the files are settled. */
    void remember(State state, VideoProber.Probed probed, ArtifactRef index, Optional<ArtifactRef> distinct) {
        if (state.settled) {
            store.link(key(INDEX, state), index);
            distinct.ifPresent(found -> store.link(key(DISTINCT, state), found));
            StoredJson.keep(store, state.key, probed);
        }
    }

    /** The SHA-256 of a file, which is computed unless it is remembered. */
    String digest(FileSystem.Entry file, Supplier<String> compute) {
        State state = state(List.of(file), Optional.empty());
        return StoredJson.find(store, key("digest", state), String.class).orElseGet(() -> {
            String digest = compute.get();
            if (state.settled) {
                StoredJson.keep(store, key("digest", state), digest);
            }
            return digest;
        });
    }

    private static String key(String part, State state) {
        return new Sha256().text(part).text(state.key).hex();
    }
}
