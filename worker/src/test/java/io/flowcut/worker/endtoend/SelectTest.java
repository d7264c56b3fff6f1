package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.output.KeptScans;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.output.Output;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code flowcut select} in its own process. */
@Tag("slow")
class SelectTest {
    @TempDir
    Path folder;

    /** Six seconds of a scene in which nothing moves. */
    private Path recording(String name, int scene) throws Exception {
        RgbImage image = scene == 0 ? TestImages.night(96, 64) : TestImages.moving(96, 64, scene, 3, 1);
        Path file = Files.createDirectories(folder.resolve("recordings")).resolve(name);
        TestVideo.h264("mp4", 96, 64).perSecond(5).showing(frame -> image).write(file, 30);
        // The store does not remember a file that has only just changed.
        return Files.setLastModifiedTime(file, FileTime.from(Instant.now().minusSeconds(60)));
    }

    private Path out() {
        return folder.resolve("chosen");
    }

    private static Outputs.Run run(Object... arguments) {
        return Outputs.run(Stream.of(arguments).map(Object::toString).toList());
    }

    private Outputs.Run select(Object... more) {
        return run(Stream.concat(
                        Stream.of("select", folder.resolve("recordings"), "--out", out(), "--json"), Stream.of(more))
                .toArray());
    }

    private static JsonNode succeed(Outputs.Run run) throws IOException {
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.json();
    }

    private List<String> rows() throws IOException {
        return Files.readAllLines(out().resolve("clips.csv")).stream().skip(1).toList();
    }

    /** When each key of the store was written. */
    private Map<Path, FileTime> keys() throws IOException {
        Map<Path, FileTime> times = new HashMap<>();
        for (Path key : FileTree.files(out().resolve(".flowcut/artifacts/keys"))) {
            times.put(key, Files.getLastModifiedTime(key));
        }
        return times;
    }

    @Test
    void furtherRunsScanOnlyWhatIsNewNameADamagedFileAndKeepAListThatWasEdited() throws Exception {
        Path monday = recording("monday.mp4", 1);
        JsonNode first = succeed(select("--clips=2", "--seconds=2"));
        assertThat(first.at("/counts/seconds").asDouble()).isBetween(5.9, 6.1);
        assertThat(out().resolve("clips.csv")).content().startsWith("path,start,end,reason\n");
        assertThat(rows()).hasSize(2).allMatch(row -> row.startsWith(monday + ","));
        assertThat(out().resolve("report.html")).content().contains("monday.mp4");
        assertThat(out().resolve("scan.parquet")).isNotEmptyFile();
        Map<Path, FileTime> stored = keys();

        assertThat(run("gc", out(), "--older-than=0").exitCode()).isZero();
        JsonNode larger = succeed(select("--clips=5", "--seconds=2"));
        assertThat(keys())
                .as("gc keeps the scans, and another budget needs no others")
                .isEqualTo(stored);
        assertThat(rows()).hasSize(3);
        assertThat(larger.get("warnings").toString()).contains("only long enough for 3 clips");

        Path tuesday = recording("tuesday.mp4", 0);
        Files.writeString(monday.resolveSibling("broken.mp4"), "no video");
        Outputs.Run further = select("--clips=2");
        assertThat(further.exitCode()).as(further.err()).isEqualTo(3);
        assertThat(further.out()).contains("skipped broken: ");
        assertThat(out().resolve("report.html")).content().contains("broken.mp4");
        assertThat(rows())
                .map(row -> row.split(",", -1)[0])
                .containsExactlyInAnyOrder(monday.toString(), tuesday.toString());
        assertThat(keys()).containsAllEntriesOf(stored).hasSize(2 * stored.size());

        Files.writeString(out().resolve("clips.csv"), "path\nmine.mp4\n");
        assertThat(select().err()).contains("clips.csv: already exists", "--replace");
        assertThat(rows()).containsExactly("mine.mp4");
        assertThat(select("--replace").exitCode()).isEqualTo(3);

        assertThat(run("gc", out(), "--older-than=0", "--forget", out()).exitCode())
                .isZero();
        assertThat(keys()).isEmpty();
    }

    @Test
    void aCopyOfTheListIsLabelledInItsRegionAndTheNextRoundAvoidsThatSceneAfterItsFileHasExpired() throws Exception {
        Path monday = recording("monday.mp4", 1);
        BufferedImage mask = new BufferedImage(96, 64, BufferedImage.TYPE_INT_RGB);
        mask.getGraphics().fillRect(16, 0, 80, 64);
        TestImages.write(mask, folder.resolve("lists/pen.png"));
        Path list = Files.writeString(folder.resolve("lists/all.csv"), "path,start,region\n" + monday + ",2,pen.png\n");
        succeed(run("select", list, "--out", out(), "--clips=1", "--seconds=1", "--json"));
        Path copy = Files.copy(out().resolve("clips.csv"), folder.resolve("copy.csv"));
        Path labels = folder.resolve("labels");

        succeed(Outputs.label(copy, labels));

        JsonNode footage =
                Json.COMPACT.readTree(labels.resolve("run.json").toFile()).at("/videos/0/footage");
        int start = (int) Math.round(5 * Double.parseDouble(rows().get(0).split(",", -1)[1]));
        assertThat(footage.at("/labelled/first").asInt()).isEqualTo(start).isGreaterThanOrEqualTo(10);
        assertThat(footage.at("/labelled/end").asInt()).isEqualTo(start + 5);
        assertThat(footage.at("/region/x").asInt()).isEqualTo(16);

        succeed(select("--unlike", labels, "--seconds=1"));
        assertThat(rows())
                .hasSize(5)
                .noneMatch(row -> row.contains(",%d.000,%d.000".formatted(start / 5, start / 5 + 1)));

        Files.delete(monday);
        recording("a-same.mp4", 2);
        Path other = recording("b-other.mp4", 0);
        JsonNode next = succeed(select("--unlike", labels, "--clips=1"));
        assertThat(next.get("warnings")).isEmpty();
        assertThat(rows().get(0)).startsWith(other + ",");

        attributeScansToAnotherNetwork();
        assertThat(succeed(select("--unlike", labels, "--clips=1"))
                        .get("warnings")
                        .toString())
                .contains("not compared with 1 labelled video");
    }

    private void attributeScansToAnotherNetwork() {
        try (Storage storage = new Storage(Output.store(StorageConfig.DEFAULT, out().toString()));
                KeptScans kept = new KeptScans(storage.artifacts())) {
            KeptScans.forEach(
                    storage.artifacts(),
                    scan -> kept.add(new KeptScans.Entry(
                            scan.uri(), scan.fingerprint(), scan.listing(), scan.parts(), "other")));
            kept.commit(Location.of(out()).uri());
        }
    }

    @Test
    void wrongRequestsAreRefusedInOneLineAndWriteNoList() throws Exception {
        Files.writeString(Files.createDirectories(folder.resolve("recordings")).resolve("broken.mp4"), "no video");

        assertThat(select("--clips=0").err()).contains("clips: 0 is not allowed");
        assertThat(select("--unlike", folder).err()).contains("no run.json there");
        Outputs.Run unreadable = select();

        assertThat(unreadable.exitCode()).isOne();
        assertThat(unreadable.err()).contains("broken.mp4");
        assertThat(out().toFile().list()).containsExactly(".flowcut");
    }
}
