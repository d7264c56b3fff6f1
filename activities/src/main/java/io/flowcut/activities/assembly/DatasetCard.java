package io.flowcut.activities.assembly;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.assembly.AssemblyResult.LeftOut;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.Provenance;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Describes a training dataset: for machines (dataset.json) and for people (README.md).
 *
 * @param statistics values of each side of the split, by its name
 * @param labelledBy the methods that made the labels
 */
record DatasetCard(
        WriteRequest request,
        String digest,
        Map<String, Map<String, Object>> statistics,
        Set<Provenance> labelledBy,
        Reviews reviews,
        LeftOut leftOut) {
    /** Version of the layout of dataset.json. */
    private static final int FORMAT_VERSION = 1;

    private static final List<Map.Entry<String, String>> HISTOGRAMS = List.of(
            Map.entry("framesOfVideos", "Length of the videos in frames"),
            Map.entry("framesBetween", "Frames from one frame of a segment to the next"),
            Map.entry("objectsOfSegments", "Objects of a segment"),
            Map.entry("shareOfPicture", "Share of the image that an instance covers"),
            Map.entry("score", "Quality score of the instances"));

    Map<String, Object> description() {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("formatVersion", FORMAT_VERSION);
        description.put("name", request.name());
        description.put("digest", digest);
        description.put(
                "labels",
                request.selections().stream()
                        .map(SegmentSelection::labels)
                        .sorted()
                        .toList());
        if (!reviews.estimates().isEmpty()) {
            description.put("estimates", reviews.estimates());
        }
        description.put("classes", request.classes());
        description.put("config", Map.of("assembly", request.config()));
        description.put("schema", schema());
        return description;
    }

    /** The columns of a training sample, as MLflow's column specification writes them. */
    private static List<Map<String, Object>> schema() {
        Map<String, Object> longs = Map.of("type", "array", "items", Map.of("type", "long"));
        Map<String, Object> mask = new LinkedHashMap<>();
        mask.put("type", "object");
        mask.put("properties", Map.of("size", required(longs), "counts", required(Map.of("type", "string"))));
        return List.of(
                column("source_video", Map.of("type", "string")),
                column("frames", longs),
                column("file_names", Map.of("type", "array", "items", Map.of("type", "string"))),
                column("width", Map.of("type", "long")),
                column("height", Map.of("type", "long")),
                column("segmentations", Map.of("type", "array", "items", mask)),
                column("areas", longs),
                column("bboxes", Map.of("type", "array", "items", longs)),
                column("score", Map.of("type", "double")));
    }

    private static Map<String, Object> required(Map<String, Object> type) {
        Map<String, Object> property = new LinkedHashMap<>(type);
        property.put("required", true);
        return property;
    }

    private static Map<String, Object> column(String name, Map<String, Object> type) {
        Map<String, Object> column = new LinkedHashMap<>();
        column.put("name", name);
        column.putAll(required(type));
        return column;
    }

    /** The card, with the header that dataset hubs read. */
    String markdown() {
        AssemblyConfig config = request.config();
        StringBuilder text = new StringBuilder();
        text.append("""
            ---
            task_categories:
            - image-segmentation
            tags:
            - video-instance-segmentation
            - flowcut
            ---

            """);
        text.append("# ").append(request.name()).append("\n\n");
        text.append("Training segments for video instance segmentation, made by FlowCut (arXiv 2505.13174) ")
                .append(supervision())
                .append(".\n\nA segment is two frames of a video at most ")
                .append(config.maxGap())
                .append(" apart with the masks of their objects, or one frame twice where it has no such partner.")
                .append(" Objects are counted in each frame, and instances in each segment.\n\n")
                .append("| | train | val |\n|---|---|---|\n");
        for (String row : List.of("videos", "frames", "objects", "segments", "instances", "meanScore")) {
            text.append(row(row.equals("meanScore") ? "mean score" : row, cell("train", row), cell("val", row)));
        }
        if (!histogram("train", "classes").isEmpty()) {
            appendClasses(text);
        }
        HISTOGRAMS.forEach(histogram -> appendHistogram(text, histogram.getKey(), histogram.getValue()));
        if (!reviews.estimates().isEmpty()) {
            text.append(
                    "\n## Quality of the labels\n\nThese estimates are of the labels before the filters below.\n\n");
            reviews.estimates()
                    .forEach((labels, estimate) ->
                            text.append("- " + escaped(Location.of(labels).name()) + ": " + estimate.text() + "\n"));
        }
        text.append("\n## How it was selected\n\n");
        text.append(String.format(
                Locale.ROOT,
                "IoU of neighbouring masks above %s, quality score at least %s, each mask at least %s of the image,"
                        + " %s of the videos for validation (seed %d). Digest %s.\n",
                config.minIou(),
                config.minScore(),
                config.minArea(),
                config.valShare(),
                config.seed(),
                digest));
        text.append("\nMasks that people drew or checked are not filtered. Left out: " + leftOut.text() + ".\n");
        text.append("\n"
                + "## Limits\n\n"
                + limits() + "The frames are not part of the"
                + " dataset; videos.jsonl says where they lie, and their licence is that of the videos.\n");
        return text.toString();
    }

    /** Every way in which human annotation came into the labels. */
    private String supervision() {
        List<String> ways = new ArrayList<>();
        if (has(Provenance.Source.ANNOTATED_DATASET)) {
            ways.add("the masks of annotated datasets");
        }
        if (has(Provenance.Source.PROMPTS)) {
            ways.add("labels that were given as prompts");
        }
        if (reviews.haveCorrections()) {
            ways.add("corrections that people made");
        }
        if (labelledBy.stream().anyMatch(Provenance::hasSupervisedNetwork)) {
            ways.add("networks that learned from human annotation");
        }
        if (has(Provenance.Source.TRAINED_MODEL)) {
            ways.add("a trained model, whose own dataset may have had human annotation");
        }
        return ways.isEmpty() ? "with no human annotation" : "with " + String.join(", and with ", ways);
    }

    private boolean has(Provenance.Source source) {
        return labelledBy.stream().anyMatch(method -> method.has(source));
    }

    private String limits() {
        List<Provenance> methods = labelledBy.stream()
                .filter(method -> !method.has(Provenance.Source.ANNOTATED_DATASET))
                .toList();
        boolean mixed = methods.size() < labelledBy.size();
        String given = mixed ? "The masks of annotated datasets are taken as they are, without these filters. " : "";
        if (methods.isEmpty()) {
            return given;
        }
        return given + (mixed ? "The other labels" : "The labels") + " are the output of an algorithm"
                + (reviews.haveCorrections() ? ", where people did not correct them: " : ": ")
                + methods.stream().map(DatasetCard::limit).distinct().sorted().collect(Collectors.joining("; ")) + ". ";
    }

    private static String limit(Provenance method) {
        if (method.has(Provenance.Source.PROMPTS)) {
            return "they show the objects that were given as prompts, and others may be missing";
        }
        if (method.has(Provenance.Source.TRAINED_MODEL)) {
            return "they show what a trained model found, and objects unlike those of its dataset may be missing";
        }
        return method.has(Provenance.Source.DETECTOR)
                ? "they show what a detector found, and small or hidden objects may be missing"
                : "they show what moves against the camera, objects that move alike may be one, and what stands still is missing";
    }

    private void appendClasses(StringBuilder text) {
        text.append(
                "\n## Instances of each class\n\nA model or a person gave the names; run.json of the labels names the model.\n\n");
        text.append("| id | class | train | val |\n|---|---|---|---|\n");
        Map<Object, Object> train = histogram("train", "classes");
        Map<Object, Object> val = histogram("val", "classes");
        for (VisFile.Category one : VisFile.Category.numbered(request.classes())) {
            String name = escaped(one.name());
            text.append(row(one.id(), name, train.get(one.name()), val.get(one.name())));
        }
    }

    /** A backslash keeps any punctuation from being read as Markdown or HTML. */
    private static String escaped(String text) {
        return text.replaceAll("\\p{Punct}", "\\\\$0");
    }

    private void appendHistogram(StringBuilder text, String histogram, String title) {
        text.append("\n## " + title + "\n\n| | train | val |\n|---|---|---|\n");
        Map<Object, Object> train = histogram("train", histogram);
        Map<Object, Object> val = histogram("val", histogram);
        Map<Object, Object> classes = new LinkedHashMap<>(train);
        val.forEach(classes::putIfAbsent);
        for (Object name : classes.keySet()) {
            text.append(row(name, train.getOrDefault(name, 0L), val.getOrDefault(name, 0L)));
        }
    }

    private static String row(@Nullable Object... cells) {
        return Arrays.stream(cells).map(String::valueOf).collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    private Map<Object, Object> histogram(String side, String name) {
        return new LinkedHashMap<>((Map<?, ?>) of(side).getOrDefault(name, Map.of()));
    }

    private String cell(String side, String row) {
        Object value = of(side).get(row);
        return value instanceof Double number ? String.format(Locale.ROOT, "%.3f", number) : String.valueOf(value);
    }

    private Map<String, Object> of(String side) {
        return statistics.getOrDefault(side, Map.of());
    }
}
