package io.flowcut.worker.report;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.google.common.collect.Streams;
import io.flowcut.activities.formats.labels.LabelSummary;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.AppendedVideos;
import io.flowcut.activities.output.Estimate;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.activities.output.RecordedOrigin;
import io.flowcut.activities.output.SearchedClasses;
import io.flowcut.activities.video.input.LeftOutFiles;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.api.LabelResult.Counts;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.dataset.ClassCounts;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.video.DetectionCounts;
import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoPlan;
import io.flowcut.workflows.video.Warning;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.jspecify.annotations.Nullable;

/**
 * What a labelling run was and did: the content of {@code run.json}. It holds no credentials; the configuration is the
 * effective one, defaults included.
 *
 * @param name name of the dataset
 * @param state {@code done}, or {@code doneWithSkippedVideos}
 * @param labelledBy what found the objects: "flowcut" by motion and look, "motion", the name of a network whose features were cut, "model NAME" for a
 *     trained model, or "truth" where the labels are those of generated clips
 * @param startedAt when this run started, ISO 8601 in UTC
 * @param seconds wall-clock time of this run
 * @param framesPerSecond the frames that this run has labelled over {@code seconds}; frames of reused steps count too
 * @param busyCores CPU time over wall time while steps ran, with the processes of a model in Python; null for a job on a service
 * @param appended what a job that appends has changed; null for other jobs. {@code counts} are those of the whole output
 * @param classes what named the tracks, and how many each class has; null where they were not named
 * @param searchedClasses the classes that the videos were searched for
 * @param prompts what was read of each file or folder of given labels
 * @param promptsPath the setting {@code prompts.path} as an absolute path
 * @param estimate from the verdicts on a random sample in a review; null without any
 * @param steps what each step did over all videos, in the order of the pipeline, and last {@code other}, the rest of {@code seconds}
 * @param gpu what it took of the workers that poll the GPU queue
 * @param models the models that the labels were computed with; empty where no step uses one
 * @param config section, then key, then effective value
 * @param videos the labelled videos, in the order of the manifest; iterating may read them from the store
 * @param failures the skipped videos, and the faulty rows of lists
 * @param duplicateRows the rows of lists that repeat an earlier one
 * @param leftOut the files, images and streams below the inputs that are in no video
 * @param warningDetails the warnings that are no doubts, each with its kind and its videos; null where there are none
 * @param doubts the videos whose labels may be wrong; {@code warnings} ends with the same in words
 */
