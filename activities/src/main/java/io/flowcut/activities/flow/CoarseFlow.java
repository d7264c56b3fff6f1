package io.flowcut.activities.flow;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.CameraMotion.Homography;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What is kept of the flow of a frame, for matching: the motion to the next frame and to the one before on a coarse grid, and
 * the camera's motion to the next frame. A flow over several frames counts as so many equal steps. A frame at 854x480 takes
 * about 8 KB.
 *
 * <p>A record is deflated. It holds the size of the full field, then the camera's homography, then whether there is a field
 * forward, and backward. Vectors are numbers of two bytes in eighths of a pixel of the full field, each less its left neighbour;
 * all high bytes of a field come before the low ones.
 */
public final class CoarseFlow implements FrameStep<CoarseFlow.Input> {
    private static final int VERSION = 4;
    /** Cells of the grid on its longer side: an eighth of 854. */
    public static final int CELLS = 107;
    /** The longer side of a field that has all the detail which the grid can keep. */
    public static final int ESTIMATED_SIDE = 2 * CELLS;

    private static final int PER_PIXEL = 8;

    private final Records flow;
    private final FramePairing pairing;

    /** @param flow flow of the chunk; closed with this */
    public CoarseFlow(Records flow, FramePairing pairing) {
        this.flow = flow;
        this.pairing = pairing;
    }

    /** @param flow still encoded, since one thread reads and many compute */
    public record Input(int frame, byte[] flow) {}

    /** The flow of a frame to both sides, and the camera's motion to the next frame. */
    public record Motion(FlowPair flow, Homography camera) {}

    /** The key of the coarse flow of a chunk whose flow has this key. */
    public static StepKey key(StepKey flow) {
        return StepKey.of("coarse flow", VERSION).input(flow.hex());
    }

    @Override
    public Input read(int frame) {
        return new Input(frame, flow.next());
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        return inputs.stream().map(this::reduce).toList();
    }

    private byte[] reduce(Input input) {
        int frame = input.frame();
        FlowPair full = FlowCodec.decode(input.flow());
        full.forward().ifPresent(field -> toOneStep(field, frame, pairing.next(frame)));
        full.backward().ifPresent(field -> toOneStep(field, frame, pairing.previous(frame)));
        return encode(full);
    }

    private static void toOneStep(FlowField field, int frame, OptionalInt target) {
        int steps = Math.abs(target.orElse(frame) - frame);
        for (int i = 0; steps > 1 && i < field.vectors().length; i++) {
            field.vectors()[i] /= steps;
        }
    }

    /** The record of a frame with this flow to the next frame and to the one before. */
    public static byte[] encode(FlowPair flow) {
        return Deflated.encode(Deflated.FAST, out -> {
            out.writeInt(flow.any().map(FlowField::width).orElse(0));
            out.writeInt(flow.any().map(FlowField::height).orElse(0));
            Homography camera = flow.forward().map(CameraMotion::of).orElse(Homography.IDENTITY);
            for (double value : camera.values()) {
                out.writeDouble(value);
            }
            for (Optional<FlowField> side : List.of(flow.forward(), flow.backward())) {
                out.writeBoolean(side.isPresent());
                if (side.isPresent()) {
                    write(side.get(), out);
                }
            }
        });
    }

    /** Cells of the grid along a side of the frame that has this length. */
    public static int cells(int length, int width, int height) {
        int longest = Math.max(width, height);
        return longest <= CELLS ? length : Math.max(1, Math.round((float) length * CELLS / longest));
    }

    private static void write(FlowField field, DataOutputStream out) throws IOException {
        int columns = cells(field.width(), field.width(), field.height());
        int rows = cells(field.height(), field.width(), field.height());
        byte[] high = new byte[2 * rows * columns];
        byte[] low = new byte[high.length];
        for (int axis = 0, i = 0; axis < 2; axis++) {
            int last = 0;
            for (int row = 0; row < rows; row++) {
                for (int column = 0; column < columns; column++, i++) {
                    int value = Math.round(PER_PIXEL * mean(field, axis, column, columns, row, rows));
                    int kept = Math.max(Short.MIN_VALUE, Math.min(Short.MAX_VALUE, value));
                    high[i] = (byte) ((kept - last) >> 8);
                    low[i] = (byte) (kept - last);
                    last = kept;
                }
            }
        }
        out.write(high);
        out.write(low);
    }

    /** The mean of the vectors in a cell; those that are no numbers count as none. */
    private static float mean(FlowField field, int axis, int column, int columns, int row, int rows) {
        int right = Math.max(column * field.width() / columns + 1, (column + 1) * field.width() / columns);
        int bottom = Math.max(row * field.height() / rows + 1, (row + 1) * field.height() / rows);
        float sum = 0;
        int count = 0;
        for (int y = row * field.height() / rows; y < bottom; y++) {
            for (int x = column * field.width() / columns; x < right; x++) {
                float value = field.vectors()[2 * (y * field.width() + x) + axis];
                if (Float.isFinite(value)) {
                    sum += value;
                    count++;
                }
            }
        }
        return count == 0 ? 0 : sum / count;
    }

    /** Reads a record, as {@link Deflated#decode} does. Fields have the size of the grid, and lengths are in its cells. */
    public static Motion decode(byte[] record) {
        return Deflated.decode("coarse flow", record, in -> {
            int width = in.readInt();
            int height = in.readInt();
            int columns = cells(width, width, height);
            int rows = cells(height, width, height);
            double[] scale = {(double) columns / width, (double) rows / height, 1};
            double[] camera = new double[9];
            for (int i = 0; i < camera.length; i++) {
                camera[i] = in.readDouble() * (width == 0 ? 1 : scale[i / 3] / scale[i % 3]);
            }
            Optional<FlowField> forward = read(in, columns, rows, scale);
            return new Motion(new FlowPair(forward, read(in, columns, rows, scale)), new Homography(camera));
        });
    }

    private static Optional<FlowField> read(DataInputStream in, int columns, int rows, double[] scale)
            throws IOException {
        if (!in.readBoolean()) {
            return Optional.empty();
        }
        byte[] high = new byte[2 * rows * columns];
        byte[] low = new byte[high.length];
        in.readFully(high);
        in.readFully(low);
        float[] vectors = new float[high.length];
        for (int axis = 0, i = 0; axis < 2; axis++) {
            short last = 0;
            for (int cell = 0; cell < rows * columns; cell++, i++) {
                last += (short) (high[i] << 8 | (low[i] & 0xff));
                vectors[2 * cell + axis] = (float) last / PER_PIXEL * (float) scale[axis];
            }
        }
        return Optional.of(new FlowField(columns, rows, vectors));
    }

    /** The fields take little beside what else is in work. */
    @Override
    public long bytes() {
        return 16 << 20;
    }

    @Override
    public void close() {
        flow.close();
    }
}
