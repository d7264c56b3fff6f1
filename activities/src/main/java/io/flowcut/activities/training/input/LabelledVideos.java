package io.flowcut.activities.training.input;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.ImageNames;
import io.flowcut.activities.label.PartProbes;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.video.FrameChecksums;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.ReleasedReading;
import io.flowcut.activities.video.StillImage;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.Optional;

/**
 * Opens the videos of a dataset. Each is read through when it is first asked for, to make sure that it is the one that was
 * labelled; the store remembers that.
 */
public record LabelledVideos(Storage storage) {

    /** The video with the settings that it was labelled with. */
    public VideoSource source(DatasetVideo video) {
        VideoSource plain = new VideoSource(video.name(), video.uri(), Optional.empty());
        return new VideoProber(storage).asLabelled(plain, video.digest());
    }

    /** @throws FlowCutException of type BadInput when it is gone, or another than was labelled */
    public VideoInfo info(DatasetVideo video) {
        Optional<VideoInfo> ofPart = new PartProbes(storage).find(video.uri(), video.digest());
        if (ofPart.isPresent()) {
            return ofPart.get();
        }
        VideoSource source = source(video);
        VideoInfo info = Optional.of(source)
                .filter(any -> video.clips())
                .map(this::listed)
                .filter(listed -> listed.frames() == video.frames())
                .orElseGet(() -> new VideoProber(storage).probe(source));
        return ReleasedReading.of(info, video.digest(), video.width(), video.height(), storage.artifacts())
                .or(() -> Optional.of(info)
                        .filter(file -> FrameChecksums.areIn(video.fingerprint(), file, storage.artifacts())))
                .orElseThrow(() -> changed(video));
    }

    /** The whole video without a view. */
    private VideoInfo listed(VideoSource source) {
        VideoInfo info =
                new VideoProber(storage).probe(source.with(source.settings().forListing()));
        return new VideoInfo(
                source, info.digest(), info.frames(), info.width(), info.height(), info.index(), info.warnings());
    }

    private static FlowCutException changed(DatasetVideo video) {
        return badInput(video.uri(), "the video is not the one that was labelled: its content changed since");
    }

    boolean isImage(DatasetVideo video) {
        Location place = Location.of(video.uri());
        return video.frames() <= 1
                && ImageNames.isImage(place.name())
                && storage.files().isFile(place);
    }

    /** The frames of a video, or the single image of an annotated dataset; to be closed. */
    public FrameSource frames(DatasetVideo video) {
        if (!isImage(video)) {
            return VideoIndex.open(info(video), storage);
        }
        StillImage image = new StillImage(storage, Location.of(video.uri()));
        if (!image.digest().equals(video.digest())) {
            throw changed(video);
        }
        return image;
    }
}
