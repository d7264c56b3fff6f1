package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.flowcut.activities.models.encoder.Encoder;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.models.encoder.TextEncoder;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.worker.service.StandardPipeline;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.video.ModelUse;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Naming the tracks of clips in which a red disc and a blue, striped square move. */
@Timeout(60)
@Tag("slow")
class ClassesCommandTest extends CommandTest {
    private static final int WIDTH = 160;
    private static final int HEIGHT = 112;

    /** A name that means something in YAML, XML, HTML, Markdown and paths. */
    private static final String ODD = "../<b>'r|d\" & co";

    private final List<String> embedded = new CopyOnWriteArrayList<>();

    /** In place of SigLIP: an object is its mean colour, and a phrase the colour that it ends with, or else grey. */
    private final class ColourEncoder implements TextEncoder {
        @Override
        public String identity() {
            return "colours";
        }

        @Override
        public ModelUse model() {
            return new ModelUse("colours", "0".repeat(64), "OnnxRuntime", "fp32", false);
        }

        @Override
        public List<Embedding> embedEach(List<List<ObjectCrop>> objects) {
            return objects.stream().map(views -> colour(views.get(0))).toList();
        }

        private Embedding colour(ObjectCrop crop) {
            embedded.add("a crop");
            float[] sum = new float[3];
            for (int i = 0; i < crop.image().pixels().length; i++) {
                sum[i % 3] += (crop.mask()[i / 3] & 0xff) * (crop.image().pixels()[i] & 0xff);
            }
            return Embedding.of(sum);
        }

        @Override
        public List<Embedding> embedPhrases(List<String> phrases) {
            embedded.addAll(phrases);
            Map<String, float[]> colours =
                    Map.of("red", new float[] {4, 1, 1}, "green", new float[] {1, 4, 1}, "blue", new float[] {1, 1, 4});
            return phrases.stream()
                    .map(phrase ->
                            Embedding.of(colours.getOrDefault(phrase.replaceFirst(".* ", ""), new float[] {1, 1, 1})))
                    .toList();
        }

        @Override
        public double logitScale() {
            return 10;
        }

        @Override
        public void close() {}
    }

    private void useColours() {
        pipeline = new StandardPipeline(Map.of()) {
            @Override
            protected Function<ClassesConfig, Encoder> encoders(ModelRuntime runtime) {
                return classes -> new ColourEncoder();
            }
        };
    }

    private static void disc(Graphics2D graphics, int x, int y) {
        graphics.setColor(new Color(220, 40, 40));
        graphics.fillOval(x, y, 38, 38);
        graphics.setColor(new Color(150, 20, 20));
        graphics.fillOval(x + 8, y + 8, 12, 12);
        graphics.fillOval(x + 20, y + 20, 9, 9);
    }

    private static void square(Graphics2D graphics, int x, int y) {
        for (int row = 0; row < 32; row += 8) {
            for (int column = 0; column < 32; column += 8) {
                graphics.setColor((row + column) % 16 == 0 ? new Color(30, 40, 230) : new Color(20, 20, 130));
                graphics.fillRect(x + column, y + row, 8, 8);
            }
        }
    }

    private void image(String name, int width, int height, Consumer<Graphics2D> objects) throws IOException {
        BufferedImage image = new BufferedImage(width, height, BufferedImage.TYPE_INT_RGB);
        Graphics2D graphics = image.createGraphics();
        Random random = new Random(1);
        for (int i = 0; i < width * height / 16; i++) {
            graphics.setColor(new Color(0x010101 * (100 + random.nextInt(60))));
            graphics.fillRect(4 * (i % (width / 4)), 4 * (i / (width / 4)), 4, 4);
        }
        objects.accept(graphics);
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        ImageIO.write(image, name.substring(name.length() - 3), file.toFile());
    }

    /** In "a" the disc is above the square, and in "b" below it. */
    private void clip(String name) throws IOException {
        int discY = name.equals("a") ? 6 : 68;
        for (int frame = 0; frame < 8; frame++) {
            int moved = 4 * frame;
            image("videos/" + name + "/" + frame + ".png", WIDTH, HEIGHT, graphics -> {
                disc(graphics, 10 + moved, discY);
                square(graphics, 118 - moved, 78 - discY);
            });
        }
    }

    private int label(String... more) {
        Stream<String> command =
                Stream.of("label", path("videos"), "--out", path("out"), "--set", "features.model=motion");
        return run(Stream.concat(command, Stream.of(more)).toArray(String[]::new));
    }

    private void labelled(String... more) {
        assertThat(label(more)).as(err.toString()).isZero();
    }

    private List<String> classes(String file) throws IOException {
        return json(file).get("categories").findValuesAsText("name");
    }

    /** The class of each track, by its video and its shape, which its place tells. */
    private Map<String, String> names() throws IOException {
        List<String> classes = classes("out/annotations.json");
        Map<String, String> names = new TreeMap<>();
        for (JsonNode track : json("out/annotations.json").get("annotations")) {
            String name = classes.get(track.get("category_id").asInt() - 1);
            assertThat(names.put(object(track), name))
                    .as("a second track of %s", object(track))
                    .isNull();
        }
        return names;
    }

