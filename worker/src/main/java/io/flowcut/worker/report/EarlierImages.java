package io.flowcut.worker.report;

import com.fasterxml.jackson.databind.DeserializationFeature;
import io.flowcut.activities.base.storage.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The images in the earlier report of the same run. Corrections change masks alone, and decoding the videos again would take longest. */
final class EarlierImages {
    private static final Logger log = LoggerFactory.getLogger(EarlierImages.class);
    private static final String DATA = "<script type=\"application/json\" id=\"data\">";

    private final Map<String, List<Frame>> videos = new HashMap<>();

    private record Data(Summary summary, List<Video> videos) {}

    private record Summary(String startedAt, OutputSummary.Digests digests) {}

    private record Video(String id, List<Frame> frames) {}

    private record Frame(int index, String image) {}

    EarlierImages(Path page, OutputSummary run) {
        if (!Files.isRegularFile(page)) {
            return;
        }
        try (BufferedReader in = Files.newBufferedReader(page)) {
            for (int matched = 0; matched < DATA.length(); ) {
                int next = in.read();
                if (next < 0) {
                    return;
                }
                matched = next == DATA.charAt(matched) ? matched + 1 : next == '<' ? 1 : 0;
            }
            Data data = Json.complete(Data.class)
                    .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .readValue(in);
            if (data.summary().startedAt().equals(run.startedAt())
                    && data.summary().digests().inputs().equals(run.digests().inputs())) {
                data.videos().forEach(video -> videos.put(video.id(), video.frames()));
            }
        } catch (IOException e) {
            log.debug("the images of {} are made again: {}", page, e.toString());
        }
    }

    /** Data URIs by frame. */
    Map<Integer, String> of(String video) {
        Map<Integer, String> images = new HashMap<>();
        videos.getOrDefault(video, List.of()).forEach(frame -> images.put(frame.index(), frame.image()));
        return images;
    }
}
