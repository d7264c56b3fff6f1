package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.labels.LabelMeLabels.Page;
import io.flowcut.activities.formats.labels.LabelMeLabels.Part;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Parses the XML file of one image, as LabelMe's web tool, CVAT and Datumaro write it. An object's track_id stands for its group. */
final class LabelMeXml {
    private static final Pattern TRACK = Pattern.compile("\\btrack_id=(\\d{1,18})\\b");

    private LabelMeXml() {}

    /** Pascal VOC has the same root. */
    static boolean fits(XmlNode root) {
        return root.find("imagesize").isPresent()
                || !root.all("object", "deleted").isEmpty();
    }

    static Page read(LabelFile file, LabelFolder folder) {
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
                    .or(() -> object.find("polygon").flatMap(LabelMeXml::polygon))
                    .ifPresentOrElse(
                            shape -> parts.add(new Part(object.text("name"), identity, shape)),
                            () -> unread.add(Shape.NO_AREA));
        }
        return new Page("", root.side("imagesize", "ncols"), root.side("imagesize", "nrows"), parts, unread);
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
