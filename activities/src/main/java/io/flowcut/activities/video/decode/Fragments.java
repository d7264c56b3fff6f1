package io.flowcut.activities.video.decode;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Recognises the pieces of a fragmented MP4 recording, as HLS and DASH write them. None of them can be decoded alone. */
public final class Fragments {
    public static final String REMEDY =
            "join them into one file: ffmpeg -i PLAYLIST -c copy NEW.mp4, or cat the header and the fragments in order";

    /** The first bytes of a file that tell. */
    private static final int HEAD = 1 << 16;

    private Fragments() {}

    /** Whether a file begins with frames, but without the header that says how to decode them. */
    public static boolean isFragment(byte[] head) {
        Set<String> boxes = boxes(head);
        return boxes.contains("moof") && !boxes.contains("moov");
    }

    /** Why a file has no frame that can be decoded, if that is because it is such a piece. */
    public static Optional<String> cause(VideoBytes bytes, String file) {
        byte[] head;
        try (InputStream in = bytes.open()) {
            head = in.readNBytes(HEAD);
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": the video file is missing or cannot be read", e);
        }
        Set<String> boxes = boxes(head);
        // The box mvex, within the header, announces fragments.
        boolean headerAlone = head.length < HEAD
                && boxes.contains("moov")
                && !boxes.contains("moof")
                && !boxes.contains("mdat")
                && new String(head, StandardCharsets.ISO_8859_1).contains("mvex");
        if (headerAlone) {
            return Optional.of("only the header of a recording, whose frames are stored in fragments; " + REMEDY);
        }
        return isFragment(head)
                ? Optional.of("one of the fragments of a recording, without its header; " + REMEDY)
                : Optional.empty();
    }

    /** The types of the outermost boxes (ISO/IEC 14496-12), each of which begins with its length and its type. */
    private static Set<String> boxes(byte[] head) {
        Set<String> types = new HashSet<>();
        long at = 0;
        while (at + 8 <= head.length) {
            types.add(new String(head, (int) at + 4, 4, StandardCharsets.ISO_8859_1));
            int length = ByteBuffer.wrap(head).getInt((int) at);
            at = length < 8 ? head.length : at + length;
        }
        return types;
    }
}
