package io.flowcut.worker.review;

import static io.flowcut.worker.review.Reviewed.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.label.JobOutputBuilder;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.segment.sam.Click;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.output.Publication;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Prints the speed of a review that the launcher serves, for tools/benchmarks/benchmarks.py. It needs SAM, and the clips in the property flowcut.data. */
@Timeout(1800)
class ReviewBenchmark {
    private static final int VIDEOS = 100;
    private static final int TRACKS = 100;
    private static final int LENGTH = 20;

    private static final String IMAGES_ARE_THERE = "const shown = [...document.querySelectorAll('.tile img')]"
            + ".filter(image => image.getBoundingClientRect().top < document.querySelector('#grid').getBoundingClientRect().bottom);"
            + "return shown.length > 0 && shown.every(image => image.complete && image.src.includes('api/'))";

    @TempDir
    Path folder;

    private final Path davis = Path.of(System.getProperty("flowcut.data"), "davis17");
    private Process server;

    private List<Path> clips() throws IOException {
        try (Stream<Path> files = Files.list(davis.resolve("Videos"))) {
            return files.sorted().toList();
        }
    }

    private static String name(Path video) {
        return video.getFileName().toString().replace(".mp4", "");
    }

    /** An output folder of videos with given tracks. */
    private Path output(List<Path> videos, Function<VideoInfo, List<Track>> tracks) {
        Path out = Reviewed.generate(folder.resolve("labels"), "96x64");
        FlowCutConfig config = new ConfigLoader(Map.of()).load(Optional.empty(), List.of());
        try (Storage storage = Output.openStorage(config, out.toString())) {
            ArtifactStore store = storage.artifacts();
            ArtifactRef none = store.put("application/json", new byte[] {'[', ']'});
            List<VideoOutcome> outcomes = new ArrayList<>();
            for (Path video : videos) {
                VideoInfo info = new VideoProber(storage)
                        .probe(new VideoSource(name(video), video.toUri().toString(), Optional.empty()));
                VideoResult result = VideoTracks.replace(
                        store,
                        new VideoResult(
                                info,
                                none,
                                none,
                                none,
                                0,
                                0,
                                0,
                                List.of(),
                                List.of(0),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty()),
                        tracks.apply(info),
                        MatchingConfig.DEFAULT,
                        Optional.empty());
                outcomes.add(new VideoOutcome(outcomes.size(), Optional.of(result), Optional.empty()));
            }
            ArtifactRef found = new Outcomes(store).append(new OutcomesRequest(Optional.empty(), outcomes));
            String staging = StagingFolder.in(Location.of(out), false).uri();
            DatasetResult result = new JobOutputBuilder(
                            store,
                            FrameNames.stored(store),
                            storage.files(),
                            new OutputRequest("review", found, config.pipeline(), staging),
                            done -> {})
                    .stageOn(new OutputSnapshot(storage.files(), store, Location.of(out)))
                    .result();
            DatasetRequest request = new DatasetRequest(
                    "review",
                    found,
                    outcomes.size(),
                    config.pipeline(),
                    staging,
                    false,
                    Optional.empty(),
                    "",
                    0,
                    Optional.empty());
            Publication.ofJob(
                    new StagedLabels(
                            new OpenedLabels(
                                    request,
                                    out.toString(),
                                    "job",
                                    System.currentTimeMillis(),
                                    /* untracked= */ false,
                                    List.of(),
                                    /* guarded= */ false),
                            result),
                    storage,
                    config,
                    done -> {});
        }
        return out;
    }

    private Reviewed serve(Path out) throws IOException {
        server = new ProcessBuilder("../flowcut", "review", out.toString(), "--serve")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return new Reviewed(URI.create(
                new BufferedReader(new InputStreamReader(server.getInputStream(), StandardCharsets.UTF_8)).readLine()));
    }

