package io.flowcut.worker.jobs.client;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.propose.prompts.PromptSheet;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.worker.output.Journal;
import io.flowcut.worker.output.LabelsAtRisk;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.video.Bisection;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Labels a few seconds from the middle of a few videos of a job, and estimates from that how long all of it would take.  */
public record PreviewJob(LabelJob whole) implements Job<PreviewJob.Previewed> {
    private static final Logger LOG = LoggerFactory.getLogger(PreviewJob.class);

    private static final String RESULT = "preview";
    private static final int SAMPLED = 3;
    private static final double SECONDS = 3;
    private static final int FEWEST_FRAMES = 16;
    private static final int MOST_FRAMES = 120;

    /** Videos whose frames are counted; that reads their files, and fetches those in S3. */
    private static final int COUNTED = 20;

    /**
     * A preview, and the estimate for the whole job.
     *
     * @param exact whether the frames of all videos were counted
     */
    public record Previewed(LabelJob.Labelled sample, int videos, long frames, boolean exact, double seconds) {}

    @Override
    public Submission<Previewed> submission(JobSession session) {
        PipelineConfig config = session.checkedPipeline();
        Preparation preparation = session.preparation();
        FileSystem files = session.storage().files();
        Location output = session.output().place();
        requireFree(files, output);
        Preparation.Inputs inputs = preparation.resolve(whole.inputs(), config, new KnownVideos());
        Preparation.Prepared found = preparation.withPrompts(inputs, config);
        found.keepSummaries(files, output);
        List<VideoSource> all = found.videos();
        List<VideoSource> counted = spread(all, COUNTED);
        Map<VideoSource, VideoProber.Length> lengths = new LinkedHashMap<>();
        List<VideoSource> refused = new ArrayList<>();
        long inCounted = 0;
        for (VideoSource video : counted) {
            try {
                VideoProber.Length length = new VideoProber(session.storage()).length(video);
                lengths.put(video, length);
                inCounted += length.labelled().count();
            } catch (FlowCutException e) {
                e.rethrowUnless(ErrorType.BAD_INPUT);
                // The run skips it and says why, as the whole job would.
                LOG.debug("{} has no frames to count", video.videoId(), e);
                refused.add(video);
            }
        }
        long frames = Math.round((double) inCounted * all.size() / counted.size());
        List<VideoSource> chosen = new ArrayList<>();
        PromptSheet sheet = new PromptSheet(session.storage());
        for (VideoSource video : spread(List.copyOf(lengths.keySet()), SAMPLED)) {
            chosen.add(sample(video, Objects.requireNonNull(lengths.get(video)), sheet));
        }
        chosen.addAll(refused);
        // Before the labelling, which it may make needless.
        Location drawn = output.resolve(OutputNames.PROMPTS_SHEET);
        OverwriteGuard.update(files, output, RESULT, List.of(OutputNames.PROMPTS_SHEET), draft -> {
            if (!sheet.isEmpty()) {
                draft.write(OutputNames.PROMPTS_SHEET, sheet.png());
            }
        });
        if (!sheet.isEmpty()) {
            session.notes().accept("the prompts on their frames: " + drawn);
        }
        Instant submitted = Instant.now();
        OpenedLabels opened = whole.replacing(true).labels(session).openFound(chosen, inputs.unused(), config);
        return whole.untracked().submission(session, opened, result -> {
            LabelJob.Labelled sample = result.labelled();
            double seconds = sample.summary().seconds()
                    - Duration.between(session.started(), submitted).toMillis() / 1e3;
            double estimate = seconds * frames / sample.summary().counts().frames();
            return new Previewed(sample, all.size(), frames, all.size() <= COUNTED, estimate);
        });
    }

    /** A preview replaces the one before, also one that was stopped. Unlike other outputs of a job, previews record no ids of videos. */
    private void requireFree(FileSystem files, Location output) {
        OverwriteGuard guard = new OverwriteGuard(files, output, whole.replace());
        boolean labelled = files.isFile(output.resolve(OutputNames.VIDEO_IDS));
        if (labelled || !(files.isFile(output.resolve(OutputNames.JOB)) || Journal.isIn(files, output))) {
            guard.requireAbsent(LabelsAtRisk.FILES);
            guard.requireOwn(Map.of(OutputNames.PROMPTS_SHEET, RESULT));
        }
    }

    private static List<VideoSource> spread(List<VideoSource> videos, int most) {
        int count = Math.min(most, videos.size());
        return IntStream.range(0, count)
                .mapToObj(i -> videos.get((int) ((2L * i + 1) * videos.size() / (2 * count))))
                .toList();
    }

    private static VideoSource sample(VideoSource video, VideoProber.Length length, PromptSheet sheet) {
        LabelledFrames labelled = length.labelled();
        int count = (int) Math.max(FEWEST_FRAMES, Math.min(MOST_FRAMES, Math.round(SECONDS * length.rate())));
        int last = labelled.count() - count;
        int from = last / 2;
        if (video.prompts().isPresent()) {
            // Prompts may be in a single frame.
            int prompted = firstPrompted(video, labelled, sheet);
            from = Math.max(0, Bisection.count(last + 1, i -> labelled.frame(i) <= prompted) - 1);
        }
        if (last / 2 <= 0) {
            return video;
        }
        int end = from < last ? labelled.frame(from + count) : labelled.end();
        return video.with(video.settings().between(labelled.frame(from), end));
    }

    private static int firstPrompted(VideoSource video, LabelledFrames labelled, PromptSheet sheet) {
        try {
            return sheet.add(video, labelled);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            // The run skips it and says why.
            LOG.debug("the prompts of {} cannot be drawn", video.videoId(), e);
            return 0;
        }
    }
}
