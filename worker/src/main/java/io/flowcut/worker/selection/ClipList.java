package io.flowcut.worker.selection;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.CsvWriter;
import io.flowcut.activities.select.ClipChoice;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Writes clips.csv, which is a list of videos as {@code flowcut label} reads it. A row also has the region and the other settings of its recording, and all
 * its paths are absolute, so the list means the same from anywhere.
 */
final class ClipList {
    private final Storage storage;
    private final Location folder;
    private final Map<ArtifactRef, String> masks = new HashMap<>();
    private final Map<VideoSource, Map<String, String>> settings = new HashMap<>();

    ClipList(Storage storage, Location folder) {
        this.storage = storage;
        this.folder = folder;
    }

    /**
     * @param recordings in the order of the choice
     * @param untimed the recordings without timestamps, whose clips are given in frames
     */
    void write(ClipChoice choice, List<VideoSource> recordings, Set<VideoSource> untimed, OutputStream out)
            throws IOException {
        Set<String> columns = new LinkedHashSet<>(List.of("path", "start", "end", "reason"));
        List<Map<String, String>> rows = new ArrayList<>();
        for (ClipChoice.Clip clip : choice.clips()) {
            VideoSource video = recordings.get(clip.recording());
            Map<String, String> row = new LinkedHashMap<>(settings.computeIfAbsent(video, this::settingsOf));
            row.put("path", path(Location.of(video.uri())));
            boolean inFrames = untimed.contains(video);
            row.put("start", inFrames ? clip.frames().first() + "f" : String.format(Locale.ROOT, "%.3f", clip.start()));
            row.put("end", inFrames ? clip.frames().end() + "f" : String.format(Locale.ROOT, "%.3f", clip.end()));
            row.put("reason", clip.reason().text());
            columns.addAll(row.keySet());
            rows.add(row);
        }
        try (CsvWriter csv = new CsvWriter(out)) {
            csv.write(List.copyOf(columns));
            for (Map<String, String> row : rows) {
                csv.write(columns.stream()
                        .map(column -> row.getOrDefault(column, ""))
                        .toList());
            }
        }
    }

    /** An apostrophe would change a path, so a local path in which a spreadsheet could find a formula becomes a URI with escapes. */
    private static String path(Location video) {
        String plain = video.toString();
        return video.path().isEmpty() || CsvWriter.asText(plain).equals(plain)
                ? plain
                : video.uri().replace(";", "%3B");
    }

    /** The cells for the split, the group, and the settings that differ from the defaults. */
    private Map<String, String> settingsOf(VideoSource video) {
        Map<String, String> cells = new LinkedHashMap<>();
        JsonNode usual = Json.COMPACT.valueToTree(FootageConfig.DEFAULT);
        Json.COMPACT.<JsonNode>valueToTree(video.settings()).forEachEntry((name, value) -> {
            if (!value.equals(usual.get(name))) {
                cells.put(name, value.asText());
            }
        });
        Json.COMPACT
                .<JsonNode>valueToTree(video.membership())
                .forEachEntry((name, value) -> cells.put(name, value.asText()));
        for (String name : List.of("region", "ignore")) {
            cells.computeIfPresent(
                    name,
                    (any, shapes) -> FootageConfig.shapes(shapes).stream()
                            .map(shape -> FootageConfig.isRectangle(shape) ? shape : mask(video, shape))
                            .collect(Collectors.joining(";")));
        }
        video.frameList()
                .ifPresent(list ->
                        cells.put("frames", Json.text(StoredJson.read(storage.artifacts(), list, String[].class))));
        return cells;
    }

    /** The region of an arena has no image, and a list may name an image by a relative path. These get a file in the output folder. */
    private String mask(VideoSource video, String name) {
        if (Location.of(name).path().map(Path::isAbsolute).orElse(true)) {
            return name;
        }
        return masks.computeIfAbsent(
                Objects.requireNonNull(video.choice().orElseThrow().masks().get(name)), stored -> {
                    Rle mask = StoredJson.read(storage.artifacts(), stored, Rle.class);
                    byte[] inside = mask.decode().pixels();
                    byte[] rgb = new byte[3 * inside.length];
                    for (int i = 0; i < rgb.length; i++) {
                        rgb[i] = (byte) (255 * inside[i / 3]);
                    }
                    Location file = folder.resolve(OutputNames.REGIONS)
                            .resolve(stored.sha256().substring(0, 16) + ".png");
                    storage.files()
                            .write(
                                    file,
                                    out -> out.write(ImageEncoder.png(new RgbImage(mask.width(), mask.height(), rgb))));
                    return file.toString();
                });
    }
}
