package io.flowcut.activities.video.input;

import io.airlift.compress.Decompressor;
import io.airlift.compress.lz4.Lz4Decompressor;
import io.airlift.compress.snappy.SnappyDecompressor;
import io.airlift.compress.zstd.ZstdDecompressor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.compression.CompressionCodecFactory;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;

/** Decompresses the pages of Parquet files. The library's own codecs need Hadoop and native code. */
final class ParquetCodecs implements CompressionCodecFactory {

    @Override
    public BytesInputCompressor getCompressor(CompressionCodecName codec) {
        throw new UnsupportedOperationException("lists are only read");
    }

    @Override
    public BytesInputDecompressor getDecompressor(CompressionCodecName codec) {
        return new Pages(codec);
    }

    @Override
    public void release() {}

    private record Pages(CompressionCodecName codec) implements BytesInputDecompressor {

        @Override
        public BytesInput decompress(BytesInput page, int size) throws IOException {
            return BytesInput.from(decompress(page.toInputStream().readAllBytes(), size));
        }

        @Override
        public void decompress(ByteBuffer input, int compressedSize, ByteBuffer output, int size) throws IOException {
            byte[] page = new byte[compressedSize];
            input.get(page);
            output.put(decompress(page, size));
        }

        private byte[] decompress(byte[] page, int size) throws IOException {
            return switch (codec) {
                case UNCOMPRESSED -> page;
                case SNAPPY -> expand(new SnappyDecompressor(), page, size);
                case ZSTD -> expand(new ZstdDecompressor(), page, size);
                case LZ4_RAW -> expand(new Lz4Decompressor(), page, size);
                case GZIP -> {
                    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(page))) {
                        yield in.readNBytes(size);
                    }
                }
                default -> throw new IOException("it is compressed by " + codec + "; save it with Snappy or Zstandard");
            };
        }

        private static byte[] expand(Decompressor decompressor, byte[] page, int size) {
            byte[] expanded = new byte[size];
            decompressor.decompress(page, 0, page.length, expanded, 0, size);
            return expanded;
        }

        @Override
        public void release() {}
    }
}
