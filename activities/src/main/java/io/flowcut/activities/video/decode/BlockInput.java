package io.flowcut.activities.video.decode;

import io.flowcut.activities.base.storage.FileBlocks;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.bytedeco.ffmpeg.avformat.AVIOContext;
import org.bytedeco.ffmpeg.avformat.Read_packet_Pointer_BytePointer_int;
import org.bytedeco.ffmpeg.avformat.Seek_Pointer_long_int;
import org.bytedeco.ffmpeg.global.avformat;
import org.bytedeco.ffmpeg.global.avutil;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.javacpp.Pointer;
import org.jspecify.annotations.Nullable;

/**
 * Lets FFmpeg read {@link FileBlocks}. FFmpeg takes a failed read for the end of the file or for damage, so the failure is kept, and
 * {@link #rethrow} has to follow each of its calls. Not thread-safe.
 */
final class BlockInput implements AutoCloseable {
    private static final int BUFFER = 1 << 16;

    /** Where a seek counts from, as in C. */
    private static final int SEEK_SET = 0;

    private static final int SEEK_CUR = 1;

    /** JavaCPP has room for only a few callbacks, so all inputs share two, which find theirs by the address that FFmpeg passes on. */
    private static final Map<Long, BlockInput> OPEN = new ConcurrentHashMap<>();

    private static final Read_packet_Pointer_BytePointer_int READ = new Read_packet_Pointer_BytePointer_int() {
        @Override
        public int call(Pointer handle, BytePointer target, int length) {
            return of(handle).read(target, length);
        }
    }.retainReference();

    private static final Seek_Pointer_long_int SEEK = new Seek_Pointer_long_int() {
        @Override
        public long call(Pointer handle, long offset, int whence) {
            return of(handle).seek(offset, whence);
        }
    }.retainReference();

    private final FileBlocks blocks;
    private final byte[] bytes = new byte[BUFFER];
    private final Pointer handle = avutil.av_malloc(1);
    private final AVIOContext context;
    private @Nullable Throwable failure;

    BlockInput(FileBlocks blocks) {
        this.blocks = blocks;
        BytePointer buffer = new BytePointer(avutil.av_malloc(BUFFER));
        context = avformat.avio_alloc_context(buffer, BUFFER, /* write_flag= */ 0, handle, READ, null, SEEK);
        OPEN.put(handle.address(), this);
    }

    private static BlockInput of(Pointer handle) {
        return Objects.requireNonNull(OPEN.get(handle.address()));
    }

    AVIOContext context() {
        return context;
    }

    private int read(BytePointer target, int length) {
        try {
            int count = failure == null ? blocks.read(bytes, 0, Math.min(length, BUFFER)) : -1;
            if (count > 0) {
                target.put(bytes, 0, count);
                return count;
            }
        } catch (RuntimeException | Error e) {
            // It must not unwind through FFmpeg.
            failure = e;
        }
        return failure == null ? avutil.AVERROR_EOF() : avutil.AVERROR_EXIT();
    }

    private long seek(long offset, int whence) {
        if ((whence & avformat.AVSEEK_SIZE) != 0) {
            return blocks.size();
        }
        long wanted = offset
                + switch (whence & ~avformat.AVSEEK_FORCE) {
                    case SEEK_SET -> 0;
                    case SEEK_CUR -> blocks.position();
                    default -> blocks.size();
                };
        if (wanted < 0) {
            return avutil.AVERROR_EINVAL();
        }
        blocks.seek(wanted);
        return wanted;
    }

    /** Throws what made a read fail, if one did. The input is of no further use then. */
    void rethrow() {
        if (failure instanceof RuntimeException e) {
            throw e;
        }
        if (failure instanceof Error e) {
            throw e;
        }
    }

    @Override
    public void close() {
        if (OPEN.remove(handle.address(), this)) {
            // FFmpeg may have replaced the buffer that it was given.
            avutil.av_free(context.buffer());
            avformat.avio_context_free(context);
            avutil.av_free(handle);
        }
    }
}