    private static String object(JsonNode track) {
        return (track.get("video_id").asInt() == 1 ? "a" : "b")
                + (track.at("/bboxes/3/0").asInt() < 60 ? " disc" : " square");
    }

    /** Exports the tracks of "a", and gives the track of one object another label, as CVAT would. */
    private void rename(String object, String label) throws IOException {
        int track = json("out/annotations.json")
                .get("annotations")
                .valueStream()
                .filter(one -> object(one).equals(object))
                .findFirst()
                .orElseThrow()
                .get("track_id")
                .asInt();
        succeed("export", path("out"), "--format", "cvat", "--video", "a", "--out", path("a.zip"));
        try (var zip = FileSystems.newFileSystem(folder.resolve("a.zip"))) {
            Files.writeString(
                    folder.resolve("a.xml"),
                    Files.readString(zip.getPath("annotations.xml"))
                            .replaceFirst(
                                    "label=\"[^\"]*\"( source=\"auto\" group_id=\"" + track + "\")",
                                    "label=\"" + label + "\"$1"));
        }
    }

    @Test
    void tracksThatAreNoneOfTheClassesAreLeftOutAndAnotherListEmbedsOnlyItsPhrases() throws IOException {
        useColours();
        clip("a");

        labelled("--classes", "green, blue");
        assertThat(err.toString()).containsOnlyOnce("count as background");

        assertThat(names()).isEqualTo(Map.of("a square", "blue"));
        assertThat(classes("out/annotations.json")).containsExactly("green", "blue");
        assertThat(json("out/annotations.json").at("/annotations/0/class_score").asDouble())
                .isBetween(0.2, 1.0);
        assertThat(json("out/segments.json").get("annotations").findValuesAsText("category_id"))
                .isNotEmpty()
                .containsOnly("2");
        assertThat(ImageIO.read(folder.resolve("out/masks/a/3.png").toFile())
                        .getRaster()
                        .getSample(40, 25, 0))
                .isZero();
        assertThat(out.toString()).contains("named by colours: blue 1; 1 track without a class left out");
        assertThat(json("out/run.json").get("classes").toString())
                .isEqualTo("{\"namedBy\":\"colours\",\"tracks\":{\"green\":0,\"blue\":1},\"leftOut\":1}");

        embedded.clear();
        labelled("--replace", "--classes", "red", "--set", "classes.keepUnnamed=true");

        assertThat(names()).isEqualTo(Map.of("a disc", "red", "a square", "object"));
        assertThat(embedded).containsExactly("red");
    }

    @Test
    void aNameStaysTextInEveryOutputAndAPersonsNameWins() throws IOException {
        useColours();
        clip("a");
        Files.writeString(
                folder.resolve("classes.yaml"),
                "no:\n'" + ODD.replace("'", "''") + "': [round, dark red]\nbox: blue\n");
        labelled("--classes", path("classes.yaml"));
        assertThat(names()).isEqualTo(Map.of("a disc", ODD, "a square", "box"));

        for (String format : List.of("yolo", "davis", "rle", "examples")) {
            succeed("export", path("out"), "--format", format, "--out", path(format));
        }
        assertThat(err.toString().lines().filter(line -> line.contains("count as background")))
                .as("of label and yolo")
                .hasSize(2);
        succeed("dataset", "assemble", path("out"), "--out", path("set"), "--set", "assembly.minScore=0");
        assertThat(new YAMLMapper()
                        .readTree(folder.resolve("yolo/data.yaml").toFile())
                        .get("names"))
                .map(JsonNode::textValue)
                .containsExactly("no", ODD, "box");
        assertThat(Files.readAllLines(folder.resolve("yolo/labels/train/a_3.txt")))
                .map(line -> line.charAt(0))
                .containsExactlyInAnyOrder('1', '2');
        assertThat(json("davis/meta.json").findValuesAsText("category")).containsExactlyInAnyOrder(ODD, "box");
        assertThat(Files.readString(folder.resolve("rle"))).contains("\"category\":3,\"category_name\":\"box\"");
        assertThat(folder.resolve("examples").toFile().list())
                .containsExactlyInAnyOrder(".flowcut", "box", "%2E.%2F%3Cb%3E'r%7Cd%22 & co");
        assertThat(Files.readString(folder.resolve("out/report.html")))
                .doesNotContain(ODD)
                .contains("\"named\":{\"name\":\"box\"");
        assertThat(classes("set/train.json")).containsExactly("no", ODD, "box");
        assertThat(json("set/train.json").get("annotations").findValuesAsText("category_id"))
                .containsOnly("2", "3");
        assertThat(Files.readString(folder.resolve("set/README.md")))
                .contains("| 1 | no | 0 | 0 |", "| 2 | \\.\\.\\/\\<b\\>\\'r\\|d");

        rename("a square", "crate");
        succeed("import", path("a.xml"), "--into", path("out"));

        assertThat(names()).isEqualTo(Map.of("a disc", ODD, "a square", "crate"));
        assertThat(classes("out/annotations.json")).containsExactly("no", ODD, "box", "crate");
        // The model's name came back unchanged, so it is still the model's.
        assertThat(json("out/annotations.json").findValues("checked")).hasSize(1);

        labelled("--replace", "--classes", "red");
        assertThat(names()).isEqualTo(Map.of("a disc", "red", "a square", "crate"));
    }

