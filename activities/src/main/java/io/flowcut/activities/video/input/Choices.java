package io.flowcut.activities.video.input;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.MaskImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.FolderFrames;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Gives each video of a run its {@code footage} settings. Mask images are read here, once, and go to the store: workers need not reach
 * the files, and another mask under the same name is another job.
 */
final class Choices {
    private final Storage storage;
    private final FootageConfig ofRun;
    private final Map<Location, ArtifactRef> stored = new HashMap<>();

    Choices(Storage storage, FootageConfig ofRun) {
        this.storage = storage;
        this.ofRun = ofRun.inPercent();
    }

    /** Of a video that has no settings of its own. */
    VideoSource.Choice usual() {
        return choice(ofRun, Location::of);
    }

    /**
     * Of a video in a manifest.
     *
     * @param where names the line in messages
     * @param own the settings of its row
     * @param place finds a mask image that the line names
     */
    VideoSource.Choice of(String where, ObjectNode own, Function<String, Location> place) {
        ObjectNode merged = Json.COMPACT.valueToTree(ofRun);
        // JSON leaves these out while they are 0.
        merged.put("channel", ofRun.channel()).put("slice", ofRun.slice());
        for (Map.Entry<String, JsonNode> member : own.properties()) {
            JsonNode usualValue = merged.path(member.getKey());
            JsonNode value = typed(member.getValue(), usualValue);
            if (usualValue.isMissingNode()) {
                String name = TextNode.valueOf(member.getKey()).toString();
                String known = String.join(", ", (Iterable<String>) merged::fieldNames);
                throw FlowCutException.badInput(where, "footage has no setting " + name + "; known: " + known);
            }
            boolean fits =
                    value.getNodeType() == usualValue.getNodeType() || (value.isNumber() && usualValue.isTextual());
            if (!fits || (usualValue.isNumber() && value.asDouble() < 0)) {
                String other = usualValue.isBoolean() ? "true or false" : "a number from 0";
                String expected = usualValue.isTextual() ? "a text" : other;
                throw FlowCutException.badInput(where, "footage." + member.getKey() + " is not " + expected);
            }
            merged.set(member.getKey(), value);
        }
        FootageConfig settings;
        try {
            settings = Json.COMPACT.treeToValue(merged, FootageConfig.class).inPercent();
            Settings.check(settings);
        } catch (JsonProcessingException | FlowCutException e) {
            String cause = Objects.requireNonNullElse(e.getCause(), e).getMessage();
            throw new FlowCutException(ErrorType.BAD_INPUT, where + ": " + cause, e);
        }
        String named = own.path("region").asText() + ";" + own.path("ignore").asText();
        return choice(
                settings, mask -> FootageConfig.shapes(named).contains(mask) ? place.apply(mask) : Location.of(mask));
    }

    /** What text stands for, which is all that a table has. Text that stands for nothing stays. */
    private static JsonNode typed(JsonNode value, JsonNode usual) {
        if (!value.isTextual()) {
            return value;
        }
        String text = value.asText().strip();
        if (usual.isBoolean()) {
            return Settings.truth(text).<JsonNode>map(BooleanNode::valueOf).orElse(value);
        }
        try {
            if (usual.isNumber()) {
                return DoubleNode.valueOf(Settings.decimal(text));
            }
        } catch (NumberFormatException e) {
            // The caller says what the setting takes.
        }
        return value;
    }

    private VideoSource.Choice choice(FootageConfig settings, Function<String, Location> place) {
        Map<String, ArtifactRef> masks = new HashMap<>();
        settings.masks().stream()
                .filter(mask -> !ofRun.arenaFiles().contains(mask))
                .forEach(mask -> masks.put(mask, stored.computeIfAbsent(place.apply(mask), this::store)));
        return new VideoSource.Choice(settings, masks, /* stack= */ false, /* earlier= */ false, "");
    }

    private ArtifactRef store(Location file) {
        if (!storage.files().isFile(file)) {
            throw FlowCutException.badInput(
                    file, "no such mask image; expected a file, or a rectangle X,Y,WIDTH,HEIGHT");
        }
        return StoredJson.write(
                storage.artifacts(), Rle.encode(MaskImage.decode(file.toString(), FolderFrames.read(storage, file))));
    }
}
