package io.flowcut.activities.assembly;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.method.ProposerTraits;
import io.flowcut.activities.method.Provenance;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.assembly.AssemblyResult.LeftOut;
import io.flowcut.workflows.config.AssemblyConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a training dataset: for machines (dataset.json) and for people (README.md).
 *
 * @param expired the names of the videos that are left out, since they are gone or were replaced
 */
record DatasetCard(
        WriteRequest request,
        String digest,
        SplitStatistics train,
        SplitStatistics val,
        List<Provenance> labelledBy,
        Reviews reviews,
        LeftOut leftOut,
        List<String> expired,
        EvidenceWriter evidence) {
    /** Version of the layout of dataset.json. */
    private static final int FORMAT_VERSION = 1;

    Map<String, Object> description() {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("formatVersion", FORMAT_VERSION);
        description.put("name", request.name());
        description.put("digest", digest);
        Stream<String> labels = request.selections().stream().map(SegmentSelection::labels);
        description.put("labels", labels.sorted().toList());
        if (!expired.isEmpty()) {
            description.put("expiredVideos", expired);
        }
        if (!reviews.estimates().isEmpty()) {
            description.put("estimates", reviews.estimates());
        }
        if (!evidence.isEmpty()) {
            description.put("evidence", true);
            description.put("pseudoLabels", evidence.counts());
            description.put("heldBackWindows", evidence.windows());
        }
        terms().ifPresent(text -> description.put("terms", text));
        description.put("classes", request.classes());
        description.put("config", Map.of("assembly", request.config()));
        description.put("schema", schema());
        return description;
    }

    private Optional<String> terms() {
        return labelledBy.stream().flatMap(method -> method.terms().stream()).findFirst();
    }

    /** The columns of a training sample, as MLflow's column specification writes them. */
    private static List<ObjectNode> schema() {
        ObjectNode mask = type("object");
        mask.withObject("properties").set("size", array(type("long")).put("required", true));
        mask.withObject("properties").set("counts", type("string").put("required", true));
        return List.of(
                column("source_video", type("string")),
                column("frames", array(type("long"))),
                column("file_names", array(type("string"))),
                column("width", type("long")),
                column("height", type("long")),
                column("segmentations", array(mask)),
                column("areas", array(type("long"))),
                column("bboxes", array(array(type("long")))),
                column("score", type("double")));
    }

    private static ObjectNode type(String name) {
        return Json.COMPACT.createObjectNode().put("type", name);
    }

    private static ObjectNode array(ObjectNode items) {
        return type("array").set("items", items);
    }

    private static ObjectNode column(String name, ObjectNode type) {
        return Json.COMPACT.createObjectNode().put("name", name).setAll(type.put("required", true));
    }

    /** The card, with the header that dataset hubs read. */
    String markdown() {
        AssemblyConfig config = request.config();
        StringBuilder text = new StringBuilder("""
            ---
            task_categories:
            - image-segmentation
            tags:
            - video-instance-segmentation
            - flowcut
            ---

            """);
        text.append("# " + request.name() + "\n\n")
                .append("Training segments for video instance segmentation, made by FlowCut (arXiv 2505.13174) ")
                .append(supervision() + ".\n\nA segment is two frames of a video at most " + config.maxGap())
                .append(" apart with the masks of their objects, or one frame twice where it has no such partner.")
                .append(" Objects are counted in each frame, and instances in each segment.\n\n")
                .append("| | train | val |\n|---|---|---|\n")
                .append(row("videos", train.videos, val.videos))
                .append(
                        train.background + val.background == 0
                                ? ""
                                : row("background only, among them", train.background, val.background))
                .append(row("frames", train.frames, val.frames))
                .append(row("objects", train.objects, val.objects))
                .append(row("segments", train.segments, val.segments))
                .append(row("instances", train.instances, val.instances))
                .append(String.format(Locale.ROOT, "| mean score | %.3f | %.3f |\n", train.meanScore, val.meanScore))
                .append(kinds())
                .append(classes())
                .append(histogram("Length of the videos in frames", side -> side.framesOfVideos))
                .append(histogram("Gap between the frames of a segment", side -> side.framesBetween))
                .append(histogram("Objects of a segment", side -> side.objectsOfSegments))
                .append(histogram("Share of the image that an instance covers", side -> side.shareOfPicture))
                .append(histogram("Quality score of the instances", side -> side.score));
        if (!reviews.estimates().isEmpty()) {
            text.append(
                    "\n## Quality of the labels\n\nThese estimates are of the labels before the filters below.\n\n");
            reviews.estimates()
                    .forEach((labels, estimate) ->
                            text.append("- " + escaped(Location.of(labels).name()) + ": " + estimate.text() + "\n"));
        }
        text.append("\n## What made the labels\n\n");
        labelledBy.forEach(method -> text.append("- " + code(method.toString()) + "\n"));
        terms().ifPresent(terms -> text.append("\n**" + terms + "**\n"));
        text.append("\n## How it was selected\n\n");
        text.append(
                evidence.isEmpty()
                        ? "IoU of neighbouring masks above " + config.minIou()
                        : "Confirmed pseudo-labels in frames that cover each video");
        text.append(", quality score at least " + config.minScore());
        text.append(", each mask at least " + config.minArea() + " of the image, ");
        text.append(config.valShare() + " of the videos for validation (seed " + config.seed() + ").");
        text.append(" A single recording is split by time instead, and the frames of a gap are left out.");
        text.append(" Digest " + digest + ".\n\n");
        text.append("Masks that people drew or checked are not filtered. Left out"
                + (evidence.isEmpty() ? "" : " of the chosen frames") + ": " + leftOut.text() + ".\n\n");
        if (!expired.isEmpty()) {
            text.append("Left out, since they are gone or were replaced: " + Markdown.count(expired.size(), "video")
                    + ", which dataset.json names.\n\n");
        }
        text.append("## Limits\n\n" + limits() + "The frames are not part of the dataset;");
        return text + " videos.jsonl lists their locations. The videos' licence applies to them.\n";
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
                + methods.stream()
                        .flatMap(method -> method.proposers().stream().limit(1))
                        .map(ProposerTraits::limit)
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining("; "))
                + ". ";
    }

    private String kinds() {
        if (evidence.isEmpty()) {
            return "";
        }
        VideoEvidence.Counts counts = evidence.counts();
        String copy = request.config().copy().isEmpty() ? "" : ", and by their agreement with a second labelling";
        return "\n## Kinds of pseudo-label\n\nThe masks were sorted by the scores and the steadiness of their tracks"
                + copy + ".\n\n"
                + "| kind | masks | use |\n|---|---|---|\n"
                + row(
                        "confirmed",
                        counts.confirmed(),
                        "objects; " + counts.heldBack() + " are held out to evaluate a model")
                + row("doubtful", counts.doubtful(), "neither object nor background")
                + row("refuted", counts.refuted(), "negatives")
                + "\n![Samples of each kind](" + OutputNames.PSEUDO_LABELS + ")\n\n"
                + "train.json has only confirmed masks. A trainer that does not read " + VideoEvidence.FILE
                + " learns the doubtful ones as background.\n";
    }

    private String classes() {
        if (train.classes == null || val.classes == null) {
            return "";
        }
        StringBuilder text = new StringBuilder(
                "\n## Instances of each class\n\nA model or a person gave the names; run.json of the labels names the model.\n\n");
        text.append("| id | class | train | val |\n|---|---|---|---|\n");
        for (VisFile.Category one : VisFile.Category.numbered(request.classes())) {
            text.append(row(one.id(), escaped(one.name()), train.classes.get(one.name()), val.classes.get(one.name())));
        }
        return text.toString();
    }

    /** A code span keeps a digest and versions as they are, for whoever searches the file. */
    private static String code(String text) {
        return "`" + text.replaceAll("[`\\p{Cc}]", " ") + "`";
    }

    /** A backslash keeps any punctuation from being read as Markdown or HTML. */
    private static String escaped(String text) {
        return text.replaceAll("\\p{Punct}", "\\\\$0");
    }

    private <K> String histogram(String title, Function<SplitStatistics, Map<K, Long>> bins) {
        Map<K, Long> ofTrain = bins.apply(train);
        Map<K, Long> ofVal = bins.apply(val);
        return Stream.concat(ofTrain.keySet().stream(), ofVal.keySet().stream())
                .distinct()
                .map(bin -> row(bin, ofTrain.getOrDefault(bin, 0L), ofVal.getOrDefault(bin, 0L)))
                .collect(Collectors.joining("", "\n## " + title + "\n\n| | train | val |\n|---|---|---|\n", ""));
    }

    private static String row(@Nullable Object... cells) {
        return Arrays.stream(cells).map(String::valueOf).collect(Collectors.joining(" | ", "| ", " |\n"));
    }
}
