package io.flowcut.worker.cli;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.AccessCheck;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Redaction;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.TrackedFiles;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Cuda;
import io.flowcut.activities.models.runtime.Devices;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.TestKernel;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.observability.GpuMetrics;
import io.flowcut.worker.report.BuildInfo;
import io.flowcut.worker.report.OutputSummary.Versions;
import io.flowcut.worker.service.RemoteService;
import io.flowcut.worker.service.TemporalConnection;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "doctor",
        description = "Check this machine, its GPUs and the configured services.",
        footer = {"", "Exit codes: 0 no check failed, 1 a check failed, 2 usage."})
final class DoctorCommand extends BaseCommand {
    private static final String ALLOWED = "allows writing, listing, reading and deleting";

    @Mixin
    private ConfigOptions config;

    @Mixin
    private TemporalOptions temporal;

    @Mixin
    private OutputOptions.Json json;

    @Option(
            names = "--benchmark",
            description =
                    "Run the shipped networks, the cached models, prediction.model and some training steps on both the GPU and"
                            + " the CPU. Print their agreement, frames per second, memory and load. With models.device=gpu, the check"
                            + " fails if a network falls back to the CPU.")
    private boolean benchmark;

    @Option(
            names = {"-o", "--out"},
            paramLabel = "DIR",
            description = "Also test the permissions that a job needs in this output folder, or s3://bucket/prefix.")
    private Optional<String> out = Optional.empty();

    private final List<Check> checks = new ArrayList<>();

    record Check(String name, boolean ok, String detail) {}

    @Override
    public Integer call() {
        FlowCutConfig loaded = config.load(environment());
        Versions versions = BuildInfo.versions();
        check("FlowCut", () -> versions.flowcut() + " (git " + versions.git() + ")");
        check("Java", () -> java(versions));
        check("OpenCV, FFmpeg", () -> {
            NativeLibraries.loadVideo();
            return "loaded, OpenCV " + versions.opencv();
        });
        Engines engines = new Engines(loaded.models().threads());
        check("GPUs", () -> {
            Cuda cuda = Cuda.ofThisMachine();
            List<String> facts = new ArrayList<>(GpuMetrics.describe());
            facts.add(0, cuda.obstacle().map(why -> "not usable: " + why).orElse(cuda.describe()));
            return String.join("; ", facts);
        });
        String device = loaded.models().device();
        Engines.ALL.forEach(name -> check(name, () -> engine(engines, name, device)));
        NetworkChecks networks = new NetworkChecks(loaded, loaded.models().open());
        check("CUDA operators", () -> networks.operators(benchmark && device.startsWith("gpu")));
        check("Temporal", this::temporal);
        check("storage", () -> storage(loaded.storage()));
        out.ifPresent(folder -> check("output", () -> output(loaded.storage(), folder)));
        check("MLflow", this::mlflow);
        if (benchmark) {
            networks.benchmarks().forEach(this::check);
        }
        boolean ok = checks.stream().allMatch(Check::ok);
        json.print(terminal(), Map.of("ok", ok, "checks", checks));
        return ok ? ExitCode.DONE : ExitCode.FAILED;
    }

    /** Prints the line at once, since a service that does not answer takes its time. */
    private void check(String name, Supplier<String> probe) {
        Check check;
        try {
            check = new Check(name, true, Redaction.of(probe.get()));
        } catch (FlowCutException | TrackingException e) {
            check = new Check(name, false, Redaction.of(String.valueOf(e.getMessage())));
        }
        checks.add(check);
        printf("%-6s  %-14s  %s%n", check.ok() ? "ok" : "FAILED", name, check.detail());
    }

    private static String java(Versions versions) {
        Runtime runtime = Runtime.getRuntime();
        return versions.java() + " on " + System.getProperty("os.name") + " " + System.getProperty("os.arch") + ", "
                + runtime.availableProcessors() + " cores, heap of " + (runtime.maxMemory() >> 20) + " MiB";
    }

    private static String engine(Engines engines, String name, String setting) {
        String version = engines.isPresent(name) ? engines.version(name) : "fetched at first use";
        Devices devices = new Devices("models.device", setting, engines);
        // Asked first, so that the reason stands in this line rather than in a warning beside it.
        Optional<String> obstacle = setting.equals("auto") ? devices.obstacle(name) : Optional.empty();
        ComputeDevice device = obstacle.isPresent() ? ComputeDevice.CPU : devices.of(name);
        if (engines.isPresent(name)) {
            TestKernel.run(engines, name, device);
        }
        return obstacle.map(why -> version + ", runs on cpu although there is a GPU: " + why)
                .orElse(version + ", runs on " + device + " (models.device=" + setting + ")"
                        + (engines.isPresent(name) ? ", passes a test kernel" : ""));
    }

    private String temporal() {
        if (!temporal.named(environment())) {
            return "not configured; jobs run on the embedded service";
        }
        try (RemoteService service = temporal.connect(environment())) {
            TemporalConnection connection = service.connection();
            return connection.address() + " answers, namespace " + connection.namespace()
                    + service.backlogWarning().map("; "::concat).orElse("");
        }
    }

    private static String storage(StorageConfig config) {
        if (config.uri().isBlank()) {
            return "not configured; artifacts go into the output folder of a run";
        }
        // Opening it makes a folder that is missing, and asks S3 for the bucket.
        try (Storage storage = new Storage(config.shared())) {
            AccessCheck.ofStore(storage.artifacts());
            return config.uri() + " answers, and " + ALLOWED;
        }
    }

    private static String output(StorageConfig config, String out) {
        Location folder = Location.of(out);
        try (AnyFiles files = new AnyFiles(config.options(""))) {
            files.check(folder);
            AccessCheck.ofOutput(files, folder);
            return folder + " " + ALLOWED;
        }
    }

    private String mlflow() {
        Map<String, String> variables = new HashMap<>(environment());
        variables.putIfAbsent("MLFLOW_HTTP_REQUEST_TIMEOUT", "10");
        Tracking tracking = new Tracking(variables, new TrackedFiles(variables));
        return tracking.hasServer()
                ? tracking.probe() + " answers"
                : "not configured; runs are kept in the output folder until you run flowcut tracking push";
    }
}
