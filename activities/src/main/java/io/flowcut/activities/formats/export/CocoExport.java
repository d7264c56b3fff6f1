package io.flowcut.activities.formats.export;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.benchmark.DatasetPart;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.YouTubeVisWriter.RunLengths;
import io.flowcut.activities.image.ImageNames;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.Split;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.commons.lang3.StringUtils;
import org.jspecify.annotations.Nullable;

/**
 * COCO with an image for each frame: images have {@code video_id} and {@code frame_id} (from 0), annotations {@code
 * instance_id}, the same for one object through its video and no other one's, and its number in the video. A folder gets the frames too,
 * as {@code images/SPLIT/VIDEO_FRAME.jpg}, and a file of annotations for each split.
 */
final class CocoExport {
    private record Video(
            int id,
            String name,
            int width,
            int height,
            @Nullable Rle ignored) {}

    private record Image(long id, String fileName, int width, int height, int videoId, int frameId) {}

    private record Annotation(
            long id,
            long imageId,
            int videoId,
            long instanceId,
            int categoryId,
            int iscrowd,
            double score,
            long area,
            int[] bbox,
            RunLengths segmentation,
            Attributes attributes) {}

    /** Where CVAT and Datumaro look for the number of a track. */
    private record Attributes(long trackId) {}

    private CocoExport() {}

    static long write(Export export) {
        if (export.isFile(".json")) {
            export.noteIgnoredPixels();
            return export.images()
                    .with(images ->
                            export.toJson((dataset, json) -> write(dataset, sourceFiles(dataset, images), json)));
        }
        return export.toImageFolder((images, pipeline, folder) -> writeFolder(export, images, pipeline, folder));
    }

    private static long writeFolder(Export export, DatasetImages images, FramePipeline pipeline, OutputFolder folder) {
        LabelledDataset all = export.dataset();
        ExportSplit split = all.isAssembled()
                ? ExportSplit.given(export)
                : ExportSplit.chosen(export, images, all::framesWithObjects);
        BiFunction<LabelledVideo, Integer, Optional<String>> splitOf = (video, frame) -> split.leavesOut(video)
                ? Optional.empty()
                : split.of(video, frame).or(() -> Optional.of(ExportSplit.GAP));
        FlatNames names = new FlatNames();
        long objects = images.write(
                pipeline,
                folder,
                (video, frame, file) -> splitOf.apply(video, frame)
                        .map(name -> "images/" + name + "/" + names.claim(video, file) + ending(file)));
        export.noteDoubtfulMasks();
        for (String name : List.of(Split.TRAIN, Split.VAL, ExportSplit.GAP)) {
            LabelledDataset part = DatasetPart.ofFrames(all, splitOf.andThen(Optional.of(name)::equals)::apply);
            if (part.videos().isEmpty()) {
                continue;
            }
            Function<LabelledVideo, List<String>> files =
                    video -> ComputedList.of(part.frameNames(video), file -> FlatNames.of(video, file) + ending(file));
            export.toJson(folder, "annotations/instances_" + name + ".json", (_, json) -> write(part, files, json));
            if (name.equals(ExportSplit.GAP)) {
                export.note("images/gap and instances_gap.json have the frames that are in neither split");
            }
        }
        return objects;
    }

    private static String ending(String file) {
        return file.toLowerCase(Locale.ROOT).endsWith(".png") ? ".png" : ".jpg";
    }

    /**
     * The paths of the frames that are image files, below the folder that holds all photographs and all folders of frames. The frames of a video file
     * have the names that the labels give them.
     */
    private static Function<LabelledVideo, List<String>> sourceFiles(LabelledDataset dataset, DatasetImages images) {
        Map<String, String> places = new HashMap<>();
        for (LabelledVideo video : dataset.videos()) {
            images.source(video)
                    .map(source -> Location.of(source.uri()))
                    .filter(place -> isPhotograph(video, place.name())
                            || !images.frameFiles(video).isEmpty())
                    .ifPresent(place -> places.put(video.name(), String.join("/", place.names())));
        }
        int common = StringUtils.getCommonPrefix(places.values().toArray(String[]::new))
                        .lastIndexOf('/')
                + 1;
        return video -> {
            String place = places.get(video.name());
            if (place == null) {
                return dataset.frameNames(video);
            }
            String path = place.substring(common);
            return isPhotograph(video, path)
                    ? List.of(path)
                    : ComputedList.of(images.frameFiles(video), file -> path + "/" + file);
        };
    }

    private static boolean isPhotograph(LabelledVideo video, String file) {
        return video.frames() == 1 && ImageNames.isImage(file);
    }

    /** Ids count from 1. */
    private static long write(LabelledDataset dataset, Function<LabelledVideo, List<String>> files, JsonGenerator json)
            throws IOException {
        YouTubeVisWriter.begin(json, YouTubeVisWriter.Info.of(dataset), dataset.categories());
        for (LabelledVideo video : dataset.videos()) {
            Rle ignored = dataset.coverage(video).ignored();
            json.writePOJO(new Video(video.index() + 1, video.name(), video.width(), video.height(), ignored));
        }
        json.writeEndArray();
        json.writeArrayFieldStart("images");
        long firstImage = 1;
        for (LabelledVideo video : dataset.videos()) {
            List<String> names = files.apply(video);
            for (int frame : dataset.labelledFrames(video)) {
                json.writePOJO(new Image(
                        firstImage + frame, names.get(frame), video.width(), video.height(), video.index() + 1, frame));
            }
            firstImage += video.frames();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("annotations");
        long objects = 0;
        long doubts = 0;
        long annotations = 0;
        firstImage = 1;
        for (LabelledVideo video : dataset.videos()) {
            int[] labelled = dataset.labelledFrames(video);
            for (LabelledTrack track : dataset.eachTrack(video)) {
                objects++;
                doubts += dataset.isAssembled() && track.crowd() ? 1 : 0;
                for (TrackMask mask : track.masks()) {
                    if (mask.mask().area() > 0 && Arrays.binarySearch(labelled, mask.frame()) >= 0) {
                        json.writePOJO(new Annotation(
                                ++annotations,
                                firstImage + mask.frame(),
                                video.index() + 1,
                                objects,
                                track.category(),
                                track.crowd() ? 1 : 0,
                                mask.score(),
                                mask.mask().area(),
                                mask.mask().boundingBox(),
                                RunLengths.of(mask.mask()),
                                new Attributes(track.id())));
                    }
                }
            }
            firstImage += video.frames();
        }
        json.writeEndArray();
        json.writeEndObject();
        return objects - doubts;
    }
}
