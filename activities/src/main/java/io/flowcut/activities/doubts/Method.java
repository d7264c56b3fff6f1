package io.flowcut.activities.doubts;

import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Optional;

/** How the objects of a video were found, as far as that decides what is doubtful and what may help. */
enum Method {
    MOTION,
    SUBTRACTION,
    DETECTOR,
    MODEL;

    /** Empty where all objects are a person's choice. */
    static Optional<Method> of(VideoInfo video, PipelineConfig config) {
        if (config.method().labelsGivenFramesAlone()) {
            return Optional.empty();
        }
        if (config.detector().named()) {
            return Optional.of(DETECTOR);
        }
        if (config.prediction().named()) {
            return Optional.of(MODEL);
        }
        if (!config.method().hasOwnMethod()) {
            return Optional.empty();
        }
        return Optional.of(video.fixedCamera().isEmpty() ? MOTION : SUBTRACTION);
    }

    /** Whether it knows objects by their appearance, so that it rightly finds a parked car, and rightly finds nothing in an empty street. */
    boolean recognisesObjects() {
        return this == DETECTOR || this == MODEL;
    }

    String advice(Cause cause) {
        return switch (cause) {
            case NO_TRACKS, UNEXPLAINED_CHANGE -> "If objects are missing, try " + forMissingObjects();
            case FEWER_THAN_COUNT ->
                "Check --count, which holds for each region. If it is right, try " + forMissingObjects();
            case SHORT_TRACKS -> "If objects get several tracks, try " + forFragments();
            case MOTIONLESS_TRACKS ->
                "If these are no objects, try --set instances.movingOnly=true, or --ignore their areas";
            case LOW_SCORES, UNSTEADY_MASKS -> "If the masks are wrong, try " + forPoorMasks();
        };
    }

    private String forMissingObjects() {
        return switch (this) {
            case MOTION -> "--set fixed.camera=always, --region around them, or --prompts";
            case SUBTRACTION -> "--region around them, or --prompts";
            case DETECTOR -> "a lower detector.minScore, or --set detector.tiles=2";
            case MODEL -> "a lower prediction.minScore, or training on more frames of such footage";
        };
    }

    private String forFragments() {
        return switch (this) {
            case MOTION -> "--detector, --preset best, or a higher matching.relinkGap";
            case SUBTRACTION -> "--count, or --learn-from";
            case DETECTOR -> "--count, or a higher detector.rate";
            case MODEL -> "--count, or a higher prediction.rate";
        };
    }

    private String forPoorMasks() {
        return switch (this) {
            case MOTION -> "--preset best, --detector, or --prompts";
            case SUBTRACTION -> "--region around the arena, --count, or --learn-from";
            case DETECTOR -> "a higher detector.minScore, or another detector";
            case MODEL -> "training on more frames of such footage";
        };
    }
}
