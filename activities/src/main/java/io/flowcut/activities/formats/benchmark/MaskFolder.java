package io.flowcut.activities.formats.benchmark;

import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.PalettePng;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The masks of a video, a PNG a frame. Thread-safe. */
public final class MaskFolder {
    /** So many pictures say whether the masks have soft edges. */
    private static final int SAMPLES = 8;

    private final Map<String, Path> files;
    private final PalettePng png = new PalettePng();
    private final boolean soft;

    /**
     * Opens a folder.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type BadInput when it cannot be read or holds no PNG
     */
    public MaskFolder(Path folder) {
        files = FrameFiles.masks(folder);
        List<Path> all = List.copyOf(files.values());
        int step = (all.size() + SAMPLES - 1) / SAMPLES;
        boolean found = false;
        for (int i = 0; i < all.size() && !found && (i > 0 || png.isGrey(all.get(0))); i += step) {
            found = png.isSoft(all.get(i));
        }
        soft = found;
    }

    /** The files by their names without ending, in natural order. */
    public Map<String, Path> files() {
        return files;
    }

    /** Reads one of the files. */
    public LabelMap read(Path file) {
        return soft ? png.readSoft(file) : png.read(file);
    }
}
