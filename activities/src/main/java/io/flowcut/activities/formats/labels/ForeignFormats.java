package io.flowcut.activities.formats.labels;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognises formats that FlowCut does not read, so that they are refused by name and never taken for a similar one. */
final class ForeignFormats {
    private record Layout(Pattern path, String name) {
        Layout(String path, String name) {
            this(Pattern.compile("(?s)(.*/)?(" + path + ")"), name);
        }
    }

    private static final String DEEPLABCUT = "DeepLabCut's keypoints of body parts, which are neither boxes nor masks";
    private static final String SLEAP = "SLEAP's keypoints of body parts, which are neither boxes nor masks";

    private static final List<Layout> LAYOUTS = List.of(
            new Layout("label_0?2/[^/]*\\.txt|(instance|semantic(_rgb)?)/[^/]*\\.png", "KITTI labels"),
            new Layout("labelTxt/[^/]*\\.txt", "DOTA labels"),
            new Layout("wider_face_split/[^/]*", "WIDER FACE labels"),
            new Layout("[^/]*annotations-bbox\\.csv", "Open Images labels"),
            new Layout("(CollectedData_|[^/]*DLC_)[^/]*\\.h5", DEEPLABCUT),
            new Layout("[^/]*\\.slp", SLEAP),
            new Layout("[^/]*_seg\\.npy", "Cellpose's _seg.npy, and not the PNG or TIFF masks that it can save"),
            new Layout("gtFine/.*", "Cityscapes labels"),
            new Layout("(train|val|test|default)annot/[^/]*\\.png", "CamVid masks of classes"),
            new Layout("SegmentationClass/.*", "Pascal VOC masks of classes, without SegmentationObject"),
            new Layout(
                    "task-\\d+-annotation-\\d+-by-[^/]*",
                    "Label Studio's brush masks, which do not name their images"));

    private ForeignFormats() {}

    /** By the layout of its folders. */
    static Optional<String> ofPath(LabelFile file) {
        return LAYOUTS.stream()
                .filter(layout -> layout.path.matcher(file.name()).matches())
                .map(Layout::name)
                .findFirst();
    }

    /** @param keys those of the top object, or of the first element where the file is a list */
    static Optional<String> ofJson(Set<String> keys, boolean list) {
        if (keys.containsAll(Set.of("items", "categories"))) {
            return Optional.of("Datumaro's own JSON");
        } else if (keys.containsAll(Set.of("image", "annotations"))) {
            return Optional.of(list ? "CreateML JSON" : "Segment Anything's JSON");
        } else if (list && keys.contains("x_min")) {
            return Optional.of("supervision's JSON of detections");
        } else if (list && keys.contains("category_id")) {
            return Optional.of("COCO results, which do not name their images");
        }
        boolean tasks = keys.contains("id") && !Collections.disjoint(keys, Set.of("data", "image", "video"));
        return list && tasks ? Optional.of("Label Studio's own JSON") : Optional.empty();
    }

    /** Tables whose rows would pass for those of a format that is read, or for damaged ones. */
    static Optional<String> ofFirstLine(List<String> cells) {
        if (cells.indexOf("scorer") == 0) {
            return Optional.of(DEEPLABCUT);
        } else if (cells.containsAll(Set.of("track", "frame_idx", "instance.score"))) {
            return Optional.of(SLEAP);
        } else if (cells.containsAll(Set.of("track_id", "position_x"))) {
            return Optional.of("TrackMate's table of spots");
        }
        // ImageJ has no heading above the numbers of its rows.
        boolean measurements = cells.indexOf("") == 0 && !Collections.disjoint(cells, Set.of("area", "mean", "intden"));
        return measurements ? Optional.of("ImageJ's table of measurements") : Optional.empty();
    }

    /** @param headings those of a table in lower case; empty where it has none */
    static Optional<String> ofTable(List<String> headings) {
        if (headings.contains("annotation_id") && headings.contains("annotator")) {
            return Optional.of("Label Studio's CSV");
        }
        boolean otherOrder = headings.size() >= 6 && headings.get(0).matches("x|x_?min|x1|left|(track(er)?[ _]?)?id");
        boolean otherBox = headings.size() >= 6
                && headings.subList(0, 6).stream()
                        .anyMatch(name -> name.matches("x_?max|x2|xbr|right|cx|x_?cent(er|re)"));
        return otherOrder || otherBox
                ? Optional.of("a table with the columns " + String.join(", ", headings.subList(0, 6))
                        + ", where MOTChallenge has frame, id, left, top, width, height")
                : Optional.empty();
    }
}
