package io.flowcut.worker.report;

import com.google.common.collect.EvictingQueue;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;

/** Chooses the videos that a report shows: those that the job has labelled. Reading the others of a large collection would cost more than the job. */
public final class ReportedVideos {
    /** The latest of the kept videos fill the report up to so many. */
    private static final int FEWEST = 12;

    private ReportedVideos() {}

    public static List<VideoResult> of(Iterable<VideoResult> all, ArtifactStore store) {
        List<VideoResult> shown = new ArrayList<>();
        Queue<VideoResult> latest = EvictingQueue.create(FEWEST);
        for (Iterator<VideoResult> rest = all.iterator(); rest.hasNext() && shown.size() < HtmlReport.MAX_VIDEOS; ) {
            VideoResult video = rest.next();
            (video.kept().isEmpty() ? shown : latest).add(video);
        }
        latest.stream()
                .skip(Math.max(0, shown.size() + latest.size() - FEWEST))
                .filter(video -> Stream.of(
                                video.tracks(),
                                video.info().index(),
                                video.info().view().index())
                        .distinct()
                        .allMatch(object -> store.present(object).isPresent()))
                .forEach(shown::add);
        return shown;
    }
}
