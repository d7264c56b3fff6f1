package io.flowcut.worker.jobs.inputs;

import com.google.common.collect.Iterables;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.input.LeftOutFiles;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a job would make of its inputs. It opens each video file, and labels nothing.
 *
 * @param videos the URIs of the videos, by the ids that they would get in a new output
 * @param skipped why each video is skipped that cannot be opened, and each faulty row of a list
 */
public record InputPlan(Map<String, String> videos, List<String> skipped, List<LeftOutFiles> leftOut) {

    /** @param frames those that a job would label
     * @param skipped the videos that cannot be opened, and the faulty rows of lists */
    public record Size(long videos, long frames, long skipped) {}

    /** Counts what a job would label, as a rule without decoding a frame. */
    public static Size size(List<String> inputs, FlowCutConfig config, Storage storage) {
        Preparation.Inputs found = resolve(inputs, config, storage);
        long videos = 0;
        long frames = 0;
        long skipped = Iterables.size(found.unused().faulty());
        for (VideoSource video : found.videos()) {
            try {
                frames += new VideoProber(storage).length(video).labelled().count();
                videos++;
            } catch (FlowCutException e) {
                e.rethrowUnless(ErrorType.BAD_INPUT);
                skipped++;
            }
        }
        return new Size(videos, frames, skipped);
    }

    private static Preparation.Inputs resolve(List<String> inputs, FlowCutConfig config, Storage storage) {
        return new Preparation(storage, config, /* attributes= */ false, StepProgress.UNSHOWN, note -> {})
                .resolve(inputs, config.pipeline(), new KnownVideos());
    }

    public static InputPlan of(List<String> inputs, FlowCutConfig config, Storage storage) {
        Preparation.Inputs found = resolve(inputs, config, storage);
        Map<String, String> videos = new LinkedHashMap<>();
        List<String> skipped = new ArrayList<>();
        List<LeftOutFiles> leftOut = new ArrayList<>(found.unused().leftOut());
        for (VideoSource video : Iterables.concat(found.unused().faulty(), found.videos())) {
            try {
                List<Integer> streams = new VideoProber(storage).otherStreams(video);
                videos.put(video.videoId(), video.uri());
                if (!streams.isEmpty()) {
                    leftOut.add(LeftOutFiles.streams(video.uri(), streams));
                }
            } catch (FlowCutException e) {
                e.rethrowUnless(ErrorType.BAD_INPUT);
                skipped.add(String.valueOf(e.getMessage()));
            }
        }
        return new InputPlan(videos, skipped, leftOut.stream().distinct().toList());
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(Markdown.count(videos.size(), "video") + " to label:"));
        videos.forEach((id, uri) -> lines.add("  " + id + ": " + Location.of(uri)));
        if (!skipped.isEmpty()) {
            lines.add(skipped.size() + " to skip:");
            skipped.forEach(cause -> lines.add("  " + cause));
        }
        lines.addAll(LeftOutFiles.lines(leftOut));
        return lines;
    }
}
