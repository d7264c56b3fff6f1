package io.flowcut.activities.formats.export;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.LabelledFrames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * One export: the dataset, where it goes, and what the user is told afterwards. Methods that write return the number of objects.
 *
 * @param target a file or a folder, as the user named it
 * @param every frames from one keyframe or page to the next, in formats that consist of tracks
 * @param notes what the format could not hold, a line each
 * @param output gives the folder that receives the files which are meant for a folder
 */
public record Export(
        LabelledDataset dataset,
        FileSystem files,
        Location target,
        int every,
        TableOptions table,
        Images images,
        Progress progress,
        PolygonLoss loss,
        List<String> notes,
        Function<Location, OutputFolder> output) {

    /** Opens the frames of the dataset for as long as a format reads them. */
    public interface Images {
        long with(ToLongFunction<DatasetImages> reader);
    }

    /** Is told how many frames were written, in formats that have an image for each. */
    public interface Progress {
        void at(long done, long total);
    }

    interface FolderWriter {
        long write(DatasetImages images, FramePipeline pipeline, OutputFolder folder);
    }

    interface VideoWriter {
        long write(LabelledVideo video, OutputFolder folder, String file);
    }

    interface JsonWriter {
        long write(LabelledDataset dataset, JsonGenerator json) throws IOException;
    }

    public Export(
            LabelledDataset dataset, FileSystem files, Location target, int every, TableOptions table, Images images) {
        this(
                dataset,
                files,
                target,
                every,
                table,
                images,
                (done, total) -> {},
                new PolygonLoss(),
                new ArrayList<>(),
                folder -> new OutputFolder(files, folder.uri()));
    }

    public Export showing(Progress shown) {
        return new Export(dataset, files, target, every, table, images, shown, loss, notes, output);
    }

    /** A copy of this export whose files go to a draft of their folder. */
    Export into(OutputFolder draft) {
        return new Export(dataset, files, target, every, table, images, progress, loss, notes, folder -> draft);
    }

    /** The target, with an absolute path if it is on a disk. */
    Location out() {
        return target.path()
                .map(path -> Location.of(path.toAbsolutePath().normalize()))
                .orElse(target);
    }

    boolean isFile(String ending) {
        return target.name().endsWith(ending);
    }

    /** The target as a folder. */
    OutputFolder folder() {
        return output.apply(out());
    }

    /** The folder that the target lies in. */
    OutputFolder around() {
        return output.apply(target.parent());
    }

    void note(String line) {
        notes.add(line);
    }

    /** The target is one JSON file. */
    long toJson(JsonWriter writer) {
        return toJson(around(), target.name(), writer);
    }

    long toJson(OutputFolder folder, String file, JsonWriter writer) {
        AtomicLong objects = new AtomicLong();
        folder.write(file, out -> {
            try (JsonGenerator json = YouTubeVisWriter.ELEMENTS.createGenerator(out)) {
                objects.set(writer.write(dataset, json));
            }
        });
        return objects.get();
    }

    /** Refuses videos whose files or folders, with this ending, would have one name. */
    void requireOwnNames(String ending) {
        Set<String> files = new HashSet<>();
        for (LabelledVideo video : dataset.videos()) {
            if (!files.add(video.fileName())) {
                throw badInput(video.name(), "another video goes to " + video.fileName() + ending + " as well");
            }
        }
    }

    /** One video goes to the file that was named, several to a folder of that name. */
    long toFileForEachVideo(String ending, VideoWriter writer) {
        List<LabelledVideo> videos = dataset.videos();
        if (!isFile(ending)) {
            return videos.stream()
                    .mapToLong(video -> writer.write(video, folder(), video.fileName() + ending))
                    .sum();
        }
        if (videos.size() != 1) {
            throw FlowCutException.config("--out: there are " + videos.size() + " videos; name a folder, which gets a "
                    + ending.substring(1) + " file for each (flowcut export --help)");
        }
        return writer.write(videos.get(0), around(), target.name());
    }

    /** Runs a writer that adds the work on its frames to a pipeline, and waits for that work. */
    long inParallel(ToLongFunction<FramePipeline> writer) {
        try (FramePipeline pipeline = new FramePipeline(this)) {
            long objects = writer.applyAsLong(pipeline);
            pipeline.finish();
            return objects;
        }
    }

    /** The target is a folder with images. */
    long toImageFolder(FolderWriter writer) {
        return images.with(opened -> inParallel(pipeline -> writer.write(opened, pipeline, folder())));
    }

    boolean hasIgnoredPixels() {
        return dataset.videos().stream()
                .anyMatch(video -> dataset.coverage(video).ignored() != null);
    }

    /** For a file that lists the pixels which were not looked at, and has no image to hide them in. */
    void noteIgnoredPixels() {
        if (hasIgnoredPixels()) {
            notes.add(
                    "objects outside the labelled region have no masks; videos[].ignored has those pixels, which exports with images paint grey");
        }
    }

    /** For a format that lists the same frames as the dataset, labelled or not. */
    void noteUnlabelledFrames(String remedy) {
        long frames = dataset.videos().stream()
                .mapToLong(video -> dataset.listed(video).size()
                        - dataset.coverage(video)
                                .framesIn(dataset.listed(video))
                                .count())
                .sum();
        if (frames > 0) {
            notes.add(frames
                    + " frames were never labelled and are listed without objects, which a trainer would learn as background; "
                    + remedy);
        }
    }

    void noteDoubtfulMasks() {
        long masks = dataset.isAssembled()
                ? dataset.videos().stream()
                        .flatMap(video -> dataset.tracks(video).stream())
                        .filter(LabelledTrack::crowd)
                        .count()
                : 0;
        if (masks > 0) {
            notes.add("ignored: " + Markdown.count(masks, "doubtful mask") + ", with iscrowd and painted grey");
        }
    }

    void noteFramesLeftOut() {
        long frames = 0;
        for (LabelledVideo video : dataset.videos()) {
            LabelledFrames labelled = dataset.coverage(video).frames();
            if (labelled.count() < video.frames()) {
                BitSet drawn = new BitSet();
                dataset.tracks(video, track -> track.masks().forEach(mask -> drawn.set(mask.frame())));
                labelled.frames().forEach(drawn::clear);
                frames += drawn.cardinality();
            }
        }
        if (frames > 0) {
            notes.add(
                    0,
                    frames + " frames with masks of people are left out, because their other objects were not labelled;"
                            + " label these frames too, or export cvat, ytvis or rle");
        }
    }
}
