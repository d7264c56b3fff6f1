package io.flowcut.activities.models.layers;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Named arrays in a safetensors file, which Python reads as well: the length of the header in 8 bytes, the header as JSON
 * with type, shape and place of each array, then the numbers, little endian. Floats of 32 bits are written; those of 16 bits (F16, BF16) are read as well.
 */
public final class WeightsFile {
    private static final int ALIGNMENT = 8;
    /** A header of more than this is none. */
    private static final long LONGEST_HEADER = 100_000_000;

    /** Bytes of a number, by the types that are read. */
    private static final Map<String, Integer> FLOATS = Map.of("F32", 4, "F16", 2, "BF16", 2);

    private WeightsFile() {}

    public static void save(Path file, Map<String, NDArray> arrays) {
        // One array at a time is copied into the heap.
        writeParts(
                file,
                Maps.transformValues(
                        arrays,
                        array -> new Part(
                                "F32",
                                array.getShape().getShape(),
                                Float.BYTES * array.size(),
                                () -> EngineArrays.tensor(array).bytes())));
    }

    /**
     * Sets arrays of the engine to those of the same names in a file, which may have more. One after the other is in memory.
     *
     * @throws FlowCutException of type BadInput when one is missing or has another shape; nothing is set then
     */
    public static void load(Path file, Map<String, NDArray> arrays) {
        try (FileChannel in = open(file)) {
            Map<String, Place> places = places(file, in);
            arrays.forEach((name, array) -> check(file, name, places.get(name), array.getShape()));
            // One for all: Java frees such buffers late, so one for each array would double the memory.
            long largest =
                    arrays.values().stream().mapToLong(NDArray::size).max().orElse(0);
            ByteBuffer buffer = ByteBuffer.allocateDirect(Math.toIntExact(Float.BYTES * largest));
            for (Map.Entry<String, NDArray> array : arrays.entrySet()) {
                Place place = Objects.requireNonNull(places.get(array.getKey()));
                EngineArrays.set(array.getValue(), place.read(in, buffer));
            }
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    /** Loads arrays of the engine from a file that has other names for them. */
    public static void load(Path file, Map<String, NDArray> arrays, UnaryOperator<String> nameInFile) {
        Map<String, NDArray> renamed = new LinkedHashMap<>();
        arrays.forEach((name, array) -> renamed.put(nameInFile.apply(name), array));
        load(file, renamed);
    }

    /** Throws what {@link #load} would for arrays of these shapes, and reads only the file's header. */
    public static void check(Path file, Map<String, Shape> shapes, UnaryOperator<String> nameInFile) {
        try (FileChannel in = open(file)) {
            Map<String, Place> places = places(file, in);
            shapes.forEach(
                    (name, shape) -> check(file, nameInFile.apply(name), places.get(nameInFile.apply(name)), shape));
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static void check(Path file, String name, @Nullable Place place, Shape shape) {
        if (place == null) {
            throw refused(file, name, "are missing");
        }
        if (!FLOATS.containsKey(place.type())) {
            throw refused(file, name, "have the type " + place.type() + "; F32, F16 and BF16 can be read");
        }
        String expected = Arrays.toString(shape.getShape());
        if (!expected.equals(Arrays.toString(place.shape()))) {
            throw refused(file, name, "have the shape " + Arrays.toString(place.shape()) + ", not " + expected);
        }
    }

    private static FlowCutException refused(Path file, String name, String cause) {
        return badInput(file, "the weights " + name + " " + cause);
    }

    /**
     * Reads some rows of an array that is too large to be read whole.
     *
     * @param rows indices along its first axis
     * @return (rows, numbers of a row)
     * @throws FlowCutException of type BadInput when there is no such array of floats, or no such row
     */
    public static Tensor rows(Path file, String name, long[] rows) {
        try (FileChannel in = open(file)) {
            Place all = places(file, in).get(name);
            if (all == null || !FLOATS.containsKey(all.type()) || all.shape().length == 0 || all.length() == 0) {
                throw refused(file, name, "are missing");
            }
            int bytes = (int) (all.length() / all.shape()[0]);
            int width = bytes / FLOATS.get(all.type());
            float[] values = new float[rows.length * width];
            for (int i = 0; i < rows.length; i++) {
                if (rows[i] < 0 || rows[i] >= all.shape()[0]) {
                    throw refused(file, name, "have no row " + rows[i]);
                }
                Place row = new Place(all.type(), new long[] {width}, all.from() + rows[i] * bytes, bytes);
                System.arraycopy(row.read(in), 0, values, i * width, width);
            }
            return new Tensor(new long[] {rows.length, width}, values);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    /** @throws FlowCutException of type Storage when the file cannot be written */
    public static void write(Path file, Map<String, Tensor> arrays) {
        Map<String, Part> parts = new LinkedHashMap<>();
        arrays.forEach((name, array) -> parts.put(
                name, new Part("F32", array.shape(), (long) Float.BYTES * array.values().length, array::bytes)));
        writeParts(file, parts);
    }

    /**
     * Writes the arrays of several files into one, each as it is. One after the other is in memory.
     *
     * @throws FlowCutException of type BadInput when a shard is no safetensors file, Storage when the file cannot be written
     */
    public static void join(List<Path> shards, Path file) {
        Map<String, Part> parts = new LinkedHashMap<>();
        for (Path shard : shards) {
            try (FileChannel in = open(shard)) {
                places(shard, in).forEach((name, place) -> parts.put(name, part(shard, place)));
            } catch (IOException e) {
                throw unreadable(shard, e);
            }
        }
        writeParts(file, parts);
    }

    private static Part part(Path shard, Place place) {
        return new Part(place.type(), place.shape(), place.length(), () -> {
            try (FileChannel in = open(shard)) {
                return bytes(in, place.from(), place.length()).array();
            } catch (IOException e) {
                throw unreadable(shard, e);
            }
        });
    }

    /** An array to be written, of so many bytes. */
    private record Part(String type, long[] shape, long length, Supplier<byte[]> content) {}

    private static void writeParts(Path file, Map<String, Part> parts) {
        ObjectNode header = Json.COMPACT.createObjectNode();
        long at = 0;
        for (Map.Entry<String, Part> entry : parts.entrySet()) {
            Part part = entry.getValue();
            header.putObject(entry.getKey())
                    .put("dtype", part.type())
                    .putPOJO("shape", part.shape())
                    .putPOJO("data_offsets", List.of(at, at + part.length()));
            at += part.length();
        }
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            byte[] text = Json.COMPACT.writeValueAsBytes(header);
            int padded = (text.length + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
            out.write(Longs.toByteArray(Long.reverseBytes(padded)));
            out.write(text);
            out.write(" ".repeat(padded - text.length).getBytes(StandardCharsets.US_ASCII));
            for (Part part : parts.values()) {
                out.write(part.content().get());
            }
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be written", e);
        }
    }

    /**
     * Reads all arrays of floats; others, such as counters, are left out.
     *
     * @throws FlowCutException of type BadInput when the file is missing or no safetensors file
     */
    public static Map<String, Tensor> read(Path file) {
        try (FileChannel in = open(file)) {
            Map<String, Tensor> arrays = new LinkedHashMap<>();
            for (Map.Entry<String, Place> entry : places(file, in).entrySet()) {
                Place place = entry.getValue();
                if (FLOATS.containsKey(place.type())) {
                    arrays.put(entry.getKey(), new Tensor(place.shape(), place.read(in)));
                }
            }
            return arrays;
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static FileChannel open(Path file) throws IOException {
        if (!DiskFiles.FAST.isFile(Location.of(file))) {
            throw badInput(file, "there is no such file of weights");
        }
        return FileChannel.open(file);
    }

    private static FlowCutException unreadable(Path file, Exception e) {
        return new FlowCutException(ErrorType.BAD_INPUT, file + ": not a safetensors file", e);
    }

    /** Where an array lies in the file. */
    private record Place(String type, long[] shape, long from, int length) {

        /** Of floats: puts them at the start of a buffer that is large enough, with 32 bits each, and returns that part. */
        ByteBuffer read(FileChannel in, ByteBuffer buffer) throws IOException {
            if (type.equals("F32")) {
                return fill(in, from, buffer.slice(0, length).order(ByteOrder.LITTLE_ENDIAN));
            }
            ByteBuffer halves = bytes(in, from, length);
            ByteBuffer part = buffer.slice(0, 2 * length).order(ByteOrder.LITTLE_ENDIAN);
            // BF16 is the upper half of a float.
            boolean upperHalf = type.equals("BF16");
            while (halves.hasRemaining()) {
                part.putFloat(upperHalf ? Float.intBitsToFloat(halves.getShort() << 16) : half(halves.getShort()));
            }
            return part.flip();
        }

        /** Of floats. */
        float[] read(FileChannel in) throws IOException {
            float[] values = new float[length / Objects.requireNonNull(FLOATS.get(type))];
            read(in, ByteBuffer.allocate(Float.BYTES * values.length))
                    .asFloatBuffer()
                    .get(values);
            return values;
        }
    }

    /** The exact value of an F16; JavaCPP's conversion makes powers of two slightly larger. */
    private static float half(short bits) {
        int exponent = (bits >> 10) & 0x1f;
        int fraction = bits & 0x3ff;
        float size = switch (exponent) {
            case 0 -> Math.scalb((float) fraction, -24);
            case 0x1f -> fraction == 0 ? Float.POSITIVE_INFINITY : Float.NaN;
            default -> Math.scalb((float) (0x400 + fraction), exponent - 25);
        };
        return bits < 0 ? -size : size;
    }

    private static ByteBuffer bytes(FileChannel in, long from, int count) throws IOException {
        return fill(in, from, ByteBuffer.allocate(count).order(ByteOrder.LITTLE_ENDIAN));
    }

    private static ByteBuffer fill(FileChannel in, long from, ByteBuffer buffer) throws IOException {
        while (buffer.hasRemaining()) {
            if (in.read(buffer, from + buffer.position()) < 0) {
                throw new EOFException();
            }
        }
        return buffer.flip();
    }

    private static Map<String, Place> places(Path file, FileChannel in) throws IOException {
        long length = in.size() < Long.BYTES ? 0 : bytes(in, 0, Long.BYTES).getLong();
        if (length < 2 || length > Math.min(LONGEST_HEADER, in.size() - Long.BYTES)) {
            throw badInput(file, "not a safetensors file");
        }
        byte[] header = bytes(in, Long.BYTES, (int) length).array();
        long begin = Long.BYTES + length;
        Map<String, Place> places = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> entry : Json.COMPACT.readTree(header).properties()) {
            if (!entry.getKey().equals("__metadata__")) {
                places.put(entry.getKey(), place(file, entry, begin, in.size()));
            }
        }
        return places;
    }

    private static Place place(Path file, Map.Entry<String, JsonNode> entry, long begin, long end) {
        JsonNode node = entry.getValue();
        long[] shape = new long[node.path("shape").size()];
        Arrays.setAll(shape, i -> node.path("shape").path(i).asLong(-1));
        long size = Arrays.stream(shape).reduce(1, (product, length) -> product * length);
        long from = node.path("data_offsets").path(0).asLong(-1);
        long to = node.path("data_offsets").path(1).asLong(-1);
        String type = node.path("dtype").asText();
        boolean inFile = from >= 0 && to >= from && to <= end - begin && to - from <= Integer.MAX_VALUE;
        if (!inFile || (FLOATS.containsKey(type) && size * FLOATS.get(type) != to - from)) {
            throw badInput(file, "the array " + entry.getKey() + " is cut off or misplaced");
        }
        return new Place(type, shape, begin + from, (int) (to - from));
    }
}
