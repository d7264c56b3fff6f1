package io.flowcut.activities.propose.cuts.features;

import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.propose.foreground.MovingTokens;
import java.util.Optional;

/**
 * A frame and its flow, which is empty for a video of one frame.
 *
 * @param moving what the frames beside it say; empty where nobody asked
 */
public record FrameContext(RgbImage frame, FlowPair flow, Optional<MovingTokens> moving) {}
