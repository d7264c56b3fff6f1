package io.flowcut.activities.base.storage;

import com.google.common.primitives.Bytes;
import io.flowcut.workflows.ArtifactRef;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.Deflater;
import org.apache.commons.codec.digest.PureJavaCrc32;

/**
 * {@link JsonLines} that another process can continue, since neither an upload nor a compressor stays open. The text is compressed in independent blocks
 * of one size, which wait in a spill file and together are one gzip member (RFC 1952). So the bytes do not depend on where the writer was replaced.
 */
public final class SpilledJsonLines {
    private static final int BLOCK = 1 << 20;
    private static final byte[] GZIP_HEADER = {0x1f, (byte) 0x8b, Deflater.DEFLATED, 0, 0, 0, 0, 0, 0, (byte) 0xff};

    private final SpillFile spill;
    private final List<Long> blocks = new ArrayList<>();

    /** The platform's class does not give its state away. */
    private final PureJavaCrc32 checksum = new PureJavaCrc32();

    private byte[] text = new byte[0];
    private int filled;
    private int count;

    public SpilledJsonLines(SpillFile spill) {
        this.spill = spill;
    }

    public void write(Object object) {
        try (OutputStream out = new Text()) {
            StoredJson.writeTo(out, object);
            out.write('\n');
        } catch (IOException e) {
            throw JsonLines.unwritable(e);
        }
        count++;
    }

    private final class Text extends OutputStream {
        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            checksum.update(bytes, offset, length);
            for (int done = 0; done < length; ) {
                int taken = Math.min(length - done, BLOCK - filled);
                text = Bytes.ensureCapacity(text, filled + taken, filled);
                System.arraycopy(bytes, offset + done, text, filled, taken);
                filled += taken;
                done += taken;
                if (filled == BLOCK) {
                    blocks.add(spill.append(compress(/* last= */ false)));
                    filled = 0;
                }
            }
        }
    }

    private byte[] compress(boolean last) {
        Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, /* nowrap= */ true);
        try {
            deflater.setInput(text, 0, filled);
            if (last) {
                deflater.finish();
            }
            // Text that cannot be compressed grows by far less, so one call does all.
            byte[] block = new byte[filled + filled / 4 + 64];
            return Arrays.copyOf(block, deflater.deflate(block, 0, block.length, Deflater.SYNC_FLUSH));
        } finally {
            deflater.end();
        }
    }

    public int count() {
        return count;
    }

    /** Copies the lines to the store. */
    public ArtifactRef commit(ArtifactStore store) {
        try (ArtifactSink sink = store.create(JsonLines.MEDIA_TYPE)) {
            sink.write(GZIP_HEADER);
            for (long block : blocks) {
                sink.write(spill.read(block));
                SignOfLife.give();
            }
            sink.write(compress(/* last= */ true));
            long length = (long) BLOCK * blocks.size() + filled;
            ByteBuffer trailer = ByteBuffer.allocate(2 * Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            sink.write(trailer.putInt((int) checksum.getValue())
                    .putInt((int) length)
                    .array());
            return sink.commit();
        }
    }
}
