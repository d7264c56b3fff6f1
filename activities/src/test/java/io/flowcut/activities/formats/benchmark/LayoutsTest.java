package io.flowcut.activities.formats.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small trees in the exact structure in which each benchmark is distributed. */
class LayoutsTest {
    @TempDir
    Path root;

    private void labels(String name, int width, int... labels) throws IOException {
        byte[] bytes = new byte[labels.length];
        for (int i = 0; i < labels.length; i++) {
            bytes[i] = (byte) labels[i];
        }
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, PalettePng.encode(new LabelMap(width, labels.length / width, bytes)));
    }

    private void image(String name, int width, int height, String format) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        ImageIO.write(new BufferedImage(width, height, BufferedImage.TYPE_INT_RGB), format, file.toFile());
    }

    private void text(String name, String content) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    private LabelledDataset open(String... set) {
        return DatasetFinder.open(root, Stream.of(set).findFirst());
    }

    private static List<LabelledTrack> tracks(LabelledDataset dataset, int video) {
        List<LabelledTrack> tracks = new ArrayList<>();
        dataset.tracks(dataset.videos().get(video), tracks::add);
        return tracks;
    }

    private void davisImages() throws IOException {
        for (int frame = 0; frame < 3; frame++) {
            image("JPEGImages/480p/bear/0000" + frame + ".jpg", 4, 2, "jpg");
        }
        text("ImageSets/2017/val.txt", "bear\n");
        text("ImageSets/2017/train.txt", "boat\n");
    }

    @Test
    void davisUnsupervised() throws IOException {
        davisImages();
        for (int frame = 0; frame < 3; frame++) {
            labels("Annotations_unsupervised/480p/bear/0000" + frame + ".png", 4, 0, 1, 1, 2, 0, 0, 255, 2);
        }
        LabelledDataset dataset = open();
        assertThat(dataset.videos()).containsExactly(new LabelledVideo(0, "bear", 4, 2, 3));
        assertThat(tracks(dataset, 0))
                .hasSize(2)
                .allSatisfy(track -> assertThat(track.masks()).hasSize(3));
        assertThat(dataset.frameNames(dataset.videos().get(0))).first().isEqualTo("bear/00000.jpg");
        assertThat(dataset.image(dataset.videos().get(0), 2)).isPresent();
        assertThatThrownBy(() -> open("train"))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining("boat")
                .hasMessageContaining("no such folder");
        assertThatThrownBy(() -> open("nothing")).hasMessageContaining("nothing.txt");
    }

    @Test
    void davisSemiSupervisedWithTruthOfTheFirstFrameAlone() throws IOException {
        davisImages();
        labels("Annotations/480p/bear/00000.png", 4, 0, 1, 1, 2, 0, 0, 0, 2);
        LabelledDataset dataset = open();
        assertThat(dataset.videos().get(0).frames()).isEqualTo(3);
        assertThat(tracks(dataset, 0))
                .hasSize(2)
                .allSatisfy(track -> assertThat(track.masks()).hasSize(1));
        labels("Annotations/480p/bear/00009.png", 4, 0, 1, 1, 2, 0, 0, 0, 2);
        assertThatThrownBy(() -> tracks(dataset, 0))
                .hasMessageContaining("00009.png")
                .hasMessageContaining("no image");
    }

    @Test
    void foldersOfMasksAndASingleOne() throws IOException {
        labels("a/0.png", 2, 1, 0);
        labels("a/1.png", 2, 0, 3);
        labels("b/0.png", 2, 0, 0);
        assertThat(open().videos()).hasSize(2);
        assertThat(tracks(open(), 0)).extracting(LabelledTrack::id).containsExactly(1L, 3L);
        root = root.resolve("a");
        assertThat(open().videos())
                .singleElement()
                .satisfies(video -> assertThat(video.name()).isEqualTo("a"));
        assertThat(tracks(open(), 0)).hasSize(2);
        labels("2.png", 1, 1);
        assertThatThrownBy(() -> tracks(open(), 0))
                .hasMessageContaining("2.png")
                .hasMessageContaining("1x1 among");
    }

    private static final String VIS = """
        {"info": {}, "licenses": [],
         "videos": [{"id": 1, "width": 4, "height": 2, "length": 2, "license": 1, "coco_url": "",
           "flickr_url": "", "date_captured": "", "file_names": ["0043f083b5/00000.jpg", "0043f083b5/00005.jpg"]}],
         "categories": [{"id": 1, "supercategory": "object", "name": "airplane"}],
         "annotations": [{"id": 1, "video_id": 1, "category_id": 1, "iscrowd": 1, "height": 2, "width": 4,
           "length": 1, "areas": [3, null], "bboxes": [[0, 0, 2, 2], null],
           "segmentations": [{"counts": [0, 3, 5], "size": [2, 4]}, null]}]}
        """;

    @Test
    void youTubeVis2019() throws IOException {
        text("train.json", VIS);
        text("valid.json", VIS.replaceAll("(?s)\"annotations\": .*", "\"annotations\": null}"));
        image("train/JPEGImages/0043f083b5/00000.jpg", 4, 2, "jpg");
        LabelledDataset dataset = open();
        assertThat(dataset.categories()).extracting(VisFile.Category::name).containsExactly("airplane");
        assertThat(tracks(dataset, 0)).singleElement().matches(LabelledTrack::crowd);
        assertThat(dataset.videos().get(0).name()).isEqualTo("0043f083b5");
        assertThat(dataset.image(dataset.videos().get(0), 0)).isPresent();
        assertThat(dataset.image(dataset.videos().get(0), 1)).isEmpty();
        assertThat(tracks(open("valid"), 0)).isEmpty();
    }

    @Test
    void youTubeVis2021() throws IOException {
        text("train/instances.json", VIS);
        image("train/JPEGImages/0043f083b5/00000.jpg", 4, 2, "jpg");
        LabelledDataset dataset = open();
        assertThat(dataset.image(dataset.videos().get(0), 0)).isPresent();
    }

    @Test
    void imagesNeverComeFromOutsideTheDataset() throws IOException {
        text("train.json", VIS.replace("0043f083b5/00000.jpg", "../../secret.jpg"));
        image("secret.jpg", 4, 2, "jpg");
        image("train/JPEGImages/0043f083b5/00005.jpg", 4, 2, "jpg");
        LabelledDataset dataset = open();
        assertThat(dataset.image(dataset.videos().get(0), 0)).isEmpty();
        assertThat(dataset.image(dataset.videos().get(0), 1)).isPresent();
    }

    @Test
    void outputOfFlowCut() throws IOException {
        text("annotations.json", VIS);
        labels("masks/0043f083b5/00000.png", 2, 0, 1);
        assertThat(DatasetFinder.isLabels(root)).isTrue();
        assertThat(open().videos()).hasSize(1);
    }

    @Test
    void whatIsNoDatasetIsRefused() throws IOException {
        assertThatThrownBy(this::open).hasMessageContaining("no dataset; looked for");
        text("a/readme.txt", "no masks");
        assertThatThrownBy(this::open).hasMessageContaining("no PNG in it");
        root = root.resolve("missing");
        assertThatThrownBy(this::open).hasMessageContaining("no such file or folder");
    }

    @Test
    void videosOfYouTubeVisInOneFolderHaveNamesOfTheirOwn() throws IOException {
        StringBuilder videos = new StringBuilder();
        for (String video : List.of("1 a", "2 a", "3 a-2")) {
            String[] parts = video.split(" ");
            videos.append(videos.isEmpty() ? "" : ",")
                    .append("{\"id\": " + parts[0] + ", \"width\": 4, \"height\": 2, \"length\": 1, \"file_names\": [\""
                            + parts[1] + "/0.jpg\"]}");
        }
        text("vis.json", "{\"videos\": [" + videos + "], \"annotations\": []}");
        assertThat(DatasetFinder.open(root.resolve("vis.json")).videos())
                .extracting(LabelledVideo::name)
                .containsExactly("a", "a-2", "a-2-3");
    }

    @Test
    void aNameThatNoFileCanHaveIsThatOfNoImage() throws IOException {
        text("train.json", VIS.replace("0043f083b5/00000.jpg", "0043f083b5/\\u0000.jpg"));
        image("train/JPEGImages/0043f083b5/00005.jpg", 4, 2, "jpg");
        LabelledDataset dataset = open();
        assertThat(dataset.image(dataset.videos().get(0), 0)).isEmpty();
    }

    @Test
    void masksAreFoundBesideImagesOfTheSameNameAndHiddenFiles() throws IOException {
        for (int frame = 0; frame < 30; frame++) {
            labels("a/" + frame + ".png", 2, 1, 0);
            image("a/" + frame + ".jpg", 2, 1, "jpg");
            text("a/._" + frame + ".png", "no image");
        }
        assertThat(open().videos())
                .singleElement()
                .satisfies(video -> assertThat(video.frames()).isEqualTo(30));
        assertThat(tracks(open(), 0))
                .singleElement()
                .satisfies(track -> assertThat(track.masks()).hasSize(30));
        // Frames are in the order in which a folder of images is labelled.
        assertThat(open().frameNames(open().videos().get(0))).containsSequence("a/9.png", "a/10.png", "a/11.png");
    }
}
