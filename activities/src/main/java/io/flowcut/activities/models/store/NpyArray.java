package io.flowcut.activities.models.store;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads NumPy array files of float32, little endian and in C order (format NEP 1, versions 1 to 3). */
public final class NpyArray {
    private static final byte[] MAGIC = {(byte) 0x93, 'N', 'U', 'M', 'P', 'Y'};
    /** What goes into and comes out of a network at a time is much shorter. */
    private static final long LARGEST_FILE = 1L << 30;

    private static final Pattern SHAPE = Pattern.compile("'shape': \\(([0-9, ]*)\\)");

    private NpyArray() {}

    /** @throws FlowCutException of type MissingModel when the file is missing, damaged or holds other numbers */
    public static Tensor read(Path file) {
        byte[] bytes = ModelFolder.read(file, LARGEST_FILE);
        if (bytes.length < 12 || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw missingModel(file, "not an .npy file");
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        boolean longHeader = bytes[6] > 1;
        int start = longHeader ? 12 : 10;
        long length = longHeader ? buffer.getInt(8) & 0xffffffffL : buffer.getShort(8) & 0xffff;
        if (start + length > bytes.length) {
            throw missingModel(file, "ends inside its header");
        }
        String header = new String(bytes, start, (int) length, StandardCharsets.ISO_8859_1);
        Matcher shapeText = SHAPE.matcher(header);
        if (!header.contains("'<f4'") || !header.contains("'fortran_order': False") || !shapeText.find()) {
            throw missingModel(file, "expected little endian float32 in C order");
        }
        buffer.position(start + (int) length);
        float[] values = new float[buffer.remaining() / Float.BYTES];
        buffer.asFloatBuffer().get(values);
        try {
            long[] shape = Arrays.stream(shapeText.group(1).split(","))
                    .map(String::strip)
                    .filter(axis -> !axis.isEmpty())
                    .mapToLong(Long::parseLong)
                    .toArray();
            return new Tensor(shape, values);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw missingModel(file, String.valueOf(e.getMessage()));
        }
    }
}
