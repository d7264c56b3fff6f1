package io.flowcut.activities.output;

import static io.flowcut.activities.output.OutputFormat.MAPPER;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.Warning;
import io.flowcut.workflows.video.WarningTexts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts an output of formats 1 to 10 to the current format as it is read. The next commit stores the result. All of these formats call themselves
 * version 1, so each step recognises its formats by the field that they lack.
 */
final class OutputUpgrade {
    /** Up to format 9, an import, a removal or a review wrote this journal before it changed the labels. */
    static final String EDIT_JOURNAL = OutputNames.OWN + "/import.json";

    private static final Pattern WARNING_ABOUT_ONE = Pattern.compile("([A-Za-z0-9][A-Za-z0-9._-]*): (.*)");
    private static final Pattern WARNING_ABOUT_SEVERAL =
            Pattern.compile("(removed the|replaced the|kept the earlier) labels of [^:]*: (.*)");

    /** The settings that decide which classes a video is searched for. */
    private static final Set<String> CLASS_SETTINGS =
            Set.of("classes.names", "classes.examples", "detector.model", "detector.sha256", "prediction.model");

    /** The ids of the videos that have been converted, by the method and the settings of their origins. The key is empty where they have none. */
    private final ListMultimap<List<JsonNode>, String> idsByOrigin = LinkedListMultimap.create();

    /** Converts the fields of run.json other than its videos, which come first. */
    void summary(ObjectNode summary) {
        // Since format 6.
        fill(summary, "doubts", Map.of("videos", 0, "causes", Map.of(), "mostDoubtful", List.of()));
        classifyWarnings(summary);
        fill(summary, "searchedClasses", searchedClasses(summary));
    }

    /**
     * Before format 11, only the settings told the classes of a video. Where these name a model or a file and not the classes themselves, the classes of the
     * whole output stand in. That is uncertain if another such model or file has labelled other videos.
     */
    private List<SearchedClasses> searchedClasses(ObjectNode summary) {
        List<String> all = summary.at("/classes/tracks")
                .propertyStream()
                .map(Map.Entry::getKey)
                .toList();
        if (all.isEmpty()) {
            return List.of();
        }
        ListMultimap<Map<String, Object>, String> idsBySettings = LinkedListMultimap.create();
        idsByOrigin.asMap().forEach((origin, ids) -> {
            Map<String, Object> settings = origin.isEmpty()
                    ? VideoOrigin.changed(new StoredSummary.Config(summary.path("config")).values())
                    : MAPPER.convertValue(origin.get(1), new TypeReference<Map<String, Object>>() {});
            String labelledBy = (origin.isEmpty() ? summary.path("labelledBy") : origin.get(0)).asText();
            if (SearchedClasses.applyTo(labelledBy, settings)) {
                idsBySettings.putAll(Maps.filterKeys(settings, CLASS_SETTINGS::contains), ids);
            }
        });
        idsBySettings.removeAll(Map.of());
        boolean several = idsBySettings.keySet().stream()
                        .filter(one -> listedClasses(one).isEmpty())
                        .count()
                > 1;
        List<SearchedClasses> groups = new ArrayList<>();
        idsBySettings.asMap().forEach((settings, ids) -> {
            List<String> listed = listedClasses(settings);
            groups.add(new SearchedClasses(
                    listed.isEmpty() ? all : listed, List.copyOf(ids), listed.isEmpty() && several));
        });
        groups.removeIf(group -> group.classes().isEmpty());
        return groups;
    }

    private static List<String> listedClasses(Map<String, Object> settings) {
        String names = settings.getOrDefault("classes.names", "").toString();
        return ClassesConfig.isFile(names) ? List.of() : ClassNames.split(names);
    }

    /** Converts one video of run.json. */
    ObjectNode video(ObjectNode video) throws JsonProcessingException {
        JsonNode origin = video.path("origin");
        idsByOrigin.put(
                origin.isObject() ? List.of(origin.path("labelledBy"), origin.path("settings")) : List.of(),
                video.path("videoId").asText());
        int width = video.path("width").asInt();
        int height = video.path("height").asInt();
        // Formats 1 and 2 labelled every video whole.
        if (!video.hasNonNull("footage")) {
            fill(video, "footage", Footage.plain(video.path("frames").asInt(), width, height));
        }
        // Format 3 has only the rectangle around a region. If bars were cropped, it cannot tell which pixels the user
        // left out.
        if (!video.hasNonNull("ignored") && !video.at("/footage/bars").asBoolean()) {
            Box region = MAPPER.treeToValue(video.at("/footage/region"), Box.class);
            if (region != null && region.area() < (long) width * height) {
                fill(video, "ignored", Rle.ofBox(region, width, height).inverted());
            }
        }
        // Since formats 5 and 6.
        fill(video, "fixedCamera", List.of());
        fill(video, "doubts", List.of());
        return video;
    }

    /** Converts an {@link OutputManifest}. */
    static void manifest(ObjectNode manifest) {
        // Since format 2.
        fill(manifest, "digest", "");
        // Since format 9.
        fill(manifest, "changes", CollectionChanges.NONE);
        fill(manifest, "tracksByBatch", Map.of());
        if (manifest.get("changes") instanceof ObjectNode changes) {
            classifyWarnings(changes);
        }
    }

