package io.flowcut.activities.method;

import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Something that a user may try against a doubt. Those of several proposers are here.
 *
 * @param inUse whether a video was labelled with it or cannot be, so that it is no advice
 */
public record Remedy(String words, BiPredicate<VideoInfo, PipelineConfig> inUse) {
    public static final Remedy SAM =
            new Remedy("--preset best", (video, config) -> config.outline().byNetwork());
    public static final Remedy DETECTOR = new Remedy("--detector");
    public static final Remedy PROMPTS =
            new Remedy("--prompts", (video, config) -> config.prompts().given());
    public static final Remedy COUNT = new Remedy(
            "--count",
            (video, config) -> config.fixed().count() > 0 || config.detector().tracks());
    public static final Remedy REGION = new Remedy(
            "--region around them",
            (video, config) -> !video.source().settings().region().isEmpty());
    public static final Remedy MOVING_ONLY = new Remedy(
            "--set instances.movingOnly=true",
            (video, config) -> config.instances().movingOnly());
    public static final Remedy IGNORE = new Remedy("--ignore their areas");

    /** One that can always be tried, or tried further. */
    public Remedy(String words) {
        this(words, (video, config) -> false);
    }

    /** Those that a video was not labelled with, such as "a, b, or c". */
    public static String untried(List<Remedy> remedies, VideoInfo video, PipelineConfig config) {
        List<String> all = remedies.stream()
                .filter(one -> !one.inUse.test(video, config))
                .map(Remedy::words)
                .toList();
        if (all.size() < 2) {
            return all.isEmpty() ? "correcting them with flowcut review" : all.get(0);
        }
        return String.join(", ", all.subList(0, all.size() - 1)) + ", or " + all.getLast();
    }
}