@JsonInclude(Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record OutputSummary(
        int formatVersion,
        String name,
        String state,
        String labelledBy,
        Versions versions,
        String startedAt,
        double seconds,
        double framesPerSecond,
        @Nullable Double busyCores,
        Counts counts,
        @Nullable AppendedVideos appended,
        @Nullable ClassCounts classes,
        @JsonInclude(Include.NON_EMPTY) @Nullable List<SearchedClasses> searchedClasses,

        @JsonInclude(Include.NON_EMPTY) @Nullable List<LabelSummary> prompts,

        @JsonInclude(Include.NON_EMPTY) @Nullable String promptsPath,

        @Nullable Estimate estimate,
        Digests digests,
        List<Model> models,
        List<Step> steps,
        GpuUse gpu,
        List<String> warnings,
        @JsonInclude(Include.NON_EMPTY) @Nullable List<Warning> warningDetails,
        DoubtRanking doubts,
        List<FailedVideo> failures,
        @JsonInclude(Include.NON_DEFAULT) int duplicateRows,
        @JsonInclude(Include.NON_EMPTY) @Nullable List<LeftOutFiles> leftOut,
        Iterable<Video> videos,
        Map<String, Map<String, Object>> config) {
    /** Version of the layout that this program writes. */
    public static final int FORMAT_VERSION = OutputFormat.CURRENT;

    /** The row of {@code steps} for the time in which no step ran. */
    public static final String OTHER = "other";

    private static final int LONGEST_WARNING = 1500;

    public OutputSummary {
        models = List.copyOf(models);
        steps = List.copyOf(steps);
        warnings = List.copyOf(warnings);
        failures = List.copyOf(failures);
        config = Collections.unmodifiableMap(new LinkedHashMap<>(config));
    }

    /** Frames that all steps together computed in this run. */
    public long computed() {
        return steps.stream().mapToLong(Step::computed).sum();
    }

    /** Frames that all steps together took from the artifact store. */
    public long reused() {
        return steps.stream().mapToLong(Step::reused).sum();
    }

    /** The warnings that are no doubts. One that names thousands of videos is cut short. */
    public List<String> otherWarnings() {
        Set<String> ofDoubts = Set.copyOf(doubts.warnings());
        return warnings.stream()
                .filter(warning -> !ofDoubts.contains(warning))
                .map(warning -> StringUtils.abbreviate(warning, "... (run.json has all)", LONGEST_WARNING))
                .toList();
    }

    /** The warnings with only the most severe doubts, for the end of a command or a workflow. */
    public List<String> briefWarnings() {
        return Stream.concat(otherWarnings().stream(), doubts.briefWarnings().stream())
                .toList();
    }

    /** This summary with only the first videos. */
    public OutputSummary listing(int most) {
        List<Video> first = Streams.stream(videos).limit(most).toList();
        return Settings.with(this, Map.of("videos", first));
    }

    /** Versions of what made the labels; {@code git} is the commit that the program was built from, or {@code unknown}. */
    public record Versions(String flowcut, String git, String java, String opencv, String temporal) {}

    /**
     * SHA-256 digests, 64 hexadecimal digits each.
     *
     * @param inputs over the content digests of the labelled videos, in order
     * @param annotations of annotations.json; in the packed layout, of packed.json, like the next two
     * @param segments of segments.json
     * @param dataset of both label files together
     */
    public record Digests(String inputs, String annotations, String segments, String dataset) {}

    /**
     * A model that a step used.
     *
     * @param name name in the model's card
     * @param sha256 digest of the model file, 64 hexadecimal digits
     * @param engine PyTorch or OnnxRuntime
     * @param precision fp32, fp16, bf16 or int8
     * @param randomWeights whether its weights are random, and the labels mean nothing
     */
    public record Model(
            String step, String name, String sha256, String engine, String precision, boolean randomWeights) {}

    /**
     * What one step did.
     *
     * @param computed frames computed in this run
     * @param reused frames taken from the artifact store
     * @param seconds its share of the workers' time; steps that run at once divide that time among them
     */
    public record Step(String step, long computed, long reused, double seconds) {}

    /**
     * One labelled video.
     *
     * @param uri where it was read from
     * @param digest SHA-256 of its content
     * @param origin how it was labelled; null where the run has not appended, and its own settings hold
     * @param plan how it was labelled; null where the output does not record it
     * @param shots the first frame of each shot
     * @param fixedCamera the shots that background subtraction has labelled; the others have the method that {@code labelledBy} names
     * @param footage what is labelled of it, and what was detected
     * @param ignored the pixels that the user left out by a region or by areas to ignore; null where there are none
     * @param complete the frames in which a person says that no object is missing
     * @param detections null unless a detector has labelled it
     * @param split as its list has given it, like the group; else empty
     * @param doubts why its labels may be wrong, the most severe first; {@code warnings} ends with the same in words
     */
    @JsonInclude(Include.NON_NULL)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Video(
            String videoId,
            String uri,
            String digest,
            int frames,
            int width,
            int height,
            int masks,
            int tracks,
            int segments,
            List<Step> steps,
            @Nullable VideoPlan plan,
            List<Integer> shots,
            List<FrameRange> fixedCamera,
            Footage footage,

            @Nullable Rle ignored,

            @JsonInclude(Include.NON_EMPTY) List<FrameRange> complete,

            List<String> warnings,
            List<Doubt> doubts,
            @Nullable DetectionCounts detections,
            @Nullable RecordedOrigin origin,
            @JsonInclude(Include.NON_EMPTY) String split,
            @JsonInclude(Include.NON_EMPTY) String group) {
        public Video {
            doubts = List.copyOf(doubts);
            shots = List.copyOf(shots);
            fixedCamera = List.copyOf(fixedCamera);
            steps = List.copyOf(steps);
            warnings = List.copyOf(warnings);
        }
    }
}
