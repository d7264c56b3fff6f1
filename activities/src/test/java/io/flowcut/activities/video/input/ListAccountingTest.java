package io.flowcut.activities.video.input;

import static io.flowcut.activities.video.VideoFileTest.badInput;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MakersPython;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random tables, which pandas writes in every format of lists. */
@Tag("slow")
class ListAccountingTest {
    private static final int TABLES = 60;

    @TempDir
    Path folder;

    @SafeVarargs
    private static <T> T any(Random random, T... values) {
        return values[random.nextInt(values.length)];
    }

    private record Row(String no, String video_id, String path, String file_name, String start, List<Integer> region) {
        static Row random(Random random, int number) {
            return new Row(
                    "#" + number,
                    any(random, "m", "m", "m-2", "m 2", "n"),
                    any(random, "a.mp4", "b c.mp4", "gone.mp4", "mouse 2", "../out.mp4", null),
                    "preview.mp4",
                    any(random, null, null, "1:30", "1:3O"),
                    any(random, null, null, List.of(0, 0, 8, 4), List.of(1, 2, 3)));
        }

        boolean faulty() {
            return path == null
                    || (path.startsWith("..") && start == null)
                    || "1:3O".equals(start)
                    || (region != null && region.size() != 4);
        }

        String asked() {
            return Objects.toString(path).replace("../", "") + " from " + Objects.toString(start, "") + " in "
                    + (region == null ? "" : "0,0,8,4");
        }
    }

    @Test
    void everyRowEndsAsItsOwnVideoAsADuplicateOrAsAFault() throws Exception {
        for (String file : List.of("a.mp4", "b c.mp4", "preview.mp4")) {
            Files.createFile(folder.resolve(file));
        }
        Files.createDirectory(folder.resolve("mouse"));
        List<List<Row>> tables = new ArrayList<>();
        Random random = new Random(1);
        for (int i = 0; i < TABLES; i++) {
            List<Row> rows = new ArrayList<>(List.of(new Row("#0", "sound", "gone.mp4", "preview.mp4", null, null)));
            IntStream.range(1, random.nextInt(40)).forEach(number -> rows.add(Row.random(random, number)));
            Collections.shuffle(rows, random);
            tables.add(rows);
            Files.write(folder.resolve(i + ".json"), Json.READABLE.writeValueAsBytes(rows));
        }
        MakersPython.run(MakersPython.READERS, "/collections/lists.py", folder);
        for (int i = 0; i < TABLES; i++) {
            for (String format : List.of("json", "jsonl", "csv", "tsv", "txt", "parquet")) {
                check(tables.get(i), i + "." + format);
            }
        }
    }

    @Test
    void durationsOfADataFrameAreSecondsInAnyUnit() throws Exception {
        MakersPython.run(MakersPython.READERS, "/collections/durations.py", folder);
        for (String unit : List.of("s", "ms", "us", "ns")) {
            InputResolver resolver = new InputResolver(new LocalStorage(new MemoryStore()), FootageConfig.DEFAULT);
            List<VideoSource> videos = resolver.resolve(
                    List.of(folder.resolve(unit + ".parquet").toString()), new KnownVideos(), done -> {});

            assertThat(videos)
                    .as(unit)
                    .map(video ->
                            video.settings().start() + "-" + video.settings().end())
                    .containsExactly("2-90", "3-");
        }
    }

    @Test
    void aRangeThatParquetHoldsAsAListIsRefused() throws Exception {
        MakersPython.run(MakersPython.READERS, "/collections/durations.py", folder);
        InputResolver resolver = new InputResolver(new LocalStorage(new MemoryStore()), FootageConfig.DEFAULT);
        List<String> list = List.of(folder.resolve("segment.parquet").toString());

        badInput(() -> resolver.resolve(list, new KnownVideos(), done -> {}), "row 1", "under \"segment\"");
    }

    private void check(List<Row> rows, String list) {
        InputResolver resolver = new InputResolver(new LocalStorage(new MemoryStore()), FootageConfig.DEFAULT);
        List<VideoSource> videos =
                resolver.resolve(List.of(folder.resolve(list).toString()), new KnownVideos(), done -> {});
        Set<String> seen = new HashSet<>();
        List<Row> labelled = rows.stream()
                .filter(row -> !row.faulty() && seen.add(row.video_id() + "/" + row.asked()))
                .toList();
        int faulty = (int) rows.stream().filter(Row::faulty).count();

        assertThat(videos)
                .as(list)
                .map(video -> Location.of(video.uri()).name() + " from "
                        + video.settings().start() + " in " + video.settings().region())
                .isEqualTo(labelled.stream().map(Row::asked).toList());
        assertThat(resolver.unused().faulty())
                .as(list)
                .hasSize(faulty)
                .allMatch(row -> row.choice().orElseThrow().fault().contains(list));
        assertThat(resolver.unused().duplicates()).as(list).isEqualTo(rows.size() - labelled.size() - faulty);
        List<String> ids = videos.stream().map(VideoSource::videoId).toList();
        List<String> given = labelled.stream().map(Row::video_id).toList();
        assertThat(ids).doesNotHaveDuplicates();
        assertThat(given).filteredOn(id -> !id.contains(" ")).allMatch(id -> ids.indexOf(id) == given.indexOf(id));
    }
}
