package io.flowcut.activities.label;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectReader;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.SafeNames;
import io.flowcut.activities.output.StoredPages;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.DatasetActivities.ManifestIndex;
import io.flowcut.workflows.dataset.DatasetActivities.PlacedVideo;
import io.flowcut.workflows.dataset.DatasetActivities.VideosRequest;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Splits a manifest (JSON lines, a {@link VideoSource} each) into {@link StoredPages}, and finds the videos of a pass in
 * them.
 */
final class ManifestIndexer {
    /** Videos that are held at a time. */
    private static final int BATCH = 16 * StoredPages.SIZE;

    private final ArtifactStore store;
    private final StoredPages<VideoSource> pages;
    private final ObjectReader reader = Json.COMPACT.readerFor(VideoSource.class);

    ManifestIndexer(ArtifactStore store) {
        this.store = store;
        pages = new StoredPages<>(store, VideoSource.class);
    }

    /**
     * @param progress is told the number of videos
     * @throws FlowCutException of type BadInput when a line holds no video, or one whose id cannot be a folder name
     */
    ManifestIndex split(ArtifactRef manifest, StepProgress progress) {
        TreeMap<Integer, VideoSource> batch = new TreeMap<>();
        ArtifactRef index = pages.put(Optional.empty(), batch);
        int videos = 0;
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(store.open(manifest), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                batch.put(videos++, parse(line, manifest.uri() + " line " + videos));
                if (batch.size() == BATCH) {
                    index = pages.put(Optional.of(index), batch);
                    batch.clear();
                    progress.finished(videos);
                }
            }
        } catch (IOException e) {
            throw FlowCutException.storage(manifest.uri(), "the manifest cannot be read: " + e.getMessage(), e);
        }
        return new ManifestIndex(pages.put(Optional.of(index), batch), videos);
    }

    private VideoSource parse(String line, String where) {
        try {
            VideoSource source = reader.readValue(line);
            if (source == null) {
                throw badInput(where, "not a video");
            }
            SafeNames.require(source.videoId(), where);
            return source;
        } catch (JsonProcessingException e) {
            throw badInput(where, "not a video: " + e.getOriginalMessage());
        }
    }

    /** The next videos of a pass: all of them, or those that failed in an earlier one. */
    List<PlacedVideo> read(VideosRequest request) {
        if (request.retryOf().isEmpty()) {
            return pages.from(request.first(), request.pages())
                    .limit(request.count())
                    .map(video -> new PlacedVideo(video.getKey(), video.getValue()))
                    .toList();
        }
        return new Outcomes(store)
                .from(request.first(), request.retryOf().get())
                .filter(outcome -> outcome.failure().isPresent())
                .limit(request.count())
                .map(outcome -> new PlacedVideo(outcome.position(), video(request.pages(), outcome.position())))
                .toList();
    }

    private VideoSource video(ArtifactRef index, int position) {
        return pages.from(position, index)
                .findFirst()
                .filter(video -> video.getKey() == position)
                .orElseThrow(() -> badInput(index.uri(), "the manifest has no video " + position))
                .getValue();
    }
}
