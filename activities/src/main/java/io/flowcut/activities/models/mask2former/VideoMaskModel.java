package io.flowcut.activities.models.mask2former;

import io.flowcut.activities.models.trained.ClipFrames;
import java.util.List;

/** A trained video mask model that predicts clips; {@link DjlVideoMaskModel#load} makes one. Not thread-safe. */
public interface VideoMaskModel extends AutoCloseable {
    /** Height of its input in pixels, H. */
    int height();

    /** Width of its input in pixels, W. */
    int width();

    boolean needsDescriptors();

    /** What each query sees in each of some clips of the same length, which may be any from 1. */
    List<List<ClipObject>> predict(List<ClipFrames> clips);

    @Override
    void close();
}
