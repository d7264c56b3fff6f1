package io.flowcut.activities.base.storage;

import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import org.apache.parquet.io.DelegatingSeekableInputStream;
import org.apache.parquet.io.InputFile;
import org.apache.parquet.io.SeekableInputStream;

/** A file on a disk or in S3 as Parquet's reader needs it, which fetches only the footer and the row groups that it wants. */
public record SeekableFile(FileSystem files, Location file, long size) implements InputFile {
    @Override
    public long getLength() {
        return size;
    }

    @Override
    public SeekableInputStream newStream() {
        Cursor cursor = new Cursor();
        return new DelegatingSeekableInputStream(cursor) {
            @Override
            public long getPos() {
                return cursor.position;
            }

            @Override
            public void seek(long position) throws IOException {
                cursor.seek(position);
            }
        };
    }

    @Override
    public String toString() {
        return file.name();
    }

    private InputStream open() {
        return files.open(file).orElseThrow(() -> FlowCutException.badInput(file, "no such file"));
    }

    /** Skips forward, and opens the file again to go back. */
    private final class Cursor extends InputStream {
        private InputStream in = open();
        private long position;

        void seek(long target) throws IOException {
            if (target < position) {
                in.close();
                in = open();
                position = 0;
            }
            in.skipNBytes(target - position);
            position = target;
        }

        @Override
        public int read() throws IOException {
            int value = in.read();
            position += value < 0 ? 0 : 1;
            return value;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = in.read(bytes, offset, length);
            position += Math.max(0, count);
            return count;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
