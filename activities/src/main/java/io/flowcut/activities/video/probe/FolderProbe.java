package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.LevelRange;
import io.flowcut.activities.image.Orientation;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.video.FolderFrames;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.commons.lang3.StringUtils;
import org.jspecify.annotations.Nullable;

/** Reads every frame of a folder once. Damaged frames are left out and named in a warning. */
final class FolderProbe {
    /** Damaged frames that the warning names. */
    private static final int NAMED = 3;

    private final Storage storage;
    private final boolean decodes;
    private final ImageDecoder decoder = new ImageDecoder();
    private final LevelRange levels = new LevelRange();

    /** Empty where the frames have to be looked at later, when it is known how they are read and which of them are wanted. */
    private Optional<Survey> survey;

    private final List<VideoIndex.Frame> frames = new ArrayList<>();
    private final List<FlowCutException> damaged = new ArrayList<>();
    private final List<String> damagedNames = new ArrayList<>();
    private final SameSize stored = new SameSize();
    private final SameSize shown = new SameSize();
    private boolean turned;
    private boolean unusual;

    /**
     * @param decodes whether every frame is decoded, which finds damage that the structure of a file does not show
     * @param whole whether all frames and pixels are wanted
     */
    FolderProbe(Storage storage, boolean decodes, boolean whole) {
        this.decodes = decodes;
        survey = whole ? Optional.of(new Survey()) : Optional.empty();
        this.storage = storage;
    }

    /** Whether all frames have the size of the first one. */
    private static final class SameSize {
        private @Nullable FrameSize first;
        private @Nullable FlowCutException other;

        void add(String file, FrameSize size) {
            if (first == null) {
                first = size;
            } else if (other == null && !size.equals(first)) {
                other = FlowCutException.badInput(file, size + " pixels, but the frames before have " + first);
            }
        }
    }

    /** Probes; {@code progress} is told of the number of frames done. */
    VideoProber.Result probe(List<FileSystem.Entry> files, StepProgress progress) {
        StepProgress read = progress.counting("frames read", files.size());
        for (FileSystem.Entry entry : files) {
            add(entry.location());
            read.finished(frames.size());
        }
        if (frames.isEmpty()) {
            throw damaged.get(0);
        }
        List<String> warnings = new ArrayList<>();
        boolean upright = turned || unusual;
        // People turn a camera while it takes a series; a video has one size.
        if (shown.other != null) {
            if (stored.other != null || unusual) {
                throw shown.other;
            }
            upright = false;
            warnings.add(
                    "the frames were taken with the camera turned in different ways; they are labelled as they are stored");
        }
        FrameSize size = Objects.requireNonNull((upright ? shown : stored).first);
        ImageReading reading = levels.reading(upright);
        VideoIndex.Folder index = VideoIndex.Folder.of(frames, reading);
        if (!damaged.isEmpty()) {
            String cause = StringUtils.substringAfterLast(damaged.get(0).getMessage(), ": ");
            warnings.add("left out, since damaged: " + FolderListing.some(damagedNames, NAMED) + " (" + cause + ")");
        }
        return new VideoProber.Result(index.digest(), size, index, warnings, Optional.empty(), survey);
    }

    private void add(Location place) {
        String file = place.toString();
        byte[] content;
        ImageDecoder.Seen seen;
        try {
            content = FolderFrames.read(storage, place);
            seen = decoder.look(file, content, levels);
            if (levels.isNarrow()
                    || !seen.orientation().equals(Orientation.AS_STORED)
                    || (stored.first != null && !stored.first.equals(seen.stored()))) {
                survey = Optional.empty();
            }
            if (decodes && !levels.isNarrow()) {
                RgbImage image = decoder.decode(file, content, ImageReading.AS_STORED, WorkingFrames.LARGEST);
                survey.ifPresent(one -> one.add(SmallImage.of(image), Orientation.AS_STORED));
            }
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            damaged.add(e);
            damagedNames.add(place.name());
            return;
        }
        FrameSize upright = seen.stored().turned(seen.orientation());
        if (frames.isEmpty()) {
            upright.check(file);
        }
        stored.add(file, seen.stored());
        shown.add(file, upright);
        turned |= !seen.orientation().equals(Orientation.AS_STORED);
        unusual |= !seen.usual();
        frames.add(new VideoIndex.Frame(place.name(), Sha256.of(content)));
    }
}
