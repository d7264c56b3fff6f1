package io.flowcut.activities.formats.benchmark;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.PalettePng;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The masks of a video, a PNG a frame. Thread-safe. */
public final class MaskFolder {
    /** So many images say whether the masks have soft edges. */
    private static final int SAMPLES = 8;

    private final Map<String, Path> files;
    private final boolean soft;

    /** @throws io.flowcut.workflows.error.FlowCutException of type BadInput when it cannot be read or holds no PNG */
    public MaskFolder(Path folder) {
        files = FrameFiles.masks(folder);
        List<Path> all = List.copyOf(files.values());
        int step = (all.size() + SAMPLES - 1) / SAMPLES;
        boolean found = false;
        for (int i = 0; i < all.size() && !found && (i > 0 || PalettePng.isGrey(all.get(0))); i += step) {
            found = PalettePng.isSoft(all.get(i));
        }
        soft = found;
    }

    /** The files by their names without ending, in natural order. */
    public Map<String, Path> files() {
        return files;
    }

    /** Reads one of the files. */
    public LabelMap read(Path file) {
        return soft ? PalettePng.readSoft(file) : PalettePng.read(file);
    }

    /** The size of the first mask. */
    public FrameSize size() {
        LabelMap first = read(files.values().iterator().next());
        return new FrameSize(first.width(), first.height());
    }

    /** Reads one of the files, which must have this size. */
    public LabelMap read(Path file, FrameSize size) {
        LabelMap map = read(file);
        if (map.width() != size.width() || map.height() != size.height()) {
            throw badInput(file, map.width() + "x" + map.height() + " among frames of " + size);
        }
        return map;
    }
}
