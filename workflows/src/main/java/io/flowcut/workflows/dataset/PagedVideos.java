package io.flowcut.workflows.dataset;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.dataset.DatasetActivities.PlacedVideo;
import io.flowcut.workflows.dataset.DatasetActivities.VideosRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** What is left of a pass, read from the store a page at a time, when the page before is used up. */
final class PagedVideos {
    private final ActivityStubs<DatasetActivities> activities;
    private final ArtifactRef pages;
    private final Optional<ArtifactRef> retryOf;
    private final int pageSize;
    private final Deque<PlacedVideo> page = new ArrayDeque<>();
    private int left;
    private int next;

    /**
     * @param retryOf outcomes of which the failed videos are wanted; empty: all videos are
     * @param next first position that may be taken
     * @param left videos of the pass that were not taken yet
     */
    PagedVideos(
            ActivityStubs<DatasetActivities> activities,
            ArtifactRef pages,
            Optional<ArtifactRef> retryOf,
            int next,
            int left,
            int pageSize) {
        this.activities = activities;
        this.pages = pages;
        this.retryOf = retryOf;
        this.next = next;
        this.pageSize = pageSize;
        this.left = left;
    }

    boolean hasNext() {
        return left > 0;
    }

    /** The next video; taking it may wait for an activity. */
    PlacedVideo next() {
        if (page.isEmpty()) {
            int count = Math.min(pageSize, left);
            page.addAll(activities
                    .to("Read the next " + Markdown.count(count, "video") + " of the list")
                    .readVideos(new VideosRequest(pages, retryOf, next, count)));
        }
        PlacedVideo video = page.remove();
        next = video.position() + 1;
        left--;
        return video;
    }

    /** Position behind the last video that was taken. */
    int position() {
        return next;
    }
}
