package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.labels.Shape;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.output.ContactSheet;
import io.flowcut.activities.output.Lettering;
import io.flowcut.activities.output.MaskOverlay;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Draws given labels on their frames as they were read, so that a user sees a wrong class, frame or size before anything is computed. */
public final class PromptSheet {
    private static final int WIDTH = 640;
    private static final int HEIGHT = 480;
    private static final int COLUMNS = 3;
    private static final int LETTERS = 10;
    private static final int POINT = 4;

    private final Storage storage;
    private final ContactSheet sheet = new ContactSheet(COLUMNS, WIDTH, HEIGHT);
    private final Lettering lettering = new Lettering(LETTERS);
    private boolean empty = true;

    public PromptSheet(Storage storage) {
        this.storage = storage;
    }

    /**
     * Adds a row with the first, the middle and the last labelled frame of a video.
     *
     * @param range the frames that are to be labelled
     * @return the first of them that has labels
     * @throws FlowCutException of type BadInput when the labels do not fit the video
     */
    public int add(VideoSource source, LabelledFrames range) {
        // With a range, the frames are listed and not decoded.
        VideoInfo video = new VideoProber(storage)
                .probe(source.with(source.settings().between(range.first(), range.first() + 1)));
        try (VideoPrompts prompts = new VideoPrompts(video, storage.artifacts(), any -> {});
                FrameSource frames = WorkingFrames.toReduce(video, storage, WIDTH)) {
            prompts.requireSomeIn(range);
            List<Integer> labelled = prompts.frames().subSet(range.first(), range.end()).stream()
                    .filter(frame -> !prompts.at(frame).isEmpty())
                    .toList();
            IntStream shown =
                    IntStream.range(0, COLUMNS).map(i -> labelled.get(i * (labelled.size() - 1) / (COLUMNS - 1)));
            for (int frame : shown.distinct().toArray()) {
                sheet.add(drawn(frames.read(frame), prompts.at(frame), video), source.videoId() + ", frame " + frame);
            }
            empty = false;
            return labelled.get(0);
        }
    }

    private BufferedImage drawn(RgbImage frame, List<VideoPrompts.Given> all, VideoInfo video) {
        double scale = Math.min((double) WIDTH / video.width(), (double) HEIGHT / video.height());
        int width = Math.max(1, (int) (scale * video.width()));
        int height = Math.max(1, (int) (scale * video.height()));
        BufferedImage image = frame.resized(width, height).buffered();
        List<VideoPrompts.Given> objects =
                all.stream().filter(object -> object.pixels().area() > 0).toList();
        MaskOverlay masks = new MaskOverlay(image);
        for (int i = 0; i < objects.size(); i++) {
            VideoPrompts.Given object = objects.get(i);
            if (object.isMask()) {
                masks.add(object.id() > 0 ? object.id() : i + 1, object.pixels().resized(width, height));
            }
        }
        Graphics2D graphics = masks.paint().createGraphics();
        graphics.setColor(Color.YELLOW);
        Map<Box, String> names = new LinkedHashMap<>();
        for (VideoPrompts.Given object : objects) {
            Box whole = object.pixels().box();
            int left = (int) (scale * whole.left());
            int top = (int) (scale * whole.top());
            Box box = new Box(left, top, (int) (scale * whole.width()), (int) (scale * whole.height()));
            if (object.kind() == Shape.Kind.BOX) {
                graphics.drawRect(box.left(), box.top(), box.width(), box.height());
            }
            for (double[] points : object.points()) {
                for (int i = 0; i < points.length; i += 2) {
                    int x = (int) (scale * points[i]);
                    int y = (int) (scale * points[i + 1]);
                    graphics.fillOval(x - POINT, y - POINT, 2 * POINT, 2 * POINT);
                }
            }
            String number = object.id() > 0 ? object.id() + " " : "";
            names.put(box, (number + Objects.requireNonNullElse(object.category(), "")).strip());
        }
        graphics.dispose();
        lettering.labelApart(image, names);
        return image;
    }

    public boolean isEmpty() {
        return empty;
    }

    public byte[] png() {
        return sheet.png();
    }
}
