package io.flowcut.activities.dataset.labels;

import io.flowcut.activities.storage.Location;
import io.flowcut.workflows.config.ClassNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * CVAT's XML for video or for images. Of a track only the keyframes count, since CVAT draws the shapes between them without looking at the
 * frames. Shapes of one group are one object, which has the number of the group; other tracks count on from there.
 */
final class CvatLabels implements LabelReader {
    private final Path file;
    private final CvatMeta meta = new CvatMeta();
    private int groups;
    private boolean hasTracks;

    CvatLabels(Path file) {
        this.file = file;
        List<CvatTask.CvatTrack> last = new ArrayList<>();
        CvatFile.walk(file, meta, (open, element) -> {
            if (open.size() == 1 && !element.name().equals("annotations")) {
                throw element.broken("not XML that CVAT writes: it begins with <" + element.name() + ">");
            }
            groups = Math.max(groups, group(element));
            if (open.size() == 2 && element.name().equals("track")) {
                hasTracks = true;
                last.add(0, new CvatTask.CvatTrack("", 0, false, new TreeMap<>()));
                meta.add(last.get(0), element);
            } else if (open.size() == 3
                    && open.get(1).equals("track")
                    && last.get(0).shapes().isEmpty()) {
                // The first frames of the tracks tell how a project counts its frames.
                CvatShape.read(element).ifPresent(shape -> last.get(0).shapes().put(element.whole("frame"), shape));
            }
        });
        meta.tasks();
    }

    private static int group(CvatElement element) {
        return element.find("group_id").isPresent() ? element.whole("group_id") : 0;
    }

    @Override
    public String format() {
        return "CVAT XML";
    }

    @Override
    public List<String> classes() {
        return meta.labels().stream()
                .filter(name -> !name.equals(ClassNames.CHECK))
                .toList();
    }

    @Override
    public OptionalInt firstFrame() {
        return hasTracks ? OptionalInt.of(0) : OptionalInt.empty();
    }

    @Override
    public boolean marksOutside() {
        return hasTracks;
    }

    @Override
    public void read(Consumer<Label> sink) {
        List<Consumer<CvatElement>> shapes = new ArrayList<>(List.of(element -> {}));
        CvatFile.walk(file, new CvatMeta(), (open, element) -> {
            if (open.size() == 2) {
                shapes.set(
                        0,
                        switch (element.name()) {
                            case "track" -> new TrackShapes(element, sink);
                            case "image" -> imageShapes(element, sink);
                            default -> other -> {};
                        });
            } else if (open.size() == 3) {
                shapes.get(0).accept(element);
            }
        });
    }

    private static Consumer<CvatElement> imageShapes(CvatElement of, Consumer<Label> sink) {
        Label.Image image = Label.Image.named(of.text("name"), of.whole("width"), of.whole("height"));
        sink.accept(Label.of(image));
        return element ->
                shape(element, image).ifPresent(shape -> sink.accept(new Label(image, null, category(element), shape)));
    }

    private static @Nullable String category(CvatElement element) {
        return element.find("label")
                .filter(name -> !name.equals(ClassNames.CHECK))
                .orElse(null);
    }

    /** Takes the shapes of one track. */
    private final class TrackShapes implements Consumer<CvatElement> {
        private final Label.Image video;
        private final long identity;
        private final @Nullable String category;
        private final Consumer<Label> sink;
        private int first;
        private int keyframes;

        TrackShapes(CvatElement track, Consumer<Label> sink) {
            this.sink = sink;
            Label.Image task = meta.video(track);
            video = new Label.Image(
                    Location.of(file).name() + "/" + task.name(), task.frame(), task.width(), task.height());
            identity = group(track) > 0 ? group(track) : groups + 1L + track.whole("id");
            category = category(track);
        }

        @Override
        public void accept(CvatElement element) {
            if (keyframes > 0 && !element.flag("keyframe", true)) {
                return;
            }
            int frame = element.whole("frame") - video.frame();
            Optional<Shape> shape =
                    element.flag("outside", false) ? Optional.of(Shape.of(Shape.Kind.OUTSIDE)) : shape(element, video);
            shape.ifPresent(here -> {
                first = keyframes++ == 0 ? frame : first;
                // An object that was drawn only once is also looked for in the frames before.
                if (keyframes == 2 && first > 0) {
                    give(first - 1, Shape.of(Shape.Kind.OUTSIDE));
                }
                give(frame, here);
            });
        }

        private void give(int frame, Shape shape) {
            sink.accept(new Label(
                    new Label.Image(video.name(), Math.max(0, frame), video.width(), video.height()),
                    identity,
                    category,
                    shape));
        }
    }

    /** Empty for lines, skeletons and tags. */
    private static Optional<Shape> shape(CvatElement element, Label.Image image) {
        if (element.name().equals("points")) {
            double[] points = element.coordinates(element.text("points"), ";,");
            if (points.length % 2 != 0) {
                throw element.broken("a point needs x and y");
            }
            return Optional.of(Shape.of(Shape.Kind.POINTS, points));
        }
        return CvatShape.read(element).map(CvatShape::area).map(area -> {
            if (area instanceof CvatShape.Polygon polygon) {
                Shape drawn = Shape.ofPolygons(List.of(polygon.corners()));
                return element.name().equals("box") ? Shape.of(Shape.Kind.BOX, drawn.bounds()) : drawn;
            }
            if (image.width() == 0 || (long) image.width() * image.height() > 1 << 27) {
                throw element.broken("a mask, but the file does not give a usable size of its frames");
            }
            return Shape.of(area.mask(image.width(), image.height()));
        });
    }
}
