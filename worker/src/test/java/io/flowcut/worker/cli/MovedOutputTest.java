package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.video.probe.MovedVideos;
import io.flowcut.worker.config.FlowCutConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An output was moved with its video, and another video of the same name lies at the old path. */
class MovedOutputTest extends CommandTest {
    private static final String VIDEO = "labels/frames/seed5-00000";

    private void generate(String frames) {
        succeed(
                "generate",
                "--clips",
                "1",
                "--seed",
                "5",
                "--frames",
                frames,
                "--size",
                "64x64",
                "--out",
                path("old/labels"));
    }

    @Test
    void everyCommandTakesTheVideoThatWasLabelled() throws IOException {
        generate("3");
        succeed("dataset", "assemble", path("old/labels"), "--out", path("old/dataset"));
        Files.move(folder.resolve("old"), folder.resolve("new"));
        generate("4");

        succeed("export", path("new/labels"), "--format", "yolo", "--out", path("yolo"));
        succeed("dataset", "assemble", path("new/labels"), "--out", path("next"));
        assertThat(json("next/videos.jsonl").get("uri").asText()).contains(path("new/" + VIDEO));
        assertThat(out + "" + err).doesNotContain("not the video");
        try (Storage storage = new Storage(FlowCutConfig.DEFAULT.storage().options(path("store")));
                AssembledDataset dataset = AssembledDataset.open(path("new/dataset"), storage)) {
            assertThat(dataset.videos().get("seed5-00000").uri()).contains(path("new/" + VIDEO));
        }

        // Without the right video, the other one is not taken in silence.
        Files.move(folder.resolve("new/" + VIDEO), folder.resolve("elsewhere"));
        succeed("dataset", "assemble", path("new/labels"), "--out", path("next"));
        assertThat(out + "" + err).contains(path("old/" + VIDEO) + ": not the video that was labelled");
        Files.move(folder.resolve("elsewhere"), folder.resolve("new/" + VIDEO));

        Files.writeString(folder.resolve("task.xml"), """
            <annotations><meta><task><name>seed5-00000</name><size>3</size></task></meta>
            <track label="object"><box frame="0" xtl="1" ytl="1" xbr="9" ybr="9"/></track></annotations>""");
        succeed("import", path("task.xml"), "--into", path("new/labels"));
        assertThat(json("new/labels/run.json").at("/videos/0/uri").asText()).contains(path("new/" + VIDEO));
    }

    @ParameterizedTest
    @CsvSource({"31aa8f7f, clip.mp4", "efefd03e, cells.tif"})
    void theContentOfAFileDecidesAmongAllPlaces(String release, String name) throws IOException {
        Path right = TestData.unpackRelease(release, folder.resolve("new")).resolve(name);
        String digest = json("new/labels/run.json").at("/videos/0/digest").asText();
        byte[] other = Files.readAllBytes(right);
        other[other.length / 2] ^= 1;
        Path old = Files.write(Files.createDirectory(folder.resolve("old")).resolve(name), other);
        Files.writeString(folder.resolve("new/labels").resolve(name), "no video");
        MovedVideos places = new MovedVideos(Location.of(folder.resolve("new/labels")), Optional.empty());
        String recorded = Location.of(old).uri();

        assertThat(places.find(recorded, digest)).isEqualTo(Location.of(right).uri());

        Files.delete(old);
        Files.move(right, old);
        assertThat(places.find(recorded, digest)).isEqualTo(recorded);
        assertThat(places.findsAnother(recorded, digest, "")).isFalse();
    }
}
