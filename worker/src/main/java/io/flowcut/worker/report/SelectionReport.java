package io.flowcut.worker.report;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.select.ClipChoice;
import io.flowcut.activities.select.ClipChoice.Clip;
import io.flowcut.activities.select.ClipChoice.Recording;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The report of {@code flowcut select}: the chosen clips, and a timeline of each recording. The page draws a part of each list at a time.
 *
 * @param name what the page calls the selection
 * @param notes what the reader should know, such as the files that could not be read
 * @param images gives a clip's {@link Clip#bestFrame}, or nothing if its video is gone. It is asked for one recording after another, in ascending frames
 */
public record SelectionReport(
        String name, ClipChoice choice, List<String> notes, Function<Clip, Optional<RgbImage>> images) {
    /** The longer side of an image on the page, in pixels. */
    public static final int SIDE = 320;

    /** Only the best clips get an image, since each takes a seek in its video and about 15 KB. */
    static final int MOST_IMAGES = 600;

    private static final Page PAGE = new Page("selection.html", "player report selection", "dom selection");

    /** Writes the page, and closes the stream. */
    public void write(OutputStream out) throws IOException {
        Map<Clip, byte[]> jpegs = jpegs();
        PAGE.write(out, json -> {
            json.writeStartObject();
            json.writeStringField("name", name);
            json.writeNumberField("seconds", choice.seconds());
            json.writeNumberField("chosenSeconds", choice.chosenSeconds());
            json.writeNumberField("emptyShare", choice.emptyShare());
            json.writeNumberField("mostImages", MOST_IMAGES);
            json.writeObjectField("notes", notes);
            json.writeArrayFieldStart("recordings");
            for (Recording recording : choice.recordings()) {
                json.writeObject(recording);
            }
            json.writeEndArray();
            json.writeArrayFieldStart("clips");
            for (Clip clip : choice.clips()) {
                write(json, clip, Optional.ofNullable(jpegs.get(clip)));
            }
            json.writeEndArray();
            json.writeEndObject();
        });
    }

    private Map<Clip, byte[]> jpegs() {
        Map<Clip, byte[]> jpegs = new HashMap<>();
        choice.clips().stream()
                .limit(MOST_IMAGES)
                .sorted(Comparator.comparingInt(Clip::recording).thenComparingInt(Clip::bestFrame))
                .forEachOrdered(clip -> images.apply(clip).ifPresent(image -> {
                    FrameSize size = image.size().within(SIDE);
                    jpegs.put(clip, ImageEncoder.jpeg(image, size.width(), size.height()));
                }));
        return jpegs;
    }

    private static void write(JsonGenerator json, Clip clip, Optional<byte[]> jpeg) throws IOException {
        json.writeStartObject();
        json.writeNumberField("recording", clip.recording());
        json.writeNumberField("start", clip.start());
        json.writeNumberField("end", clip.end());
        json.writeStringField("reason", clip.reason().text());
        if (jpeg.isPresent()) {
            json.writeBinaryField("image", jpeg.get());
        }
        json.writeEndObject();
    }
}
