package io.flowcut.worker.run;

import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Labels a few seconds from the middle of a few videos of a job, and estimates from that how long all of it would take. To be run once. */
public final class PreviewJob implements Job.Kind<DatasetResult, PreviewJob.Previewed> {
    private static final Logger LOG = LoggerFactory.getLogger(PreviewJob.class);

    private static final int SAMPLED = 3;
    private static final double SECONDS = 3;
    private static final int FEWEST_FRAMES = 16;
    private static final int MOST_FRAMES = 120;

    /** Videos whose frames are counted; that reads their files, and fetches those in S3. */
    private static final int COUNTED = 20;

    private final LabelJob whole;
    private int videos;
    private long frames;
    private Instant submitted = Instant.MIN;

    public PreviewJob(LabelJob whole) {
        this.whole = whole;
    }

    /**
     * A preview, and the estimate for the whole job.
     *
     * @param exact whether the frames of all videos were counted
     */
    public record Previewed(LabelJob.Labelled sample, int videos, long frames, boolean exact, double seconds) {}

    @Override
    public Job.Submission<DatasetResult> submission(Job.Opened job, Steps steps) {
        PipelineConfig config = job.config().pipeline();
        JobClasses.check(config, job.storage());
        steps.check().accept(config);
        List<VideoSource> all = whole.videos(job.storage(), config, new KnownVideos(), found -> {});
        List<VideoSource> counted = spread(all, COUNTED);
        List<VideoSource> samples = new ArrayList<>();
        List<VideoSource> refused = new ArrayList<>();
        for (VideoSource video : counted) {
            try {
                VideoProber.Length length = new VideoProber(job.storage()).length(video);
                frames += length.labelled().count();
                samples.add(middle(video, length));
            } catch (FlowCutException e) {
                if (e.type() != ErrorType.BAD_INPUT) {
                    throw e;
                }
                // The run skips it and says why, as the whole job would.
                LOG.debug("{} has no frames to count", video.videoId(), e);
                refused.add(video);
            }
        }
        videos = all.size();
        frames = Math.round((double) frames * all.size() / counted.size());
        List<VideoSource> chosen = Stream.concat(spread(samples, SAMPLED).stream(), refused.stream())
                .toList();
        submitted = Instant.now();
        return LabelJob.submission(
                whole.request(job.storage(), chosen, config, job.staging().uri(), false));
    }

    private static List<VideoSource> spread(List<VideoSource> videos, int most) {
        int count = Math.min(most, videos.size());
        return IntStream.range(0, count)
                .mapToObj(i -> videos.get((int) ((2L * i + 1) * videos.size() / (2 * count))))
                .toList();
    }

    private static VideoSource middle(VideoSource video, VideoProber.Length length) {
        LabelledFrames labelled = length.labelled();
        int count = (int) Math.max(FEWEST_FRAMES, Math.min(MOST_FRAMES, Math.round(SECONDS * length.rate())));
        int first = (labelled.count() - count) / 2;
        // Prompts may be in the first frame alone.
        int from = video.prompts().isPresent() ? 0 : first;
        return first <= 0
                ? video
                : video.with(video.settings().between(labelled.frame(from), labelled.frame(from + count)));
    }

    @Override
    public Previewed finish(Job.Opened job, DatasetResult result) {
        double seconds = Duration.between(submitted, Instant.now()).toMillis() / 1e3;
        return new Previewed(
                whole.finish(job, result), videos, frames, videos <= COUNTED, seconds * frames / result.frames());
    }
}
