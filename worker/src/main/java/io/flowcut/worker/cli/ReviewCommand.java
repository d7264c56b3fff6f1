package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.SpelledPath;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.corrections.CvatHistory;
import io.flowcut.activities.corrections.CvatImport;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.DatasetPart;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.CvatExport;
import io.flowcut.activities.formats.export.DoubtfulTracks;
import io.flowcut.activities.formats.export.DoubtfulTracks.Doubt;
import io.flowcut.activities.output.Estimate;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.edits.PendingCorrections;
import io.flowcut.worker.jobs.client.LabelJob;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.worker.review.Learner;
import io.flowcut.worker.review.PublicUrl;
import io.flowcut.worker.review.ReviewServer;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.worker.service.StopSignal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "review",
        description = {
            "Correct tracks in the browser, or export them for CVAT.",
            "",
            "With --serve, prints the address of a web page where you can accept, delete, classify, join, split and"
                    + " redraw tracks, and draw a scale and zones for measurements. Edits are saved immediately, and are kept"
                    + " when the videos are labelled again. Stop the server with Ctrl-C. To start without tracks, pass videos and"
                    + " --out, mark a few objects, and press Learn.",
            "",
            "Without --serve, lists the doubtful tracks with their frames and reasons, and writes a CVAT zip file for"
                    + " each of their videos. The file has all tracks of the video. The doubtful ones have the label \""
                    + CvatImport.CHECK
                    + "\", so the task in CVAT needs the labels \"" + Corrections.OBJECT + "\" and \""
                    + CvatImport.CHECK
                    + "\", and those of your classes. Pass the corrected file to flowcut import."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut review out/clip --serve",
            "  flowcut review videos/ --out out --serve",
            "  flowcut review long.mp4 --out out --serve --start 1:30 --end 2:00",
            "  flowcut review out/clip --worst 5 --out review"
        })
final class ReviewCommand extends BaseCommand {
    private static final int HIGHEST_PORT = 65_535;

    @Parameters(
            arity = "1..*",
            paramLabel = "DIR",
            description =
                    "A folder that flowcut label wrote; with --serve also s3://bucket/prefix. With --serve and --out: videos.")
    private List<String> inputs;

    @Option(names = "--serve", description = "Serve the page for the browser.")
    private boolean serve;

