package io.flowcut.worker.output;

import io.flowcut.activities.assembly.AssemblyActivitiesImpl;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageListener;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.testing.Activities;
import io.flowcut.activities.training.run.ModelPublisher;
import io.flowcut.activities.training.run.StoredFolder.StoredFile;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.worker.FlowCut;
import io.flowcut.worker.cli.Terminal;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.jobs.opening.AssemblyOpener;
import io.flowcut.worker.jobs.opening.TrainingOpener;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.service.StandardPipeline;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.assembly.AssemblyActivities;
import io.flowcut.workflows.assembly.AssemblyActivities.SelectRequest;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.TrainedModel;
import io.flowcut.workflows.training.TrainingActivities.PublishRequest;
import io.flowcut.workflows.training.TrainingData;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A user's folder, and all that FlowCut can write in it. Commands run as they are typed. Jobs are opened and published by their real code, in the calling
 * thread, but their labels and models are made up, which takes no time.
 */
final class Project implements AutoCloseable {
    static final String VIDEOS = "project/videos";
    private static final int FRAMES = 3;

    final Path root;
    private final FlowCutConfig config;
    private final Storage storage;

    /** @param scratch outside the root */
    Project(Path root, Path scratch) {
        this.root = root;
        config = FlowCutConfig.DEFAULT.with("storage.scratch", scratch.toString());
        storage = new Storage(Output.store(config.storage(), root.resolve("out").toString()));
    }

    /** Writes a folder of frames, whose content follows from the number. */
    void record(int video) throws IOException {
        DemoClip clip =
                new DemoClip(new DemoClip.Options(video, FRAMES, 1, UnlabelledVideos.SIDE, UnlabelledVideos.SIDE));
        Path folder = Files.createDirectories(root.resolve(VIDEOS).resolve("cam" + video));
        for (int frame = 0; frame < FRAMES; frame++) {
            Files.write(
                    folder.resolve(frame + ".png"),
                    ImageEncoder.png(clip.frame(frame).image().buffered()));
        }
    }

    /** Runs a command line, in which {@code @} stands for the root, and throws if it does not succeed. */
    void run(String command) {
        StringWriter printed = new StringWriter();
        Terminal terminal = new Terminal(new PrintWriter(printed), new PrintWriter(printed), false);
        int code = new FlowCut(
                        terminal,
                        Map.of("FLOWCUT_STORAGE_SCRATCH", config.storage().scratch()),
                        new StandardPipeline(Map.of()))
                .run(Stream.of(command.split(" "))
                        .map(word -> word.replace("@", root + "/"))
                        .toArray(String[]::new));
        if (code != 0) {
            throw FlowCutException.config(printed.toString());
        }
    }

    private UnlabelledVideos jobs(FlowCutConfig settings) {
        return new UnlabelledVideos(settings, storage, Location.of(root.resolve("out")));
    }

    /** @param tuning decides where the masks are */
    void label(int tuning, String layout, boolean replace, boolean append) {
        UnlabelledVideos jobs =
                jobs(config.with("dataset.layout", layout).with("matching.minTrackFrames", 1 + tuning % 2));
        jobs.publish(jobs.stage(
                root.resolve(VIDEOS),
                replace,
                append,
                video -> jobs.labelled(new VideoProber(storage).probe(video), UnlabelledVideos.track(tuning))));
    }

    /** Deletes or restores all tracks of a video, as the review does. */
    void review(String video, boolean delete) {
        UnlabelledVideos jobs = jobs(config);
        jobs.output().settle(done -> {});
        try (OutputWriter writer = jobs.output().write(Duration.ZERO)) {
            OutputSnapshot labels = writer.snapshot();
            VideoResult found =
                    new Outcomes(storage.artifacts()).byId(labels.found()).get(video);
            if (found == null) {
                return;
            }
            List<List<TrackMask>> masks = IntStream.range(0, 4)
                    .mapToObj(tuning -> UnlabelledVideos.track(tuning).masks())
                    .toList();
            CheckedTracks checked = labels.corrections();
            checked.put(Map.of(
                    found.info(),
                    new Corrections(
                            List.of(new Corrections.CheckedTrack(
                                    UnlabelledVideos.track(delete ? 20 : 30), "object", Map.of())),
                            masks,
                            Set.of())));
            writer.recordCorrections(labels);
            checked.write();
        }
        jobs.commitEdits();
    }

    void assemble(int seed, boolean replace) throws Exception {
        Map<String, Object> settings = Map.of("assembly.valShare", 0, "assembly.seed", seed);
        AssemblyOpener opener = new AssemblyOpener(new AssembleRequest(
                List.of(root.resolve("out").toString()),
                root.resolve("dataset").toString(),
                settings,
                Optional.empty(),
                replace));
        jobs(config).output().settle(done -> {});
        AssemblyRequest request = opener.admit(opener.request(), storage.files());
        Runnable watcher = SignOfLife.delegated(() -> {
            SignOfLife.give();
            return "";
        })::get;
        // Activities run in threads of their own, which the caller can stop through their files.
        try (Storage watched = new Storage(
                        Output.store(config.storage(), root.resolve("out").toString()),
                        StorageListener.NONE,
                        files -> watched(files, watcher));
                Activities activities = new Activities(new AssemblyActivitiesImpl(watched))) {
            AssemblyActivities steps = activities.stub(AssemblyActivities.class);
            steps.writeDataset(new WriteRequest(
                    "set",
                    List.of(steps.selectSegments(
                            new SelectRequest(request.labels().get(0), request.config()))),
                    request.config(),
                    request.output()));
        }
    }

    private static FileSystem watched(FileSystem files, Runnable watcher) {
        return (FileSystem) Proxy.newProxyInstance(
                FileSystem.class.getClassLoader(), new Class<?>[] {FileSystem.class}, (proxy, method, arguments) -> {
                    watcher.run();
                    try {
                        return method.invoke(files, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Publishes a model whose files say which version it is. */
    void train(int version, boolean replace) {
        String dataset = Location.of(root.resolve("dataset")).uri();
        JobOutput output = JobOutput.of(root.resolve("training").toString());
        TrainingOpener.admit(
                new TrainingOpener("model", dataset, output, Optional.empty(), false).request(config.training()),
                replace,
                storage.files());
        ArtifactStore store = storage.artifacts();
        List<StoredFile> files = Stream.of("model.json", "weights-" + version % 2)
                .map(name -> new StoredFile(
                        name, store.put("text/plain", model(version).getBytes(StandardCharsets.UTF_8))))
                .toList();
        ArtifactRef checkpoint = store.put(
                "application/json",
                Json.bytes(Map.of(
                        "state", RoundState.start(1, 0), "files", List.of(), "curve", List.of(), "validated", 0)));
        RoundResult round = new RoundResult(
                1,
                new TrainingData(dataset, "", "set", 1, 0, ""),
                0,
                version,
                1,
                false,
                0,
                new TrainedModel(1, store.put("application/json", Json.bytes(files)), Optional.empty()),
                Optional.empty(),
                checkpoint,
                Optional.empty(),
                true);
        new ModelPublisher(store)
                .publish(
                        new PublishRequest("model", "job", config.training(), List.of(round), 1, output.uri()),
                        storage.files());
    }

    static String model(int version) {
        return "version " + version + " of the model";
    }

    @Override
    public void close() {
        storage.close();
    }
}
