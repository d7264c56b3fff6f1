package io.flowcut.mlflow;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Something to be told to the tracking server about one run; one JSON line of the outbox each. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "event")
@JsonSubTypes({
    @JsonSubTypes.Type(value = TrackingEvent.RunStarted.class, name = "started"),
    @JsonSubTypes.Type(value = TrackingEvent.MetricsLogged.class, name = "metrics"),
    @JsonSubTypes.Type(value = TrackingEvent.TagsSet.class, name = "tags"),
    @JsonSubTypes.Type(value = TrackingEvent.ArtifactLogged.class, name = "artifact"),
    @JsonSubTypes.Type(value = TrackingEvent.DatasetLogged.class, name = "dataset"),
    @JsonSubTypes.Type(value = TrackingEvent.ModelRegistered.class, name = "model"),
    @JsonSubTypes.Type(value = TrackingEvent.RunsLinked.class, name = "links"),
    @JsonSubTypes.Type(value = TrackingEvent.RunEnded.class, name = "ended")
})
public sealed interface TrackingEvent {
    /**
     * First event of every run.
     *
     * @param experiment name of the experiment; made when it is not there
     * @param startMillis start, in milliseconds since 1970
     * @param params flattened configuration
     * @param parent key of the run that this one is nested in; empty when it stands alone
     */
    record RunStarted(
            String experiment,
            String name,
            long startMillis,
            Map<String, String> params,
            Map<String, String> tags,
            Optional<String> parent)
            implements TrackingEvent {
        public RunStarted {
            params = Map.copyOf(params);
            tags = Map.copyOf(tags);
        }

        /** A run that stands alone. */
        public RunStarted(
                String experiment,
                String name,
                long startMillis,
                Map<String, String> params,
                Map<String, String> tags) {
            this(experiment, name, startMillis, params, tags, Optional.empty());
        }

        /** This event with further tags, or other values for some. */
        public RunStarted with(Map<String, String> changed) {
            Map<String, String> all = new HashMap<>(tags);
            all.putAll(changed);
            return new RunStarted(experiment, name, startMillis, params, all, parent);
        }

        /** This event for another experiment, or from an earlier time. */
        public RunStarted in(String otherExperiment, long otherStart) {
            return new RunStarted(otherExperiment, name, otherStart, params, tags, parent);
        }
    }

    /**
     * @param timeMillis when it was measured, in milliseconds since 1970
     * @param step step of the run, for example a frame or a training step
     */
    record MetricPoint(String key, double value, long timeMillis, long step) {}

    record MetricsLogged(List<MetricPoint> points) implements TrackingEvent {
        public MetricsLogged {
            points = List.copyOf(points);
        }
    }

    record TagsSet(Map<String, String> tags) implements TrackingEvent {
        public TagsSet {
            tags = Map.copyOf(tags);
        }
    }

    /**
     * @param file absolute path, or URI in an output folder; read when the event is sent
     * @param artifactPath path in the run's artifacts, with forward slashes
     */
    record ArtifactLogged(String file, String artifactPath) implements TrackingEvent {
        /** Whether it is a file of a trained model. */
        boolean isOfModel() {
            return artifactPath.startsWith(ModelRegistered.FOLDER + "/");
        }
    }

    /**
     * A dataset that the run reads or makes, as MLflow shows it among the run's datasets.
     *
     * @param digest SHA-256 of its content; MLflow keeps the first {@value MlflowServer#DATASET_DIGEST_LENGTH} digits
     * @param source URI of the place where it lies
     * @param columns its columns as MLflow's column specification, a JSON array
     * @param profile counts, a JSON object
     * @param context what it is used for, such as {@code training}
     */
    record DatasetLogged(String name, String digest, String source, String columns, String profile, String context)
            implements TrackingEvent {}

    /**
     * A version of a registered model, made of artifacts of the run. {@link ChampionAlias} says when it becomes the champion.
     *
     * @param name name of the registered model; made when it is not there
     * @param artifactPath folder in the run's artifacts that holds the model, MLmodel included
     * @param description what the version is, in Markdown; {@code models:/NAME/VERSION} gets the number
     * @param figure name of the figure that versions are compared by; higher is better
     * @param value its value; empty when the model was not judged
     * @param judgedOn digest of the data that it was judged on
     */
    record ModelRegistered(
            String name,
            String artifactPath,
            String description,
            String figure,
            Optional<Double> value,
            String judgedOn,
            Map<String, String> tags)
            implements TrackingEvent {
        /** The folder of a training's model, in its output and among the artifacts of its run. */
        public static final String FOLDER = "model";

        /** A version with this tag, which has the reason, never becomes the champion. */
        public static final String FAILED_CHECK = "flowcut.failedCheck";

        /** Tag with the id of the workflow that trained the version. */
        public static final String JOB = "flowcut.workflowId";

        /** What the tags begin with that hold the model's metrics. They are no field of their own, which older workers could not read. */
        public static final String METRIC = "flowcut.metric.";

        public ModelRegistered {
            tags = Map.copyOf(tags);
        }
    }

    /**
     * Another run, which need not be on the server yet.
     *
     * @param name what the link to it says
     * @param key its key in the outbox that it was written to
     */
    record LinkedRun(String name, String experiment, String key) {}

    /**
     * The runs that made what this run started from. Its description links to them, and a tag has their ids.
     *
     * @param role what they made, one word such as {@code labels}
     */
    record RunsLinked(String role, List<LinkedRun> runs) implements TrackingEvent {
        /** The role of a training that is a stage of this run, so that its model is this run's too. */
        public static final String TRAINING = "training";

        public RunsLinked {
            runs = List.copyOf(runs);
        }
    }

    record RunEnded(Status status, long endMillis) implements TrackingEvent {}

    enum Status {
        FINISHED,
        FAILED,
        KILLED
    }
}
