package io.flowcut.activities.propose.foreground;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.workflows.config.InstancesConfig;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Writes the {@link Cues} of clips for {@code tools/models/train_fusion.py}, so that the network learns from what the program will
 * show it. A file has the numbers of frames, planes, rows and columns, then a byte for each value, 127 for 1.
 */
public final class CuesWriter {
    private CuesWriter() {}

    /** @param folders one of clips, each a folder with the images of one shot; and one for their files */
    public static void main(String[] folders) throws IOException {
        NativeLibraries.load();
        ObjectnessNetwork objectness = new ObjectnessNetwork(Runtimes.CPU);
        Path out = Files.createDirectories(Path.of(folders[1]));
        SeenShot.sorted(Path.of(folders[0])).parallelStream().forEach(clip -> {
            try {
                write(SeenShot.of(SeenShot.sorted(clip), objectness), out.resolve(clip.getFileName()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Writes nothing of a clip in which nothing moves: the network is not asked about such. */
    private static void write(SeenShot clip, Path file) throws IOException {
        Optional<ShotForeground> shot =
                ShotForeground.of(clip.cells(), clip.tokens(), clip.background(), InstancesConfig.DEFAULT, () -> {});
        if (shot.isPresent()) {
            write(shot.get(), new Cues(shot.get()), file);
        }
    }

    private static void write(ShotForeground shot, Cues cues, Path file) throws IOException {
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            for (int size : new int[] {shot.objects().length, cues.of(0).size(), shot.height(), shot.width()}) {
                out.writeInt(size);
            }
            byte[] bytes = new byte[shot.width() * shot.height()];
            for (int t = 0; t < shot.objects().length; t++) {
                for (float[] plane : cues.of(t)) {
                    for (int i = 0; i < bytes.length; i++) {
                        bytes[i] = (byte) Math.round(127 * plane[i]);
                    }
                    out.write(bytes);
                }
            }
        }
    }
}
