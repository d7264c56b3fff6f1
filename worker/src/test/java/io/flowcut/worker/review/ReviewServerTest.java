package io.flowcut.worker.review;

import static io.flowcut.worker.review.Reviewed.FIRST;
import static io.flowcut.worker.review.Reviewed.SECOND;
import static io.flowcut.worker.review.Reviewed.json;
import static io.flowcut.worker.review.Reviewed.succeed;
import static io.flowcut.worker.review.Reviewed.tracks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageListener;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.training.input.DatasetClips;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.endtoend.Outputs;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.output.OutputWriter;
import io.flowcut.worker.output.Revision;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ReviewServerTest {
    @TempDir
    Path folder;

    private Path out;
    private Path annotations;

    @BeforeEach
    void generate() {
        out = Reviewed.generate(folder.resolve("labels"), "96x64");
        annotations = out.resolve("annotations.json");
    }

    private Reviewed serve() {
        return new Reviewed(out.toString(), "models.cache=" + folder.resolve("models"));
    }

    @Test
    void editsAreStoredAtOnceAndReachTheLabelsWithTheMarksOfCvat() throws Exception {
        byte[] mask = Files.readAllBytes(out.resolve("masks/" + SECOND + "/00000.png"));
        JsonNode untouched = tracks(annotations, FIRST).get(2);
        try (Reviewed review = serve()) {
            review.edit(new Edit.Name("car"), FIRST, 1);
            assertThat(out.resolve("checked/" + FIRST + ".json")).exists();
            review.edit(new Edit.Delete(), SECOND, 1);
            review.edit(new Edit.Name(" CAR "), SECOND, 2);
        }
        JsonNode named = tracks(annotations, FIRST).get(1);
        assertThat(named.get("checked").asBoolean()).isTrue();
        assertThat(tracks(annotations, FIRST).get(2)).isEqualTo(untouched);
        assertThat(tracks(annotations, SECOND)).containsOnlyKeys(2);
        assertThat(tracks(annotations, SECOND).get(2).get("category_id")).isEqualTo(named.get("category_id"));
        assertThat(Files.readAllBytes(out.resolve("masks/" + SECOND + "/00000.png")))
                .isNotEqualTo(mask);
        assertThat(out.resolve("segments.json")).content().contains("\"car\"");
        assertThat(out.resolve(OutputNames.OWN)).isDirectoryNotContaining("glob:**/journal-*");

        // CVAT goes on from there.
        String zip = folder.resolve("tracks.zip").toString();
        succeed("export", out.toString(), "--format", "cvat", "--video", SECOND, "--out", zip);
        assertThat(succeed("import", zip, "--into", out.toString()).out()).contains("nothing was changed");
    }

    @Test
    void anExpiredVideoIsShownInGreyAndNamedAndItsTracksCanStillBeDeleted() throws Exception {
        DiskFiles.FAST.deleteAll(Location.of(out.resolve("frames/" + FIRST)));

        try (Reviewed review = serve()) {
            JsonNode frame = Reviewed.json(review.get("api/frame?video=" + FIRST + "&frame=0"));
            assertThat(frame.at("/frame/masks")).hasSize(2);
            assertThat(review.state().get("problems").toString())
                    .contains("shown in grey", FIRST)
                    .doesNotContain(SECOND);
            review.edit(new Edit.Delete(), FIRST, 1);
        }

        assertThat(tracks(annotations, FIRST)).containsOnlyKeys(2);
        assertThat(out.resolve("report.html")).content().contains("shown in grey: " + FIRST);
    }

    /** Saves a file of corrections after a commit has listed them, and before it applies them. */
    private void commitWhileSaving(Path file, byte[] content, Set<String> removed) {
        FlowCutConfig config = new ConfigLoader(Map.of()).load(Optional.empty(), List.of());
        AtomicInteger opened = new AtomicInteger();
        FileSystem saving = (FileSystem) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {FileSystem.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("open")
                            && arguments[0].equals(Location.of(file))
                            && opened.incrementAndGet() == 2) {
                        Files.write(file, content);
                    }
                    return method.invoke(DiskFiles.FAST, arguments);
                });
        try (Storage storage = new Storage(
                        Output.store(config.storage(), out.toString()), StorageListener.NONE, files -> saving);
                OutputWriter writer = new Output(config, out.toString(), storage).write(Duration.ZERO)) {
            Revision revision = new Revision(writer);
            if (!removed.isEmpty()) {
                revision.remove(removed);
            }
            revision.commit();
        }
    }

    @Test
    void anEditThatIsSavedWhileAnotherVideoIsRemovedReachesThePngs() throws Exception {
        try (Reviewed review = new Reviewed(out.toString())) {
            review.edit(new Edit.Accept(), FIRST, 1);
        }
        Path file = out.resolve(OutputNames.CHECKED).resolve(FIRST + ".json");
        Path image = out.resolve("masks").resolve(FIRST).resolve("00000.png");
        byte[] before = Files.readAllBytes(file);
        try (Reviewed review = new Reviewed(out.toString())) {
            review.edit(new Edit.Delete(), FIRST, 2);
        }
        byte[] deleted = Files.readAllBytes(file);
        byte[] withoutTheTrack = Files.readAllBytes(image);
        Files.write(file, before);
        commitWhileSaving(file, before, Set.of());
        assertThat(Files.readAllBytes(image)).isNotEqualTo(withoutTheTrack);

        commitWhileSaving(file, deleted, Set.of(SECOND));

        assertThat(image).hasBinaryContent(withoutTheTrack);
    }

    @Test
    void aNameThatIsGivenWhileTheLabelsAreWrittenIsInThemAndInEveryExport() throws Exception {
        try (Reviewed review = new Reviewed(out.toString())) {
            review.edit(new Edit.Accept(), FIRST, 1);
        }
        Path file = out.resolve(OutputNames.CHECKED).resolve(FIRST + ".json");
        byte[] before = Files.readAllBytes(file);
        try (Reviewed review = new Reviewed(out.toString())) {
            review.edit(new Edit.Name("pilot"), FIRST, 2);
        }
        byte[] named = Files.readAllBytes(file);
        Files.write(file, before);
        commitWhileSaving(file, named, Set.of());

        assertThat(Labels.read(out.resolve("annotations.json")))
                .anyMatch(mask -> mask.name().equals("pilot") && mask.checked());
        Reviewed.succeed(
                "export",
                out.toString(),
                "--format",
                "yolo",
                "--out",
                folder.resolve("yolo").toString());
        assertThat(folder.resolve("yolo/data.yaml")).content().endsWith("  0: 'object'\n  1: 'pilot'\n");
        Reviewed.succeed(
                "export",
                out.toString(),
                "--format",
                "yolo",
                "--no-classes",
                "--out",
                folder.resolve("plain").toString());
        assertThat(folder.resolve("plain/data.yaml")).content().endsWith("names:\n  0: 'object'\n");
    }

    @Test
    void completeFramesAndTheEstimateReachExportsTheDatasetAndItsTrainingClips() throws Exception {
        String coco = folder.resolve("coco.json").toString();
        List<String> export = List.of("export", out.toString(), "--complete", "--format", "coco", "--out", coco);
        assertThat(Outputs.run(export).err())
                .contains("no frame is marked as complete")
                .hasLineCount(1);
        try (Reviewed review = serve()) {
            review.edit(new Edit.Complete(0, 5, true), SECOND);
            review.edit(new Edit.Complete(0, 2, false), SECOND);
            Reviewed.await(
                    "all tracks", () -> review.state().at("/changes/unread").asInt() == 0);
            json(review.judge(json(review.post("draw", "{}")), false, 0));
        }
        succeed(export.toArray(String[]::new));
        JsonNode exported = Labels.json(Path.of(coco));
        assertThat(exported.get("images").findValuesAsText("file_name"))
                .containsExactly(SECOND + "/00002.png", SECOND + "/00003.png", SECOND + "/00004.png");
        assertThat(exported.get("annotations")).hasSize(6);

        Path dataset = folder.resolve("dataset");
        succeed("dataset", "assemble", out.toString(), "--out", dataset.toString(), "--set", "assembly.valShare=0");

        assertThat(dataset.resolve("README.md"))
                .content()
                .contains("The precision of the tracks is 100% (95% interval 20% to 100%, from 1 track).");
        assertThat(dataset.resolve("videos.jsonl"))
                .content()
                .hasLineCount(2)
                .containsOnlyOnce("\"complete\":[{\"first\":2,\"end\":5}]");
        FlowCutConfig config = new ConfigLoader(Map.of()).load(Optional.empty(), List.of());
        try (Storage storage = Output.openStorage(config, out.toString());
                ModelRuntime runtime =
                        new ModelRuntime(config.models().open(), config.models().device(), 1);
                DatasetClips clips = DatasetClips.open(
                        dataset.toString(), config.training(), storage, new ObjectnessNetwork(runtime))) {
            assertThat(IntStream.range(0, clips.size())
                            .filter(i -> clips.clip(i).complete())
                            .count())
                    .as("at most the three pairs of these frames")
                    .isBetween(1L, 3L);
        }
    }

    @Test
    void tracksOfGivenMasksAreCheckedOnThePageAsInTheLabels() throws Exception {
        Path given = folder.resolve("given");
        Outputs.Run run = Outputs.label(
                out.resolve("frames/" + FIRST).toString(),
                given.toString(),
                "--prompts",
                out.resolve("masks/" + FIRST).toString(),
                "--set",
                Reviewed.sam(folder.resolve("models")));
        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(tracks(given.resolve("annotations.json"), FIRST).values())
                .hasSize(2)
                .allMatch(track -> track.get("checked").asBoolean());
        try (Reviewed review = new Reviewed(given.toString())) {
            Reviewed.await(
                    "all tracks", () -> review.state().at("/changes/unread").asInt() == 0);
            assertThat(review.state().at("/changes/videos/0/tracks").findValuesAsText("checked"))
                    .containsExactly("true", "true");
            assertThat(review.video(FIRST).get("tracks").findValuesAsText("checked"))
                    .containsExactly("object", "object");
        }
        try (Reviewed review = serve()) {
            assertThat(review.video(FIRST).get("tracks").findValues("checked"))
                    .as("the score 1 alone does not say so")
                    .isEmpty();
        }
    }

    @Test
    void undoingEveryEditGivesTheSameLabelsByteForByte() throws Exception {
        byte[] before = Files.readAllBytes(annotations);
        try (Reviewed review = serve()) {
            long named = review.edit(new Edit.Name("car"), FIRST, 1);
            long deleted = json(review.send(new Edit.Delete(), review.target(FIRST, 1, 2), review.target(SECOND, 1)))
                    .get("step")
                    .asLong();
            long undone = json(review.undo(deleted)).get("step").asLong();
            long redone = json(review.undo(undone)).get("step").asLong();
            assertThat(review.video(FIRST).get("tracks")).isEmpty();
            json(review.undo(redone));
            json(review.undo(named));
        }
        assertThat(annotations).hasBinaryContent(before);
    }

    @Test
    void aTabThatMissedAnEditSavesNothingAndCannotUndoOverItsTrack() throws Exception {
        try (Reviewed review = serve()) {
            long earlier = review.edit(new Edit.Accept(), FIRST, 1);
            Edit.Target stale = review.target(FIRST, 1);
            review.edit(new Edit.Name("car"), FIRST, 1);

            HttpResponse<String> refused = review.send(new Edit.Delete(), review.target(SECOND, 1), stale);

            assertThat(refused.statusCode()).isEqualTo(409);
            assertThat(refused.body()).contains(FIRST + " was changed in another tab");
            assertThat(review.undo(earlier).statusCode()).isEqualTo(409);
            assertThat(review.video(FIRST).get("tracks")).hasSize(2);
            assertThat(review.video(SECOND).get("tracks")).hasSize(2);
        }
    }

    @Test
    void editsStaySavedWhileTheLabelsCannotBeWrittenAndAnExportFinishesThem() throws Exception {
        Path obstacle = Files.writeString(out.resolve(OutputNames.STAGING), "a file in the place of the folder");
        Reviewed review = serve();
        review.edit(new Edit.Delete(), FIRST, 1);
        assertThatThrownBy(review::close).hasMessageContaining(OutputNames.STAGING);
        assertThat(tracks(annotations, FIRST)).containsOnlyKeys(1, 2);

        Files.delete(obstacle);
        Path export = folder.resolve("export.json");
        succeed("export", out.toString(), "--format", "ytvis", "--out", export.toString());

        assertThat(tracks(export, FIRST)).containsOnlyKeys(2);
    }

    @Test
    void badRequestsAreRefusedInOneLineAndChangeNothing() throws Exception {
        try (Reviewed review = serve()) {
            Edit.Target track = review.target(FIRST, 1);
            List<HttpResponse<String>> refused = List.of(
                    review.send(new Edit.Name("two\nlines"), track),
                    review.send(new Edit.Name("check"), track),
                    review.send(new Edit.Split(0), track),
                    review.send(new Edit.Delete(), review.target(FIRST, 9)),
                    review.send(new Edit.Delete(), track, track),
                    review.post("edit", "{\"edit\": null}"),
                    review.post("edit", "null"),
                    review.post("undo", "not JSON"),
                    review.get("api/frame?video=" + FIRST + "&frame=6"),
                    review.get("api/video?video=../run.json"));
            assertThat(refused).allSatisfy(response -> {
                assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
                assertThat(response.body()).hasLineCount(1);
            });
            assertThat(review.state().get("pending").asBoolean()).isFalse();
        }
        assertThat(out.resolve("checked")).doesNotExist();
    }

    /** The status of a request to our own server, with headers that an HTTP client would not send. */
    private static int status(URI server, String path, String... headers) throws IOException {
        try (Socket socket = new Socket(server.getHost(), server.getPort())) {
            String request =
                    "GET " + path + " HTTP/1.1\r\n" + String.join("\r\n", headers) + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return Integer.parseInt(
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split(" ")[1]);
        }
    }

    @Test
    void onlyItsOwnPageWithTheTokenIsLetInAndNoFileIsServed() throws Exception {
        try (Reviewed review = serve()) {
            URI server = review.address;
            String page = server.getPath();
            String host = "Host: " + server.getAuthority();
            assertThat(status(server, page, host, "Origin: http://" + server.getAuthority()))
                    .isEqualTo(200);
            assertThat(status(server, page, "Host: localhost:9000"))
                    .as("through a tunnel")
                    .isEqualTo(200);

            assertThat(status(server, "/", host)).isEqualTo(403);
            assertThat(status(server, "/api/state?since=0", host)).isEqualTo(403);
            assertThat(status(server, "/" + "A".repeat(page.length() - 2) + "/", host))
                    .isEqualTo(403);
            assertThat(status(server, page, "Host: other.example:" + server.getPort()))
                    .isEqualTo(403);
            assertThat(status(server, page, "Host: 127.0.0.1.other.example")).isEqualTo(403);
            assertThat(status(server, page, host, "Origin: http://other.example"))
                    .isEqualTo(403);
            assertThat(status(server, page, host, "Origin: http://127.0.0.1:1")).isEqualTo(403);
            assertThat(status(server, page, host, "Origin: null")).isEqualTo(403);

            for (String path : List.of(
                    "annotations.json",
                    "review/../build.properties",
                    "review/%2e%2e/build.properties",
                    "review/Guard.class",
                    "api/edit")) {
                assertThat(status(server, page + path, host)).as(path).isIn(400, 404);
            }
            assertThat(review.get("").headers().firstValue("Content-Security-Policy"))
                    .hasValueSatisfying(
                            policy -> assertThat(policy).contains("default-src 'none'", "frame-ancestors 'none'"));
        }
    }

    @Test
    void behindAProxyOnlyItsPublicPageWithTheTokenIsLetIn() throws Exception {
        int port = Nginx.freePort();
        try (ReviewServer review = Reviewed.behind("HTTPS://Review.Example:443/team/", out, port)) {
            URI server = URI.create("http://127.0.0.1:" + port);
            String page = review.address().getPath();
            String host = "Host: review.example";
            assertThat(review.address().toString()).startsWith("https://review.example/team/");
            assertThat(review.toString()).as("the token is a secret").doesNotContain(page);
            assertThat(status(server, page, host, "Origin: https://review.example"))
                    .isEqualTo(200);

            assertThat(status(server, "/team/", host)).isEqualTo(403);
            assertThat(status(server, page.replace("/team", "/other"), host)).isEqualTo(403);
            assertThat(status(server, page, "Host: other.example", "X-Forwarded-Host: review.example"))
                    .isEqualTo(403);
            for (String origin :
                    List.of("http://review.example", "https://review.example:8443", "https://other.example", "null")) {
                assertThat(status(server, page, host, "Origin: " + origin))
                        .as(origin)
                        .isEqualTo(403);
            }
        }
        for (String url : List.of("review.example", "https://me:secret@review.example", "https://review.example/?a")) {
            Outputs.Run refused =
                    Outputs.run(List.of("review", out.toString(), "--serve", "--port", "" + port, "--public-url", url));
            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(refused.err())
                    .contains("--public-url: ")
                    .doesNotContain("secret")
                    .hasLineCount(1);
        }
    }

    @Test
    void anEditAssemblesItsOwnVideoAloneAndGivesTheSameFilesAsAssemblingAll() throws Exception {
        FlowCutConfig config =
                new ConfigLoader(Map.of()).load(Optional.empty(), List.of("models.cache=" + folder.resolve("models")));
        try (Reviewed review = serve()) {
            review.edit(new Edit.Name("zebra"), SECOND, 2);
        }
        try (Storage storage = Output.openStorage(config, out.toString())) {
            // Assembling the second video would need its segments.
            OutputManifest run = OutputManifest.read("", Files.readAllBytes(out.resolve(OutputNames.RUN)))
                    .orElseThrow();
            VideoResult second = new Outcomes(storage.artifacts())
                    .from(1, run.references().get(1))
                    .findFirst()
                    .flatMap(VideoOutcome::result)
                    .orElseThrow();
            storage.artifacts().delete(second.segments());
            try (Reviewed review = serve()) {
                // The numbers of the second video's annotations, segments and class all change.
                review.edit(new Edit.Name("ant"), FIRST, 1);
                review.edit(new Edit.Cut(0, 3), FIRST, 1, 2);
                review.edit(new Edit.Split(4), FIRST, 2);
            }
            assertThatThrownBy(() -> storage.artifacts().read(second.segments()))
                    .isInstanceOf(FlowCutException.class);
            String summary = Files.readString(out.resolve(OutputNames.SUMMARY));
            String report = Files.readString(out.resolve(OutputNames.REPORT));

            Files.delete(out.resolve(OutputNames.REPORT));
            // Without this file, no entry can be taken from the earlier labels.
            Files.delete(out.resolve(OutputNames.SEGMENTS));
            try (OutputWriter writer = new Output(config, out.toString(), storage).write(Duration.ZERO)) {
                new Revision(writer).commit();
            }
            assertThat(out.resolve(OutputNames.SUMMARY))
                    .as("with the digests of both files")
                    .hasContent(summary);
            assertThat(out.resolve(OutputNames.REPORT)).hasContent(report);
        }
    }

    @Test
    void theCommandRefusesWhatItCannotServe() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            Outputs.Run busy =
                    Outputs.run(List.of("review", out.toString(), "--serve", "--port", "" + taken.getLocalPort()));
            assertThat(busy.exitCode()).isEqualTo(2);
            assertThat(busy.err())
                    .contains("cannot listen on 127.0.0.1:" + taken.getLocalPort())
                    .hasLineCount(1);
        }
        assertThat(Outputs.run(List.of("review", folder.toString(), "--serve")).err())
                .contains("no run.json there");
        String otherStore = "--set=storage.uri=" + folder.resolve("other-store");
        assertThat(Outputs.run(List.of("review", out.toString(), "--serve", otherStore))
                        .err())
                .contains("the artifacts of these labels are missing; name their store");
        assertThat(Outputs.run(List.of("review", out.toString(), "--port", "80"))
                        .err())
                .contains("--port has no effect without --serve");
    }
}
