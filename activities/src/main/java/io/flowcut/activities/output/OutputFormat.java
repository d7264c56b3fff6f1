package io.flowcut.activities.output;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the run.json and the manifest of an output. Callers always get the current format: {@link OutputUpgrade} converts an older one, and a newer one is
 * refused.
 */
public final class OutputFormat {
    /** The format that this program writes. Raise it when a released program would misread a new output, or would lose a part of it in a commit. */
    public static final int CURRENT = 11;

    static final String VERSION = "formatVersion";

    static final JsonMapper MAPPER = Json.COMPACT
            .rebuild()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private static final Set<String> LABELS =
            Set.of(OutputNames.ANNOTATIONS, OutputNames.SEGMENTS, OutputNames.PACKED, OutputNames.MASKS);

    private OutputFormat() {}

    /**
     * Refuses a folder whose run.json has a newer format. It reads that file only as far as its version, which FlowCut writes first.
     *
     * @throws FlowCutException of type BadInput when the format is newer
     */
    public static void requireSupported(FileSystem files, Location folder) {
        Location file = folder.resolve(OutputNames.SUMMARY);
        files.open(file).ifPresent(opened -> {
            try (InputStream in = opened) {
                refuseNewer(file, versionIn(in));
            } catch (IOException e) {
                throw FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
            }
        });
    }

    /** Like {@link #requireSupported}, for labels that may be an output, one of its label files, its masks, or the masks of one of its videos. */
    public static void requireSupportedAround(FileSystem files, Location labels) {
        if (files.isFolder(labels)) {
            requireSupported(files, labels);
        }
        Stream.of(labels, labels.parent())
                .filter(part -> LABELS.contains(part.name()))
                .forEach(part -> requireSupported(files, part.parent()));
    }

    /** Returns 0 for a file that states no version. Whether that file is damaged or foreign is left to the code that reads it. */
    private static int versionIn(InputStream in) throws IOException {
        try (JsonParser parser = MAPPER.createParser(in)) {
            parser.nextToken();
            for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
                if (field.equals(VERSION)) {
                    return parser.nextIntValue(0);
                }
                parser.nextToken();
                parser.skipChildren();
            }
            return 0;
        } catch (JsonProcessingException e) {
            return 0;
        }
    }

    private static void refuseNewer(Object source, int version) {
        if (version > CURRENT) {
            throw FlowCutException.badInput(
                    source,
                    "has format version " + version + ", and this FlowCut reads versions up to " + CURRENT
                            + "; upgrade FlowCut");
        }
    }

    /**
     * Reads a run.json. Its videos are parsed one at a time, because the tree of a large output does not fit into memory.
     *
     * @param source names the file in a message
     * @param videoType the type of the elements of {@code videos} in the result
     * @param maxVideos how many videos are kept, counted from the first
     * @throws FlowCutException of type BadInput when the format is newer
     * @throws JsonProcessingException when the file is not a run.json
     */
    public static <T> T readSummary(InputStream in, Object source, Class<T> type, Class<?> videoType, int maxVideos)
            throws IOException {
        try (JsonParser parser = MAPPER.createParser(in)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new JsonParseException(parser, "not a JSON object");
            }
            ObjectNode summary = MAPPER.createObjectNode();
            OutputUpgrade upgrade = new OutputUpgrade();
            for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
                if (parser.nextToken() == JsonToken.START_ARRAY && field.equals("videos")) {
                    summary.set(field, readVideos(parser, isOld(summary) ? upgrade : null, videoType, maxVideos));
                } else {
                    summary.set(field, parser.readValueAsTree());
                    refuseNewer(source, summary.path(VERSION).asInt());
                }
            }
            if (isOld(summary)) {
                upgrade.summary(summary);
            }
            return MAPPER.treeToValue(summary, type);
        }
    }

    /** @param upgrade null for the current format */
    private static ArrayNode readVideos(
            JsonParser parser, @Nullable OutputUpgrade upgrade, Class<?> type, int maxVideos) throws IOException {
        ArrayNode videos = MAPPER.createArrayNode();
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            if (videos.size() == maxVideos) {
                parser.skipChildren();
                continue;
            }
            Object video = upgrade != null
                    ? MAPPER.treeToValue(upgrade.video(parser.readValueAsTree()), type)
                    : parser.readValueAs(type);
            videos.add(video instanceof JsonNode tree ? tree : videos.pojoNode(video));
        }
        if (!parser.hasToken(JsonToken.END_ARRAY)) {
            throw new JsonParseException(parser, "a video is not a JSON object");
        }
        return videos;
    }

    /** @throws FlowCutException of type BadInput when the format is newer */
    static OutputManifest readManifest(ObjectNode manifest, Object source) throws JsonProcessingException {
        refuseNewer(source, manifest.path(VERSION).asInt());
        if (isOld(manifest)) {
            OutputUpgrade.manifest(manifest);
        }
        return MAPPER.treeToValue(manifest, OutputManifest.class);
    }

    private static boolean isOld(JsonNode file) {
        return file.path(VERSION).asInt() < CURRENT;
    }
}
