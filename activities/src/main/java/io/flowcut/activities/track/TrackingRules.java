package io.flowcut.activities.track;

import com.google.common.collect.Sets;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.config.Settings;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToDoubleFunction;

/**
 * How the objects of a proposer are tracked.
 *
 * @param properties what holds for its masks. Without any, they are disjoint, and every frame has them
 * @param scorePower the power of the mean score of a track's masks that comes closest to their IoU
 * @param parts what it means when an object comes apart
 * @param count the individuals that the user has counted, in each region; 0 if that is not known
 * @param confident the score that a network's masks need to make a track. Weaker ones continue tracks, in both directions of time (after ByteTrack)
 * @param detections whether the objects are the results of a detector or a trained model. Each confident one reaches the labels, with its class and confidence
 */
public record TrackingRules(
        Set<Property> properties, int scorePower, Parts parts, int count, double confident, boolean detections) {
    public static final TrackingRules EVERY_FRAME = of();
    public static final TrackingRules KEY_FRAMES = of(Property.SPARSE);
    public static final TrackingRules DETECTED_MASKS = of(Property.SPARSE, Property.TIMED_GAPS, Property.WHOLE);
    public static final TrackingRules PROPAGATED =
            of(Property.SPARSE, Property.TIMED_GAPS, Property.WHOLE, Property.PROPAGATED);
    public static final TrackingRules SMALL_OBJECTS = of(Property.SPARSE, Property.UNSTEADY);
    public static final TrackingRules INDIVIDUALS = of(Property.SPARSE, Property.LOOK_ALIKE);
    public static final TrackingRules BLOBS =
            of(Property.SPARSE, Property.LOOK_ALIKE, Property.CLUTTERED).dividing();
    public static final TrackingRules PROMPTS = of(Property.SPARSE, Property.GIVEN);

    /** A detector's gaps are counted in steps of a fifth of a second, however many frames it sees. */
    static final double STEPS_A_SECOND = 5;

    /** The most frames of a step that the tracker keeps in memory. At a higher frame rate, its links reach over less time. */
    private static final int MOST_FRAMES_A_STEP = 12;

    /** Scales the log-odds of a detection, so that a sixth of the odds of the minimum score counts as the default of matching.minMaskScore. */
    private static final double TEMPERATURE = 3;

    private static final double CONFIDENT = 0.5;

    /** The usual frames from one key frame to the next. */
    private static final int KEY_FRAME_STEP = 3;

    /** What two objects may be where there was one. */
    public enum Parts {
        /** Two objects that were there before. */
        SEPARATE,
        /** The parts of one object on both sides of an occluder, which tracking then joins. */
        OCCLUDED,
        /** The pieces of one individual, or the children of one that has divided ({@link Divisions}). */
        DIVIDED
    }

    /** A property of a proposer's masks, and what the tracker does about it. */
    public enum Property {
        /** Only key frames have masks, and these may overlap. The tracker removes duplicates and fills the frames between. */
        SPARSE,
        /** Gaps are measured in seconds, so that an object may be missed for equally long at any rate. That keeps more frames in memory. */
        TIMED_GAPS,
        /**
         * Each mask is one whole object as a network saw it. It is never divided, may overlap others, and is linked even if it is seen once.
         * Its links depend less on colours, and need less overlap unless it is {@link #PROPAGATED}.
         */
        WHOLE,
        /** The masks between every third frame are derived from those frames, and share their mistakes, so gaps may be three times as long. */
        PROPAGATED,
        /** The optical flow misses the objects and their outlines flicker, so their own velocity counts, sizes are smoothed and longer gaps are filled. */
        UNSTEADY,
        /** The objects look alike and touch, so positions decide their identities, and several may share a mask. */
        LOOK_ALIKE,
        /** Many masks show no object, and their scores do not say which, so {@link TrackEvidence} judges whole tracks. */
        CLUTTERED,
        /** The user has given the objects, so no mask or track is dropped, and no gap is filled. */
        GIVEN,
        /** The masks have their identities within each window, so they only need {@link WindowJoining}. */
        IDENTIFIED
    }

    public TrackingRules {
        // The order is part of the key.
        properties = Sets.immutableEnumSet(properties);
    }

    private static TrackingRules of(Property... properties) {
        return new TrackingRules(Set.of(properties), 1, Parts.SEPARATE, 0, CONFIDENT, /* detections= */ false);
    }

    /** @param masks whether the detector gives masks, and not only boxes, of which SAM makes the masks */
    public static TrackingRules ofDetector(boolean masks, double minScore) {
        return (masks ? DETECTED_MASKS : of(Property.SPARSE, Property.TIMED_GAPS)).keepingDetections(minScore);
    }

    public static TrackingRules ofTracker(double minScore) {
        return of(Property.SPARSE, Property.IDENTIFIED).keepingDetections(minScore);
    }

    /** The confidence that a quality score stands for, on a scale on which a detector's minimum score is one half. */
    public static double confidence(double quality, double minScore) {
        double odds = minScore
                / (1 - Scores.unchecked(minScore))
                * Math.pow(quality / (1 - Scores.unchecked(quality)), TEMPERATURE);
        return odds / (1 + odds);
    }

    public TrackingRules joiningParts() {
        return new TrackingRules(properties, scorePower, Parts.OCCLUDED, count, confident, detections);
    }

    public TrackingRules dividing() {
        return new TrackingRules(properties, scorePower, Parts.DIVIDED, count, confident, detections);
    }

    public TrackingRules withScorePower(int power) {
        return new TrackingRules(properties, power, parts, count, confident, detections);
    }

    public TrackingRules counting(int individuals) {
        return new TrackingRules(properties, scorePower, parts, individuals, confident, detections);
    }

    /** These rules for the results of a model, which reach the labels from a confidence on. */
    public TrackingRules keepingDetections(double minScore) {
        return new TrackingRules(properties, scorePower, parts, count, minScore, /* detections= */ true);
    }

    /** What the key of the matching has of these rules. The count is left to {@link ObjectCount#identity}. */
    String identity() {
        return counting(0).toString();
    }

    boolean joinsParts() {
        return parts == Parts.OCCLUDED;
    }

    /** Individuals that were counted do not become more. */
    boolean findsDivisions() {
        return parts == Parts.DIVIDED && count == 0;
    }

    public boolean keyFrames() {
        return properties.contains(Property.SPARSE);
    }

    /** Whether the gaps of the settings count time, and not frames. */
    boolean linksByTime() {
        return properties.contains(Property.TIMED_GAPS);
    }

    /** Whether no mask is divided into its distant parts. The masks of a CRF, and those that SAM makes of boxes, are not the model's own. */
    boolean keepsMasksWhole() {
        return prompts() || hasOwnMasks() || (detections && individuals());
    }

    /** Marks the place where a track may show another object. */
    TrackMask doubted(TrackMask mask) {
        return detections ? mask.doubtedDetection() : mask.doubted();
    }

    boolean hasOwnMasks() {
        return properties.contains(Property.WHOLE);
    }

    /** Whether a network finds the masks of each frame without those of other frames. */
    public boolean detectsMasks() {
        return hasOwnMasks() && !properties.contains(Property.PROPAGATED);
    }

    boolean hasIdentities() {
        return properties.contains(Property.IDENTIFIED);
    }

    /** Whether a track needs a mask with the {@link #confident} score. */
    boolean needsConfidentMask() {
        return (keyFrames() || detections) && !prompts() && !needsEvidence();
    }

    boolean isConfident(FrameObject object) {
        return object.score() >= confident;
    }

    /** The score that a mask needs to be tracked. */
    double weakestMask(MatchingConfig config) {
        return detections ? confidence(config.minMaskScore(), confident) : config.minMaskScore();
    }

    /** Whether a detector has found nothing between two of its frames for at most a second. */
    static boolean isBrief(IntToDoubleFunction clock, int frame, int later) {
        return later - frame == 1 || clock.applyAsDouble(later) - clock.applyAsDouble(frame) <= STEPS_A_SECOND;
    }

    /** The most frames in so many steps of a gap. */
    int mostFrames(int steps) {
        return linksByTime() ? MOST_FRAMES_A_STEP * steps : steps;
    }

    public boolean individuals() {
        return properties.contains(Property.LOOK_ALIKE);
    }

    boolean usesVelocity() {
        return properties.contains(Property.UNSTEADY);
    }

    /** A detector's tracks gain nothing by it in the street scenes, and their masks lose a little. */
    boolean smoothsExtents() {
        return properties.contains(Property.UNSTEADY);
    }

    /**
     * The longest step from key frame to key frame over which a track gets masks. Tiled inference loses an object in a neighbour's mask for a second
     * or two, while it is still in view. Prompts say themselves where an object is hidden.
     */
    int longestFilled(MatchingConfig config) {
        if (prompts()) {
            return 1;
        }
        return properties.contains(Property.UNSTEADY) ? 2 * config.maxGap() : maxGap(config);
    }

    /** The most frames from one mask of an object to the next that are linked at once. */
    int maxGap(MatchingConfig config) {
        return (properties.contains(Property.PROPAGATED) ? KEY_FRAME_STEP : 1) * config.maxGap();
    }

    boolean needsEvidence() {
        return properties.contains(Property.CLUTTERED);
    }

    public boolean prompts() {
        return properties.contains(Property.GIVEN);
    }

    /** The settings as the tracker gets them. Every prompt belongs to a track, however short that is. */
    public MatchingConfig adapt(MatchingConfig given) {
        return prompts()
                ? Settings.with(
                        given,
                        Map.of(
                                "maxGap",
                                MatchingConfig.DEFAULT.maxGap(),
                                "minTrackFrames",
                                1,
                                "minMaskScore",
                                0.0,
                                "minTrackScore",
                                0.0))
                : given;
    }

    /** The tracks of detections are dropped for their length or their score only if the user has changed these limits. */
    MatchingConfig limits(MatchingConfig given) {
        return detections
                ? Settings.withDefaults(
                        given, MatchingConfig.DEFAULT, Map.of("minTrackFrames", 1, "minTrackScore", 0.0))
                : given;
    }

    /**
     * The power of the similarity of two tracklets' mean embeddings, since those of different objects are still much alike. What is seen in every frame is
     * mostly lost because its light has changed or it is partly occluded, so its colours count less.
     */
    int embeddingPower() {
        return hasOwnMasks() ? 2 : 4;
    }

    /** The frames in which one object may have two masks: between two key frames that the flow does not connect, it gets one from each. */
    int handover() {
        return properties.contains(Property.PROPAGATED) ? KEY_FRAME_STEP - 1 : 0;
    }
}
