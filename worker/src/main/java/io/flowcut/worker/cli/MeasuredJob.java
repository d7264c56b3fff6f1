package io.flowcut.worker.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoPlan;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/** The finished labelling of a sample, from which a larger job is estimated. */
record MeasuredJob(Path file, JsonNode run) {
    private static final List<String> PACKED =
            List.of(OutputNames.PACKED, OutputNames.MASK_TABLE, OutputNames.FRAME_TABLE, OutputNames.SEGMENT_TABLE);
    private static final List<String> FILES = List.of(OutputNames.ANNOTATIONS, OutputNames.SEGMENTS, OutputNames.MASKS);

    /**
     * @param place its run.json, or the folder of that
     * @throws FlowCutException of type BadInput when it is none, or has measured nothing
     */
    static MeasuredJob read(Path place) {
        Path file = Files.isDirectory(place) ? place.resolve(OutputNames.SUMMARY) : place;
        MeasuredJob measured;
        try (InputStream in = new FileInputStream(file.toFile())) {
            measured = new MeasuredJob(
                    file, OutputFormat.readSummary(in, file, JsonNode.class, JsonNode.class, Integer.MAX_VALUE));
        } catch (IOException e) {
            throw FlowCutException.badInput(file, "cannot be read: " + e.getMessage());
        }
        if (measured.frames() < 1 && measured.run.has("appended")) {
            throw FlowCutException.badInput(file, "its last job added no video, so it has no timings");
        }
        if (measured.frames() < 1 || measured.run.path("seconds").asDouble() <= 0) {
            throw FlowCutException.badInput(file, "is not the run.json of a finished labelling run");
        }
        if (measured.run
                .path("steps")
                .valueStream()
                .anyMatch(step -> step.path("reused").asLong() > 0)) {
            throw FlowCutException.badInput(
                    file,
                    "this run reused earlier results, so its time says little; label videos that were never labelled"
                            + " here, or with --set storage.scratch=NEW-FOLDER");
        }
        return measured;
    }

    /** The frames that the measured job has labelled. The counts of a collection also have those that the job has only kept. */
    long frames() {
        return run.has("appended")
                ? Math.round(run.path("framesPerSecond").asDouble()
                        * run.path("seconds").asDouble())
                : framesOfOutput();
    }

    private long framesOfOutput() {
        return run.at("/counts/frames").asLong();
    }

    /** The videos that the measured job has labelled. */
    private List<JsonNode> videos() {
        List<JsonNode> all = run.path("videos").valueStream().toList();
        if (!run.has("appended")) {
            return all;
        }
        List<JsonNode> begunWithIt = all.stream()
                .filter(video -> video.at("/origin/startedAt").equals(run.path("startedAt")))
                .toList();
        // Times are in whole seconds, so a short job before it may have the same one.
        int labelled =
                run.at("/appended/added").asInt() + run.at("/appended/replaced").asInt();
        return begunWithIt.subList(Math.max(0, begunWithIt.size() - labelled), begunWithIt.size());
    }

    /** How many of so many frames the job labels. With --fps, that is the same share as in the sample. */
    long labelledOf(long frames) {
        List<LabelledFrames> ranges = videos().stream()
                .filter(video -> video.at("/footage/labelled").isObject())
                .map(this::labelled)
                .toList();
        long labelled = ranges.stream().mapToLong(LabelledFrames::count).sum();
        // Each labelled frame stands for a whole step, also the last one of a short sample.
        double all = ranges.stream()
                .mapToDouble(range -> range.count() * range.step())
                .sum();
        return labelled == 0 ? frames : Math.max(1, Math.round(frames * (labelled / all)));
    }

    private LabelledFrames labelled(JsonNode video) {
        return value(video.at("/footage/labelled"), LabelledFrames.class);
    }

    /** The mean number of cores that its steps kept busy; empty for a job on a service or of an earlier release. */
    Optional<Double> busyCores() {
        return Optional.ofNullable(run.get("busyCores"))
                .filter(JsonNode::isNumber)
                .map(JsonNode::asDouble);
    }

