package io.flowcut.activities.classes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExampleFolderTest {
    @TempDir
    Path folder;

    private List<String> read() {
        List<String> classes = new ArrayList<>();
        ExampleFolder.read(
                new LocalStorage(new MemoryStore()).files(), Location.of(folder), (name, crop) -> classes.add(name));
        return classes;
    }

    @Test
    void aClassWhoseImagesCannotBeReadIsRefusedUntilItHasOneThatCan() throws IOException {
        Path cat = Files.createDirectories(folder.resolve("cat"));
        Files.writeString(cat.resolve("IMG_1.HEIC"), "....ftypheic");
        Files.writeString(cat.resolve("IMG_2.avif"), "....ftypavif");
        Files.writeString(Files.createDirectories(folder.resolve("notes")).resolve("a.txt"), "no image");

        assertThatThrownBy(this::read)
                .hasMessageContaining("cat: this class has no example: IMG_1.HEIC and 1 more cannot be read");

        BufferedImage image = new BufferedImage(40, 40, BufferedImage.TYPE_INT_RGB);
        ImageIO.write(image, "jpeg", cat.resolve("saved.jfif").toFile());
        ImageIO.write(image, "gif", cat.resolve("saved.gif").toFile());
        assertThat(read()).containsExactly("cat", "cat");
    }
}
