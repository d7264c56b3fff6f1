package io.flowcut.activities.propose.api;

import io.flowcut.activities.method.Remedies;
import io.flowcut.activities.method.Remedy;
import java.util.List;

/** The traits that the proposers share which know nothing but the video. */
public final class Unsupervised {
    public static final String LIMIT =
            "they show what moves against the camera, objects that move alike may be one, and what stands still is missing";

    public static final String WHY_FEW_MASKS =
            "objects hardly move, are very small, or are seen too briefly; try --region around them, --count for a fixed camera, --detector or --prompts";

    public static final Remedies REMEDIES = new Remedies(
            List.of(new Remedy("--set fixed.camera=always"), Remedy.REGION, Remedy.PROMPTS),
            List.of(Remedy.DETECTOR, Remedy.SAM, new Remedy("a higher matching.relinkGap")),
            List.of(Remedy.SAM, Remedy.DETECTOR, Remedy.PROMPTS));

    private Unsupervised() {}
}
