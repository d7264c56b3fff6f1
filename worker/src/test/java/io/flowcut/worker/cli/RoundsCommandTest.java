package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Further rounds with the default model. */
@Tag("slow")
@Tag("extended")
class RoundsCommandTest extends CommandTest {
    private static final String[] RANGE = {"--start", "2f", "--end", "14f", "--fps", "12"};
    private static final String[] TRAINING = {
        "--set=training.steps=40", "--set=training.batch=2", "--set=network.height=96", "--set=network.width=160"
    };

    private void succeedWith(String[] more, String... arguments) {
        succeed(Stream.concat(Stream.of(arguments), Stream.of(more)).toArray(String[]::new));
    }

    private record Mask(String video, int frame, String counts) {}

    /** The masks of a file of tracks or of segments. */
    private Set<Mask> masks(String file) throws IOException {
        JsonNode labels = json(file);
        Set<Mask> masks = new HashSet<>();
        for (JsonNode track : labels.get("annotations")) {
            JsonNode video = labels.get("videos").get(track.get("video_id").asInt() - 1);
            String name = video.at("/file_names/0").asText().replaceAll("/.*", "");
            for (int i = 0; i < track.get("segmentations").size(); i++) {
                JsonNode mask = track.get("segmentations").get(i);
                if (!mask.isNull()) {
                    masks.add(new Mask(
                            name,
                            video.path("frames").path(i).asInt(i),
                            mask.get("counts").asText()));
                }
            }
        }
        return masks;
    }

    @Test
    void theSecondRoundLearnsWhatPredictFindsInTheRangeThatWasLabelled() throws IOException {
        succeed(
                "generate",
                "--clips",
                "2",
                "--frames",
                "16",
                "--size",
                "160x96",
                "--objects",
                "1",
                "--out",
                path("clips"));
        String clips = path("clips/frames");
        succeedWith(RANGE, "label", clips, "--out", path("labels"));
        succeed("dataset", "assemble", path("labels"), "--out", path("dataset"));
        succeedWith(TRAINING, "train", "--data", path("dataset"), "--out", path("training"));
        succeedWith(RANGE, "predict", clips, "--model", path("training/model"), "--out", path("predicted"));

        succeedWith(
                TRAINING,
                "train",
                "--data",
                path("dataset"),
                "--out",
                path("training"),
                "--rounds=2",
                "--replace",
                "--set=rounds.minConfidence=0");

        String trained = json("dataset/train.json").at("/videos/0/source_video").asText();
        assertThat(masks("training/rounds/2/train.json"))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(masks("predicted/annotations.json").stream()
                        .filter(mask -> mask.video().equals(trained))
                        .toList());
    }
}
