package io.flowcut.activities.video;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.mask.BinaryMask;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.storage.Json;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.Storage;
import io.flowcut.activities.storage.StoredJson;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Gives each video of a run its {@code footage} settings. Mask images are read here, once, and go to the store: workers need not reach
 * the files, and another mask under the same name is another job.
 */
final class Choices {
    private final Storage storage;
    private final FootageConfig ofRun;
    private final Map<Location, ArtifactRef> stored = new HashMap<>();
    private final Optional<VideoSource.Choice> usual;

    Choices(Storage storage, FootageConfig ofRun) {
        this.storage = storage;
        this.ofRun = ofRun;
        usual = choice(ofRun, Location::of);
    }

    /** Of a video that has no settings of its own. */
    Optional<VideoSource.Choice> usual() {
        return usual;
    }

    /**
     * Of a video in a manifest.
     *
     * @param where names the line in messages
     * @param own its member {@code footage}
     * @param place finds a mask image that the line names
     */
    Optional<VideoSource.Choice> of(String where, JsonNode own, Function<String, Location> place) {
        if (!own.isObject()) {
            throw FlowCutException.badInput(where, "\"footage\" is not an object such as {\"start\": \"1:30\"}");
        }
        ObjectNode merged = Json.COMPACT.valueToTree(ofRun);
        for (Map.Entry<String, JsonNode> member : own.properties()) {
            JsonNode usualValue = merged.path(member.getKey());
            JsonNode value = member.getValue();
            if (usualValue.isMissingNode()) {
                throw FlowCutException.badInput(
                        where,
                        "footage has no setting " + Json.COMPACT.valueToTree(member.getKey()) + "; known: "
                                + merged.properties().stream()
                                        .map(Map.Entry::getKey)
                                        .collect(Collectors.joining(", ")));
            }
            boolean fits =
                    value.getNodeType() == usualValue.getNodeType() || (value.isNumber() && usualValue.isTextual());
            if (!fits || value.asDouble() < 0) {
                throw FlowCutException.badInput(
                        where,
                        "footage." + member.getKey() + " is not "
                                + (usualValue.isTextual()
                                        ? "a text"
                                        : usualValue.isBoolean() ? "true or false" : "a number from 0"));
            }
            merged.set(member.getKey(), value);
        }
        FootageConfig settings;
        try {
            settings = Json.COMPACT.treeToValue(merged, FootageConfig.class);
        } catch (JsonProcessingException e) {
            throw new FlowCutException(
                    ErrorType.BAD_INPUT,
                    where + ": " + Objects.requireNonNullElse(e.getCause(), e).getMessage(),
                    e);
        }
        String named = own.path("region").asText() + ";" + own.path("ignore").asText();
        return choice(
                settings, mask -> FootageConfig.shapes(named).contains(mask) ? place.apply(mask) : Location.of(mask));
    }

    private Optional<VideoSource.Choice> choice(FootageConfig settings, Function<String, Location> place) {
        Map<String, ArtifactRef> masks = new HashMap<>();
        settings.masks().forEach(mask -> masks.put(mask, stored.computeIfAbsent(place.apply(mask), this::store)));
        return Optional.of(new VideoSource.Choice(settings, masks));
    }

    /** Inside is what is more than half as bright as the brightest pixel, so that masks of 0 and 1 work as well as JPEG files. */
    private ArtifactRef store(Location file) {
        if (storage.files().stat(file).filter(entry -> !entry.folder()).isEmpty()) {
            throw FlowCutException.badInput(
                    file.toString(), "no such mask image; expected a file, or a rectangle X,Y,WIDTH,HEIGHT");
        }
        RgbImage image = new PictureDecoder()
                .decode(file.toString(), FolderFrames.read(storage, file), PictureReading.AS_STORED, Integer.MAX_VALUE);
        byte[] rgb = image.pixels();
        IntUnaryOperator level =
                i -> Math.max(rgb[3 * i] & 0xff, Math.max(rgb[3 * i + 1] & 0xff, rgb[3 * i + 2] & 0xff));
        int brightest = IntStream.range(0, rgb.length / 3).map(level).max().orElseThrow();
        if (brightest == 0) {
            throw FlowCutException.badInput(file.toString(), "the mask is empty: all of it is black");
        }
        Box all = new Box(0, 0, image.width(), image.height());
        return StoredJson.write(
                storage.artifacts(),
                Rle.encode(BinaryMask.where(all.width(), all.height(), all, i -> 2 * level.applyAsInt(i) > brightest)));
    }
}
