package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.ReadAhead;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.Calibration;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.FrameTimes;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.LongFunction;
import org.apache.commons.lang3.StringUtils;

/** Reads every frame of a folder once. Damaged frames are left out and named in a warning. */
final class FolderProbe {
    /** Damaged frames that the warning names. */
    private static final int NAMED = 3;

    private final boolean decodes;
    private final LevelRange levels = new LevelRange();

    /** Empty where the frames have to be looked at later, when it is known how they are read and which of them are wanted. */
    private Optional<Survey> survey;

    private final List<VideoIndex.Frame> frames = new ArrayList<>();

    /** The positions of these among the files. */
    private final List<Integer> kept = new ArrayList<>();

    private final List<OptionalDouble> taken = new ArrayList<>();
    private String firstDamage = "";
    private final List<String> damagedNames = new ArrayList<>();
    /** The sizes of the frames as they are stored and as they are shown, each with the first file that has it. */
    private final Map<FrameSize, String> stored = new LinkedHashMap<>();

    private final Map<FrameSize, String> shown = new LinkedHashMap<>();
    private boolean turned;
    private boolean unusual;

    private FolderProbe(boolean decodes, boolean whole) {
        this.decodes = decodes;
        survey = whole ? Optional.of(new Survey()) : Optional.empty();
    }

    /**
     * @param decodes whether every frame is decoded, which finds damage that the structure of a file does not show
     * @param whole whether all frames and pixels are wanted
     */
    static VideoProber.Result probe(
            Storage storage, FolderLayout.Frames chosen, boolean decodes, boolean whole, StepProgress progress) {

        FolderProbe probe = new FolderProbe(decodes, whole);
        ImageDecoder decoder = new ImageDecoder();
        List<FileSystem.Entry> files = chosen.files();
        StepProgress read = progress.counting("frames read", files.size());
        try (ReadAhead<byte[]> contents = readAhead(storage, files)) {
            for (int position = 0; position < files.size(); position++) {
                probe.add(contents, decoder, chosen, position);
                read.finished(position + 1);
            }
        }
        return probe.result(storage, chosen, progress);
    }

    /** One image as a video. Its digest is that of its file, as in a dataset of annotated images. */
    static VideoProber.Result ofImage(Storage storage, FileSystem.Entry file, StepProgress progress) {
        VideoProber.Result one = probe(
                storage, FolderLayout.Frames.of(List.of(file)), /* decodes= */ true, /* whole= */ false, progress);
        String digest = ((VideoIndex.Folder) one.index()).files().get(0).sha256();
        return new VideoProber.Result(
                digest,
                one.size(),
                one.index(),
                one.warnings(),
                one.hdr(),
                one.survey(),
                one.pixelSize(),
                List.of(),
                List.of());
    }

    /** The times that photographs state, without decoding them; empty where the first states none. */
    static Optional<FrameTimes> exifTimes(Storage storage, List<FileSystem.Entry> files) {
        List<OptionalDouble> taken = new ArrayList<>();
        try (ReadAhead<byte[]> contents = readAhead(storage, files)) {
            for (FileSystem.Entry file : files) {
                taken.add(ImageDecoder.taken(file.location().toString(), contents.get(taken.size())));
                if (taken.get(0).isEmpty()) {
                    return Optional.empty();
                }
            }
        }
        return Optional.of(FrameTimes.ofPhotographs(taken));
    }

    /** In S3, waiting for one frame after the other would take far longer than decoding them. */
    private static ReadAhead<byte[]> readAhead(Storage storage, List<FileSystem.Entry> files) {
        long largest = files.stream().mapToLong(FileSystem.Entry::size).max().orElse(0);
        int atATime = files.get(0).location().path().isPresent() ? 1 : Parallel.filesInMemory(largest);
        LongFunction<byte[]> content = position -> position < files.size()
                ? FolderFrames.read(storage, files.get((int) position).location())
                : new byte[0];
        return new ReadAhead<>("frames", content, /* stride= */ 1, atATime, atATime);
    }

