package io.flowcut.activities.objects;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.SpillFile;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.workflows.video.Bisection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Holds the masks of the tracks of a video, however long it is. The first megabytes stay in memory, and further masks go to a {@link SpillFile}
 * in pages. Either way, the masks of a track are an ordinary list to its readers. Thread-safe; each builder is for one thread.
 */
public final class MaskSpill implements AutoCloseable {
    /** Bytes of masks that stay in memory. */
    private static final long IN_MEMORY = 4L << 20;

    /** Bytes of the pages that were read last: those of 500 tracks at 854x480. */
    private static final long CACHED = 16L << 20;

    /** Masks of a page. A reader that goes frame by frame needs a page of each track that it sees. */
    private static final int PAGE = 16;

    /** Bytes that a mask takes in memory besides its run lengths. */
    private static final int OVERHEAD = 112;

    private final SpillFile file;
    private final long limit;
    private final Runnable passed;

    /** By their offsets; the one that was used last is last. */
    private final Map<Long, List<TrackMask>> pages = new LinkedHashMap<>(16, 0.75f, true);

    private final AtomicLong held = new AtomicLong();
    private long cached;

    /** @param passed is run for each page that is written or read, since these may be millions */
    public MaskSpill(Path folder, Runnable passed) {
        this(folder, IN_MEMORY, passed);
    }

    MaskSpill(Path folder, long limit, Runnable passed) {
        file = new SpillFile(folder);
        this.limit = limit;
        this.passed = passed;
    }

    /** One in the scratch folder, whose pages count as progress. */
    public static MaskSpill beside(ArtifactStore store, StepProgress progress) {
        StepProgress counted = progress.tally("pages of masks moved");
        return new MaskSpill(store.spills(), () -> counted.finished(0));
    }

    /** One in the system's folder for temporary files. */
    public static MaskSpill temporary() {
        return new MaskSpill(WorkFolder.parent(), () -> {});
    }

    /** Collects the masks of one track. */
    public final class Builder {
        private final List<TrackMask> rest = new ArrayList<>();
        private final LongStream.Builder offsets = LongStream.builder();
        private final IntStream.Builder firstFrames = IntStream.builder();
        private int written;
        private int last = -1;
        private double scores;

        private Builder() {}

        /** Adds a mask of a later frame than all before it. */
        public void add(TrackMask mask) {
            if (mask.frame() <= last) {
                throw new IllegalArgumentException("the masks of a track are not in the order of frames");
            }
            last = mask.frame();
            scores += mask.score();
            rest.add(mask);
            if (held.addAndGet(bytes(mask)) > limit) {
                write(rest.size() / PAGE * PAGE);
            }
        }

        public int size() {
            return written + rest.size();
        }

        /** The sum of the scores of its masks. */
        public double scores() {
            return scores;
        }

        private void write(int count) {
            for (int from = 0; from < count; from += PAGE) {
                List<TrackMask> page = rest.subList(from, Math.min(count, from + PAGE));
                offsets.add(file.append(encode(page)));
                firstFrames.add(page.get(0).frame());
                held.addAndGet(-bytes(page));
                passed.run();
            }
            written += count;
            rest.subList(0, count).clear();
        }

        /** The masks, which cannot be changed; called once. */
        public List<TrackMask> build() {
            if (written == 0 && held.get() <= limit) {
                return List.copyOf(rest);
            }
            write(rest.size());
            return new Paged(offsets.build().toArray(), firstFrames.build().toArray(), written);
        }
    }

    public Builder builder() {
        return new Builder();
    }

    /** Masks in the file, in the order of their frames. */
    final class Paged extends AbstractList<TrackMask> implements RandomAccess {
        private final long[] offsets;
        private final int[] firstFrames;
        private final int size;

        private Paged(long[] offsets, int[] firstFrames, int size) {
            this.offsets = offsets;
            this.firstFrames = firstFrames;
            this.size = size;
        }

        @Override
        public TrackMask get(int index) {
            return page(offsets[Objects.checkIndex(index, size) / PAGE]).get(index % PAGE);
        }

        @Override
        public int size() {
            return size;
        }

        /** As {@link TrackMask#before}, which reads one page this way. */
        int before(int frame) {
            int at = Bisection.lastAtOrBefore(firstFrames, frame);
            if (at < 0 || firstFrames[at] == frame) {
                return PAGE * Math.max(0, at);
            }
            return PAGE * at + TrackMask.before(page(offsets[at]), frame);
        }
    }

    private synchronized List<TrackMask> page(long offset) {
        List<TrackMask> page = pages.get(offset);
        if (page == null) {
            page = decode(file.read(offset));
            for (Iterator<List<TrackMask>> oldest = pages.values().iterator(); cached > CACHED; oldest.remove()) {
                cached -= bytes(oldest.next());
            }
            pages.put(offset, page);
            cached += bytes(page);
            passed.run();
        }
        return page;
    }

    private static long bytes(TrackMask mask) {
        return (long) OVERHEAD + mask.mask().compressed().length();
    }

    private static long bytes(List<TrackMask> masks) {
        return masks.stream().mapToLong(MaskSpill::bytes).sum();
    }

    private static byte[] encode(List<TrackMask> page) {
        ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(bytes(page)));
        for (TrackMask mask : page) {
            out.putInt(mask.frame()).putDouble(mask.score());
            out.put((byte) (mask.filled() ? 1 : 0)).put((byte) (mask.doubtful() ? 1 : 0));
            mask.mask().writeTo(out);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    private static List<TrackMask> decode(byte[] record) {
        List<TrackMask> page = new ArrayList<>(PAGE);
        for (ByteBuffer in = ByteBuffer.wrap(record); in.hasRemaining(); ) {
            int frame = in.getInt();
            double score = in.getDouble();
            boolean filled = in.get() != 0;
            boolean doubtful = in.get() != 0;
            page.add(new TrackMask(frame, Rle.readFrom(in), score, filled, doubtful));
        }
        return page;
    }

    /** Ends the life of all lists so far. Without it they live as long as anybody refers to them. */
    public synchronized void clear() {
        pages.clear();
        cached = 0;
        held.set(0);
        file.close();
    }

    @Override
    public void close() {
        clear();
    }

    /** Reads the masks of a {@link Track} into the spill that the reader has as an attribute, or else into memory. */
    static final class Deserializer extends JsonDeserializer<List<TrackMask>> {
        @Override
        public List<TrackMask> deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            if (!(context.getAttribute(MaskSpill.class) instanceof MaskSpill spill)) {
                return List.of(context.readValue(parser, TrackMask[].class));
            }
            Builder masks = spill.builder();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                masks.add(context.readValue(parser, TrackMask.class));
            }
            return masks.build();
        }
    }
}
