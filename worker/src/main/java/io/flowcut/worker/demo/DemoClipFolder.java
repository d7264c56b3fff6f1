package io.flowcut.worker.demo;

import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import javax.imageio.ImageIO;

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
        try {
            clear(frames());
            clear(masks());
            for (int t = 0; t < clip.options().frames(); t++) {
                DemoClip.Frame frame = clip.frame(t);
                String name = String.format(Locale.ROOT, "%05d.png", t);
                ImageIO.write(
                        frame.image().buffered(), "png", frames().resolve(name).toFile());
                LabelMap truth =
                        new LabelMap(clip.options().width(), clip.options().height(), frame.labels());
                Files.write(masks().resolve(name), PalettePng.encode(truth));
            }
        } catch (IOException e) {
            throw FlowCutException.storage(folder, "the clip cannot be written: " + e.getMessage(), e);
        }
    }

    /** Frames of a longer clip that was here before would be labelled with this one. */
    private static void clear(Path pictures) throws IOException {
        Files.createDirectories(pictures);
        try (var files = Files.newDirectoryStream(pictures, "*.png")) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }
}
