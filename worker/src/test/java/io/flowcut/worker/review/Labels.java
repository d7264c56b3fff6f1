package io.flowcut.worker.review;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.objects.Rle;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The masks in a YouTube-VIS file of FlowCut, one by one. */
final class Labels {
    private Labels() {}

    record Mask(String video, int frame, int track, String name, boolean checked, Rle pixels) {
        /** What all formats can tell of it. */
        List<Object> content() {
            return List.of(video, frame, name, pixels);
        }

        boolean isNear(int otherFrame, Rle other, double iou) {
            return frame == otherFrame && pixels.iou(other) >= iou;
        }
    }

    static JsonNode json(Path file) throws IOException {
        return Json.COMPACT.readTree(file.toFile());
    }

    static Map<Integer, String> names(JsonNode file) {
        Map<Integer, String> names = new HashMap<>();
        file.get("categories")
                .forEach(one -> names.put(one.get("id").asInt(), one.get("name").asText()));
        return names;
    }

    static Rle rle(JsonNode mask) {
        return Json.COMPACT.convertValue(mask, Rle.class);
    }

    /** The masks of one track, by frame. */
    static Map<Integer, Rle> masks(Path path, String video, int track) throws IOException {
        return read(path).stream()
                .filter(mask -> mask.video().equals(video) && mask.track() == track)
                .collect(Collectors.toMap(Mask::frame, Mask::pixels));
    }

    /** Those of segments have the frame numbers of their videos. */
    static List<Mask> read(Path path) throws IOException {
        JsonNode file = json(path);
        Map<Integer, String> names = names(file);
        List<Mask> masks = new ArrayList<>();
        for (JsonNode track : file.get("annotations")) {
            JsonNode video = file.get("videos").get(track.get("video_id").asInt() - 1);
            for (int i = 0; i < track.get("segmentations").size(); i++) {
                if (!track.get("segmentations").get(i).isNull()) {
                    masks.add(new Mask(
                            video.at("/file_names/0").asText().split("/")[0],
                            video.path("frames").path(i).asInt(i),
                            track.get("track_id").asInt(),
                            names.get(track.get("category_id").asInt()),
                            track.path("checked").asBoolean(),
                            rle(track.get("segmentations").get(i))));
                }
            }
        }
        return masks;
    }
}
