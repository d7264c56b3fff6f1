package io.flowcut.activities.formats.labels;

import io.flowcut.activities.formats.labels.CvatTask.CvatTrack;
import io.flowcut.workflows.config.ClassNames;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    private final LabelFile file;
    private final CvatMeta meta = new CvatMeta();
    private int groups;
    private final boolean hasTracks;

    /** Of the track or the image that is being read. */
    private Consumer<CvatElement> shapes = element -> {};

    /** The objects of an image that may have further parts, by their group and label. */
    private final Map<List<?>, Label> grouped = new LinkedHashMap<>();

    CvatLabels(LabelFile file) {
        this.file = file;
        Deque<CvatTrack> tracks = new ArrayDeque<>();
        CvatFile.walk(file.path(), meta, (open, element) -> {
            groups = Math.max(groups, element.group());
            boolean inTrack = open.size() > 1 && open.get(1).equals("track");
            if (inTrack && open.size() == 2) {
                tracks.add(new CvatTrack("", 0, /* uploaded= */ false, new TreeMap<>()));
                meta.add(tracks.getLast(), element);
            } else if (inTrack && open.size() == 3 && tracks.getLast().shapes().isEmpty()) {
                // The first frames of the tracks tell how a project counts its frames.
                tracks.getLast().add(element);
            }
        });
        hasTracks = !tracks.isEmpty();
        meta.tasks();
    }

    @Override
    public List<String> variant() {
        return List.of(hasTracks ? "the keyframes of tracks" : "for images");
    }

    @Override
    public List<String> classes() {
        return meta.labels().stream().filter(CvatLabels::isClass).toList();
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
    public void read(LabelSink sink) {
        shapes = element -> {};
        CvatFile.walk(file.path(), new CvatMeta(), (open, element) -> {
            if (open.size() == 2) {
                endImage(sink);
                shapes = switch (element.name()) {
                    case "track" -> new TrackShapes(element, sink);
                    case "image" -> imageShapes(element, sink);
                    default -> other -> {};
                };
            } else if (open.size() == 3) {
                shapes.accept(element);
            }
        });
        endImage(sink);
    }

    private Consumer<CvatElement> imageShapes(CvatElement of, LabelSink sink) {
        Label.Image image = Label.Image.named(of.text("name"), of.whole("width"), of.whole("height"));
        sink.accept(file, Label.of(image));
        return element -> shape(element, image, sink).ifPresent(shape -> {
            Label label = new Label(image, null, category(element), shape);
            if (element.group() > 0) {
                grouped.merge(List.of(element.group(), element.find("label")), label, Label::with);
            } else {
                sink.accept(file, label);
            }
        });
    }

    private void endImage(LabelSink sink) {
        grouped.values().forEach(label -> sink.accept(file, label));
        grouped.clear();
    }

    private static boolean isClass(String label) {
        return !label.equals(ClassNames.CHECK);
    }

    private static @Nullable String category(CvatElement element) {
        return element.find("label").filter(CvatLabels::isClass).orElse(null);
    }

    private final class TrackShapes implements Consumer<CvatElement> {
        private final Label.Image video;
        private final long identity;
        private final @Nullable String category;
        private final LabelSink sink;
        private int first;
        private int keyframes;

        TrackShapes(CvatElement track, LabelSink sink) {
            this.sink = sink;
            Label.Image task = meta.video(track);
            video = new Label.Image(file.name() + "/" + task.name(), task.frame(), task.width(), task.height());
            identity = track.group() > 0 ? track.group() : groups + 1L + track.whole("id");
            category = category(track);
        }

        @Override
        public void accept(CvatElement element) {
            if (keyframes > 0 && !element.flag("keyframe", true)) {
                return;
            }
            int frame = element.whole("frame") - video.frame();
            Optional<Shape> shape = element.flag("outside", false)
                    ? Optional.of(Shape.of(Shape.Kind.OUTSIDE))
                    : shape(element, video, sink);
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
            sink.accept(file, new Label(video.at(Math.max(0, frame)), identity, category, shape));
        }
    }

    /** Empty for lines, skeletons and tags. */
    private static Optional<Shape> shape(CvatElement element, Label.Image image, LabelSink sink) {
        if (element.name().equals("points")) {
            double[] points = element.coordinates(element.text("points"), ";,");
            if (points.length % 2 != 0) {
                throw element.broken("a point needs x and y");
            }
            return Optional.of(Shape.of(Shape.Kind.POINTS, points));
        }
        Optional<CvatShape> read = CvatShape.read(element);
        if (read.isEmpty() && !element.name().matches("tag|attribute")) {
            sink.leaveOut(Shape.NO_AREA);
        }
        return read.map(CvatShape::area).map(area -> {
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
