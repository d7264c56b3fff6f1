package io.flowcut.activities.training.run;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.training.run.StoredFolder.StoredFile;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.TrainingActivities.PublishRequest;
import io.flowcut.workflows.training.Validation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Writes what a training made into its output folder: {@code model/} (what prediction loads), {@code curves/round-N.csv}
 * and {@code .svg}, {@code samples/round-N.png}, {@code checkpoints/round-N.json} (the last checkpoint, and where its files
 * lie in the store), {@code checkpoints/round-N/} (these files, unless they are larger than
 * a gigabyte), {@code config.json}, and last {@code training.json}, which tells of all.
 */
public record ModelPublisher(ArtifactStore store) {
    private static final int FORMAT_VERSION = 1;
    public static final String SUMMARY = "training.json";

    private static final long LARGEST_CHECKPOINT = 1_000_000_000;

    /** The content of {@value #SUMMARY}. */
    public record Summary(
            int formatVersion,
            String name,
            String workflowId,
            int best,
            List<RoundResult> rounds,
            TrainingConfig config) {

        /** @throws FlowCutException of type BadInput when the folder of a training has none, or a damaged one */
        public static Summary read(FileSystem files, Location folder) {
            Location file = folder.resolve(SUMMARY);
            try {
                return Json.COMPACT.readValue(
                        files.read(file).orElseThrow(() -> FlowCutException.badInput(file, "no such file")),
                        Summary.class);
            } catch (IOException e) {
                throw new FlowCutException(ErrorType.BAD_INPUT, file + ": damaged; train again", e);
            }
        }
    }

    /** Writes everything; returns the URI of the model's folder. */
    public String publish(PublishRequest request, FileSystem files) {
        RoundResult best = request.rounds().get(request.best() - 1);
        new TrainingFolder(files, Location.of(request.output()))
                .publish(best.model().files(), draft -> write(request, best, draft));
        return request.output() + (request.output().endsWith("/") ? "" : "/") + "model/";
    }

    private void write(PublishRequest request, RoundResult best, OutputFolder output) {
        StoredFolder stored = new StoredFolder(store);
        stored.copy(stored.files(best.model().files()), output, "model");
        for (RoundResult round : request.rounds()) {
            List<Curve.Point> points = Curve.of(store, Optional.of(round.curve()), round.last());
            String name = "round-" + round.round();
            output.write("curves/" + name + ".csv", csv(points).getBytes(StandardCharsets.UTF_8));
            String plot = new CurvePlot(points, "Round " + round.round()).svg();
            output.write("curves/" + name + ".svg", plot.getBytes(StandardCharsets.UTF_8));
            Optional<ArtifactRef> samples = round.model().validation().flatMap(Validation::samples);
            samples.ifPresent(sheet -> output.write("samples/" + name + ".png", store.read(sheet)));
            output.write("checkpoints/" + name + ".json", store.read(round.curve()));
            List<StoredFile> files = Checkpoints.read(store, round.curve()).files();
            long bytes =
                    files.stream().mapToLong(file -> file.artifact().size()).sum();
            stored.copy(bytes <= LARGEST_CHECKPOINT ? files : List.of(), output, "checkpoints/" + name);
        }
        TrainingConfig config = request.config();
        output.write("config.json", out -> out.write(Json.READABLE.writeValueAsBytes(config)));
        Summary summary = new Summary(
                FORMAT_VERSION, request.name(), request.workflowId(), request.best(), request.rounds(), config);
        output.write(SUMMARY, out -> out.write(Json.READABLE.writeValueAsBytes(summary)));
    }

    /** A line a step; a cell is empty where nothing was measured. */
    private static String csv(List<Curve.Point> points) {
        TreeSet<String> names = new TreeSet<>();
        points.forEach(point -> names.addAll(point.values().keySet()));
        StringBuilder text = new StringBuilder("step,timeMillis");
        names.forEach(name -> text.append(',').append(name));
        for (Curve.Point point : points) {
            text.append('\n').append(point.step()).append(',').append(point.timeMillis());
            for (String name : names) {
                Double value = point.values().get(name);
                text.append(',').append(value == null ? "" : String.format(Locale.ROOT, "%.9g", value));
            }
        }
        return text + "\n";
    }
}
