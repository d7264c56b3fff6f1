package io.flowcut.activities.track;

import io.flowcut.workflows.config.MatchingConfig;

/**
 * How the objects of a proposer are tracked.
 *
 * @param scorePower the power of the mean score of a track's masks that comes closest to their IoU
 * @param joinsParts whether two objects may be parts of one, which tracking then joins
 */
public record TrackingRules(Input input, int scorePower, boolean joinsParts) {
    public static final TrackingRules EVERY_FRAME = new TrackingRules(Input.EVERY_FRAME, 1, false);
    public static final TrackingRules IDENTIFIED = new TrackingRules(Input.IDENTIFIED, 1, false);
    public static final TrackingRules KEY_FRAMES = new TrackingRules(Input.KEY_FRAMES, 1, false);
    public static final TrackingRules INDIVIDUALS = new TrackingRules(Input.INDIVIDUALS, 1, false);
    public static final TrackingRules PROMPTS = new TrackingRules(Input.PROMPTS, 1, false);

    /** What the tracker gets. */
    public enum Input {
        /** Disjoint masks in every frame. */
        EVERY_FRAME,
        /** The same, each with an identity that holds for its shot. They need no matching, and no flow is read. */
        IDENTIFIED,
        /** Masks that may overlap, in some frames. The tracker fills the frames between them. */
        KEY_FRAMES,
        /** The same from a person, so that none is left out. */
        PROMPTS,
        /** Disjoint masks with every frame as a key frame, of objects that look alike, touch and may divide. */
        INDIVIDUALS
    }

    public TrackingRules joiningParts() {
        return new TrackingRules(input, scorePower, true);
    }

    public TrackingRules withScorePower(int power) {
        return new TrackingRules(input, power, joinsParts);
    }

    public boolean keyFrames() {
        return input == Input.KEY_FRAMES || prompts() || individuals();
    }

    public boolean individuals() {
        return input == Input.INDIVIDUALS;
    }

    public boolean prompts() {
        return input == Input.PROMPTS;
    }

    /** The settings as the tracker gets them. Every prompt belongs to a track, however short that is. */
    public MatchingConfig adapt(MatchingConfig given) {
        return prompts()
                ? new MatchingConfig(MatchingConfig.DEFAULT.maxGap(), given.minIou(), given.relinkGap(), 1, 0, 0)
                : given;
    }
}
