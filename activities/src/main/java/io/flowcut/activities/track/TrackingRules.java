package io.flowcut.activities.track;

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
 * @param scorePower the power of the mean score of a track's masks that comes closest to their IoU
 * @param parts what it means when an object comes apart
 * @param count the individuals that the user has counted, in each region; 0 if that is not known
 * @param confident the score that a network's masks need to make a track. Weaker ones continue tracks, in both directions of time (after ByteTrack)
 * @param detections whether the objects are the results of a detector or a trained model. Each confident one reaches the labels, with its class and confidence
 */
public record TrackingRules(Input input, int scorePower, Parts parts, int count, double confident, boolean detections) {
    public static final TrackingRules EVERY_FRAME = of(Input.EVERY_FRAME);
    public static final TrackingRules KEY_FRAMES = of(Input.KEY_FRAMES);
    public static final TrackingRules DETECTED_MASKS = of(Input.DETECTED_MASKS);
    public static final TrackingRules PROPAGATED = of(Input.PROPAGATED);
    public static final TrackingRules SMALL_OBJECTS = of(Input.SMALL_OBJECTS);
    public static final TrackingRules INDIVIDUALS = of(Input.INDIVIDUALS);
    public static final TrackingRules BLOBS = of(Input.BLOBS).dividing();
    public static final TrackingRules PROMPTS = of(Input.PROMPTS);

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

    /** The rules of the default's proposers, with which releases have stored tracks under keys that do not name them. Any change of them gives another key. */
    private static final Set<String> UNKEYED = Set.of(
            "TrackingRules[input=EVERY_FRAME, scorePower=2, parts=OCCLUDED, count=0, confident=0.5, detections=false]",
            "TrackingRules[input=SMALL_OBJECTS, scorePower=1, parts=SEPARATE, count=0, confident=0.5, detections=false]",
            "TrackingRules[input=BLOBS, scorePower=1, parts=DIVIDED, count=0, confident=0.5, detections=false]");

    /** What the tracker gets. */
    public enum Input {
        /** Disjoint masks in every frame. */
        EVERY_FRAME,
        /** Masks that may overlap, in some frames. The tracker fills the frames between them. */
        KEY_FRAMES,
        /** The masks of a detector or a trained model, in some or all frames. */
        DETECTED_MASKS,
        /** The masks that SAM has made of a detector's boxes. Those of one class are made disjoint. */
        DETECTED_BOXES,
        /** The masks of a model that has given them their identities, window by window. They need no tracker, only {@link WindowJoining}. */
        TRACKED,
        /** A trained model's masks in every frame. Those between its key frames come from these, and share their mistakes. */
        PROPAGATED,
        /** Key frames of objects that the flow has missed or merged, so that their own velocity counts too. */
        SMALL_OBJECTS,
        /** The same from a person, so that none is left out. */
        PROMPTS,
        /** Disjoint masks with every frame as a key frame, of objects that look alike and touch. Several may share a mask. */
        INDIVIDUALS,
        /** The same where all that differs from a background was found, so that {@link TrackEvidence} has to tell the objects from the rest. */
        BLOBS
    }

    private static TrackingRules of(Input input) {
        return new TrackingRules(input, 1, Parts.SEPARATE, 0, CONFIDENT, /* detections= */ false);
    }

    /** @param masks whether the detector gives masks, and not only boxes */
    public static TrackingRules ofDetector(boolean masks, double minScore) {
        return of(masks ? Input.DETECTED_MASKS : Input.DETECTED_BOXES).keepingDetections(minScore);
    }

    public static TrackingRules ofTracker(double minScore) {
        return of(Input.TRACKED).keepingDetections(minScore);
    }

    /** The confidence that a quality score stands for, on a scale on which a detector's minimum score is one half. */
    public static double confidence(double quality, double minScore) {
        double odds = minScore
                / (1 - Scores.unchecked(minScore))
                * Math.pow(quality / (1 - Scores.unchecked(quality)), TEMPERATURE);
        return odds / (1 + odds);
    }

    public TrackingRules joiningParts() {
        return new TrackingRules(input, scorePower, Parts.OCCLUDED, count, confident, detections);
    }

    public TrackingRules dividing() {
        return new TrackingRules(input, scorePower, Parts.DIVIDED, count, confident, detections);
    }

    public TrackingRules withScorePower(int power) {
        return new TrackingRules(input, power, parts, count, confident, detections);
    }

    public TrackingRules counting(int individuals) {
        return new TrackingRules(input, scorePower, parts, individuals, confident, detections);
    }

    /** These rules for the results of a model, which reach the labels from a confidence on. */
    public TrackingRules keepingDetections(double minScore) {
        return new TrackingRules(input, scorePower, parts, count, minScore, /* detections= */ true);
    }

    /** What the key of the matching has of these rules. The count is left to {@link ObjectCount#identity}. */
    String identity() {
        String rules = counting(0).toString();
        return UNKEYED.contains(rules) ? "" : " " + rules;
    }

    boolean joinsParts() {
        return parts == Parts.OCCLUDED;
    }

    /** Individuals that were counted do not become more. */
    boolean findsDivisions() {
        return parts == Parts.DIVIDED && count == 0;
    }

    public boolean keyFrames() {
        return input != Input.EVERY_FRAME;
    }

    /** Whether the gaps of the settings count time, and not frames. */
    boolean linksByTime() {
        return hasOwnMasks() || input == Input.DETECTED_BOXES;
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
        return input == Input.DETECTED_MASKS || input == Input.PROPAGATED;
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
        return input == Input.INDIVIDUALS || needsEvidence();
    }

    boolean usesVelocity() {
        return input == Input.SMALL_OBJECTS;
    }

    /** A detector's tracks gain nothing by it in the street scenes, and their masks lose a little. */
    boolean smoothsExtents() {
        return input == Input.SMALL_OBJECTS;
    }

    /**
     * The longest step from key frame to key frame over which a track gets masks. Tiled inference loses an object in a neighbour's mask for a second
     * or two, while it is still in view. Prompts say themselves where an object is hidden.
     */
    int longestFilled(MatchingConfig config) {
        return switch (input) {
            case PROMPTS -> 1;
            case SMALL_OBJECTS -> 2 * config.maxGap();
            case EVERY_FRAME, KEY_FRAMES, DETECTED_MASKS, DETECTED_BOXES, TRACKED, PROPAGATED, INDIVIDUALS, BLOBS ->
                maxGap(config);
        };
    }

    /** The most frames from one mask of an object to the next that are linked at once. */
    int maxGap(MatchingConfig config) {
        return (input == Input.PROPAGATED ? KEY_FRAME_STEP : 1) * config.maxGap();
    }

    boolean needsEvidence() {
        return input == Input.BLOBS;
    }

    public boolean prompts() {
        return input == Input.PROMPTS;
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
        return input == Input.PROPAGATED ? KEY_FRAME_STEP - 1 : 0;
    }
}