    private double cpuSeconds() {
        return server == null
                ? 0
                : server.info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    /** What was done, with its wall-clock seconds and the server's CPU seconds. */
    private record Timed<T>(T result, double wall, double cpu) {
        Timed<T> print(String what) {
            System.out.printf(
                    Locale.ROOT,
                    "%-44s %6.2f s, CPU %6.2f s, load %.1f%n",
                    what,
                    wall,
                    cpu,
                    ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
            return this;
        }
    }

    private <T> Timed<T> timed(Callable<T> work) throws Exception {
        double cpu = cpuSeconds();
        long start = System.nanoTime();
        T result = work.call();
        return new Timed<>(result, (System.nanoTime() - start) * 1e-9, cpuSeconds() - cpu);
    }

    private void until(String what, Callable<Boolean> condition) throws Exception {
        timed(() -> {
                    while (!condition.call()) {
                        Thread.sleep(50);
                    }
                    return what;
                })
                .print(what);
    }

    private void stop() throws Exception {
        Files.readAllLines(Path.of("/proc/" + server.pid() + "/status")).stream()
                .filter(line -> line.startsWith("VmHWM"))
                .forEach(line -> System.out.println("peak memory: " + line));
        // Nobody needs the report that it would write at its end.
        server.destroyForcibly().waitFor();
    }

    private static List<Track> discs(VideoInfo video) {
        Random random = new Random(video.source().videoId().hashCode());
        List<Track> tracks = new ArrayList<>();
        for (int id = 1; id <= TRACKS; id++) {
            int radius = 20 + random.nextInt(40);
            int left = random.nextInt(video.width() - 2 * radius - LENGTH);
            int top = random.nextInt(video.height() - 2 * radius);
            int first = random.nextInt(video.frames() - LENGTH);
            Rle disc = Rle.encode(BinaryMask.where(
                    2 * radius,
                    2 * radius,
                    new Box(0, 0, 2 * radius, 2 * radius),
                    pixel -> Math.hypot(pixel % (2 * radius) - radius, pixel / (2 * radius) - radius) < radius));
            double score = random.nextDouble();
            tracks.add(new Track(
                    id,
                    score,
                    IntStream.range(0, LENGTH)
                            .mapToObj(i -> new TrackMask(
                                    first + i, disc.placed(left + i, top, video.width(), video.height()), score))
                            .toList()));
        }
        return tracks;
    }

    @Test
    void tenThousandTracks() throws Exception {
        List<Path> videos = new ArrayList<>();
        for (int i = 0; i < VIDEOS; i++) {
            // A further byte at the end gives each its own digest.
            Path video = Files.write(
                    folder.resolve("video-" + i + ".mp4"), Files.readAllBytes(clips().get(i % clips().size())));
            videos.add(Files.write(video, new byte[] {(byte) i}, StandardOpenOption.APPEND));
        }
        Path out = output(videos, ReviewBenchmark::discs);
        try (Browser browser = new Browser()) {
            Reviewed review = timed(() -> serve(out))
                    .print("until the address is printed")
                    .result();
            try {
                for (String visit : List.of("at once", "again")) {
                    timed(() -> {
                                browser.open(review.address);
                                browser.await(".tile", "");
                                return visit;
                            })
                            .print("opened " + visit + ": the first tiles");
                    until(
                            "  then their images",
                            () -> browser.run(IMAGES_ARE_THERE).equals(true));
                    until(
                            "  then all tracks",
                            () -> browser.texts("#progress").get(0).contains("10,000 tracks checked"));
                    until(
                            "  then the images in the final order",
                            () -> browser.run(IMAGES_ARE_THERE).equals(true));
                }
                browser.type("d");
                until("deleting a track", () -> browser.texts("#shown").get(0).startsWith("9,999"));
                browser.run("document.dispatchEvent(new KeyboardEvent('keydown', {key: 'a', ctrlKey: true}))");
                browser.type("a");
                until("accepting all", () -> browser.texts("#progress").get(0).startsWith("9,999 of"));
                until(
                        "writing all labels",
                        () -> browser.texts("#status").get(0).startsWith("All saved"));
            } finally {
                stop();
            }
        }
    }

    private List<Rle> truth(String video, int frame) {
        Path file = davis.resolve(String.format(Locale.ROOT, "Annotations/%s/%05d.png", video, frame));
        return List.copyOf(PalettePng.read(file).objects().values());
    }

    @Test
    void clicks() throws Exception {
        // In each clip one track covers all objects of the first frame.
        Path out = output(
                clips(),
                video -> List.of(new Track(
                        1,
                        1,
                        List.of(new TrackMask(0, Rle.union(truth(video.source().videoId(), 0)), 1)))));
        Reviewed review = serve(out);
        Map<String, List<Timed<Double>>> results = new LinkedHashMap<>();
        try {
            timed(() -> ask(review, new ClickTool.Prompt("blackswan", 1, 0, List.of(), List.of(), "", 0), true))
                    .print("loading SAM");
            for (String video : clips().stream().map(ReviewBenchmark::name).toList()) {
                List<Rle> objects = truth(video, 0);
                for (int i = 0; i < objects.size(); i++) {
                    click(review, video, objects.get(i), objects.get(i), results);
                    if (objects.size() == 2) {
                        click(review, video, objects.get(i), objects.get(1 - i), results);
                    }
                }
            }
            double[] place = ReviewPageTest.middle(truth("libby", 0).get(0));
            ClickTool.Prompt dog = new ClickTool.Prompt(
                    "libby", 0, 0, List.of(new Click((float) place[0], (float) place[1], true)), List.of(), "", 0);
            String answer = ask(review, dog, false).get("id").asText();
            json(review.post("propagate", new Marked.Request("libby", answer, Marked.Kind.ADD, 0, "", 0, LENGTH)));
            until(
                    "propagating " + LENGTH + " frames",
                    () -> review.state().at("/queue/0/state").asText().equals("SAVED"));
            double sum = 0;
            for (int frame = 0; frame < LENGTH; frame++) {
                JsonNode masks =
                        json(review.get("api/frame?video=libby&frame=" + frame)).at("/frame/masks");
                // The new track is the last one.
                sum += masks.isEmpty()
                        ? 0
                        : iou(
                                masks.get(masks.size() - 1).get(1),
                                truth("libby", frame).get(0));
            }
            System.out.println("  mean IoU " + sum / LENGTH);
        } finally {
            stop();
        }
        results.forEach((what, all) -> {
            List<Timed<Double>> sorted =
                    all.stream().sorted(Comparator.comparingDouble(Timed::wall)).toList();
            sorted.get(all.size() / 2).print(what + ", median of " + all.size());
            sorted.get(all.size() - 1).print("  slowest");
            System.out.println("  mean IoU "
                    + all.stream().mapToDouble(Timed::result).average().orElseThrow());
        });
    }

    /** A click in the middle of an object: a positive one if it is the wanted one, and otherwise a negative one that mends the track. */
    private void click(Reviewed review, String video, Rle wanted, Rle clicked, Map<String, List<Timed<Double>>> results)
            throws Exception {
        boolean adds = wanted.equals(clicked);
        double[] place = ReviewPageTest.middle(clicked);
        List<Click> click = List.of(new Click((float) place[0], (float) place[1], adds));
        for (String step : List.of("encoding", "first mask", "final mask")) {
            ClickTool.Prompt prompt = new ClickTool.Prompt(
                    video, 0, adds ? 0 : 1, step.equals("encoding") ? List.of() : click, List.of(), "", 0);
            results.computeIfAbsent((adds ? "add: " : "mend: ") + step, key -> new ArrayList<>())
                    .add(timed(() ->
                            iou(ask(review, prompt, !step.equals("final mask")).get("runs"), wanted)));
        }
    }

    private static JsonNode ask(Reviewed review, ClickTool.Prompt prompt, boolean quick) throws Exception {
        return json(review.post("mask", new Review.Ask(prompt, quick)));
    }

    private static double iou(JsonNode runs, Rle truth) {
        BinaryMask mask = BinaryMask.empty(truth.width(), truth.height());
        int position = 0;
        for (int i = 0; i < runs.size(); i++) {
            int end = position + runs.get(i).asInt();
            Arrays.fill(mask.pixels(), position, end, (byte) (i % 2));
            position = end;
        }
        return Rle.encode(mask).iou(truth);
    }
}
