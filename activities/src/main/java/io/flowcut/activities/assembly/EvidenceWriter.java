package io.flowcut.activities.assembly;

import io.flowcut.activities.assembly.DatasetVideos.DatasetVideo;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** Writes what a dataset of confirmed pseudo-labels has besides its segments, and counts it. */
final class EvidenceWriter {

    private final EvidenceSheet sheet = new EvidenceSheet();
    private VideoEvidence.Counts counts = VideoEvidence.Counts.NONE;
    private int windows;

    /** A line for each video whose pseudo-labels were sorted. */
    void write(List<DatasetVideo> videos, VideoSegments segments, OutputStream out, StepProgress progress)
            throws IOException {
        for (DatasetVideo video : videos) {
            List<VideoEvidence> parts = segments.evidence(video);
            if (parts.isEmpty()) {
                continue;
            }
            VideoEvidence evidence = share(video, VideoEvidence.merged(video.name(), parts));
            out.write(Json.line(evidence));
            counts = counts.plus(evidence.counts());
            windows += evidence.heldBack().size();
            for (VideoEvidence.Frame frame : evidence.frames()) {
                frame.doubtful()
                        .forEach(mask -> sheet.offer(EvidenceSheet.Kind.DOUBTFUL, video.video(), frame.frame(), mask));
                frame.refuted()
                        .forEach(mask -> sheet.offer(EvidenceSheet.Kind.REFUTED, video.video(), frame.frame(), mask));
            }
            segments.forEach(video, taught -> {
                int frame = taught.segment().frames().get(0);
                taught.segment()
                        .objects()
                        .forEach(object -> sheet.offer(
                                EvidenceSheet.Kind.CONFIRMED,
                                video.video(),
                                frame,
                                object.masks().get(0)));
            });
            progress.finished(windows);
        }
    }

    /** Of a video that is divided by time, each part gets its own frames. The first one gets the counts and the held-back windows, which are not trained on. */
    private static VideoEvidence share(DatasetVideo part, VideoEvidence all) {
        if (part.isWhole()) {
            return all;
        }
        List<VideoEvidence.Frame> frames =
                all.frames().stream().filter(one -> part.has(one.frame())).toList();
        return part.isEndOfAnother()
                ? new VideoEvidence(all.video(), VideoEvidence.Counts.NONE, frames, List.of())
                : new VideoEvidence(all.video(), all.counts(), frames, all.heldBack());
    }

    boolean isEmpty() {
        return counts.confirmed() == 0;
    }

    VideoEvidence.Counts counts() {
        return counts;
    }

    /** How many are held back. */
    int windows() {
        return windows;
    }

    EvidenceSheet sheet() {
        return sheet;
    }
}
