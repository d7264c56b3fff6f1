package io.flowcut.activities.formats.export;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.formats.benchmark.DatasetPart;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Split;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/** A dataset in the layout of YouTube-VIS 2021: {@code SIDE/instances.json} and {@code SIDE/JPEGImages}. Each clip is a video of its own, with labelled frames only. */
final class YouTubeVisFolder {

    private YouTubeVisFolder() {}

    static long write(Export export) {
        LabelledDataset all = export.dataset();
        return export.toImageFolder((images, pipeline, folder) -> {
            ExportSplit split = all.isAssembled()
                    ? ExportSplit.given(export)
                    : ExportSplit.chosen(export, images, all::framesWithObjects);
            BiFunction<LabelledVideo, Integer, Optional<String>> sideOf =
                    (video, frame) -> split.of(video, frame).map(side -> side.equals(Split.VAL) ? "valid" : side);
            Function<String, LabelledDataset> parts = side -> DatasetPart.ofFrames(
                    all, (video, frame) -> sideOf.apply(video, frame).equals(Optional.of(side)));
            long objects = images.write(
                    pipeline,
                    folder,
                    (video, frame, name) -> sideOf.apply(video, frame).map(side -> side + "/JPEGImages/" + name));
            export.noteDoubtfulMasks();
            Set<Integer> trained = trainedClasses(parts.apply(Split.TRAIN));
            List<VisFile.Category> classes = all.categories().stream()
                    .sorted(Comparator.comparing(one -> !trained.contains(one.id())))
                    .toList();
            if (trained.size() < classes.size()) {
                List<String> others = classes.stream()
                        .skip(trained.size())
                        .map(VisFile.Category::name)
                        .toList();
                export.note(
                        "classes without a training object have the last numbers, and are not in train/instances.json, since MMDetection's converter fails on them: "
                                + String.join(", ", others));
            }
            // MMDetection's converter needs all three, even without videos.
            for (String side : List.of("train", "valid", "test")) {
                LabelledDataset part = parts.apply(side);
                export.toJson(
                        folder,
                        side + "/instances.json",
                        (whole, json) -> writeClips(
                                part, side.equals("train") ? classes.subList(0, trained.size()) : classes, json));
            }
            return objects;
        });
    }

    private static Set<Integer> trainedClasses(LabelledDataset side) {
        Set<Integer> classes = new HashSet<>();
        for (LabelledVideo video : side.videos()) {
            List<List<Integer>> clips = side.clips(video);
            side.tracks(video).stream()
                    .filter(track -> clips.stream()
                            .anyMatch(clip -> !masksIn(clip, track.masks()).isEmpty()))
                    .forEach(track -> classes.add(track.category()));
        }
        return classes;
    }

    /** Numbers the classes from 1 in this order, and returns the number of clips. */
    private static long writeClips(LabelledDataset dataset, List<VisFile.Category> classes, JsonGenerator json)
            throws IOException {
        List<Integer> ids = classes.stream().map(VisFile.Category::id).toList();
        try (YouTubeVisWriter writer = new YouTubeVisWriter(
                json,
                YouTubeVisWriter.Info.of(dataset),
                VisFile.Category.numbered(ComputedList.of(classes, VisFile.Category::name)))) {
            for (LabelledVideo video : dataset.videos()) {
                List<String> names = dataset.frameNames(video);
                for (List<Integer> clip : dataset.clips(video)) {
                    writer.segment(
                            video.width(), video.height(), ComputedList.of(clip, names::get), video.name(), clip);
                }
            }
            long id = 0;
            for (LabelledVideo video : dataset.videos()) {
                List<LabelledTrack> tracks = dataset.tracks(video);
                for (List<Integer> clip : dataset.clips(video)) {
                    id++;
                    for (LabelledTrack track : tracks) {
                        List<TrackMask> masks = masksIn(clip, track.masks());
                        if (!masks.isEmpty()) {
                            writer.annotation(
                                    id,
                                    clip.size(),
                                    video,
                                    new LabelledTrack(
                                            track.id(),
                                            ids.indexOf(track.category()) + 1,
                                            track.score(),
                                            track.crowd(),
                                            masks,
                                            /* parent= */ 0));
                        }
                    }
                }
            }
            return id;
        }
    }

    /** The masks in the frames of a clip, numbered by their places in it. */
    private static List<TrackMask> masksIn(List<Integer> clip, List<TrackMask> masks) {
        List<TrackMask> found = new ArrayList<>();
        for (int i = 0; i < clip.size(); i++) {
            int next = TrackMask.before(masks, clip.get(i));
            if (next < masks.size() && masks.get(next).frame() == clip.get(i)) {
                found.add(
                        new TrackMask(i, masks.get(next).mask(), masks.get(next).score()));
            }
        }
        return found;
    }
}
