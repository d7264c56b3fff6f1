package io.flowcut.activities.objects;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntBinaryOperator;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A mask as run lengths in the COCO format: pixels are counted down the columns, columns from the left; the first run
 * is outside the mask and may be empty, then inside and outside take turns. Immutable; runs after the first are never
 * empty, so that equal masks have equal runs. As JSON it is {@code {"size": [height, width], "counts": "..."}} with
 * the compressed counts; the uncompressed form with an array of numbers is read too.
 *
 * <p>Compressed counts are text. Each number is written in groups of five bits, low ones first, a character each from code
 * 48 on; bit 5 says that more follow, bit 4 of the last is the sign. From the fourth run on the number is the difference to
 * the run two before.
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public final class Rle {
    /** Columns that are turned at a time while a mask is encoded, so that reads follow the rows. */
    private static final int TILE = 64;

    private static final int FIRST_CODE = 48;
    private static final int BITS = 0x1f;
    private static final int SIGN = 0x10;
    private static final int MORE = 0x20;

    /** Characters of the longest count. */
    private static final int MOST_GROUPS = 7;

    private final int width;
    private final int height;
    /** The runs take less than half of their memory this way. */
    private final String compressed;

    private final long area;

    /** Found when it is first asked for. Threads that race find the same. */
    private @Nullable Box box;

    /** Found like the box. The tracker asks for it again at each crossing of two objects. */
    private @Nullable Ellipse ellipse;

    private Rle(int width, int height, int[] runs) {
        this.width = width;
        this.height = height;
        compressed = compress(runs);
        long inside = 0;
        for (int i = 1; i < runs.length; i += 2) {
            inside += runs[i];
        }
        this.area = inside;
    }

    private Rle(int width, int height, String compressed, long area) {
        this.width = width;
        this.height = height;
        this.compressed = compressed;
        this.area = area;
    }

    /** Writes the mask for {@link #readFrom}, in 20 bytes more than its compressed counts. */
    public void writeTo(ByteBuffer out) {
        out.putInt(width).putInt(height).putLong(area);
        out.putInt(compressed.length()).put(compressed.getBytes(StandardCharsets.US_ASCII));
    }

    /** Reads what this process wrote. It is not checked, since that takes far longer. */
    public static Rle readFrom(ByteBuffer in) {
        int width = in.getInt();
        int height = in.getInt();
        long area = in.getLong();
        byte[] counts = new byte[in.getInt()];
        in.get(counts);
        return new Rle(width, height, new String(counts, StandardCharsets.US_ASCII), area);
    }

    public static Rle encode(BinaryMask mask) {
        int width = mask.width();
        int height = mask.height();
        byte[] pixels = mask.pixels();
        byte[] tile = new byte[Math.min(TILE, width) * height];
        RunBuilder runs = new RunBuilder(64);
        Box box = mask.box().orElse(new Box(0, 0, 0, 0));
        runs.add(false, box.left() * height);
        for (int left = box.left(); left < box.right(); left += TILE) {
            int columns = Math.min(TILE, box.right() - left);
            for (int y = box.top(); y < box.bottom(); y++) {
                int row = y * width + left;
                for (int x = 0; x < columns; x++) {
                    tile[x * height + y] = pixels[row + x];
                }
            }
            int end = columns * height;
            int start = 0;
            while (start < end) {
                boolean inside = tile[start] != 0;
                int next = start + 1;
                while (next < end && (tile[next] != 0) == inside) {
                    next++;
                }
                runs.add(inside, next - start);
                start = next;
            }
        }
        runs.add(false, (width - box.right()) * height);
        return new Rle(width, height, runs.toArray());
    }

    /**
     * A mask from its run lengths, the first outside the mask.
     *
     * @throws FlowCutException of type BadInput when they do not add up to width times height, or when one is negative
     */
    public static Rle ofCounts(int width, int height, int[] counts) {
        RunBuilder runs = new RunBuilder(counts.length);
        long left = pixels(width, height);
        for (int i = 0; i < counts.length; i++) {
            left -= checked(counts[i], left);
            runs.add((i & 1) == 1, counts[i]);
        }
        return complete(width, height, runs, left);
    }

    /** @param edges {@code y * width + x} of the pixels that differ from the one above them, ascending. Above the first row is outside the mask */
    public static Rle ofEdges(int width, int height, int[] edges) {
        int[] places = new int[edges.length];
        for (int i = 0; i < edges.length; i++) {
            places[i] = edges[i] % width * height + edges[i] / width;
        }
        Arrays.sort(places);
        RunBuilder runs = new RunBuilder(edges.length + 1);
        for (int i = 0; i < places.length; ) {
            int start = places[i++];
            int endOfColumn = (start / height + 1) * height;
            int end = i < places.length && places[i] < endOfColumn ? places[i++] : endOfColumn;
            runs.add(false, start - runs.pixels);
            runs.add(true, end - start);
        }
        runs.add(false, width * height - runs.pixels);
        return new Rle(width, height, runs.toArray());
    }

    /**
     * A mask from COCO's compressed counts.
     *
     * @throws FlowCutException of type BadInput when the text is malformed or does not fit the size
     */
    public static Rle parse(int width, int height, String text) {
        RunBuilder runs = new RunBuilder(Math.min(text.length(), 1 << 16));
        long left = pixels(width, height);
        long previous = 0;
        long beforePrevious = 0;
        int position = 0;
        for (int i = 0; position < text.length(); i++) {
            long value = 0;
            int shift = 0;
            int code;
            do {
                if (position == text.length() || shift > 30) {
                    throw malformed("a count is cut off or too long at character " + position);
                }
                code = text.charAt(position) - FIRST_CODE;
                if (code < 0 || code > (BITS | MORE)) {
                    throw malformed("character " + position + " is not allowed");
                }
                value |= (long) (code & BITS) << shift;
                shift += 5;
                position++;
            } while ((code & MORE) != 0);
            if ((code & SIGN) != 0) {
                value |= -1L << shift;
            }
            if (i > 2) {
                value += beforePrevious;
            }
            left -= checked(value, left);
            runs.add((i & 1) == 1, (int) value);
            beforePrevious = previous;
            previous = value;
        }
        return complete(width, height, runs, left);
    }

    private static long checked(long count, long left) {
        if (count < 0 || count > left) {
            throw malformed("count " + count + " does not fit the size");
        }
        return count;
    }

    private static Rle complete(int width, int height, RunBuilder runs, long left) {
        if (left != 0) {
            throw malformed("the counts end " + left + " pixels too early");
        }
        return new Rle(width, height, runs.toArray());
    }

    private static FlowCutException malformed(String cause) {
        return FlowCutException.badInput("mask", "malformed RLE: " + cause);
    }

    @JsonCreator
    static Rle ofJson(
            @JsonProperty(value = "size", required = true) int[] size,
            @JsonProperty(value = "counts", required = true) JsonNode counts) {
        if (size == null || size.length != 2) {
            throw malformed("size must be [height, width]");
        }
        if (counts != null && counts.isTextual()) {
            return parse(size[1], size[0], counts.textValue());
        }
        if (counts == null || !counts.isArray()) {
            throw malformed("counts must be text or an array of numbers");
        }
        int[] numbers = new int[counts.size()];
        for (int i = 0; i < numbers.length; i++) {
            JsonNode number = counts.get(i);
            if (!number.isIntegralNumber() || !number.canConvertToInt()) {
                throw malformed("count " + i + " is not a whole number");
            }
            numbers[i] = number.intValue();
        }
        return ofCounts(size[1], size[0], numbers);
    }

    private static long pixels(int width, int height) {
        long pixels = (long) width * height;
        if (width < 1 || height < 1 || pixels > Integer.MAX_VALUE) {
            throw malformed("the size " + width + "x" + height + " is not allowed");
        }
        return pixels;
    }

    /** The compressed counts, as {@link #parse} reads them. */
    @JsonProperty("counts")
    public String compressed() {
        return compressed;
    }

    private static String compress(int[] runs) {
        byte[] text = new byte[MOST_GROUPS * runs.length];
        int length = 0;
        for (int i = 0; i < runs.length; i++) {
            long value = i > 2 ? (long) runs[i] - runs[i - 2] : runs[i];
            boolean more;
            do {
                int bits = (int) (value & BITS);
                value >>= 5;
                more = (bits & SIGN) != 0 ? value != -1 : value != 0;
                text[length++] = (byte) (FIRST_CODE + (more ? bits | MORE : bits));
            } while (more);
        }
        return new String(text, 0, length, StandardCharsets.ISO_8859_1);
    }

    @JsonProperty("size")
    int[] size() {
        return new int[] {height, width};
    }

    public int width() {
        return width;
    }

    public int height() {
        return height;
    }

    /** The run lengths, outside first. */
    public int[] counts() {
        // Unlike a text that is parsed, this one needs no checks, which would take most of the time.
        byte[] text = compressed.getBytes(StandardCharsets.ISO_8859_1);
        int[] runs = new int[text.length];
        int count = 0;
        for (int position = 0; position < text.length; count++) {
            long value = 0;
            int shift = 0;
            int code;
            do {
                code = text[position++] - FIRST_CODE;
                value |= (long) (code & BITS) << shift;
                shift += 5;
            } while ((code & MORE) != 0);
            runs[count] = (int) (value << -shift >> -shift) + (count > 2 ? runs[count - 2] : 0);
        }
        return Arrays.copyOf(runs, count);
    }

    public BinaryMask decode() {
        BinaryMask mask = BinaryMask.empty(width, height);
        paint(mask.pixels(), (byte) 1);
        return mask;
    }

    /** Writes a value at every pixel inside the mask, in an image of its size that has a byte a pixel and its rows from the top. */
    public void paint(byte[] target, byte value) {
        if (target.length != width * height) {
            throw new IllegalArgumentException("not an image of " + width + "x" + height);
        }
        forEachColumnRun((x, top, length) -> {
            for (int y = top; y < top + length; y++) {
                target[y * width + x] = value;
            }
        });
    }

    /** Visits {@code y * width + x} of every pixel inside the mask, down the columns, columns from the left. */
    public void forEachPixel(IntConsumer visitor) {
        forEachColumnRun((x, top, length) -> {
            for (int y = top; y < top + length; y++) {
                visitor.accept(y * width + x);
            }
        });
    }

    /** Pixels inside a mask, one below the other. */
    public interface ColumnRuns {
        void visit(int x, int top, int length);
    }

    /** Far quicker than {@link #forEachPixel}, whose call for each pixel cannot be inlined. */
    public void forEachColumnRun(ColumnRuns visitor) {
        int[] runs = counts();
        for (int i = 0, start = 0; i < runs.length; start += runs[i++]) {
            for (int pixel = start; i % 2 == 1 && pixel < start + runs[i]; ) {
                int length = Math.min(start + runs[i] - pixel, height - pixel % height);
                visitor.visit(pixel / height, pixel % height, length);
                pixel += length;
            }
        }
    }

    /** The mask at another size: each new pixel is what the mask has under its centre. */
    public Rle resized(int newWidth, int newHeight) {
        if (newWidth == width && newHeight == height) {
            return this;
        }
        int[] counts = counts();
        // For each row, the first new row whose centre does not lie above it.
        int[] below = new int[height + 1];
        for (int y = 0, row = 0; y <= newHeight; y++) {
            int under = y == newHeight ? height : (int) ((y + 0.5) * height / newHeight);
            while (row <= under) {
                below[row++] = y;
            }
        }
        RunBuilder runs = new RunBuilder(counts.length);
        int run = 0;
        int start = 0;
        for (int x = 0; x < newWidth; x++) {
            int top = height * (int) ((x + 0.5) * width / newWidth);
            while (start + counts[run] <= top) {
                start += counts[run++];
            }
            for (int i = run, from = start; from < top + height; from += counts[i++]) {
                int end = Math.min(height, from + counts[i] - top);
                runs.add(i % 2 == 1, below[end] - below[Math.max(0, from - top)]);
            }
        }
        return new Rle(newWidth, newHeight, runs.toArray());
    }

    /** The mask in a larger frame, with its top left corner at a pixel of that. */
    public Rle placed(int left, int top, int newWidth, int newHeight) {
        RunBuilder runs = new RunBuilder(compressed.length());
        forEachColumnRun((x, row, length) -> {
            runs.add(false, (left + x) * newHeight + top + row - runs.pixels);
            runs.add(true, length);
        });
        runs.add(false, newWidth * newHeight - runs.pixels);
        return new Rle(newWidth, newHeight, runs.toArray());
    }

    /** This mask with left and right exchanged. */
    public Rle mirrored() {
        SortedMap<Integer, Integer> lengths = new TreeMap<>();
        forEachColumnRun((x, top, length) -> lengths.put((width - 1 - x) * height + top, length));
        RunBuilder runs = new RunBuilder(compressed.length());
        lengths.forEach((start, length) -> {
            runs.add(false, start - runs.pixels);
            runs.add(true, length);
        });
        runs.add(false, width * height - runs.pixels);
        return new Rle(width, height, runs.toArray());
    }

    public long area() {
        return area;
    }

    /** Smallest upright box around the mask as x, y, width, height in pixels; all zero for an empty mask. */
    public int[] boundingBox() {
        Box around = box();
        return new int[] {around.left(), around.top(), around.width(), around.height()};
    }

    /** The smallest upright box around the mask. */
    public Box box() {
        Box known = box;
        if (known == null) {
            known = area == 0 ? new Box(0, 0, 0, 0) : findBox();
            box = known;
        }
        return known;
    }

    Ellipse ellipse() {
        Ellipse known = ellipse;
        if (known == null) {
            known = Ellipse.fitted(this);
            ellipse = known;
        }
        return known;
    }

    private Box findBox() {
        int left = width;
        int top = height;
        int right = 0;
        int bottom = 0;
        int[] runs = counts();
        int position = runs[0];
        for (int i = 1; i < runs.length; i += 2) {
            int last = position + runs[i] - 1;
            int firstColumn = position / height;
            int lastColumn = last / height;
            left = Math.min(left, firstColumn);
            right = Math.max(right, lastColumn);
            // A run over several columns reaches the bottom of one and the top of the next.
            top = Math.min(top, firstColumn == lastColumn ? position % height : 0);
            bottom = Math.max(bottom, firstColumn == lastColumn ? last % height : height - 1);
            position = last + 1 + (i + 1 < runs.length ? runs[i + 1] : 0);
        }
        return new Box(left, top, right - left + 1, bottom - top + 1);
    }

    public boolean touchesBorder() {
        Box around = box().grown(1, 1);
        return !around.within(new Box(0, 0, width, height)).equals(around);
    }

    public static Rle full(int width, int height) {
        return ofCounts(width, height, new int[] {0, width * height});
    }

    public static Rle empty(int width, int height) {
        return ofCounts(width, height, new int[] {width * height});
    }

    /** The pixels of a box that is not empty and lies inside a frame. */
    public static Rle ofBox(Box box, int width, int height) {
        return full(box.width(), box.height()).placed(box.left(), box.top(), width, height);
    }

    public Rle inverted() {
        return full(width, height).without(this);
    }

    /** Whether at least half of its pixels are in another mask. */
    public boolean liesMostlyIn(Rle other) {
        return 2 * intersection(this, other) >= area;
    }

    public Rle without(Rle other) {
        return without(List.of(other));
    }

    public Rle without(List<Rle> others) {
        int[] runs = counts();
        for (Rle other : others) {
            requireSameSize(this, other);
            runs = combine(runs, other.counts(), (own, theirs) -> own & ~theirs);
        }
        Rle rest = new Rle(width, height, runs);
        return rest.area == area ? this : rest;
    }

    /** Intersection over union with another mask of the same size, in [0, 1]; 0 when both are empty. */
    public double iou(Rle other) {
        long shared = intersection(this, other);
        return shared == 0 ? 0 : (double) shared / (area + other.area - shared);
    }

    /** What {@link #iou} cannot exceed, by the boxes and areas alone. */
    public double mostIou(Rle other) {
        if (!box().meets(other.box())) {
            return 0;
        }
        long shared = Math.min(box().within(other.box()).area(), Math.min(area, other.area));
        return (double) shared / (area + other.area - shared);
    }

    /** Number of pixels inside both of two masks of the same size. */
    public static long intersection(Rle first, Rle second) {
        requireSameSize(first, second);
        if (first.equals(second)) {
            return first.area;
        }
        // In a crowd most masks are far apart. Finding a box takes as long as this does, so only known ones help.
        if (first.box != null && second.box != null && !first.box.meets(second.box)) {
            return 0;
        }
        int[] a = first.counts();
        int[] b = second.counts();
        // Both lists of runs end at the last pixel.
        int endA = a[0];
        int endB = b[0];
        long shared = 0;
        for (int i = 0, j = 0, position = 0; i < a.length && j < b.length; ) {
            int next = Math.min(endA, endB);
            shared += (i & j & 1) == 1 ? next - position : 0;
            position = next;
            if (endA == next && ++i < a.length) {
                endA += a[i];
            }
            if (endB == next && ++j < b.length) {
                endB += b[j];
            }
        }
        return shared;
    }

    /** The union of one or more masks of the same size. */
    public static Rle union(List<Rle> masks) {
        return masks.stream().reduce(Rle::or).orElseThrow(() -> new IllegalArgumentException("nothing to merge"));
    }

    public Rle or(Rle other) {
        return merged(other, (own, theirs) -> own | theirs);
    }

    public Rle and(Rle other) {
        return merged(other, (own, theirs) -> own & theirs);
    }

    private Rle merged(Rle other, IntBinaryOperator rule) {
        requireSameSize(this, other);
        return new Rle(width, height, combine(counts(), other.counts(), rule));
    }

    /** @param rule makes a pixel of those of both masks; 1 is inside, and 0 outside */
    private static int[] combine(int[] a, int[] b, IntBinaryOperator rule) {
        RunBuilder runs = new RunBuilder(a.length + b.length);
        int endA = a[0];
        int endB = b[0];
        for (int i = 0, j = 0; i < a.length && j < b.length; ) {
            int next = Math.min(endA, endB);
            runs.add(rule.applyAsInt(i & 1, j & 1) == 1, next - runs.pixels);
            if (endA == next && ++i < a.length) {
                endA += a[i];
            }
            if (endB == next && ++j < b.length) {
                endB += b[j];
            }
        }
        return runs.toArray();
    }

    private static void requireSameSize(Rle first, Rle second) {
        if (first.width != second.width || first.height != second.height) {
            throw new IllegalArgumentException("masks of " + first.width + "x" + first.height + " and " + second.width
                    + "x" + second.height + " cannot be compared");
        }
    }

    /** Collects runs and joins neighbours of the same kind, so that only the first can be empty. */
    private static final class RunBuilder {
        private int[] runs;
        private int last;
        private int pixels;

        RunBuilder(int expected) {
            runs = new int[Math.max(expected, 2)];
        }

        void add(boolean inside, int length) {
            if (length != 0 && ((last & 1) == 1) != inside) {
                last++;
                if (last == runs.length) {
                    runs = Arrays.copyOf(runs, 2 * last);
                }
            }
            runs[last] += length;
            pixels += length;
        }

        int[] toArray() {
            return Arrays.copyOf(runs, last + 1);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Rle rle
                && width == rle.width
                && height == rle.height
                && compressed.equals(rle.compressed);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * width + height) + compressed.hashCode();
    }

    @Override
    public String toString() {
        return "Rle[" + width + "x" + height + ", area " + area + "]";
    }
}
