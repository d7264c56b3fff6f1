package io.flowcut.activities.video;

import io.flowcut.activities.base.step.FrameRunner;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.workflows.video.VideoInfo;
import java.util.function.Function;

/** What the steps of a worker share. Scratch keeps flow and features. */
public record Host(ArtifactStore store, Scratch scratch, FrameRunner runner, Function<VideoInfo, FrameSource> videos) {}
