package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.labels.Label;
import io.flowcut.activities.formats.labels.LabelFile;
import io.flowcut.activities.formats.labels.LabelSet;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether the numbers in labels count the frames of their videos, or samples of them. Good for one set of labels. */
final class FrameSteps {
    private static final Logger LOG = LoggerFactory.getLogger(FrameSteps.class);
    private static final String OPTION = "--prompts-step N";

    private final Storage storage;
    private final PromptsConfig config;
    private final LabelSet labels;
    private final StepProgress progress;
    /** What was decided, as clauses. */
    final Set<String> decisions = new LinkedHashSet<>();

    /** Once the images of one video have shown that the numbers are those of frames, the other videos are not opened. */
    private boolean settled;

    FrameSteps(Storage storage, PromptsConfig config, LabelSet labels, StepProgress progress) {
        this.storage = storage;
        this.config = config;
        this.labels = labels;
        this.progress = progress;
    }

    /** The number of the first frame as the user gave it, or else the usual one. */
    static OptionalInt firstFrame(PromptsConfig config, OptionalInt usual) {
        return config.firstFrame().equals("auto") ? usual : OptionalInt.of(Integer.parseInt(config.firstFrame()));
    }

    /**
     * The frame from 0 of each number; empty where the numbers or names are those of frames.
     *
     * @throws FlowCutException of type BadInput where they are known to be samples, and nothing tells their step
     */
    Optional<IntUnaryOperator> of(VideoSource video, VideoLabels given, OptionalInt firstFrame) {
        if (config.step() > 0) {
            return Optional.of(chosen(given, firstFrame));
        }
        if (given.images.isEmpty()) {
            return Optional.empty();
        }
        Label.Image last = given.images.lastEntry().getValue().image();
        boolean sampled = LabelNames.isRoboflowSample(last.name());
        if (settled && !sampled) {
            return Optional.empty();
        }
        Location place = Location.of(video.uri());
        boolean folder = storage.files().isFolder(place);
        if (folder && (!sampled || frameNames(place).contains(LabelNames.plain(last.name())))) {
            return Optional.empty();
        }
        NavigableMap<Integer, LabelFile> images = new TreeMap<>();
        given.images.forEach(
                (number, one) -> labels.image(one.file(), one.image()).ifPresent(file -> images.put(number, file)));
        Optional<SampledFrames.Sampling> found;
        boolean unknownStep;
        try {
            found = images.isEmpty() ? Optional.empty() : SampledFrames.find(storage, video, images, progress);
            unknownStep =
                    found.isEmpty() && sampled && !folder && given.images.lastKey() > 0 && !coversVideo(video, given);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            // A video or an image is damaged. The job skips such a video, and says why.
            LOG.info("the labelled images of {} are not compared with its frames", video.videoId(), e);
            return Optional.empty();
        }
        if (unknownStep) {
            throw FlowCutException.badInput(
                    labels.folder().root(),
                    "Roboflow numbers the samples that it takes of a video, and their images "
                            + (images.isEmpty() ? "are missing" : "were not found in " + video.videoId())
                            + "; give the frames from one sample to the next with " + OPTION
                            + ", which is the video's frame rate divided by the sampling rate");
        }
        if (found.isEmpty() && !images.isEmpty()) {
            decisions.add("the images were not found in the video, so their numbers are read as frame numbers; "
                    + OPTION + " says otherwise");
        }
        settled |= !images.isEmpty() && found.stream().allMatch(SampledFrames.Sampling::isEveryFrame);
        return found.filter(sampling -> sampled || !sampling.isEveryFrame()).map(sampling -> {
            decisions.add(String.format(Locale.ROOT, "by the images, a step of %.1f frames", sampling.step()));
            return sampling::frame;
        });
    }

    private IntUnaryOperator chosen(VideoLabels given, OptionalInt usual) {
        String file = labels.folder().root().toString();
        if (given.unnumbered) {
            throw FlowCutException.badInput(file, "--prompts-step needs images whose names end with a number");
        }
        String doubt = "the samples may count from 0 or from 1; specify which with --first-frame 0 or --first-frame 1";
        int first = firstFrame(config, usual).orElseThrow(() -> FlowCutException.badInput(file, doubt));
        if (given.lowestNumber < first) {
            throw FlowCutException.badInput(file, "has a sample 0, so it does not count from 1");
        }
        decisions.add("a step of "
                + BigDecimal.valueOf(config.step()).stripTrailingZeros().toPlainString() + " frames");
        return number -> (int) Math.min(Integer.MAX_VALUE, Math.round((number - first) * config.step()));
    }

    private Set<String> frameNames(Location folder) {
        Set<String> names = new HashSet<>();
        FileSystem files = storage.files();
        files.list(folder, frame -> names.add(LabelNames.plain(frame.location().name())));
        return names;
    }

    /** Samples of every frame leave no room for a step. */
    private boolean coversVideo(VideoSource video, VideoLabels given) {
        FootageConfig settings = video.settings();
        VideoSource whole = video.with(FootageConfig.DEFAULT.inPlane(settings.channel(), settings.slice()));
        int frames = new VideoProber(storage).length(whole).labelled().end();
        return given.images.lastKey() + 2 >= frames;
    }
}
