package io.flowcut.activities.image;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The size that the header of an image states, in the formats that OpenCV decodes besides JPEG and PNG. A small file can unpack to gigabytes, and OpenCV
 * has no call that reads a header alone.
 */
final class StatedSize {
    private static final int HEAD_BYTES = 1 << 16;

    private static final Pattern BMP = Pattern.compile("(?s)BM.{24}");
    private static final Pattern GIF = Pattern.compile("(?s)GIF8[79]a.{4}");
    private static final Pattern WEBP = Pattern.compile("(?s)RIFF.{4}WEBPVP8([ LX]).{16}");
    private static final Pattern NETPBM =
            Pattern.compile("P[1-6fF](?:\\s|#.*)++(?<width>\\d{1,9})(?:\\s|#.*)++(?<height>\\d{1,9})");
    private static final Pattern RADIANCE =
            Pattern.compile("(?s)#\\?R.*?\\n-Y (?<height>\\d{1,9}) \\+X (?<width>\\d{1,9})");

    private StatedSize() {}

    /**
     * @return empty where the format is unknown, which the decoder then reports
     * @throws io.flowcut.workflows.error.FlowCutException of type BadInput when the directory of a TIFF file is damaged
     */
    static Optional<FrameSize> of(String file, byte[] content) {
        if (Tiff.begins(content)) {
            try (Tiff tiff = Tiff.of(file, content)) {
                return Optional.of(tiff.tags(tiff.first()).size());
            }
        }
        String head = new String(content, 0, Math.min(content.length, HEAD_BYTES), StandardCharsets.ISO_8859_1);
        ByteBuffer littleEndian = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        return at(WEBP, head)
                .map(found -> webp(found.group(1), littleEndian))
                .or(() -> at(NETPBM, head).or(() -> at(RADIANCE, head)).map(StatedSize::ofText))
                .or(() -> at(BMP, head).map(found -> bmp(littleEndian)))
                .or(() -> at(GIF, head).map(found -> new FrameSize(littleEndian.getChar(6), littleEndian.getChar(8))));
    }

    private static Optional<Matcher> at(Pattern start, String head) {
        return Optional.of(start.matcher(head)).filter(Matcher::lookingAt);
    }

    /** RFC 9649: the lossy, the lossless and the extended format. */
    private static FrameSize webp(String kind, ByteBuffer numbers) {
        return switch (kind) {
            case " " -> new FrameSize(numbers.getChar(26) & 0x3fff, numbers.getChar(28) & 0x3fff);
            case "L" -> new FrameSize(1 + (numbers.getInt(21) & 0x3fff), 1 + (numbers.getInt(21) >> 14 & 0x3fff));
            default -> new FrameSize(1 + (numbers.getInt(24) & 0xffffff), 1 + (numbers.getInt(27) & 0xffffff));
        };
    }

    private static FrameSize ofText(Matcher header) {
        return new FrameSize(Integer.parseInt(header.group("width")), Integer.parseInt(header.group("height")));
    }

    /** The oldest header has sides of 16 bits. A negative height means that the top row comes first. */
    private static FrameSize bmp(ByteBuffer numbers) {
        return numbers.getInt(14) == 12
                ? new FrameSize(numbers.getChar(18), numbers.getChar(20))
                : new FrameSize(numbers.getInt(18), Math.abs(numbers.getInt(22)));
    }
}
