package io.flowcut.worker.review;

import static io.flowcut.worker.review.Reviewed.FIRST;
import static io.flowcut.worker.review.Reviewed.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class EditCostTest {
    private static final FileTime OLD = FileTime.fromMillis(0);

    @TempDir
    Path out;

    /** Makes an edit of the first video, and returns the frames whose PNGs were written. No other PNG may be touched. */
    private List<Integer> written(Reviewed review, Edit.Action action, Integer... tracks) throws Exception {
        for (Path image : images().keySet()) {
            Files.setLastModifiedTime(image, OLD);
        }
        review.edit(action, FIRST, tracks);
        review.awaitLabels();
        List<Path> touched = images().keySet().stream()
                .filter(image -> image.toFile().lastModified() > 0)
                .toList();
        assertThat(touched).noneMatch(image -> image.getParent().endsWith(SECOND));
        return touched.stream()
                .map(image -> Integer.parseInt(image.getFileName().toString().replace(".png", "")))
                .sorted()
                .toList();
    }

    private Map<Path, String> images() throws IOException {
        Map<Path, String> images = new HashMap<>();
        try (Stream<Path> files = Files.walk(out.resolve("masks"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                images.put(file, Arrays.toString(Files.readAllBytes(file)));
            }
        }
        return images;
    }

    @Test
    void anEditWritesOnlyThePngsWhosePixelsChange() throws Exception {
        Reviewed.generate(out, "96x64");
        Map<Path, String> before = images();
        try (Reviewed review = new Reviewed(out.toString())) {
            assertThat(written(review, new Edit.Name("zebra"), 1)).isEmpty();
            assertThat(written(review, new Edit.Split(4), 1)).containsExactly(4, 5);
            assertThat(written(review, new Edit.Join(), 1, 3)).containsExactly(4, 5);
            assertThat(images()).isEqualTo(before);

            assertThat(written(review, new Edit.Cut(1, 2), 2)).containsExactly(1);
            assertThat(written(review, new Edit.Delete(), 2)).containsExactly(0, 2, 3, 4, 5);
            Map<Path, String> edited = images();

            Files.delete(out.resolve("masks").resolve(FIRST).resolve("00003.png"));
            assertThat(written(review, new Edit.Name("horse"), 1))
                    .as("after a PNG was lost")
                    .hasSize(6);
            assertThat(images()).isEqualTo(edited);
        }
    }
}
