package io.flowcut.worker.report;

import com.google.common.collect.ImmutableMap;
import io.flowcut.activities.evaluation.comparison.ErrorExamples;
import io.flowcut.activities.evaluation.frames.FrameErrors;
import io.flowcut.activities.evaluation.frames.FrameInstance;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.objects.Outline;
import io.flowcut.activities.objects.Rle;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The report of {@code flowcut compare}: the verdict, the tables, and the frames with errors, with all models side by side.
 *
 * @param summary what comparison.json has
 */
public record ComparisonReport(Object summary, ErrorExamples examples) {
    /** The longer side of an image on the page, in pixels. */
    private static final int SIDE = 720;

    private static final Page PAGE = new Page("comparison.html", "player report comparison", "dom comparison");

    /**
     * One object that is drawn over a frame.
     *
     * @param box left, top, width and height
     * @param outline x and y of each corner in turn; empty without a mask
     */
    private record Mark(String kind, String text, List<Double> box, double[] outline) {}

    /** @param marks those of each model */
    private record Frame(
            String video, int frame, int width, int height, byte @Nullable [] image, List<List<Mark>> marks) {}

    /** Writes the page, and closes the stream. */
    public void write(OutputStream out) throws IOException {
        Map<String, List<Frame>> frames = new LinkedHashMap<>();
        for (ErrorExamples.Kind kind : ErrorExamples.Kind.values()) {
            frames.put(
                    kind.name().toLowerCase(Locale.ROOT),
                    examples.of(kind).stream().map(ComparisonReport::frame).toList());
        }
        PAGE.write(out, json -> json.writeObject(ImmutableMap.of("summary", summary, "frames", frames)));
    }

    private static Frame frame(ErrorExamples.Example example) {
        FrameSize shown = example.size().within(SIDE);
        return new Frame(
                example.video(),
                example.frame(),
                example.size().width(),
                example.size().height(),
                example.image()
                        .get()
                        .map(image -> ImageEncoder.jpeg(image, shown.width(), shown.height()))
                        .orElse(null),
                example.errors().stream().map(ComparisonReport::marks).toList());
    }

    /** The errors come last, so that they are drawn over the rest. */
    private static List<Mark> marks(FrameErrors errors) {
        List<Mark> marks = new ArrayList<>();
        errors.unjudged().forEach(one -> marks.add(mark("unjudged", withScore(one), one)));
        errors.found().forEach(one -> marks.add(mark("found", withScore(one), one)));
        errors.invented().forEach(one -> marks.add(mark("invented", withScore(one), one)));
        errors.missed().forEach(one -> marks.add(mark("missed", one.className(), one)));
        errors.confused()
                .forEach(pair -> marks.add(mark(
                        "confused",
                        pair.labelled().className() + " as " + withScore(pair.predicted()),
                        pair.predicted())));
        return marks;
    }

    private static String withScore(FrameInstance predicted) {
        return String.format(Locale.ROOT, "%s %.2f", predicted.className(), predicted.score());
    }

    private static Mark mark(String kind, String text, FrameInstance object) {
        Rle mask = object.mask();
        return new Mark(
                kind,
                text,
                List.of(object.box().x, object.box().y, object.box().width, object.box().height),
                mask == null || mask.area() == 0 ? new double[0] : Outline.of(mask));
    }
}
