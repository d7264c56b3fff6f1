package io.flowcut.activities.formats.export;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.evaluation.TrackEvaluation;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.LabelTiff;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.testing.TestData;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Label images of 16 bits as datasets and as exports. */
class LabelImagesTest {
    private static final Path CELLS = TestData.golden("tiff/cells");

    @TempDir
    Path folder;

    private static List<LabelledTrack> tracks(Path path) {
        LabelledDataset dataset = DatasetFinder.open(path);
        return dataset.tracks(dataset.videos().get(0));
    }

    @Test
    void aFolderOfStacksIsAVideoForEachAndFramesBesideThemAreNone() throws IOException {
        Path labels = TestData.golden("tiff/plain_labels.tif");
        for (String name : List.of("a", "b")) {
            Files.copy(labels, folder.resolve(name + ".tif"));
        }
        assertThat(DatasetFinder.open(folder).videos())
                .extracting(video -> video.name() + " " + video.frames())
                .containsExactly("a 5", "b 5");
        assertThat(DatasetFinder.groundTruth(folder, /* preferMasks= */ true)).containsOnlyKeys("a", "b");
        for (String name : List.of("a", "b")) {
            Files.move(folder.resolve(name + ".tif"), folder.resolve(name + "_labels.tif"));
            Files.copy(TestData.golden("tiff/plain.tif"), folder.resolve(name + ".tif"));
        }
        assertThat(tracks(folder)).isEqualTo(tracks(labels));
    }

    @Test
    void theChallengesLayoutKeepsItsLabelsAndParentsThroughYouTubeVis() {
        Exports.write(ExportFormat.ytvis, DatasetFinder.open(CELLS), folder.resolve("cells.json"));
        Exports.write(ExportFormat.ctc, DatasetFinder.open(folder.resolve("cells.json")), folder.resolve("results"));

        assertThat(folder.resolve("results/01_RES/res_track.txt")).hasContent("7 0 1 0\n300 2 4 7\n301 2 4 7\n");
        assertThat(tracks(folder.resolve("results"))).isEqualTo(tracks(CELLS.resolve("01_GT/TRA")));
    }

    @Test
    void aTrackWithAGapGoesOnAsItsOwnChildAndHandsItsChildrenOn() throws IOException {
        TestData.copy(CELLS.resolve("01_GT/TRA"), folder.resolve("gap"));
        Files.move(
                folder.resolve("gap/man_track001.tif"),
                folder.resolve("gap/man_track002.tif"),
                StandardCopyOption.REPLACE_EXISTING);
        try (OutputStream out = Files.newOutputStream(folder.resolve("gap/man_track001.tif"))) {
            LabelTiff.write(List.of(LabelMap.deep(24, 20, i -> 0)), out);
        }

        Exports.write(ExportFormat.ctc, DatasetFinder.open(folder.resolve("gap")), folder.resolve("results"));

        assertThat(folder.resolve("results/gap_RES/res_track.txt"))
                .hasContent("7 0 0 0\n300 3 4 302\n301 3 4 302\n302 2 2 7\n");
        assertThat(tracks(folder.resolve("results")))
                .extracting(track -> track.masks().size())
                .containsExactly(1, 2, 2, 1);
    }

    @Test
    void aThousandObjectsPassThroughPngAndAStackAndAreScored() {
        for (int t = 0; t < 2; t++) {
            int shift = t;
            LabelMap map = LabelMap.deep(100, 21, i -> i < 2000 ? 1 + (i / 2 + shift) % 1000 : 0);
            OutputFolder.of(folder).write("crowd/0000" + t + ".png", PalettePng.encode(map));
        }
        LabelledDataset crowd = DatasetFinder.open(folder.resolve("crowd"));
        Exports.write(ExportFormat.tiff, crowd, folder.resolve("crowd.tif"));
        Exports.write(ExportFormat.davis, crowd, folder.resolve("davis"));

        assertThat(tracks(folder.resolve("crowd.tif"))).hasSize(1000).isEqualTo(tracks(folder.resolve("crowd")));
        TrackEvaluation.Result scores = TrackEvaluation.of(folder.resolve("crowd.tif"), folder.resolve("davis/crowd"));
        assertThat(scores.objects()).hasSize(1000).allMatch(object -> object.meanJ() == 1);
    }

    @Test
    void theChallengesFramesAreThoseOfAStack() {
        assertThat(TrackEvaluation.of(CELLS.resolve("01_GT/TRA"), TestData.golden("tiff/plain_labels.tif"))
                        .meanJ())
                .isEqualTo(1);
    }
}
