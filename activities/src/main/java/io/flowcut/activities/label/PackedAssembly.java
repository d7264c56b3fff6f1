package io.flowcut.activities.label;

import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.label.PackedBatch.Written;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.packed.PackedManifest;
import io.flowcut.activities.output.packed.TableWriter;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Writes the packed layout, a batch of videos at a time. The parts of a batch are named after its content, so another attempt
 * goes on with the first part that is missing, and a correction rewrites one batch.
 */
record PackedAssembly(
        ArtifactStore store, FrameNames names, CheckedTracks checked, Sizes sizes, StepProgress progress) {
    private static final int KEY_DIGITS = 16;

    /** A batch ends with so many videos or frames, which no correction changes. A part ends with so many rows. */
    record Sizes(int videos, int frames, int rows) {
        static final Sizes STANDARD = new Sizes(1000, 100_000, 1_000_000);
    }

    /**
     * @param finished the paths of parts that need not be written again
     * @param totals is told the tracks of each class
     * @return the digest of the manifest
     */
    String write(
            LabelHeader header,
            Iterable<VideoResult> videos,
            OutputFolder output,
            Set<String> finished,
            DatasetTotals totals)
            throws IOException {
        List<PackedManifest.Part> parts = new ArrayList<>();
        List<PackedManifest.Video> described = new ArrayList<>();
        StepProgress entries = progress.tally("entries written");
        Iterator<VideoResult> rest = videos.iterator();
        for (int number = 0; rest.hasNext(); number++) {
            List<VideoResult> batch = nextBatch(rest);
            String key = key(number, batch);
            Written written = StoredJson.find(store, key, Written.class)
                    .filter(known -> known.parts().stream().allMatch(part -> finished.contains(part.path())))
                    .orElse(null);
            if (written == null) {
                String name = String.format(Locale.ROOT, "%05d-%s", number, key.substring(0, KEY_DIGITS));
                TableWriter writer = new TableWriter(output, name, sizes.rows(), finished);
                written = Checkpoint.withinTask(
                        store,
                        key,
                        progress,
                        checkpoint -> new PackedBatch(store, names, checked, batch, writer, checkpoint).write(entries));
                StoredJson.keep(store, key, written);
                progress.stored();
            }
            parts.addAll(written.parts());
            described.addAll(written.videos());
            written.tracksByClass().forEach(totals::countTracks);
            entries.finished(0);
        }
        byte[] manifest = Json.line(header.manifest(parts, described));
        String digest = Sha256.of(manifest);
        output.deleteSummaryOfOtherLabels(digest);
        output.write(OutputNames.PACKED, manifest);
        return digest;
    }

    private List<VideoResult> nextBatch(Iterator<VideoResult> rest) {
        List<VideoResult> batch = new ArrayList<>();
        long frames = 0;
        while (rest.hasNext() && batch.size() < sizes.videos() && frames < sizes.frames()) {
            VideoResult video = rest.next();
            batch.add(video);
            frames += video.info().frames();
        }
        return batch;
    }

    private String key(int number, List<VideoResult> batch) {
        Sha256 content = new Sha256();
        for (VideoResult video : batch) {
            VideoInfo info = video.info();
            content.text(video.videoId())
                    .text(info.digest())
                    .text(video.tracks().sha256())
                    .text(video.segments().sha256())
                    .text(Json.text(List.of(info.width(), info.height(), info.frames(), info.labelled())))
                    .text(info.source().prompts().isPresent() + " " + checked.checkedTracks(info));
        }
        return StepKey.of("packed", PackedManifest.FORMAT)
                .input("batch " + number)
                .input(content.hex())
                .config(sizes)
                .hex();
    }
}
