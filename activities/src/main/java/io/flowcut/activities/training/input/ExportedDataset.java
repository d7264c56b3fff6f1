package io.flowcut.activities.training.input;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.ScratchFolder;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.benchmark.DatasetPart;
import io.flowcut.activities.formats.export.DatasetImages;
import io.flowcut.activities.formats.export.Export;
import io.flowcut.activities.formats.export.ExportFormat;
import io.flowcut.activities.formats.export.TableOptions;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.training.TrainingData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.LoggerFactory;

/**
 * An assembled dataset with its images, in a format of other trainers. It is written to scratch once, and all trainers on this machine share it.
 *
 * @param leftOut the videos that are gone or have changed
 */
public record ExportedDataset(ScratchFolder folder, List<String> classes, Set<String> leftOut)
        implements AutoCloseable {

    /** To be raised when the same dataset gives other files. */
    private static final int VERSION = 1;

    /** @param format as users write it */
    public static ExportedDataset open(TrainingData data, String format, Storage storage, Export.Progress progress) {
        DatasetPart labels = new DatasetPart(new AssembledLabels(data.uri(), Optional.empty(), storage), Map.of());
        Location source = Location.of(data.uri());
        Set<String> missing = new TreeSet<>(new DatasetImages(labels, source, storage).missing());
        labels.dropVideos(missing);
        Export.Images images = reader -> reader.applyAsLong(new DatasetImages(labels, source, storage));
        String key = StepKey.of("exported dataset", VERSION)
                .input(data.digest())
                .input(format)
                .input(Json.text(missing))
                .hex();
        ScratchFolder folder = ScratchFolder.shared(storage.scratch(), key, draft -> {
            Export export =
                    new Export(labels, storage.files(), Location.of(draft), /* every= */ 1, TableOptions.NONE, images);
            ExportFormat.valueOf(format.replace('-', '_')).write(export.showing(progress));
            export.notes()
                    .forEach(note ->
                            LoggerFactory.getLogger(ExportedDataset.class).info("the trainer's dataset: {}", note));
        });
        return new ExportedDataset(
                folder, labels.categories().stream().map(VisFile.Category::name).toList(), missing);
    }

    /** Some of its images. */
    public List<RgbImage> images(int most) {
        List<Location> files = new ArrayList<>();
        DiskFiles.FAST.walk(Location.of(folder.path()), file -> files.add(file.location()));
        files.removeIf(file -> !file.name().endsWith(".jpg"));
        int count = Math.min(most, files.size());
        return new ComputedList<>(count, i -> {
            Location file = files.get(i * (files.size() / count));
            return new ImageDecoder()
                    .decode(
                            file.toString(),
                            DiskFiles.FAST.read(file).orElseThrow(),
                            ImageReading.AS_STORED,
                            Integer.MAX_VALUE);
        });
    }

    @Override
    public void close() {
        folder.close();
    }
}