    private VideoProber.Result result(Storage storage, FolderLayout.Frames chosen, StepProgress progress) {
        List<FileSystem.Entry> files = chosen.files();
        if (frames.isEmpty()) {
            throw new FlowCutException(ErrorType.BAD_INPUT, firstDamage);
        }
        List<String> warnings = new ArrayList<>(chosen.warnings());
        boolean upright = turned || unusual;
        // People turn a camera while it takes a series; a video has one size.
        if (shown.size() > 1) {
            if (stored.size() > 1 || unusual) {
                List<FrameSize> sizes = List.copyOf(shown.keySet());
                String cause = sizes.get(1) + " pixels, but the frames before have " + sizes.get(0);
                throw FlowCutException.badInput(List.copyOf(shown.values()).get(1), cause);
            }
            upright = false;
            warnings.add("the frames have different camera orientations; they are labelled as they are stored");
        }
        FrameSize size = (upright ? shown : stored).keySet().iterator().next();
        FolderCalibration stated = new FolderCalibration(storage.files(), files, progress);
        Calibration calibration = stated.calibration();
        FrameTimes times = taken.stream().anyMatch(OptionalDouble::isPresent)
                ? FrameTimes.ofPhotographs(taken)
                : stated.times(kept);
        warnings.addAll(stated.warnings());
        times.warning().ifPresent(warnings::add);
        levels.warning().ifPresent(warning -> {
            warnings.add(warning);
            // It has seen the frames at another contrast.
            survey = Optional.empty();
        });
        VideoIndex.Folder index = new VideoIndex.Folder(
                frames,
                levels.reading(upright),
                chosen.page(),
                times.interval(),
                times.seconds(),
                calibration.pixelAspect());
        if (!damagedNames.isEmpty()) {
            String cause = StringUtils.substringAfterLast(firstDamage, ": ");
            warnings.add("left out, since damaged: " + FolderListing.some(damagedNames, NAMED) + " (" + cause + ")");
        }
        return new VideoProber.Result(
                index.digest(),
                size,
                index,
                warnings,
                Optional.empty(),
                survey,
                calibration.pixelSize(),
                List.of(),
                damagedNames);
    }

    private void add(ReadAhead<byte[]> contents, ImageDecoder decoder, FolderLayout.Frames chosen, int position) {
        Location place = chosen.files().get(position).location();
        String file = place.toString();
        byte[] content;
        ImageDecoder.Seen seen;
        try {
            content = contents.get(position);
            byte[] encoded = FolderFrames.beginningWith(chosen.page(), place, content);
            seen = decoder.look(file, encoded, levels);
            boolean otherSize = !stored.isEmpty() && !stored.containsKey(seen.stored());
            if (levels.isNarrow() || !seen.orientation().equals(Orientation.AS_STORED) || otherSize) {
                survey = Optional.empty();
            }
            if (decodes && !levels.isNarrow()) {
                RgbImage image = decoder.decode(file, encoded, ImageReading.AS_STORED, WorkingFrames.LARGEST);
                survey.ifPresent(one -> one.add(SmallImage.of(image), Orientation.AS_STORED));
            }
        } catch (FlowCutException e) {
            FileSystem.rethrowUnlessOfFile(e);
            firstDamage = damagedNames.isEmpty() ? String.valueOf(e.getMessage()) : firstDamage;
            damagedNames.add(place.name());
            return;
        }
        FrameSize upright = seen.stored().turned(seen.orientation());
        if (frames.isEmpty()) {
            upright.check(file);
        }
        stored.putIfAbsent(seen.stored(), file);
        shown.putIfAbsent(upright, file);
        turned |= !seen.orientation().equals(Orientation.AS_STORED);
        unusual |= !seen.usual();
        kept.add(position);
        taken.add(seen.taken());
        frames.add(new VideoIndex.Frame(place.name(), Sha256.of(content)));
    }
}
