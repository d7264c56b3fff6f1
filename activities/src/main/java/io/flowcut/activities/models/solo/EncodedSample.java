package io.flowcut.activities.models.solo;

import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * An augmented image with the tokens that the frozen backbone gives it, and its objects.
 *
 * @param rgb (H, W, 3) unsigned bytes
 * @param tokens (patches, width), with the precision of bfloat16
 * @param complete whether there are no other objects, apart from doubtful patches
 * @param marks for each patch, as a {@link TrainingClip} has them for each pixel
 */
record EncodedSample(byte[] rgb, float[] tokens, List<Target> targets, boolean complete, byte[] marks) {
    /** Pixels of the image in a pixel of a mask. */
    static final int FULL = SoloHead.STRIDE * SoloHead.STRIDE;

    /**
     * An object to be learned.
     *
     * @param category index of its class
     * @param score as in {@link ClipSource.ObjectLabel}
     * @param coverage for each pixel of a mask of the head, how many of its {@link #FULL} pixels are the object's
     */
    record Target(int category, double score, byte[] coverage) {}

    /** The sample of a clip of one frame, as it is stored. */
    static byte[] encode(TrainingClip clip, float[] tokens, List<String> classes) {
        byte[] rgb = clip.images().rgb();
        int target = Integer.BYTES + Double.BYTES + rgb.length / 3 / FULL;
        byte[] marks = marksOfPatches(clip);
        ByteBuffer bytes = ByteBuffer.allocate(1
                + 3 * Integer.BYTES
                + marks.length
                + rgb.length
                + Short.BYTES * tokens.length
                + clip.instances() * target);
        bytes.put((byte) (clip.complete() ? 1 : 0));
        bytes.putInt(marks.length).put(marks);
        bytes.putInt(rgb.length).putInt(tokens.length).put(rgb);
        for (float value : tokens) {
            bytes.putShort((short) ((Float.floatToRawIntBits(value) + 0x8000) >>> 16));
        }
        int columns = clip.width() / SoloHead.STRIDE;
        for (int k = 0; k < clip.instances(); k++) {
            byte[] coverage = new byte[rgb.length / 3 / FULL];
            int at = clip.maskOffset(k, 0);
            for (int y = 0; y < clip.height(); y++) {
                for (int x = 0; x < clip.width(); x++) {
                    coverage[y / SoloHead.STRIDE * columns + x / SoloHead.STRIDE] += clip.masks()[at++];
                }
            }
            ClipSource.ObjectLabel label = clip.labels().get(k);
            bytes.putInt(classes.indexOf(label.className()))
                    .putDouble(label.score())
                    .put(coverage);
        }
        return bytes.array();
    }

    /** A patch has the mark that a quarter of its pixels have. */
    private static byte[] marksOfPatches(TrainingClip clip) {
        int side = SoloHead.PATCH;
        byte[] marks = new byte[clip.marks().length / (side * side)];
        for (byte mark : new byte[] {TrainingClip.REFUTED, TrainingClip.DOUBTFUL}) {
            int[] counts = new int[marks.length];
            for (int pixel = 0; pixel < clip.marks().length; pixel++) {
                int patch = pixel / clip.width() / side * (clip.width() / side) + pixel % clip.width() / side;
                if (clip.marks()[pixel] == mark && ++counts[patch] == side * side / 4) {
                    marks[patch] = mark;
                }
            }
        }
        return marks;
    }

    static EncodedSample decode(byte[] encoded) {
        ByteBuffer bytes = ByteBuffer.wrap(encoded);
        boolean complete = bytes.get() != 0;
        byte[] marks = new byte[bytes.getInt()];
        bytes.get(marks);
        byte[] rgb = new byte[bytes.getInt()];
        float[] tokens = new float[bytes.getInt()];
        bytes.get(rgb);
        for (int i = 0; i < tokens.length; i++) {
            tokens[i] = Float.intBitsToFloat(bytes.getShort() << 16);
        }
        List<Target> targets = new ArrayList<>();
        while (bytes.hasRemaining()) {
            Target target = new Target(bytes.getInt(), bytes.getDouble(), new byte[rgb.length / 3 / FULL]);
            bytes.get(target.coverage());
            targets.add(target);
        }
        return new EncodedSample(rgb, tokens, targets, complete, marks);
    }
}
