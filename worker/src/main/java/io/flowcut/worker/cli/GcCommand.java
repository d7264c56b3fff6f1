package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Garbage;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.GcRoots;
import io.flowcut.activities.output.KeptCentres;
import io.flowcut.activities.output.KeptInputs;
import io.flowcut.activities.output.KeptScans;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.output.Output;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "gc",
        description = {
            "Free disk space by removing unused intermediate results.",
            "",
            "Cleans the artifact store. It keeps the artifacts of the last job of each output folder. It also keeps"
                    + " everything newer than --older-than, because a running job may need it. Jobs recompute any artifacts that"
                    + " are missing."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut gc out/clip --dry-run",
            "  flowcut gc --set storage.uri=s3://bucket/artifacts --older-than 30",
            "  flowcut gc --set storage.uri=s3://bucket/artifacts --forget s3://bucket/out/old"
        })
final class GcCommand extends BaseCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "OUT",
            description = "Clean the store of this output folder. Applies if storage.uri is not set.")
    private String out = "";

    @Option(
            names = "--older-than",
            paramLabel = "DAYS",
            description =
                    "Keep the artifacts written within this many days; default: ${DEFAULT-VALUE}. A job that runs for longer"
                            + " may have to repeat steps.")
    private double days = 7;

    @Option(
            names = "--forget",
            paramLabel = "OUT",
            description = "Stop keeping the artifacts of this output folder. Repeatable.")
    private List<String> forgotten = new ArrayList<>();

    @Option(names = "--dry-run", description = "Count what would be removed, and remove nothing.")
    private boolean dryRun;

    @Option(names = "--json", description = "Print the result as one line of JSON.")
    private boolean json;

    @Mixin
    private ConfigOptions config;

    @Override
    void execute() {
        StorageConfig settings = config.load(environment()).storage();
        boolean configured = !settings.uri().isBlank();
        require(configured || !out.isEmpty(), "no store was given; pass an output folder, or --set storage.uri");
        require(days >= 0 && days <= 36_500, "--older-than: " + days + " is not allowed; allowed: 0 to 36500 days");
        String ownStore = configured ? "" : Output.defaultStore(out);
        boolean found = configured
                || Location.of(ownStore).path().filter(Files::notExists).isEmpty();
        require(found, out + ": there is no artifact store in this folder");
        try (Storage storage = new Storage(settings.options(ownStore))) {
            if (!out.isEmpty()) {
                OutputFormat.requireSupported(storage.files(), Location.of(out));
            }
            collect(new Garbage(storage.artifacts()));
        }
    }

    private void collect(Garbage garbage) {
        List<byte[]> kept = new ArrayList<>();
        List<String> unknown = new ArrayList<>(forgotten);
        List<String> runs = new ArrayList<>();
        garbage.manifests().forEach((key, manifest) -> {
            Optional<String> output = OutputManifest.read(key, manifest).map(OutputManifest::output);
            List<String> named = forgotten.stream()
                    .filter(given -> output.map(uri -> isSame(given, uri))
                            .orElseGet(() -> Stream.of(
                                            KeptInputs.id(Location.of(given).uri()),
                                            KeptCentres.id(Location.of(given).uri()),
                                            KeptScans.id(Location.of(given).uri()))
                                    .anyMatch(key::equals)))
                    .toList();
            unknown.removeAll(named);
            if (named.isEmpty()) {
                kept.add(manifest);
                if (!KeptInputs.isId(key) && !KeptCentres.isId(key) && !GcRoots.isProvisional(key)) {
                    runs.add(key);
                }
            } else if (!dryRun) {
                garbage.forget(key);
            }
        });
        if (!unknown.isEmpty()) {
            throw misused("--forget: " + unknown.get(0) + ": no run into this folder is known here");
        }
        Garbage.Collected removed = garbage.collect(kept, Duration.ofSeconds(Math.round(days * 86_400)), dryRun);
        if (garbage.freesNothing()) {
            note("the bucket has versioning, so removed objects keep their space until a lifecycle rule"
                    + " (NoncurrentVersionExpiration) deletes them");
        }
        if (json) {
            record Result(boolean dryRun, int runs, int keys, int objects, long bytes) {}
            terminal().json(new Result(dryRun, runs.size(), removed.keys(), removed.objects(), removed.bytes()));
        } else {
            String action = dryRun ? "would remove" : "removed";
            printf(
                    "%s %d objects (%.1f MB) and %d keys; %d runs are kept%n",
                    action, removed.objects(), removed.bytes() / 1e6, removed.keys(), runs.size());
        }
    }

    private static boolean isSame(String given, String output) {
        return Location.of(given).uri().replaceFirst("/$", "").equals(output.replaceFirst("/$", ""));
    }
}
