package io.flowcut.activities.training.experiments;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.training.run.Curve;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent.ModelRegistered;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.Status;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.Contest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Enters a model that was trained elsewhere into MLflow's registry, with a run that has its files.
 *
 * @param source what the user has called the model
 * @param contest with the champion of that name; empty where there is none
 * @param ap of a first version on some validation videos; empty where it was not scored
 */
public record ModelRegistration(String name, String source, Optional<Contest> contest, Optional<Double> ap) {

    /**
     * What the server has.
     *
     * @param versions the URI of the new version, unless the registry has refused it
     */
    public record Registered(List<String> versions, List<String> warnings) {}

    /**
     * The same files get the same version again.
     *
     * @param folder has the model's files in {@link ModelRegistered#FOLDER}, and receives the outbox
     * @throws FlowCutException of type Tracking when the server has not taken all of it
     */
    public Registered send(Path folder, Tracking tracking, FileSystem files) {
        Location root = Location.of(folder);
        SortedMap<String, String> digests = new TreeMap<>();
        files.walk(
                root.resolve(ModelRegistered.FOLDER),
                file -> digests.put(file.location().in(root), Sha256.of(files, file.location(), _ -> {})));
        String key = "register-" + Sha256.of(name + digests);
        long now = System.currentTimeMillis();
        Map<String, String> tags =
                contest.map(held -> TrainingEvents.tags(held).tags()).orElse(Map.of());
        String description = "Trained outside FlowCut, and registered from " + Markdown.longCode(source) + ".";
        try (OutputOutbox outbox = new OutputOutbox(files, root)) {
            outbox.start(
                    key,
                    new RunStarted(
                            tracking.experiment(),
                            "register " + name,
                            now,
                            Map.of(),
                            Map.of(
                                    OutputOutbox.COMMAND_TAG,
                                    "flowcut models register",
                                    OutputOutbox.DESCRIPTION_TAG,
                                    description)));
            contest.flatMap(Contest::scores).ifPresent(scores -> outbox.append(key, TrainingEvents.metrics(scores)));
            digests.keySet().forEach(path -> outbox.appendFile(key, path));
            outbox.append(
                    key,
                    new ModelRegistered(
                            name, ModelRegistered.FOLDER, description, Curve.AP, ap, /* judgedOn= */ key, tags));
            outbox.append(key, new RunEnded(Status.FINISHED, now));
            Optional<String> warning = outbox.send(tracking, () -> {}).warning(trouble -> "tracking: " + trouble);
            if (outbox.hasUnsent()) {
                throw new FlowCutException(
                        ErrorType.TRACKING, warning.orElse("tracking: the server has not taken the model"));
            }
            return new Registered(
                    tracking.registeredBy(tracking.experiment(), key),
                    Stream.concat(contest.stream().flatMap(held -> held.warnings().stream()), warning.stream())
                            .toList());
        } catch (TrackingException e) {
            throw new FlowCutException(ErrorType.TRACKING, "tracking: " + e.getMessage(), e);
        }
    }
}