    /** Before format 10, warnings were stored only as text. */
    private static void classifyWarnings(ObjectNode owner) {
        if (!owner.hasNonNull("warningDetails")) {
            List<Warning> warnings = owner.path("warnings")
                    .valueStream()
                    .map(text -> warning(text.asText()))
                    .toList();
            fill(owner, "warningDetails", warnings);
        }
    }

    private static Warning warning(String text) {
        Matcher several = WARNING_ABOUT_SEVERAL.matcher(text);
        if (several.matches()) {
            String kind = switch (several.group(1)) {
                case "removed the" -> text.contains(" on request: ") ? Warning.REMOVED_ON_REQUEST : Warning.REMOVED;
                case "replaced the" -> Warning.REPLACED;
                default -> Warning.SKIPPED_AND_KEPT;
            };
            return new Warning(kind, List.of(several.group(2).split(", ")), text);
        }
        Matcher one = WARNING_ABOUT_ONE.matcher(text);
        if (!one.matches()) {
            return Warning.ofOutput(Warning.OTHER, text);
        }
        String kind = text.contains(" tracks are in several parts of ")
                ? Warning.DIVIDED_TRACKS
                : WarningTexts.kindForAVideo(one.group(2));
        return new Warning(kind, List.of(one.group(1)), text);
    }

    private static void fill(ObjectNode owner, String field, Object value) {
        if (!owner.hasNonNull(field)) {
            owner.set(field, MAPPER.valueToTree(value));
        }
    }

    /**
     * @param summary run.json as it was before the edit
     * @param found the outcomes of the videos that remain, before any correction
     * @param removed the ids of the videos that the edit removes
     */
    private record EditJournal(
            JsonNode summary, ArtifactRef found, @Nullable List<String> removed) {}

    /** Reads an output from its {@link #EDIT_JOURNAL}, if it has one. Its run.json may be gone, and none of its label files can be trusted. */
    static Optional<StoredOutput> interruptedEdit(FileSystem files, Location root) {
        Location file = root.resolve(EDIT_JOURNAL);
        return files.read(file).map(content -> {
            try {
                EditJournal journal = MAPPER.readValue(content, EditJournal.class);
                if (journal == null || journal.summary() == null || journal.found() == null) {
                    throw new IOException("summary or found is missing");
                }
                List<String> removed = Objects.requireNonNullElse(journal.removed(), List.of());
                if (journal.summary().get("videos") instanceof ArrayNode videos) {
                    videos.removeIf(
                            video -> removed.contains(video.path("videoId").asText()));
                }
                StoredSummary summary =
                        StoredSummary.parse(new ByteArrayInputStream(Json.bytes(journal.summary())), file);
                Optional<OutputManifest> beside = OutputManifest.beside(files, root);
                CollectionChanges changes = beside.map(OutputManifest::changes).orElse(CollectionChanges.NONE);
                OutputManifest manifest = OutputManifest.of(root.uri(), summary.name(), "", List.of(journal.found()))
                        .with(changes.afterRemoving(removed.size()));
                return new StoredOutput(
                        Optional.of(summary), beside, Optional.of(manifest), /* outdated= */ true, removed);
            } catch (IOException e) {
                throw FlowCutException.badInput(
                        file, "is damaged; delete it: " + FlowCutException.oneLine(e.getMessage()));
            }
        });
    }

    private record AllMetrics(List<Metrics> videos) {}

    private record Metrics(String videoId, String digest, int masks, int tracks, int segments, List<Step> steps) {
        static Metrics of(VideoResult video) {
            return new Metrics(
                    video.videoId(),
                    video.info().digest(),
                    video.maskCount(),
                    video.trackCount(),
                    video.segmentCount(),
                    video.stats().stream().map(step -> new Step(step.seconds())).toList());
        }
    }

    private record Step(double seconds) {}

    /**
     * Whether a manifest of format 1, which has no digest, belongs to a run.json. This compares the metrics of every video, because the durations of their steps
     * are hardly ever the same in two jobs.
     */
    static boolean matchesWithoutDigest(
            OutputManifest manifest, StoredSummary summary, FileSystem files, ArtifactStore store, Location root) {
        if (!manifest.digest().isEmpty() || !manifest.name().equals(summary.name())) {
            return false;
        }
        try (InputStream in = new LabelFiles(files).open(root.toString(), OutputNames.SUMMARY)) {
            AllMetrics recorded =
                    OutputFormat.readSummary(in, root, AllMetrics.class, Metrics.class, Integer.MAX_VALUE);
            return Streams.stream(new Outcomes(store).labelled(manifest.corrected()))
                    .map(Metrics::of)
                    .toList()
                    .equals(recorded.videos());
        } catch (IOException e) {
            throw FlowCutException.badInput(
                    root, "run.json was not written by flowcut label: " + FlowCutException.oneLine(e.getMessage()));
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            // A manifest whose outcomes are gone is of no use, whichever folder it belongs to.
            return false;
        }
    }
}
