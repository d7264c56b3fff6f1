package io.flowcut.activities.doubts;

import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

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

    String advice(Cause cause, Set<Remedy> inUse) {
        Function<Stream<Remedy>, String> untried = all -> Remedy.inWords(all.filter(one -> !inUse.contains(one)));
        return switch (cause) {
            case NO_TRACKS, UNEXPLAINED_CHANGE -> "If objects are missing, try " + untried.apply(forMissingObjects());
            case FEWER_THAN_COUNT ->
                "Check --count, which holds for each region. If it is right, try " + untried.apply(forMissingObjects());
            case SHORT_TRACKS -> "If objects get several tracks, try " + untried.apply(forFragments());
            case MOTIONLESS_TRACKS ->
                "If these are no objects, try " + untried.apply(Stream.of(Remedy.MOVING_ONLY, Remedy.IGNORE));
            case LOW_SCORES, UNSTEADY_MASKS -> "If the masks are wrong, try " + untried.apply(forPoorMasks());
        };
    }

    private Stream<Remedy> forMissingObjects() {
        return switch (this) {
            case MOTION -> Stream.of(Remedy.FIXED_CAMERA, Remedy.REGION, Remedy.PROMPTS);
            case SUBTRACTION -> Stream.of(Remedy.REGION, Remedy.PROMPTS);
            case DETECTOR -> Stream.of(Remedy.MORE_DETECTIONS, Remedy.TILES);
            case MODEL -> Stream.of(Remedy.MORE_PREDICTIONS, Remedy.TRAINING);
        };
    }

    private Stream<Remedy> forFragments() {
        return switch (this) {
            case MOTION -> Stream.of(Remedy.DETECTOR, Remedy.SAM, Remedy.LONGER_GAP);
            case SUBTRACTION -> Stream.of(Remedy.COUNT, Remedy.LEARNING);
            case DETECTOR -> Stream.of(Remedy.COUNT, Remedy.DETECTOR_RATE);
            case MODEL -> Stream.of(Remedy.COUNT, Remedy.PREDICTION_RATE);
        };
    }

    private Stream<Remedy> forPoorMasks() {
        return switch (this) {
            case MOTION -> Stream.of(Remedy.SAM, Remedy.DETECTOR, Remedy.PROMPTS);
            case SUBTRACTION -> Stream.of(Remedy.ARENA, Remedy.COUNT, Remedy.LEARNING);
            case DETECTOR -> Stream.of(Remedy.FEWER_DETECTIONS, Remedy.OTHER_DETECTOR);
            case MODEL -> Stream.of(Remedy.TRAINING);
        };
    }
}