    @Option(names = "--port", paramLabel = "N", description = "The port of --serve; default: any free one.")
    private int port;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description =
                    "The address that --serve listens on; default: ${DEFAULT-VALUE}, which is reachable only from this"
                            + " machine.")
    private String host = "127.0.0.1";

    @Option(
            names = "--public-url",
            paramLabel = "URL",
            description = "The address at which a proxy serves --port, such as https://example.org/review.")
    private Optional<String> publicUrl = Optional.empty();

    @Option(
            names = "--worst",
            paramLabel = "N",
            description = "Without --serve: how many doubtful tracks to pick; default: ${DEFAULT-VALUE}.")
    private int worst = 10;

    @Option(
            names = {"-o", "--out"},
            paramLabel = "DIR",
            description =
                    "With --serve: the output folder for the videos. Otherwise: folder for the zips; default: ${DEFAULT-VALUE}.")
    private String out = "review";

    @Option(
            names = "--start",
            paramLabel = "TIME",
            description =
                    "With videos: the start time, as seconds (90), a timestamp (1:30), a timecode (00:01:30:12) or a frame number (2250f).")
    private Optional<String> start = Optional.empty();

    @Option(names = "--end", paramLabel = "TIME", description = "With videos: the end time.")
    private Optional<String> end = Optional.empty();

    @Mixin
    private ReplaceOption replace;

    @Mixin
    private ConfigOptions config;

    @Override
    void execute() throws InterruptedException {
        refuseIf(serve, "with --serve", "--worst");
        refuseIf(!serve, "without --serve", "--port", "--host", "--public-url", "--preset");
        boolean videos = serve && isGiven("--out");
        if (videos) {
            Optional<Path> summary =
                    Location.of(inputs.get(0)).resolve(OutputNames.SUMMARY).path();
            refuseIf(summary.filter(Files::exists).isPresent(), "with --serve and an output folder", "--out");
        }
        require(videos || inputs.size() == 1, "one output folder is reviewed at a time; videos need --out and --serve");
        refuseIf(!videos, "on an output folder, which keeps the frames that were labelled", "--start", "--end");
        refuseIf(serve && !videos, "with --serve and an output folder", "--replace");
        if (serve) {
            serve(videos ? out : inputs.get(0));
        } else {
            writeForCvat(inputs.get(0));
        }
    }

    private void serve(String labels) throws InterruptedException {
        require(port >= 0 && port <= HIGHEST_PORT, "--port: " + port + " is not a port");
        Optional<PublicUrl> proxy = publicUrl.map(PublicUrl::parse);
        require(proxy.isEmpty() || port != 0, "--public-url needs the --port that the proxy forwards to");
        FlowCutConfig settings = config.load(environment());
        List<String> toLearn = List.of("prompts.learn=true", "prompts.path=");
        Function<Map<String, Object>, FlowCutConfig> learning = base -> config.load(environment(), base, toLearn);
        if (isGiven("--out")) {
            List<String> assignments = new ArrayList<>(toLearn);
            start.ifPresent(time -> assignments.add("footage.start=" + time));
            end.ifPresent(time -> assignments.add("footage.end=" + time));
            openVideos(config.load(environment(), assignments));
        }
        Optional<Estimate> estimate;
        try (ReviewServer server = ReviewServer.start(
                settings, labels, host, port, proxy, new Learner.Setup(learning, program().pipeline))) {
            StopSignal stop = Signals.install(
                    terminal(),
                    "stopping; the labels and the report get the last edits (a second signal stops at once)");
            if (!proxy.map(PublicUrl::isEncrypted).orElse(server.isLoopback())) {
                note("other machines can connect; anyone with the address can edit, and the connection is"
                        + " not encrypted");
            } else if (!server.isLoopback()) {
                note("the connection from the proxy to this server is not encrypted");
            }
            note("open this address in a browser; Ctrl-C ends the review");
            println(server.address());
            terminal().out().flush();
            stop.await();
            estimate = server.estimate();
            if (server.unfinished() > 0) {
                note("marked objects that wait for propagation: " + server.unfinished()
                        + "; the next review of this folder resumes them");
            }
        }
        estimate.ifPresent(one -> {
            note(one.text());
            program()
                    .tracking()
                    .record(Location.of(labels), settings.storage(), one)
                    .ifPresent(this::note);
        });
    }

    /** Writes an output without tracks: a labelling to learn from has only the frames that were given. */
    private void openVideos(FlowCutConfig settings) {
        JobOutput output = JobOutput.of(out);
        try (AnyFiles files = new AnyFiles(settings.storage().options(""))) {
            if (output.hasLabels(files)) {
                note(out + " already has labels, so the review continues with its videos"
                        + (start.isEmpty() && end.isEmpty()
                                ? ""
                                : " and their frames; for other frames, name another --out"));
                return;
            }
        }
        LabelJob job =
                new LabelJob(inputs, output.name()).replacing(replace.wanted).untracked();
        OutputSummary summary = run(job, settings, out, EmbeddedService::new, new OutputOptions())
                .summary();
        summary.failures().forEach(failure -> note("skipped " + failure.message()));
    }

    private static String zipOf(LabelledVideo video) {
        return video.name().replace('/', '_') + ".zip";
    }

    private void writeForCvat(String labels) throws InterruptedException {
        require(worst >= 1, "--worst: " + worst + " is not a number of tracks");
        Path path = Location.of(labels).path().orElseThrow(() -> misused("labels in S3 are reviewed with --serve"));
        PendingCorrections.finish(() -> config.load(environment()), labels, this::note);

        LabelledDataset opened = DatasetFinder.open(path);
        StoredSummary run = StoredSummary.read(new LabelFiles(DiskFiles.FAST), path.toString());
        LabelledDataset dataset = new DatasetPart(opened, run.byId());
        Map<String, List<Integer>> shots =
                run.videos().stream().collect(Collectors.toMap(SourceVideo::videoId, SourceVideo::shots));
        List<Doubt> doubts = DoubtfulTracks.worst(dataset, shots, worst);
        doubts.forEach(this::println);
        Map<LabelledVideo, List<Doubt>> byVideo =
                doubts.stream().collect(Collectors.groupingBy(Doubt::video, LinkedHashMap::new, Collectors.toList()));
        Path zips = SpelledPath.onDisk(Path.of(out));
        Path place = zips.toAbsolutePath().normalize();
        Map<String, String> results = byVideo.keySet().stream()
                .collect(Collectors.toMap(
                        ReviewCommand::zipOf, video -> "review\n" + Output.root(labels), (one, same) -> one));
        new OverwriteGuard(DiskFiles.FAST, Location.of(place), replace.wanted).write(results, draft -> {
            byVideo.forEach((video, found) -> CvatExport.writeForReview(dataset, video, found, draft, zipOf(video)));
            return draft;
        });
        byVideo.keySet().forEach(video -> println("-> " + zips.resolve(zipOf(video))));
        CvatHistory.recordExport(DiskFiles.FAST, Location.of(path), run, dataset, byVideo.keySet(), this::note);
        if (doubts.isEmpty()) {
            println("no doubtful tracks");
        }
    }
}
