package io.flowcut.activities.video.arena;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.video.probe.VideoContent;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the name of an arena file in {@code footage.region} with the regions that the file has for a video. They become masks in the store, as
 * mask images do, so workers of every release can label the video, and other regions under the same name are another job.
 */
public final class ArenaRegions {
    private static final Logger LOG = LoggerFactory.getLogger(ArenaRegions.class);

    private final Storage storage;
    private final Set<ArenaFile.OfVideo> taken = new HashSet<>();
    private final Map<String, ArenaFile> files = new HashMap<>();
    private final Map<Arena, Map<String, ArtifactRef>> stored = new HashMap<>();

    /** @throws io.flowcut.workflows.error.FlowCutException of type BadInput when a file of these settings is missing or wrong */
    public ArenaRegions(Storage storage, FootageConfig ofRun) {
        this.storage = storage;
        ofRun.arenaFiles().forEach(name -> files.put(name, ArenaFile.read(storage.files(), Location.of(name))));
    }

    /** The videos with their regions. */
    public List<VideoSource> apply(List<VideoSource> videos, StepProgress progress) {
        if (files.isEmpty()) {
            return videos;
        }
        StepProgress counted = progress.counting("regions found", videos.size());
        List<VideoSource> all = new ArrayList<>();
        for (VideoSource video : videos) {
            all.add(apply(video));
            counted.finished(all.size());
        }
        files.forEach((name, file) -> file.unused(taken).ifPresent(warning -> LOG.warn("{}: {}", name, warning)));
        return all;
    }

    private VideoSource apply(VideoSource video) {
        if (video.choice().isEmpty()) {
            return video;
        }
        VideoSource.Choice choice = video.choice().get();
        Map<String, ArtifactRef> masks = new HashMap<>(choice.masks());
        List<String> shapes = new ArrayList<>();
        for (String shape : FootageConfig.shapes(choice.settings().region())) {
            ArenaFile file = files.get(shape);
            if (file == null) {
                shapes.add(shape);
            } else {
                Map<String, ArtifactRef> regions =
                        stored.computeIfAbsent(arenaOf(video, file), arena -> store(shape, arena));
                shapes.addAll(regions.keySet());
                masks.putAll(regions);
            }
        }
        FootageConfig settings = Settings.with(choice.settings(), Map.of("region", String.join(";", shapes)));
        VideoSource.Choice drawn =
                new VideoSource.Choice(settings, masks, choice.stack(), choice.earlier(), choice.fault());
        return new VideoSource(video.videoId(), video.uri(), video.frameList(), Optional.of(drawn), video.prompts())
                .with(video.membership());
    }

    /** The video is read only if some arena depends on its content. */
    private Arena arenaOf(VideoSource video, ArenaFile file) {
        String digest = file.digests().isEmpty()
                ? ""
                : VideoContent.among(storage, video.uri(), file.digests()).orElse("");
        Optional<ArenaFile.OfVideo> own = file.own(video.videoId(), digest);
        own.ifPresent(taken::add);
        return file.of(own);
    }

    /** The masks of its regions in their order, under the names that messages give them. */
    private Map<String, ArtifactRef> store(String file, Arena arena) {
        Map<String, ArtifactRef> masks = new LinkedHashMap<>();
        for (Figure region : arena.regions()) {
            FrameSize size = arena.size().orElseThrow();
            masks.put(
                    region.name() + " of " + Location.of(file).name(),
                    StoredJson.write(storage.artifacts(), region.mask(file, size)));
        }
        return masks;
    }
}
