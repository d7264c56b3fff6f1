package io.flowcut.worker.review;

import static io.flowcut.worker.review.Reviewed.succeed;
import static io.flowcut.worker.review.TwoBoxes.FRAMES;
import static io.flowcut.worker.review.TwoBoxes.HEIGHT;
import static io.flowcut.worker.review.TwoBoxes.WIDTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.endtoend.HubModelsTest;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.review.Labels.Mask;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.VideoResult;
import java.awt.Color;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random sequences of labelling, importing, editing, exporting and assembling. {@code -Dflowcut.seeds=10-50} tries other sequences; a failure
 * names its steps.
 */
@Tag("slow")
@Tag("extended")
class CombinedFeaturesTest {
    private static final int STEPS = 12;
    private static final Rle NOTHING = Rle.full(WIDTH, HEIGHT).inverted();

    /** A line of a manifest, with what it is expected to cover. */
    private record Part(String id, String source, int first, int end, int step, String region, Rle ignored) {
        boolean has(int frame) {
            return first <= frame && frame < end && (frame - first) % step == 0;
        }

        String line() {
            return Json.text(Map.of(
                    "video_id", id,
                    "uri", source,
                    "footage",
                            Map.of(
                                    "start",
                                    first + "f",
                                    "end",
                                    end + "f",
                                    "fps",
                                    step == 1 ? 0 : 25.0 / step,
                                    "region",
                                    region)));
        }

        @Override
        public String toString() {
            return "%s(%s %d-%d/%d %s)".formatted(id, source, first, end, step, region);
        }
    }

    @TempDir
    Path folder;

    private Random random;
    private final List<String> steps = new ArrayList<>();
    private List<Part> parts;
    private List<Mask> labels;

    /** What people checked and did not edit again, and what they took away. */
    private final List<Mask> checked = new ArrayList<>();

    private final List<Mask> removed = new ArrayList<>();

    /** CVAT files that were exported and are yet to come back, by video. */
    private final Map<String, String> tasks = new TreeMap<>();