    @Test
    void examplesNameTracksWhetherTheyAreImagesClustersOrTracksThatAPersonNamed() throws IOException {
        clip("a");
        clip("b");
        image("photos/ball/1.jpg", 48, 48, graphics -> disc(graphics, 5, 5));
        image("photos/board/1.jpg", 48, 40, graphics -> square(graphics, 8, 4));
        Files.writeString(folder.resolve("photos/ball/notes.txt"), "no image");

        labelled("--examples", path("photos"));

        assertThat(names())
                .isEqualTo(Map.of("a disc", "ball", "b disc", "ball", "a square", "board", "b square", "board"));
        assertThat(json("out/run.json").at("/classes/namedBy").asText()).isEqualTo("flowcut-objectness");

        labelled("--replace", "--clusters", "2");

        Map<String, String> clusters = names();
        assertThat(clusters.get("a disc")).isEqualTo(clusters.get("b disc")).isNotEqualTo(clusters.get("a square"));
        assertThat(clusters.get("a square")).isEqualTo(clusters.get("b square")).startsWith("cluster-");

        // A person names one cluster; the other one shows what is to be left out.
        succeed("export", path("out"), "--format", "examples", "--out", path("sorted"));
        Files.move(folder.resolve("sorted").resolve(clusters.get("a disc")), folder.resolve("sorted/in%2Fout"));
        labelled("--examples", path("sorted"), "--classes", "other,in/out");

        assertThat(names()).isEqualTo(Map.of("a disc", "in/out", "b disc", "in/out"));
        assertThat(classes("out/annotations.json")).containsExactly("other", "in/out");

        rename("a disc", "puck");
        succeed("import", path("a.xml"), "--into", path("out"));
        labelled("--replace", "--examples", path("out"), "--set", "classes.minSimilarity=0.8");

        assertThat(names()).isEqualTo(Map.of("a disc", "puck", "b disc", "puck"));
    }

    @Test
    void resultsOfAClassThatTheGroundTruthLacksCountOnlyWithoutCategories() throws IOException {
        String file = """
                {"info": {%s}, "categories": [{"id": 1, "name": "%s"}, {"id": 2, "name": "%s"}],
                 "videos": [{"id": 1, "width": 2, "height": 1, "length": 1, "file_names": ["v/0.jpg"]}],
                 "annotations": [
                  {"id": 1, "video_id": 1, "category_id": 1, "score": 0.9, "segmentations": [{"size": [1, 2], "counts": [0, 1, 1]}]},
                  {"id": 2, "video_id": 1, "category_id": 2, "score": 0.8, "segmentations": [{"size": [1, 2], "counts": [1, 1]}]}]}""";
        Files.writeString(folder.resolve("gt.json"), file.formatted("", "car", "dog"));
        Files.writeString(folder.resolve("named.json"), file.formatted("\"named_by\": \"colours\"", "boat", "dog"));

        succeed(
                "evaluate",
                "ytvis",
                "--gt",
                path("gt.json"),
                "--pred",
                path("named.json"),
                "--json",
                path("metrics.json"));

        assertThat(json("metrics.json").at("/useCats1/perCategory").findValues("AP"))
                .map(JsonNode::asDouble)
                .satisfiesExactly(
                        car -> assertThat(car).isZero(), dog -> assertThat(dog).isGreaterThan(0.99));
        assertThat(json("metrics.json").at("/useCats0/summary/AP").asDouble()).isGreaterThan(0.99);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            --classes;  car,,dog;  classes.names: the name of class 2 is empty
            --classes;  car,Car;   classes.names: the class "Car" is given twice
            --classes;  object;    "object" cannot be a class
            --classes;  ' ';       --classes: the value is empty
            --classes;  car;       run: flowcut models add google/siglip2-base-patch16-224
            --classes;  gone.txt;  gone.txt: no such file of classes
            --examples; ./none;    none: no such folder of examples
            --examples; ./videos;  0.jpg: the image is damaged and cannot be decoded
            --examples; ./videos/a; a: no examples
            """)
    void badClassesAreRefusedInOneLineBeforeAnyVideoIsRead(String option, String value, String message)
            throws IOException {
        Files.createDirectories(folder.resolve("videos/a"));
        Files.writeString(folder.resolve("videos/a/0.jpg"), "no image");

        int exit = label(
                option,
                value.startsWith("./") ? path(value) : value,
                "--quiet",
                "--set",
                "models.cache=" + path("models"));

        assertThat(exit).isNotZero();
        assertThat(err.toString().lines().filter(line -> !line.contains("embedded Temporal")))
                .singleElement()
                .asString()
                .contains(message);
        assertThat(folder.resolve("out/annotations.json")).doesNotExist();
    }
}
