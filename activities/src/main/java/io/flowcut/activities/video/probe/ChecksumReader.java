package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.video.FrameChecksums;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.time.Clock;
import java.util.List;

/**
 * Reads the {@link FrameChecksums} of a video without probing it. TIFF stacks have none. The methods throw a {@link FlowCutException} of type BadInput
 * where the video is missing or unreadable.
 */
public record ChecksumReader(Storage storage) {
    private static final Clock CLOCK = Clock.systemUTC();

    /** The checksum of the first frame alone, for which little is read. */
    public FrameChecksums first(VideoSource source) {
        return read(source, /* all= */ false);
    }

    /** The checksums of all frames. The store remembers them while the files are unchanged. */
    public FrameChecksums all(VideoSource source) {
        return read(source, /* all= */ true);
    }

    private FrameChecksums read(VideoSource source, boolean all) {
        Location place = Location.of(source.uri());
        FileSystem.Entry entry = storage.files()
                .stat(place)
                .orElseThrow(() -> FlowCutException.badInput(place, "no such file or folder"));
        if (entry.folder()) {
            return ofImages(new FolderVideos(storage, place, CLOCK, StepProgress.UNSHOWN).frames(source), source, all);
        }
        if (new VideoProber(storage).isImage(source, entry)) {
            return ofImages(FolderLayout.Frames.of(List.of(entry)), source, all);
        }
        if (new StackProbe(storage, entry, CLOCK, StepProgress.UNSHOWN).applies()) {
            return FrameChecksums.NONE;
        }
        ProbeCache cache = ProbeCache.of(storage.artifacts(), CLOCK, List.of(entry), source.choice());
        FileProbe file =
                new FileProbe(storage, entry, new Selection(source, storage.artifacts()), cache, StepProgress.UNSHOWN);
        return FrameChecksums.ofPackets(all ? file.checksums() : file.firstChecksum());
    }

    private FrameChecksums ofImages(FolderLayout.Frames frames, VideoSource source, boolean all) {
        if (!all) {
            return hash(
                    new FolderLayout.Frames(frames.files().subList(0, 1), frames.page(), List.of()),
                    /* decodes= */ false);
        }
        ProbeCache cache = ProbeCache.of(storage.artifacts(), CLOCK, frames.files(), source.choice());
        // The probe of a whole folder also leaves out the damaged frames that only decoding shows.
        boolean decodes = !source.settings().restricts();
        return cache.find(source)
                .map(probed -> FrameChecksums.of(probed, storage.artifacts()))
                .orElseGet(() -> cache.remembered("checksums", FrameChecksums.class, () -> hash(frames, decodes)));
    }

    private FrameChecksums hash(FolderLayout.Frames frames, boolean decodes) {
        return FrameChecksums.of(FolderProbe.probe(storage, frames, decodes, /* whole= */ false, StepProgress.UNSHOWN)
                .index());
    }
}
