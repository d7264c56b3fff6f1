package io.flowcut.activities.video.probe;

import com.google.common.collect.Multimaps;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.workflows.error.FlowCutException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the videos that are no longer in their place, without reading any. */
public final class MissingVideos {
    /** From so many videos in one folder of S3, a listing is cheaper than a request for each. */
    private static final int LISTED_FROM = 32;

    private static final Logger LOG = LoggerFactory.getLogger(MissingVideos.class);

    private MissingVideos() {}

    /**
     * Those of some URIs at which nothing lies. A place that the user may not look at does not count as missing.
     *
     * @throws FlowCutException of type Storage when a bucket does not answer
     */
    public static Set<String> among(FileSystem files, Collection<String> uris) {
        Set<String> unseen = new HashSet<>(uris);
        Multimaps.index(unseen, uri -> Location.of(uri).parent()).asMap().forEach((folder, inFolder) -> {
            if (folder.path().isEmpty() && inFolder.size() >= LISTED_FROM) {
                Map<String, String> byName = new HashMap<>();
                inFolder.forEach(uri -> byName.put(Location.of(uri).name(), uri));
                unlessDenied(() -> files.list(
                        folder,
                        entry -> unseen.remove(byName.get(entry.location().name()))));
            }
        });
        Set<String> missing = ConcurrentHashMap.newKeySet();
        Consumer<String> look = uri -> unlessDenied(() -> {
            if (files.stat(Location.of(uri)).isEmpty()) {
                missing.add(uri);
            }
        });
        Multimaps.index(unseen, uri -> Location.of(uri).path().isPresent())
                .asMap()
                .values()
                .forEach(alike -> Parallel.forEach(Location.of(alike.iterator().next()), alike, look));
        return missing;
    }

    private static void unlessDenied(Runnable look) {
        try {
            look.run();
        } catch (FlowCutException e) {
            if (!FileSystem.isDenied(e)) {
                throw e;
            }
            LOG.info("not looked at: {}", e.getMessage());
        }
    }
}
