package io.flowcut.activities.formats.benchmark;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Tiff;
import io.flowcut.activities.image.TiffStack;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.LabelTiff;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.video.FrameSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/** The label images of a video: a folder with a PNG or TIFF file a frame, or a TIFF stack. Thread-safe. */
public final class MaskFolder {
    private static final int MOTS_IGNORED = 10_000;

    /** Files that tell a folder of stacks from one of frames. */
    private static final int SAMPLED = 8;

    private final Map<String, Path> files = new LinkedHashMap<>();

    /** The place of each frame of a stack. */
    private final Map<String, Long> pages = new HashMap<>();

    private final boolean soft;

    /** @throws io.flowcut.workflows.error.FlowCutException of type BadInput when it cannot be read or holds no label image */
    public MaskFolder(Path folder) {
        if (isStack(folder)) {
            try (Tiff tiff = tiff(folder)) {
                for (long page : LabelTiff.frames(tiff, () -> {})) {
                    String name = FrameSource.numbered(
                            LabelTiff.statedFrame(tiff, page).orElse(files.size()));
                    pages.put(name, page);
                    files.put(name, folder);
                }
            }
        } else {
            files.putAll(FrameFiles.masks(folder));
        }
        soft = PalettePng.areSoft(files.values().stream()
                .filter(file -> !Tiff.isNamedLikeOne(file.toString()))
                .toList());
    }

    static boolean isStack(Path path) {
        return Tiff.isNamedLikeOne(path.toString()) && Files.isRegularFile(path);
    }

    /** Whether a path is the label images of one video, and not a folder of several. */
    public static boolean isOne(Path path) {
        return isStack(path) || (!FrameFiles.of(path).isEmpty() && stacks(path).isEmpty());
    }

    /** The stacks of a folder that has one for each video; none for any other folder. A video of one frame has a single page. */
    static List<Path> stacks(Path folder) {
        List<Path> files = FrameFiles.tiffMasks(folder);
        int step = Math.max(1, files.size() / SAMPLED);
        List<Path> sample = IntStream.range(0, files.size() / step)
                .mapToObj(i -> files.get(i * step))
                .toList();
        return 2 * sample.stream().filter(MaskFolder::hasFrames).count() >= sample.size() ? files : List.of();
    }

    private static boolean hasFrames(Path file) {
        try (Tiff tiff = tiff(file)) {
            return TiffStack.isStack(tiff);
        }
    }

    private static Tiff tiff(Path file) {
        return new Tiff(file.toString(), file.toFile().length(), () -> Files.newInputStream(file));
    }

    /** The names of the frames, in natural order. */
    public List<String> names() {
        return List.copyOf(files.keySet());
    }

    public boolean has(String frame) {
        return files.containsKey(frame);
    }

    public Path file(String frame) {
        return Objects.requireNonNull(files.get(frame));
    }

    public LabelMap read(String frame) {
        Path file = file(frame);
        if (!Tiff.isNamedLikeOne(file.toString())) {
            return soft ? PalettePng.readSoft(file) : withVoidOfMots(PalettePng.read(file));
        }
        try (Tiff tiff = tiff(file)) {
            long[] own = pages.containsKey(frame) ? new long[] {pages.get(frame)} : LabelTiff.frames(tiff, () -> {});
            if (own.length > 1) {
                throw tiff.broken("a stack among the label images of a folder; name it alone");
            }
            return LabelTiff.read(tiff, own[0]);
        }
    }

    /** MOTS numbers cars from 1000 and pedestrians from 2000, and has one more label for its ignore region. */
    private static LabelMap withVoidOfMots(LabelMap map) {
        Set<Integer> labels = map.isDeep() ? map.objects().keySet() : Set.of();
        boolean mots = labels.contains(MOTS_IGNORED)
                && labels.stream().allMatch(label -> label == MOTS_IGNORED || (label >= 1000 && label < 3000));
        return mots
                ? LabelMap.of(
                        map.width(),
                        map.height(),
                        /* deep= */ true,
                        i -> map.label(i) == MOTS_IGNORED ? map.voidLabel() : map.label(i))
                : map;
    }

    /** The size of the first mask. */
    public FrameSize size() {
        return sizeOf(read(files.keySet().iterator().next()));
    }

    public static FrameSize sizeOf(LabelMap map) {
        return new FrameSize(map.width(), map.height());
    }

    /** Reads a frame, which must have this size. */
    public LabelMap read(String frame, FrameSize size) {
        LabelMap map = read(frame);
        if (!sizeOf(map).equals(size)) {
            throw badInput(file(frame), sizeOf(map) + " among frames of " + size);
        }
        return map;
    }
}
