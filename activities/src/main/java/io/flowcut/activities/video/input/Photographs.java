package io.flowcut.activities.video.input;

import com.google.common.math.Quantiles;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageNames;
import io.flowcut.activities.video.StillImage;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells a folder of unrelated photographs from the frames of a video. Numbers in their names do not, since cameras number both. Thread-safe. */
public record Photographs(Storage storage) {
    private static final Logger LOG = LoggerFactory.getLogger(Photographs.class);

    /** Pairs of consecutive images that are compared. */
    private static final int PAIRS = 7;

    /** Images are compared at this size, and shifted against each other by up to a quarter of it. */
    private static final int SIDE = 32;

    private static final int SHIFT = SIDE / 4;

    /** Levels by which two frames may differ through noise alone. */
    private static final int NOISE = 3;

    /** Consecutive frames differ by less than this share of what they differ by when they are misaligned. */
    private static final double ALIGNED = 0.5;

    /** Whether a file is one image, and neither an animation nor a stack. */
    public static boolean isImage(FileSystem files, Location file) {
        return ImageNames.isImage(file.name()) && files.isFile(file) && InputKind.of(files, file) == InputKind.IMAGE;
    }

    /** The images of a folder if they are photographs, and otherwise none. */
    List<Location> in(Location folder, StepProgress progress) {
        FolderListing listing = FolderListing.of(storage.files(), folder);
        List<String> frames = listing.frames(storage.files(), folder, progress);
        // Frames have one format, but photographs are collected in any.
        List<String> others = listing.images().isEmpty()
                ? List.of()
                : listing.byContent(storage.files(), folder, progress).images();
        List<String> all = Stream.concat(frames.stream(), others.stream()).toList();
        List<String> judged = frames.size() > 1 ? frames : all;
        return areUnnumbered(judged) || showSeveralScenes(ComputedList.of(judged, folder::resolve))
                ? ComputedList.of(all, folder::resolve)
                : List.of();
    }

    /** Whether most names are words, which give frames no order. */
    private static boolean areUnnumbered(List<String> names) {
        return names.size() > 1
                && 2
                                * names.stream()
                                        .filter(name -> Location.stem(name).matches("(?U)\\D{2,}"))
                                        .count()
                        > names.size();
    }

    private boolean showSeveralScenes(List<Location> images) {
        int pairs = Math.min(PAIRS, images.size() - 1);
        int related = 0;
        // Some photographs are taken twice, and some frames follow a cut.
        for (int pair = 0; pair < pairs && 2 * related < pairs; pair++) {
            int first = (int) ((long) pair * (images.size() - 1) / pairs);
            related += mayBeFrames(images.get(first), images.get(first + 1)) ? 1 : 0;
        }
        return 2 * related < pairs;
    }

    private boolean mayBeFrames(Location one, Location next) {
        try (StillImage first = new StillImage(storage, one);
                StillImage second = new StillImage(storage, next)) {
            return first.size().equals(second.size()) && showOneScene(thumbnail(first), thumbnail(second));
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            LOG.debug("left to the probe, which reports it: {}", e.getMessage());
            return true;
        }
    }

    private static byte[] thumbnail(StillImage image) {
        return image.read(0, /* longest= */ 8 * SIDE)
                .downsampled(new FrameSize(SIDE, SIDE))
                .pixels();
    }

    /** Whether one shift fits far better than most. */
    private static boolean showOneScene(byte[] first, byte[] second) {
        int shifts = 2 * SHIFT + 1;
        double[] differences = IntStream.range(0, shifts * shifts)
                .mapToDouble(i -> difference(first, second, i % shifts - SHIFT, i / shifts - SHIFT))
                .sorted()
                .toArray();
        return differences[0] <= Math.max(NOISE, ALIGNED * differences[differences.length / 2]);
    }

    /** The median over the common pixels, so that objects may move as they like. */
    private static double difference(byte[] first, byte[] second, int across, int down) {
        DoubleStream.Builder differences = DoubleStream.builder();
        for (int y = Math.max(0, -down); y < Math.min(SIDE, SIDE - down); y++) {
            for (int x = 3 * Math.max(0, -across); x < 3 * Math.min(SIDE, SIDE - across); x++) {
                int at = 3 * y * SIDE + x;
                differences.add(Math.abs((first[at] & 0xff) - (second[at + 3 * (down * SIDE + across)] & 0xff)));
            }
        }
        return Quantiles.median().computeInPlace(differences.build().toArray());
    }
}
