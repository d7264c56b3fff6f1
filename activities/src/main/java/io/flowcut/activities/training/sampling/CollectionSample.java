package io.flowcut.activities.training.sampling;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The parts of a collection that a self-training has labelled, and how near every video is to them: its sample.json. */
public record CollectionSample(List<Part> parts, List<Nearest> videos) {

    /** The distance from which two frames show different scenes. */
    public static final double UNLIKE = 0.2;

    /**
     * @param id under which it is labelled; that of its video if it is all of it
     * @param round the one that chose it
     */
    public record Part(String id, String videoId, FrameRange frames, int round) {}

    /**
     * @param distance of the video's least usual moment from the sample, from 0 to 1
     * @param part the id of the part that is nearest to that moment
     * @param exhausted whether the video has no further part to offer
     */
    public record Nearest(String videoId, double distance, String part, boolean exhausted) {

        public boolean unlike() {
            return distance > UNLIKE;
        }
    }

    /** @throws FlowCutException of type BadInput when it is missing or damaged */
    public static CollectionSample read(FileSystem files, Location output) {
        Location file = output.resolve(OutputNames.SAMPLE);
        try {
            byte[] content = files.read(file)
                    .orElseThrow(() -> FlowCutException.badInput(file, "no such file; run the job again"));
            return Json.complete(CollectionSample.class).readValue(content);
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": damaged; run the job again", e);
        }
    }

    public void write(FileSystem files, Location output) {
        OverwriteGuard.update(
                files,
                output,
                OutputNames.SAMPLE,
                List.of(),
                draft -> draft.write(OutputNames.SAMPLE, Json.readable(this)));
    }

    /** How many have chosen its parts. */
    public int rounds() {
        return parts.stream().mapToInt(Part::round).max().orElse(0);
    }

    /** The parts as videos to label, each with the settings of its video. */
    public List<VideoSource> sources(List<VideoSource> all) {
        Map<String, VideoSource> byId = Maps.uniqueIndex(all, VideoSource::videoId);
        return parts.stream()
                .map(part -> {
                    VideoSource video = Objects.requireNonNull(byId.get(part.videoId()));
                    return part.id().equals(part.videoId())
                            ? video
                            : new VideoSource(
                                            part.id(), video.uri(), video.frameList(), video.choice(), video.prompts())
                                    .with(video.membership())
                                    .with(video.settings()
                                            .between(
                                                    part.frames().first(),
                                                    part.frames().end()));
                })
                .toList();
    }
}
