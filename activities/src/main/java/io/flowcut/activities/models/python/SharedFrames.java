package io.flowcut.activities.models.python;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.flowcut.activities.image.RgbImage;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.commons.lang3.SystemUtils;

/**
 * The memory through which a model's process gets its images. A pipe would copy each image twice, and one of these copies would hold up the model. The model
 * may keep an image, so its place is used again only when the process has released it. Thread-safe.
 */
final class SharedFrames implements AutoCloseable {
    private static final int MFD_CLOEXEC = 1;

    /** Images begin at multiples of a cache line. */
    private static final int ALIGNMENT = 64;

    private final Path path;
    private final int descriptor;
    private final FileChannel channel;
    private final RangeSet<Long> free = TreeRangeSet.create(List.of(Range.atLeast(0L)));
    private final Map<Long, Range<Long>> taken = new HashMap<>();
    private Arena arena = Arena.ofShared();
    private MemorySegment memory = MemorySegment.NULL;
    private boolean closed;

    /**
     * On Linux, the memory has no name and no limit of its own, unlike /dev/shm in a container.
     *
     * @param folder receives a file on other systems
     */
    SharedFrames(Path folder) throws IOException {
        descriptor = SystemUtils.IS_OS_LINUX ? Libc.createMemory() : -1;
        path = descriptor >= 0
                ? Path.of("/proc/self").toRealPath().resolve("fd/" + descriptor)
                : Files.createFile(folder.resolve("frames"));
        channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** Copies images of one size, and returns the request that tells the model's process where they are. */
    synchronized Map<String, Object> put(List<RgbImage> images) throws IOException {
        List<Long> offsets = new ArrayList<>();
        for (RgbImage image : images) {
            long offset = take(image.pixels().length);
            MemorySegment.copy(image.pixels(), 0, memory, ValueLayout.JAVA_BYTE, offset, image.pixels().length);
            offsets.add(offset);
        }
        RgbImage first = images.getFirst();
        return Map.of(
                "memory", path.toString(),
                "bytes", memory.byteSize(),
                "offsets", offsets,
                "height", first.height(),
                "width", first.width());
    }

    /** Takes the first place that is large enough, so that few pages are ever touched. */
    @SuppressWarnings("MustBeClosedChecker") // close() closes the arena
    private long take(int bytes) throws IOException {
        if (!channel.isOpen()) {
            throw new IOException("the shared memory is closed");
        }
        long size = Math.ceilDiv((long) bytes, ALIGNMENT) * ALIGNMENT;
        long offset = free.asRanges().stream()
                .filter(gap -> gap.encloses(Range.closedOpen(gap.lowerEndpoint(), gap.lowerEndpoint() + size)))
                .findFirst()
                .orElseThrow()
                .lowerEndpoint();
        if (offset + size > memory.byteSize()) {
            arena.close();
            arena = Arena.ofShared();
            memory = MemorySegment.NULL;
            memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, 2 * (offset + size), arena);
        }
        Range<Long> place = Range.closedOpen(offset, offset + size);
        free.remove(place);
        taken.put(offset, place);
        return offset;
    }

    synchronized void release(long offset) {
        free.add(Objects.requireNonNull(taken.remove(offset)));
    }

    @Override
    public synchronized void close() throws IOException {
        if (!closed) {
            closed = true;
            arena.close();
            channel.close();
            if (descriptor >= 0) {
                Libc.close(descriptor);
            }
        }
    }

    /** Java has no class for memory without a name. */
    private static final class Libc {
        private static final MethodHandle CREATE = function(
                "memfd_create", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
        private static final MethodHandle CLOSE = function("close", FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT));

        private static MethodHandle function(String name, FunctionDescriptor signature) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
        }

        /** Negative if the kernel refuses. */
        static int createMemory() throws IOException {
            try (Arena call = Arena.ofConfined()) {
                return (int) CREATE.invokeExact(call.allocateFrom("flowcut-frames"), MFD_CLOEXEC);
            } catch (Throwable e) {
                throw new IOException(e);
            }
        }

        static void close(int descriptor) throws IOException {
            try {
                CLOSE.invokeExact(descriptor);
            } catch (Throwable e) {
                throw new IOException(e);
            }
        }
    }
}