    static LongStream seeds() {
        String[] range = System.getProperty("flowcut.seeds", "1-4").split("-");
        return LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noCorrectionIsLostAllOutputsAgreeAndNothingUnseenIsBackground(long seed) throws Exception {
        random = new Random(new SplittableRandom(seed).nextLong());
        TwoBoxes.write(folder);
        for (int step = 0; step < STEPS; step++) {
            try {
                int kind = step == 0 ? 0 : random.nextInt(8);
                if (kind < 2) {
                    label();
                } else if (kind < 5) {
                    edit();
                } else {
                    correctInCvat();
                }
                labels = Labels.read(path("out/annotations.json"));
                assertNoCorrectionIsLost();
                assertWhatWasFoundStays();
                assertExportsAgree(folder.resolve("exports" + step));
                if (step % 4 == 3) {
                    assertTheDatasetAgrees(folder.resolve("dataset" + step));
                }
            } catch (AssertionError e) {
                throw new AssertionError(
                        "seed " + seed + " after\n" + String.join("\n", steps) + "\n" + e.getMessage(), e);
            }
        }
    }

    /** Imports one more track, whose boxes are given as frame, left and width. */
    private void draw(int[]... boxes) throws IOException {
        Path zip = path("drawn" + steps.size() + ".zip");
        succeed("export", out(), "--format", "cvat", "--out", zip.toString());
        StringBuilder track = new StringBuilder("<track id=\"99\" label=\"object\" source=\"manual\">");
        String box = "<box frame=\"%d\" keyframe=\"1\" outside=\"%d\" xtl=\"%d\" ytl=\"44\" xbr=\"%d\" ybr=\"53\"/>";
        Stream.of(boxes).forEach(one -> track.append(box.formatted(one[0], 0, one[1], one[1] + one[2])));
        track.append(box.formatted(boxes[boxes.length - 1][0] + 1, 1, 0, 9));
        try (var files = FileSystems.newFileSystem(zip)) {
            String xml = Files.readString(files.getPath("annotations.xml"));
            Files.writeString(path("task.xml"), xml.replace("</annotations>", track + "</track></annotations>"));
        }
        steps.add("draw");
        succeed("import", path("task.xml").toString(), "--into", out());
    }

    private JsonNode labelAndAssemble(int end, List<String> options, Callable<?> corrections) throws Exception {
        parts = List.of(new Part("clip", "clip", 0, end, 1, "", NOTHING));
        Files.writeString(path("list.jsonl"), parts.get(0).line());
        succeed(Stream.concat(Stream.of("label", path("list.jsonl").toString(), "--out", out()), options.stream())
                .toArray(String[]::new));
        corrections.call();
        labels = Labels.read(path("out/annotations.json"));
        return assertTheDatasetAgrees(path("dataset"));
    }

    @Test
    void objectsThatAreFastOrBriefReachTheDatasetFromCompleteAndOtherFrames() throws Exception {
        TwoBoxes.write(folder);
        JsonNode leftOut = labelAndAssemble(FRAMES, List.of("--set", "features.model=motion"), () -> {
            draw(new int[] {1, 0, 4}, new int[] {2, 20, 20}, new int[] {3, 50, 4});
            draw(new int[] {8, 100, 9});
            try (Reviewed review = new Reviewed(out())) {
                review.edit(new Edit.Complete(0, 4, true), "clip");
            }
            return null;
        });
        assertThat(leftOut.isMissingNode()).isTrue();
        assertThat(only(labels, mask -> mask.pixels().box().top() == 44)).hasSize(4);
        assertThat(path("dataset/README.md"))
                .content()
                .contains("corrections that people made")
                .doesNotContain("no human annotation");
    }

    @Test
    void thePromptsOfOneFrameAreADataset() throws Exception {
        HubModelsTest.add("facebook/sam2.1-hiera-tiny", path("models"));
        TwoBoxes.write(folder);
        Path prompts = Files.writeString(path("clip.txt"), "1,1,15,11,28,28,1\n1,2,87,59,28,28,1\n");
        labelAndAssemble(
                1, List.of("--prompts", prompts.toString(), "--set", "models.cache=" + path("models")), () -> null);
        assertThat(Labels.json(path("dataset/train.json")).get("annotations")).hasSize(2);
        assertThat(path("dataset/README.md"))
                .content()
                .contains("given as prompts")
                .doesNotContain("corrections");
    }

    private Path path(String name) {
        return folder.resolve(name);
    }

    private String out() {
        return path("out").toString();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void label() throws IOException {
        List<String> ids = new ArrayList<>(List.of("a", "b", "c", "d"));
        Collections.shuffle(ids, random);
        parts = ids.subList(0, 1 + random.nextInt(3)).stream().map(this::part).toList();
        Files.write(path("list.jsonl"), parts.stream().map(Part::line).toList());
        List<String> command =
                new ArrayList<>(List.of("label", path("list.jsonl").toString(), "--replace", "--out", out()));
        for (String setting :
                List.of("features.model=motion", "matching.minTrackFrames=2", "storage.scratch=" + path("scratch"))) {
            command.addAll(List.of("--set", setting));
        }
        boolean classes = random.nextInt(4) == 0;
        if (classes) {
            command.addAll(List.of("--examples", path("examples").toString(), "--set", "classes.keepUnnamed=true"));
        }
        steps.add("label " + parts + (classes ? " with classes" : ""));
        succeed(command.toArray(String[]::new));
        tasks.clear();
    }

    private Part part(String id) {
        List<Integer> range =
                any(List.of(List.of(0, FRAMES), List.of(0, FRAMES), List.of(0, 6), List.of(6, FRAMES), List.of(3, 10)));
        Map.Entry<String, Rle> region = any(List.of(
                Map.entry("", NOTHING),
                Map.entry("", NOTHING),
                Map.entry("0,0,100%,50%", TwoBoxes.box(0, HEIGHT / 2, WIDTH, HEIGHT / 2)),
                Map.entry("0,50%,100%,50%", TwoBoxes.box(0, 0, WIDTH, HEIGHT / 2))));
        return new Part(
                id,
                any(List.of("clip", "copy")),
                range.get(0),
                range.get(1),
                any(List.of(1, 1, 2)),
                region.getKey(),
                region.getValue());
    }

    private static List<Mask> only(List<Mask> masks, Predicate<Mask> wanted) {
        return masks.stream().filter(wanted).toList();
    }

    private List<Mask> trackOf(Mask mask) {
        return only(labels, other -> other.video().equals(mask.video()) && other.track() == mask.track());
    }

    /** The red box is never taken away, so that it shows whether corrections lose what was found. */
    private static boolean isRed(Mask mask) {
        return Rle.intersection(mask.pixels(), TwoBoxes.red(mask.frame())) > 0;
    }

    /** Notes that a person now says something else about some masks. */
    private void forget(List<Mask> masks) {
        checked.removeIf(earlier -> masks.stream()
                .anyMatch(
                        mask -> mask.frame() == earlier.frame() && mask.pixels().liesMostlyIn(earlier.pixels())));
    }

    private void check(List<Mask> masks, @Nullable String name) {
        forget(masks);
        masks.forEach(mask -> checked.add(new Mask(
                mask.video(), mask.frame(), mask.track(), name == null ? mask.name() : name, true, mask.pixels())));
    }

    private void remove(List<Mask> masks) {
        forget(masks);
        removed.addAll(masks);
    }

    private void edit() throws Exception {
        if (labels.isEmpty()) {
            return;
        }
        Mask chosen = any(labels);
        List<Mask> track = trackOf(chosen);
        List<Mask> later = only(track, mask -> mask.frame() >= chosen.frame());
        boolean red = track.stream().anyMatch(CombinedFeaturesTest::isRed);
        int kind = random.nextInt(5);
        Edit.Action action;
        if (kind == 0 && !red) {
            action = new Edit.Delete();
            remove(track);
        } else if (kind == 1 && !red && later.size() < track.size()) {
            action = new Edit.Cut(chosen.frame(), FRAMES);
            check(track, null);
            remove(later);
        } else if (kind == 2 && later.size() < track.size()) {
            action = new Edit.Split(chosen.frame());
            check(track, null);
        } else if (kind == 3) {
            acceptAll();
            return;
        } else {
            String name = "name" + steps.size();
            action = new Edit.Name(name);
            check(track, name);
            // A file that shows an earlier name gives it back; nothing in it tells that from a person's choice.
            if (!chosen.name().equals("object")) {
                tasks.clear();
            }
        }
        steps.add(action + " of track " + chosen.track() + " of " + chosen.video());
        try (Reviewed review = new Reviewed(out())) {
            review.edit(action, chosen.video(), chosen.track());
        }
    }

    private void acceptAll() throws Exception {
        steps.add("accept all");
        try (Reviewed review = new Reviewed(out())) {
            List<Edit.Target> targets = new ArrayList<>();
            for (Part part : parts) {
                List<Mask> masks = only(labels, mask -> mask.video().equals(part.id()) && !mask.checked());
                targets.add(review.target(
                        part.id(), masks.stream().map(Mask::track).distinct().toArray(Integer[]::new)));
            }
            Reviewed.json(review.send(new Edit.Accept(), targets.toArray(Edit.Target[]::new)));
        }
        check(only(labels, mask -> !mask.checked()), "object");
        assertThat(only(Labels.read(path("out/annotations.json")), mask -> !mask.checked()))
                .isEmpty();
    }

    /** All videos go to CVAT together, and come back one by one while the work goes on. */
    private void correctInCvat() throws IOException {
        if (tasks.isEmpty()) {
            Path zips = path("cvat" + steps.size());
            succeed("export", out(), "--format", "cvat", "--out", zips.toString());
            for (Part part : parts) {
                try (var zip = FileSystems.newFileSystem(zips.resolve(part.id() + ".zip"))) {
                    tasks.put(part.id(), Files.readString(zip.getPath("annotations.xml")));
                }
            }
            steps.add("export for CVAT");
        }
        String video = any(List.copyOf(tasks.keySet()));
        Part part =
                parts.stream().filter(one -> one.id().equals(video)).findFirst().orElseThrow();
        String xml = tasks.remove(video);
        // Copies share their tracks, so the file of one would delete what was drawn in the other.
        parts.stream()
                .filter(other -> other.line()
                        .replace(other.source(), part.source())
                        .replace('"' + other.id() + '"', '"' + video + '"')
                        .equals(part.line()))
                .forEach(copy -> tasks.remove(copy.id()));
        int left = 4 + 10 * steps.size() % (WIDTH - 12);
        int top = any(List.of(2, 20, 44, 66));
        int first = random.nextInt(FRAMES - 1);
        String name = "drawn" + steps.size();
        StringBuilder drawn = new StringBuilder("<track id=\"99\" label=\"" + name + "\" source=\"manual\">");
        for (int frame = first; frame < FRAMES; frame++) {
            drawn.append("<box frame=\"%d\" keyframe=\"1\" outside=\"0\" xtl=\"%d\" ytl=\"%d\" xbr=\"%d\" ybr=\"%d\"/>"
                    .formatted(frame, left, top, left + 7, top + 9));
            checked.add(new Mask(video, frame, 0, name, true, TwoBoxes.box(left, top, 7, 9)));
        }
        steps.add("import " + video + " with a box at " + left + "," + top + " from frame " + first);
        Path file =
                Files.writeString(path("task.xml"), xml.replace("</annotations>", drawn + "</track></annotations>"));
        boolean hasClasses =
                Labels.names(Labels.json(path("out/annotations.json"))).size() > 1;
        succeed(Stream.of("import", file.toString(), "--into", out(), "--classes")
                .limit(hasClasses ? 4 : 5)
                .toArray(String[]::new));
    }

    private static Rle union(List<Mask> masks) {
        return masks.stream().map(Mask::pixels).reduce(NOTHING, Rle::or);
    }

    private void assertNoCorrectionIsLost() {
        for (Mask mask : checked) {
            // Smaller masks may have been drawn on it since, and an overlapping part may have its own mask of the
            // object.
            assertThat(only(labels, now -> now.checked() && now.isNear(mask.frame(), mask.pixels(), 0.5)))
                    .as("%s", mask)
                    .anyMatch(now -> mask.name().equals("object") || now.name().equals(mask.name()));
        }
        for (Mask mask : removed) {
            assertThat(only(labels, now -> !now.checked() && now.isNear(mask.frame(), mask.pixels(), 0.99)))
                    .as("removed: %s", mask)
                    .isEmpty();
        }
    }

    private void assertWhatWasFoundStays() {
        FlowCutConfig config = new ConfigLoader(Map.of()).load(Optional.empty(), List.of());
        int red = 0;
        try (Storage storage = Output.openStorage(config, out())) {
            ArtifactRef found = new Output(config, out(), storage).snapshot().found();
            for (VideoResult video : new Outcomes(storage.artifacts()).labelled(found)) {
                String id = video.info().source().videoId();
                for (Track track : VideoTracks.read(storage.artifacts(), video).tracks()) {
                    for (TrackMask mask : track.masks()) {
                        if (mask.mask().iou(TwoBoxes.red(mask.frame())) > 0.5) {
                            red++;
                            List<Mask> there =
                                    only(labels, now -> now.video().equals(id) && now.frame() == mask.frame());
                            assertThat(mask.mask().liesMostlyIn(union(there)))
                                    .as("the red box in frame %d of %s", mask.frame(), id)
                                    .isTrue();
                        }
                    }
                }
            }
        }
        assertThat(red > 0)
                .isEqualTo(parts.stream().anyMatch(part -> !TwoBoxes.red(0).liesMostlyIn(part.ignored())));
    }

    private void assertExportsAgree(Path to) throws IOException {
        for (String format : List.of("yolo", "coco", "davis", "ytvis")) {
            succeed(
                    "export",
                    out(),
                    "--format",
                    format,
                    "--out",
                    to.resolve(format).toString());
        }
        assertThat(Labels.read(to.resolve("ytvis")).stream().map(Mask::content))
                .containsExactlyElementsOf(labels.stream().map(Mask::content).toList());
        List<String> yoloNames = Files.readAllLines(to.resolve("yolo/data.yaml")).stream()
                .filter(line -> line.startsWith("  "))
                .map(line -> line.split("'")[1])
                .toList();
        List<Mask> labelled = new ArrayList<>();
        for (Part part : parts) {
            for (int frame = 0; frame < FRAMES; frame++) {
                String name = "%s/%05d".formatted(part.id(), frame);
                String side = Files.exists(to.resolve("yolo/labels/val/" + name.replace('/', '_') + ".txt"))
                        ? "val/"
                        : "train/";
                Path lines = to.resolve("yolo/labels/" + side + name.replace('/', '_') + ".txt");
                Path yolo = to.resolve("yolo/images/" + side + name.replace('/', '_') + ".jpg");
                Path coco = to.resolve("coco/images/" + side + name.replace('/', '_') + ".jpg");
                Path davis = to.resolve("davis/" + name + ".png");
                Path png = path("out/masks/" + name + ".png");
                int at = frame;
                List<Mask> masks = only(labels, mask -> mask.video().equals(part.id()) && mask.frame() == at);
                boolean taught = part.has(frame) && !masks.isEmpty();
                assertThat(List.of(davis, png)).allMatch(file -> Files.exists(file) == part.has(at));
                assertThat(List.of(lines, yolo, coco)).allMatch(file -> Files.exists(file) == taught);
                if (!part.has(frame)) {
                    continue;
                }
                labelled.addAll(masks);
                Map<Integer, Rle> visible = visible(masks);
                assertThat(labelMap(png).objects()).as(name).isEqualTo(visible);
                assertThat(labelMap(davis).objects().values()).containsExactlyInAnyOrderElementsOf(visible.values());
                Rle unseen = part.ignored().without(union(masks));
                byte[] ids = labelMap(davis).labels();
                unseen.forEachPixel(pixel -> assertThat(ids[pixel]).isEqualTo((byte) LabelMap.VOID));
                if (taught) {
                    assertThat(Files.readAllLines(lines).stream()
                                    .map(line -> yoloNames.get(Integer.parseInt(line.split(" ")[0]))))
                            .containsExactlyInAnyOrderElementsOf(
                                    masks.stream().map(Mask::name).toList());
                    assertIsGrey(yolo, unseen);
                    assertIsGrey(coco, unseen);
                }
            }
        }
        List<List<Object>> inCoco = new ArrayList<>();
        for (Path file : FileTree.files(to.resolve("coco/annotations"))) {
            inCoco.addAll(coco(file));
        }
        assertThat(inCoco)
                .containsExactlyInAnyOrderElementsOf(
                        labelled.stream().map(Mask::content).toList());
    }

    /** What an image with one id for each pixel shows of each track: the smaller mask is in front. */
    private static Map<Integer, Rle> visible(List<Mask> masks) {
        Comparator<Mask> frontFirst =
                Comparator.comparingLong((Mask mask) -> mask.pixels().area()).thenComparing(Mask::track);
        Map<Integer, Rle> visible = new HashMap<>();
        for (Mask mask : masks.stream().sorted(frontFirst).toList()) {
            visible.put(mask.track(), mask.pixels().without(List.copyOf(visible.values())));
        }
        visible.values().removeIf(pixels -> pixels.area() == 0);
        return visible;
    }

    private static LabelMap labelMap(Path png) throws IOException {
        return new LabelMap(WIDTH, HEIGHT, (byte[])
                ImageIO.read(png.toFile()).getRaster().getDataElements(0, 0, WIDTH, HEIGHT, null));
    }

    /** JPEG blurs the edges; every colour of the clip is far from grey. */
    private static void assertIsGrey(Path file, Rle pixels) throws IOException {
        BufferedImage image = ImageIO.read(file.toFile());
        int[] coloured = {0};
        pixels.forEachPixel(pixel -> {
            Color colour = new Color(image.getRGB(pixel % WIDTH, pixel / WIDTH));
            coloured[0] +=
                    Math.abs(colour.getRed() - colour.getGreen()) + Math.abs(colour.getBlue() - colour.getGreen()) > 80
                            ? 1
                            : 0;
        });
        assertThat((long) coloured[0]).as("%s", file).isLessThanOrEqualTo(pixels.area() / 50);
    }

    private static List<List<Object>> coco(Path path) throws IOException {
        JsonNode file = Labels.json(path);
        Map<Integer, JsonNode> images = new HashMap<>();
        file.get("images").forEach(image -> images.put(image.get("id").asInt(), image));
        List<List<Object>> masks = new ArrayList<>();
        for (JsonNode mask : file.get("annotations")) {
            JsonNode image = images.get(mask.get("image_id").asInt());
            masks.add(List.of(
                    image.get("file_name").asText().replaceFirst("_\\d+\\.jpg$", ""),
                    image.get("frame_id").asInt(),
                    Labels.names(file).get(mask.get("category_id").asInt()),
                    Labels.rle(mask.get("segmentation"))));
        }
        return masks;
    }

    /** Returns the summary's counts of the objects that were left out. */
    private JsonNode assertTheDatasetAgrees(Path to) throws IOException {
        String[] assemble = {
            "dataset", "assemble", out(), "--out", to.toString(), "--set", "assembly.minScore=0", "--json"
        };
        List<String> summary = succeed(assemble).out().lines().toList();
        JsonNode leftOut = Json.COMPACT.readTree(summary.getLast()).at("/dropped/objects");
        Map<String, Rle> ignored = new HashMap<>();
        for (String line : Files.readAllLines(to.resolve("videos.jsonl"))) {
            JsonNode video = Json.COMPACT.readTree(line);
            ignored.put(
                    video.get("video_id").asText(), video.has("ignored") ? Labels.rle(video.get("ignored")) : NOTHING);
        }
        List<Mask> dataset = Labels.read(to.resolve("train.json"));
        List<Mask> segments = Labels.read(path("out/segments.json"));
        for (Part part : parts) {
            List<Mask> own = only(segments, mask -> mask.video().equals(part.id()));
            assertThat(labels.stream().map(Mask::content))
                    .containsAll(own.stream().map(Mask::content).toList());
            // Of overlapping parts with one region, the dataset takes one's segment.
            List<Mask> taken = only(dataset, mask -> ignored.get(mask.video()).equals(part.ignored()));
            assertThat(only(own, mask -> mask.pixels().iou(TwoBoxes.red(mask.frame())) > 0.5))
                    .allMatch(mask -> taken.stream().anyMatch(one -> one.isNear(mask.frame(), mask.pixels(), 0.5)));
            assertThat(taken.stream().map(Mask::frame))
                    .containsAll(own.stream().map(Mask::frame).toList());
        }
        assertThat(dataset)
                .allMatch(mask -> labels.stream()
                        .anyMatch(one -> one.isNear(mask.frame(), mask.pixels(), 1)
                                && one.name().equals(mask.name())));
        assertEveryCheckedObjectIsInTheDatasetOrCounted(dataset, ignored, leftOut);
        assertNoSegmentLacksAnObject(Labels.json(to.resolve("train.json")), ignored);
        return leftOut;
    }

    private List<Mask> frameOf(Part part, int frame) {
        return only(labels, mask -> mask.video().equals(part.id()) && mask.frame() == frame);
    }

    private static Set<Rle> pixels(List<Mask> masks) {
        return masks.stream().map(Mask::pixels).collect(Collectors.toSet());
    }

    private void assertEveryCheckedObjectIsInTheDatasetOrCounted(
            List<Mask> dataset, Map<String, Rle> ignored, JsonNode leftOut) {
        int outside = 0;
        int inOtherFrames = 0;
        for (Part part : parts) {
            Map<Integer, List<Mask>> taken =
                    only(dataset, mask -> ignored.get(mask.video()).equals(part.ignored())).stream()
                            .collect(Collectors.groupingBy(Mask::frame));
            for (Mask mask : only(labels, one -> one.checked() && one.video().equals(part.id()))) {
                List<Mask> there = taken.getOrDefault(mask.frame(), List.of());
                if (!part.has(mask.frame())) {
                    outside++;
                } else if (!pixels(there).contains(mask.pixels())) {
                    inOtherFrames++;
                    boolean ofAnotherPart = parts.size() > 1 && !there.isEmpty();
                    boolean repeated = IntStream.range(0, FRAMES)
                            .anyMatch(frame -> taken.containsKey(frame)
                                    && frame != mask.frame()
                                    && pixels(frameOf(part, frame)).equals(pixels(frameOf(part, mask.frame()))));
                    assertThat(ofAnotherPart || repeated).as("%s", mask).isTrue();
                }
            }
        }
        assertThat(leftOut.path("outside").asInt()).isEqualTo(outside);
        assertThat(leftOut.path("repeated").asInt() + leftOut.path("duplicates").asInt())
                .isGreaterThanOrEqualTo(inOtherFrames);
    }

    private void assertNoSegmentLacksAnObject(JsonNode train, Map<String, Rle> ignored) {
        for (JsonNode segment : train.get("videos")) {
            for (int side = 0; side < 2; side++) {
                int frame = segment.get("frames").get(side).asInt();
                String place = "/segmentations/" + side;
                Set<Rle> shown = train.get("annotations")
                        .valueStream()
                        .filter(object -> object.get("video_id").equals(segment.get("id")))
                        .map(object -> Labels.rle(object.at(place)))
                        .collect(Collectors.toSet());
                assertThat(parts)
                        .as("%s", segment)
                        .anyMatch(part -> part.has(frame)
                                && part.ignored()
                                        .equals(ignored.get(
                                                segment.get("source_video").asText()))
                                && shown.equals(pixels(frameOf(part, frame))));
            }
        }
    }
}
