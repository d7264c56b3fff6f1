package io.flowcut.activities.formats.labels;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.json.JsonFile;
import io.flowcut.activities.formats.json.JsonPlace;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shapes that a file of LabelMe has for one image.
 *
 * @param path that of the image from the file's folder; may be empty
 * @param unread the kinds of the shapes that cover no area
 */
record LabelMePage(String path, int width, int height, List<Part> parts, List<String> unread) {
    private static final Pattern TRACK = Pattern.compile("\\btrack_id=(\\d{1,18})\\b");

    record Part(String label, @Nullable Long group, Shape shape) {
        Part with(Part other) {
            return new Part(label.equals(other.label) ? label : "", group, shape.with(other.shape));
        }
    }

    /** As LabelMe, X-AnyLabeling and supervision write it. */
    static LabelMePage ofJson(LabelFile file) {
        JsonPlace root;
        try (JsonParser parser = JsonFile.parser(new ByteArrayInputStream(file.bytes()))) {
            root = new JsonPlace(file.toString(), "", parser.readValueAsTree());
        } catch (IOException e) {
            throw file.unreadable(e);
        }
        int width = side(root.get("imageWidth"));
        int height = side(root.get("imageHeight"));
        List<Part> parts = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        for (JsonPlace shape : root.get("shapes").elements()) {
            JsonPlace group = shape.get("group_id");
            Long number = group.isMissing() || group.isNull() ? null : Long.valueOf(group.whole(0, Long.MAX_VALUE));
            String label = shape.get("label").text().strip();
            String reason = kind(shape).matches("polygon|line|linestrip") ? Shape.NO_AREA : "shapes of an unknown type";
            Optional<Shape> read = shape(shape, width, height);
            read.ifPresentOrElse(area -> parts.add(new Part(label, number, area)), () -> unread.add(reason));
        }
        return new LabelMePage(root.value().path("imagePath").asText(""), width, height, parts, unread);
    }

    private static String kind(JsonPlace shape) {
        JsonNode type = shape.value().path("shape_type");
        return type.isTextual() ? type.asText().strip().toLowerCase(Locale.ROOT) : "polygon";
    }

    private static int side(JsonPlace side) {
        return side.isMissing() || side.isNull() ? 0 : (int) side.whole(0, Label.Image.LARGEST);
    }

    private static Optional<Shape> shape(JsonPlace shape, int width, int height) {
        List<JsonPlace> places = shape.get("points").elements();
        double[] points = places.stream().flatMapToDouble(LabelMePage::point).toArray();
        String kind = kind(shape);
        if (points.length < (kind.startsWith("point") ? 2 : 4)) {
            return Optional.empty();
        }
        double[] box = Shape.of(Shape.Kind.POINTS, points).bounds();
        return switch (kind) {
            case "polygon" -> Shape.ofUsable(Stream.of(points));
            // The box of an oriented rectangle leaves it to SAM to find the object in it.
            case "rectangle", "oriented_rectangle", "rotation" -> Optional.of(Shape.of(Shape.Kind.BOX, box));
            case "circle" -> Optional.of(circle(points));
            case "point", "points" -> Optional.of(Shape.of(Shape.Kind.POINTS, points));
            case "mask" -> Optional.of(mask(shape.get("mask"), (int) box[0], (int) box[1], width, height));
            default -> Optional.empty();
        };
    }

    private static DoubleStream point(JsonPlace point) {
        if (point.elements().size() != 2) {
            throw point.problem("expected x and y");
        }
        return DoubleStream.of(point.numbers());
    }

    /** @param points the centre, and a point on the circle */
    private static Shape circle(double[] points) {
        double radius = Math.hypot(points[2] - points[0], points[3] - points[1]);
        return Shape.ofPolygons(List.of(Shape.ellipse(points[0], points[1], radius, radius)));
    }

    /** @param png the pixels of the mask's box, in Base64 */
    private static Shape mask(JsonPlace png, int left, int top, int width, int height) {
        if (width == 0 || height == 0 || (long) width * height > FrameSize.MOST_PIXELS) {
            throw png.problem("a mask needs a usable imageWidth and imageHeight");
        }
        byte[] content;
        try {
            content = Base64.getMimeDecoder().decode(png.text());
        } catch (IllegalArgumentException e) {
            throw png.problem("must be a PNG in Base64");
        }
        return Shape.of(PngLabels.foreground(
                png.source() + ": " + png.path(), content, left, top, new FrameSize(width, height)));
    }

    /** Whether XML is LabelMe's. That of Pascal VOC has a root of the same name. */
    static boolean isRoot(XmlNode root) {
        return root.find("imagesize").isPresent()
                || !root.all("object", "deleted").isEmpty();
    }

    /** As LabelMe's web tool, CVAT and Datumaro write it. An object's track_id stands for its group. */
    static LabelMePage ofXml(LabelFile file, LabelFolder folder) {
        XmlNode root = XmlNode.read(file);
        List<Part> parts = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        for (XmlNode object : root.all("object")) {
            if (object.text("deleted").equals("1")) {
                continue;
            }
            Matcher track = TRACK.matcher(object.text("attributes"));
            Long identity = track.find() ? Long.valueOf(track.group(1)) : null;
            object.find("segm")
                    .map(segment -> mask(segment, folder))
                    .or(() -> object.find("polygon").flatMap(LabelMePage::polygon))
                    .ifPresentOrElse(
                            shape -> parts.add(new Part(object.text("name"), identity, shape)),
                            () -> unread.add(Shape.NO_AREA));
        }
        return new LabelMePage("", root.side("imagesize", "ncols"), root.side("imagesize", "nrows"), parts, unread);
    }

    private static Optional<Shape> polygon(XmlNode polygon) {
        DoubleStream.Builder corners = DoubleStream.builder();
        for (XmlNode point : polygon.all("pt")) {
            corners.add(point.get("x").number()).add(point.get("y").number());
        }
        return Shape.ofUsable(Stream.of(corners.build().toArray()));
    }

    /** Its image lies in Masks where the XML file lies in Annotations, or beside the file. */
    private static Shape mask(XmlNode segment, LabelFolder folder) {
        Location here = segment.file().location().parent();
        String name = segment.text("mask");
        LabelFile png = Stream.of("", "Masks", "../Masks", "../../Masks/" + here.name())
                .map(path -> folder.in(LabelImages.follow(here, path)).get(name))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> segment.broken("the mask " + FlowCutException.oneLine(name) + " is missing"));
        return Shape.of(PngLabels.foreground(png.toString(), png.bytes(), 0, 0, null));
    }
}
