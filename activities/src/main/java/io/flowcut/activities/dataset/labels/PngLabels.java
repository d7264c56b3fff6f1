package io.flowcut.activities.dataset.labels;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.dataset.PalettePng;
import io.flowcut.activities.mask.LabelMap;
import io.flowcut.activities.storage.Location;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;

/**
 * PNG masks as in DAVIS: the palette index of a pixel is the identity of its object, and 255 is ignored.
 *
 * @param files by their paths, which name their images
 * @param meta YouTube-VOS's meta.json, which gives the class of each object; a missing node without it
 */
record PngLabels(Map<String, Path> files, JsonNode meta) implements LabelReader {
    @Override
    public String format() {
        return "PNG masks";
    }

    @Override
    public void read(Consumer<Label> sink) {
        PalettePng png = new PalettePng();
        files.forEach((name, file) -> {
            LabelMap map = png.read(file);
            Label.Image image = Label.Image.named(name, map.width(), map.height());
            JsonNode objects =
                    meta.path("videos").path(Location.of(file).parent().name()).path("objects");
            sink.accept(Label.of(image));
            map.objects()
                    .forEach((index, mask) -> sink.accept(new Label(
                            image,
                            (long) index,
                            objects.path(index.toString()).path("category").textValue(),
                            Shape.of(mask))));
        });
    }
}
