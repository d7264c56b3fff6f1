package io.flowcut.activities.doubts;

import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Something that a user may try against a doubt. */
enum Remedy {
    SAM("--preset best"),
    DETECTOR("--detector"),
    PROMPTS("--prompts"),
    LEARNING("--learn-from"),
    COUNT("--count"),
    FIXED_CAMERA("--set fixed.camera=always"),
    REGION("--region around them"),
    ARENA("--region around the arena"),
    MOVING_ONLY("--set instances.movingOnly=true"),
    IGNORE("--ignore their areas"),
    LONGER_GAP("a higher matching.relinkGap"),
    TILES("--set detector.tiles=2"),
    MORE_DETECTIONS("a lower detector.minScore"),
    FEWER_DETECTIONS("a higher detector.minScore"),
    DETECTOR_RATE("a higher detector.rate"),
    OTHER_DETECTOR("another detector"),
    MORE_PREDICTIONS("a lower prediction.minScore"),
    PREDICTION_RATE("a higher prediction.rate"),
    TRAINING("training on more frames of such footage");

    private final String words;

    Remedy(String words) {
        this.words = words;
    }

    /** Those that a video was labelled with, and that are therefore no advice. */
    static Set<Remedy> inUse(VideoInfo video, PipelineConfig config) {
        Set<Remedy> used = EnumSet.allOf(Remedy.class);
        used.removeIf(remedy -> !remedy.isInUse(video, config));
        return used;
    }

    private boolean isInUse(VideoInfo video, PipelineConfig config) {
        return switch (this) {
            case SAM -> config.outline().byNetwork();
            case PROMPTS -> config.prompts().given();
            case COUNT -> config.fixed().count() > 0;
            case REGION, ARENA -> !video.source().settings().region().isEmpty();
            case MOVING_ONLY -> config.instances().movingOnly();
            case TILES -> config.detector().tiles() > 1;
            default -> false;
        };
    }

    /** Such as "a, b, or c". */
    static String inWords(Stream<Remedy> remedies) {
        List<String> all = remedies.map(remedy -> remedy.words).toList();
        if (all.size() < 2) {
            return all.isEmpty() ? "correcting them with flowcut review" : all.get(0);
        }
        return String.join(", ", all.subList(0, all.size() - 1)) + ", or " + all.get(all.size() - 1);
    }
}
