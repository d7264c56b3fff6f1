package io.flowcut.worker.review;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.endtoend.HubModelsTest;
import io.flowcut.worker.endtoend.Outputs;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.output.OutputWriter;
import io.flowcut.worker.request.RequestPipeline;
import io.flowcut.worker.service.StandardPipeline;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.commons.lang3.function.FailableRunnable;

/** An output folder under review, and requests as its page makes them. */
final class Reviewed implements AutoCloseable {
    static final String FIRST = "seed5-00000";
    static final String SECOND = "seed5-00001";

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    final URI address;
    private final Runnable stop;

    /** A server that the caller stops. */
    Reviewed(URI address) {
        this.address = address;
        stop = () -> {};
    }

    /** Starts a server in this process. */
    Reviewed(String out, String... settings) {
        ReviewServer server = start(out, 0, Optional.empty(), List.of(settings));
        address = server.address();
        stop = server::close;
    }

    /** Starts a server in this process, for a proxy to stand before. */
    static ReviewServer behind(String publicUrl, Path out, int port) {
        return start(out.toString(), port, Optional.of(PublicUrl.parse(publicUrl)), List.of());
    }

    private static ReviewServer start(String out, int port, Optional<PublicUrl> proxy, List<String> settings) {
        ConfigLoader loader = new ConfigLoader(Map.of());
        List<String> learning = Stream.concat(settings.stream(), Stream.of("prompts.learn=true"))
                .toList();
        Learner.Setup setup = new Learner.Setup(
                base -> loader.load(base, Optional.empty(), learning),
                new RequestPipeline(new StandardPipeline(Map.of()), Map.of()));
        return ReviewServer.start(loader.load(Optional.empty(), settings), out, "127.0.0.1", port, proxy, setup);
    }

    /** Writes the true labels of two videos with two objects and six frames each. */
    static Path generate(Path out, String size) {
        succeed(
                "generate",
                "--clips",
                "2",
                "--seed",
                "5",
                "--frames",
                "6",
                "--objects",
                "2",
                "--size",
                size,
                "--out",
                out.toString());
        return out;
    }

    /** Runs some work while another writer has its turn in an output, as a job or an import has during its commit. */
    static void duringACommit(String out, List<String> settings, FailableRunnable<Exception> work) throws Exception {
        FlowCutConfig config = new ConfigLoader(Map.of()).load(Optional.empty(), settings);
        try (Storage storage = Output.openStorage(config, out);
                OutputWriter turn = new Output(config, out, storage).write(PATIENCE)) {
            work.run();
        }
    }

    static Outputs.Run succeed(String... arguments) {
        Outputs.Run run = Outputs.run(List.of(arguments));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    /** The setting of a model cache that has SAM. */
    static String sam(Path cache) {
        if (!Files.exists(cache.resolve("sam2.1-hiera-tiny"))) {
            HubModelsTest.add("facebook/sam2.1-hiera-tiny", cache);
        }
        return "models.cache=" + cache;
    }

    /** Writes an object of the first video into the queue, as a server of 31aa8f7f leaves it when it is killed. */
    static void leaveInQueue(
            Path out, String id, Marked.Kind kind, int track, int first, int end, Map<Integer, Rle> masks)
            throws IOException {
        String digest =
                Labels.json(out.resolve("run.json")).at("/videos/0/digest").asText();
        List<TrackMask> marks = kind == Marked.Kind.ADD
                ? List.of()
                : List.of(new TrackMask(
                        first,
                        Labels.masks(out.resolve("annotations.json"), FIRST, track)
                                .get(first),
                        1));
        Marked marked = new Marked(FIRST, digest, kind, track, marks, "", first, first, end);
        Path queue = Files.createDirectories(out.resolve(".flowcut/review/queue"));
        Files.write(
                queue.resolve(id + ".json"), Json.bytes(Map.of("marked", marked, "masks", masks, "backwards", false)));
    }

    /** The tracks of a video in a YouTube-VIS file, by their number. */
    static Map<Integer, JsonNode> tracks(Path file, String video) throws IOException {
        JsonNode labels = Json.COMPACT.readTree(file.toFile());
        Map<Integer, JsonNode> tracks = new TreeMap<>();
        for (JsonNode one : labels.get("videos")) {
            for (JsonNode track : labels.get("annotations")) {
                if (one.at("/file_names/0").asText().startsWith(video + "/")
                        && track.get("video_id").equals(one.get("id"))) {
                    tracks.put(track.get("track_id").asInt(), track);
                }
            }
        }
        return tracks;
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.call()) {
            assertThat(System.nanoTime() - end).as("waiting for " + what).isNegative();
            Thread.sleep(20);
        }
    }

    HttpResponse<String> get(String path) throws Exception {
        return CLIENT.send(
                HttpRequest.newBuilder(URI.create(address + path)).build(), HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> post(String name, Object body) throws Exception {
        String json = body instanceof String text ? text : Json.COMPACT.writeValueAsString(body);
        return CLIENT.send(
                HttpRequest.newBuilder(address.resolve("api/" + name))
                        .POST(HttpRequest.BodyPublishers.ofString(json))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    static JsonNode json(HttpResponse<String> response) throws IOException {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return Json.COMPACT.readTree(response.body());
    }

    JsonNode state() throws Exception {
        return json(get("api/state?since=0"));
    }

    /** A video as the player gets it. */
    JsonNode video(String id) throws Exception {
        return json(get("api/video?video=" + id));
    }

    /** Some tracks of a video as it is now. */
    Edit.Target target(String video, Integer... tracks) throws Exception {
        return new Edit.Target(video, video(video).get("revision").asText(), List.of(tracks));
    }

    HttpResponse<String> send(Edit.Action action, Edit.Target... targets) throws Exception {
        return post("edit", new Review.Save(new Edit(action, List.of(targets)), 0));
    }

    /** Saves an edit, and returns the number by which it is undone. */
    long edit(Edit.Action action, String video, Integer... tracks) throws Exception {
        return json(send(action, target(video, tracks))).get("step").asLong();
    }

    HttpResponse<String> undo(long step) throws Exception {
        return post("undo", new Review.Undo(step, 0));
    }

    /** Answers the question of a sample, as an answer of the server has it. */
    HttpResponse<String> judge(JsonNode answer, boolean frame, int faults) throws Exception {
        JsonNode part = answer.at(frame ? "/sample/frames" : "/sample/tracks");
        JsonNode item = part.get("item");
        return post(
                "judge",
                new Sampler.Verdict(
                        frame,
                        part.get("next").asInt(),
                        item.path("number").asInt(),
                        item.path("look").asText(),
                        faults));
    }

    void awaitTracks() throws Exception {
        await("all tracks", () -> state().at("/changes/unread").asInt() == 0);
    }

    void awaitLabels() throws Exception {
        await("the labels", () -> !state().get("pending").asBoolean());
    }

    /** Each frame gets the whole patience, since PyTorch is very slow on a busy machine. */
    void awaitSaved(int objects) throws Exception {
        for (JsonNode queue = state().get("queue");
                !Collections.nCopies(objects, "SAVED").equals(queue.findValuesAsText("state"));
                queue = state().get("queue")) {
            JsonNode before = queue;
            assertThat(queue.findValuesAsText("problem")).allMatch(String::isEmpty);
            await("progress after " + before, () -> !state().get("queue").equals(before));
        }
        awaitLabels();
    }

    @Override
    public void close() {
        stop.run();
    }
}
