package io.flowcut.worker.demo;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.video.FrameSource;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Writes a demo clip as a folder: {@code frames/00000.png} and {@code masks/00000.png}, palette index = object. */
public record DemoClipFolder(Path folder) {
    private static final String RESULT = "demo";

    /** The images, an input of {@code label}. */
    public Path frames() {
        return folder.resolve("frames");
    }

    public Path masks() {
        return folder.resolve("masks");
    }

    public void write(DemoClip clip) {
        Location place = Location.of(folder);
        // Frames of a longer clip that was here before would be labelled with this one.
        OverwriteGuard.update(
                DiskFiles.FAST,
                place.parent(),
                RESULT,
                List.of(place.name()),
                draft -> write(clip, draft, place.name()));
    }

    /** Refuses a folder with other files than those of an earlier clip. */
    public void requireFree(boolean replace) {
        Location place = Location.of(folder);
        new OverwriteGuard(DiskFiles.FAST, place.parent(), replace).requireOwn(Map.of(place.name(), RESULT));
    }

    private static void write(DemoClip clip, OutputFolder output, String folder) {
        for (int t = 0; t < clip.options().frames(); t++) {
            DemoClip.Frame frame = clip.frame(t);
            String name = FrameSource.numbered(t) + ".png";
            output.write(folder + "/frames/" + name, frame.png());
            output.write(folder + "/masks/" + name, PalettePng.encode(frame.truth()));
        }
    }
}
