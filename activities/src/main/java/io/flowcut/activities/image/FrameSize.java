package io.flowcut.activities.image;

import io.flowcut.workflows.error.FlowCutException;

/** Width and height of an image in pixels. */
public record FrameSize(int width, int height) {
    public static final long MOST_PIXELS = 1L << 27;
    public static final int SMALLEST = 16;

    /** Cameras make frames of 8192 pixels, some of 12288. */
    private static final int LONGEST = 16384;

    /** Refuses frames that cannot be labelled. */
    public void check(String file) {
        if (Math.min(width, height) < SMALLEST) {
            throw FlowCutException.badInput(
                    file, this + " is too small; at least " + SMALLEST + " pixels are needed each way");
        }
        checkLimit(file);
    }

    /** Refuses an image that is too large to be decoded. */
    void checkLimit(String file) {
        if (Math.max(width, height) > LONGEST || (long) width * height > MOST_PIXELS) {
            throw FlowCutException.badInput(
                    file,
                    this + " is too large; at most " + LONGEST + " pixels are allowed each way, and "
                            + (MOST_PIXELS >> 20) + " megapixels");
        }
    }

    /** The size with its sides turned as an orientation turns them. */
    public FrameSize turned(Orientation orientation) {
        return orientation.swapsSides() ? new FrameSize(/* width= */ height, /* height= */ width) : this;
    }

    /** This size, or one of the same shape whose longer side is the given one. */
    public FrameSize within(int longest) {
        double scale = (double) longest / Math.max(width, height);
        return scale >= 1
                ? this
                : new FrameSize(
                        (int) Math.max(1, Math.round(width * scale)), (int) Math.max(1, Math.round(height * scale)));
    }

    /** Whether it may be a resized copy of another size. Encoders round the sides of one by as many as 16 pixels. */
    public boolean hasShapeOf(int otherWidth, int otherHeight) {
        return Math.abs((double) height * otherWidth / width / otherHeight - 1) <= 0.04;
    }

    /** This size, or one of the same shape with about so many pixels, if these are fewer. */
    public FrameSize withinPixels(double most) {
        double scale = Math.min(1, Math.sqrt(most / width / height));
        return new FrameSize((int) Math.ceil(scale * width), (int) Math.ceil(scale * height));
    }

    @Override
    public String toString() {
        return width + "x" + height;
    }
}
