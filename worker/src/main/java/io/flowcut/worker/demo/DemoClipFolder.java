package io.flowcut.worker.demo;

import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.video.FrameSource;
import java.nio.file.Path;
import java.util.List;

/** Writes a demo clip as a folder: {@code frames/00000.png} and {@code masks/00000.png}, palette index = object. */
public record DemoClipFolder(Path folder) {
    /** The images, an input of {@code label}. */
    public Path frames() {
        return folder.resolve("frames");
    }

    public Path masks() {
        return folder.resolve("masks");
    }

    public void write(DemoClip clip) {
        OutputFolder output = OutputFolder.of(folder);
        // Frames of a longer clip that was here before would be labelled with this one.
        List.of("frames", "masks").forEach(part -> output.keepOnly(part, name -> !name.matches("[^/]*\\.png")));
        for (int t = 0; t < clip.options().frames(); t++) {
            DemoClip.Frame frame = clip.frame(t);
            String name = FrameSource.numbered(t) + ".png";
            output.write("frames/" + name, frame.png());
            output.write("masks/" + name, PalettePng.encode(frame.truth()));
        }
    }
}