    /** Its settings for whole videos, since a sample is often an excerpt. */
    FlowCutConfig settingsOfJob() {
        return ConfigLoader.ofRun(run.path("config")).with("footage.start", "").with("footage.end", "");
    }

    /** How many videos of the sample's mean length have so many labelled frames. */
    long videosOf(long frames) {
        return Math.max(
                1,
                Math.round((double) frames
                        * (run.has("appended")
                                ? videos().size()
                                : run.at("/counts/videos").asLong())
                        / frames()));
    }

    double secondsPerFrame() {
        return secondsOfSteps() / frames();
    }

    /** The time outside of the steps is that of the start and of the report, which a long job pays once. */
    double secondsOfSteps() {
        return run.path("seconds").asDouble()
                - step(run, OutputSummary.OTHER).path("seconds").asDouble();
    }

    private static JsonNode step(JsonNode runOrVideo, String name) {
        return runOrVideo
                .path("steps")
                .valueStream()
                .filter(step -> step.path("step").asText().equals(name))
                .findFirst()
                .orElseGet(Json.COMPACT::missingNode);
    }

    /**
     * The usage of a job whose videos are like those of the sample, each made longer or shorter by the same factor. It is empty where the sample
     * does not record the plans of its videos.
     */
    Optional<JobUsage> usage(long frames, long videos) {
        List<JsonNode> sample = videos();
        if (sample.isEmpty() || !sample.stream().allMatch(video -> video.hasNonNull("plan"))) {
            return Optional.empty();
        }
        PipelineConfig config = ConfigLoader.ofRun(run.path("config")).pipeline();
        double copies = (double) videos / sample.size();
        double longer = frames / copies / frames();
        JobUsage usage = JobUsage.ofJob(config);
        for (JsonNode video : sample) {
            VideoPlan plan = value(video.path("plan"), VideoPlan.class);
            int labelled = labelled(video).count();
            int distinct = step(video, Step.MATCHING.label()).path("computed").asInt(labelled);
            usage = usage.plus(JobUsage.ofVideo(plan, config, scaled(labelled, longer), scaled(distinct, longer))
                    .times(copies));
        }
        return Optional.of(usage);
    }

    /** At most a billion, which leaves room for rounding up to chunks. */
    private static int scaled(int frames, double factor) {
        return (int) Math.max(1, Math.min(1e9, Math.rint(frames * factor)));
    }

    private <T> T value(JsonNode node, Class<T> type) {
        try {
            return Json.COMPACT.readerFor(type).readValue(node.toString());
        } catch (IOException e) {
            throw FlowCutException.badInput(file, "is not the run.json of a finished labelling run");
        }
    }

    /** The bytes of the labels beside run.json, for so many frames; empty where they are not there. */
    Optional<Long> labelBytes(long frames) {
        return bytes(Files.exists(file.resolveSibling(OutputNames.PACKED)) ? PACKED : FILES, frames);
    }

    /** The bytes of the artifacts, for so many frames. A store outside of the folder may hold those of other jobs too, and is not measured. */
    Optional<Long> artifactBytes(long frames) {
        return run.at("/config/storage/uri").asText().isBlank()
                ? bytes(List.of(OutputNames.ARTIFACTS), frames)
                : Optional.empty();
    }

    private Optional<Long> bytes(List<String> names, long frames) {
        LongAdder sum = new LongAdder();
        for (String name : names) {
            DiskFiles.FAST.stat(Location.of(file.resolveSibling(name))).ifPresent(entry -> {
                if (entry.folder()) {
                    DiskFiles.FAST.walk(entry.location(), below -> sum.add(below.size()));
                } else {
                    sum.add(entry.size());
                }
            });
        }
        return Optional.of(Math.round(sum.doubleValue() * frames / framesOfOutput()))
                .filter(any -> sum.sum() > 0);
    }
}
