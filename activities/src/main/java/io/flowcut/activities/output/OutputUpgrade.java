package io.flowcut.activities.output;

import static io.flowcut.activities.output.OutputFormat.MAPPER;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.WarningTexts;
import java.util.List;
import java.util.Map;

/**
 * Converts an output of formats 1 to 10 to the current format as it is read. The next commit stores the result. All of these formats call themselves
 * version 1, so each step recognises its formats by the field that they lack.
 */
final class OutputUpgrade {
    private OutputUpgrade() {}

    /** Converts the fields of run.json other than its videos. */
    static void summary(ObjectNode summary) {
        // Since format 6.
        fill(summary, "doubts", Map.of("videos", 0, "causes", Map.of(), "mostDoubtful", List.of()));
        classifyWarnings(summary);
    }

    /** Converts one video of run.json. */
    static ObjectNode video(ObjectNode video) throws JsonProcessingException {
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
        List<String> texts =
                owner.path("warnings").valueStream().map(JsonNode::asText).toList();
        fill(owner, "warningDetails", WarningTexts.read(texts));
    }

    private static void fill(ObjectNode owner, String field, Object value) {
        if (!owner.hasNonNull(field)) {
            owner.set(field, MAPPER.valueToTree(value));
        }
    }
}
