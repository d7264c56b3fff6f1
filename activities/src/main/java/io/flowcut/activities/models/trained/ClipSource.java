package io.flowcut.activities.models.trained;

import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Training clips without end. A clip depends on nothing but the source, its seed and the position: epoch e is the
 * positions from {@code e * size()}, each epoch has its own order, each position its own augmentation. So the data
 * position of a checkpoint is one number, and training goes on with the clips that it would have had. All clips are of
 * one size. Not thread-safe; reading forward is cheap.
 */
public interface ClipSource extends AutoCloseable {
    /** Clips in an epoch, at least 1. */
    int size();

    /** Tells apart sources that give other clips. */
    String digest();

    /** The names of the classes that objects may have, at least one. */
    default List<String> classes() {
        return List.of(ClassNames.NONE);
    }

    /** Whether its objects are pseudo-labels that evidence has confirmed. */
    default boolean hasEvidence() {
        return false;
    }

    /** What restricts the use of its labels. */
    default Optional<String> terms() {
        return Optional.empty();
    }

    /** The network at the size at which it sees a whole frame as it saw the clips, which may be parts of enlarged frames. */
    default NetworkConfig inference(NetworkConfig network) {
        return network;
    }

    /**
     * @param position from 0, across all epochs
     * @throws FlowCutException of type BadInput when a frame cannot be read any more, Storage when the store fails
     */
    TrainingClip clip(long position);

    /** At most so many frames with labels or negatives, for a learner that makes its own crops. The most instructive come first, and the first has objects. */
    default List<WholeFrame> labelledFrames(int most) {
        throw new IllegalStateException("this source has no whole frames");
    }

    /** At most so many frames from all over the videos, without their labels. */
    default List<WholeFrame> unlabelledFrames(int most) {
        return List.of();
    }

    /** The videos that have been left out so far, since they are gone, have changed or are damaged. */
    default Set<String> unreadableVideos() {
        return Set.of();
    }

    @Override
    void close();

    /** @param score its quality score; 1 where a person checked or drew it, or it is ground truth */
    record ObjectLabel(String className, double score) {}

    /**
     * One training example: neighbouring frames of a video at the network's size, and the masks of the objects in them.
     *
     * @param labels of each of the K objects; none where augmentation left none in the image
     * @param masks (K, T, H, W): 1 where the object is seen, else 0; objects do not overlap, and each is seen in one frame at
     *     least
     * @param complete whether no object lacks its mask, apart from doubtful pixels
     * @param marks (T, H, W): {@link #DOUBTFUL}, {@link #REFUTED} or 0 for each pixel; empty where all are 0
     */
    record TrainingClip(
            int frames,
            int height,
            int width,
            ClipFrames images,
            List<ObjectLabel> labels,
            byte[] masks,
            boolean complete,
            byte[] marks) {

        /** The pixel is neither object nor background. */
        public static final byte DOUBTFUL = 1;

        /** The pixel is background, however much it looks like an object. */
        public static final byte REFUTED = 2;

        /** One without marks. */
        public TrainingClip(
                int frames,
                int height,
                int width,
                ClipFrames images,
                List<ObjectLabel> labels,
                byte[] masks,
                boolean complete) {
            this(frames, height, width, images, labels, masks, complete, new byte[0]);
        }

        public TrainingClip {
            long pixels = (long) frames * height * width;
            if (frames < 1 || height < 1 || width < 1 || images.rgb().length != 3 * pixels) {
                throw new IllegalArgumentException("not a clip of " + frames + " frames of " + width + "x" + height
                        + ": " + images.rgb().length + " bytes");
            }
            if (masks.length != labels.size() * pixels) {
                throw new IllegalArgumentException("not " + labels.size() + " masks of " + frames + " frames of "
                        + width + "x" + height + ": " + masks.length + " bytes");
            }
        }

        public int instances() {
            return labels.size();
        }

        /** Where the mask of an object in a frame begins in {@link #masks}; it takes H * W bytes. */
        public int maskOffset(int instance, int frame) {
            Objects.checkIndex(instance, instances());
            Objects.checkIndex(frame, frames);
            return (instance * frames + frame) * height * width;
        }
    }

    /** Whether most objects are pseudo-labels that no person has checked. */
    default boolean isPseudoLabelled() {
        return false;
    }
}
