package io.flowcut.activities.formats.export;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.formats.benchmark.DatasetPart;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.objects.TrackMask;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** A dataset in the layout of YouTube-VIS 2021: {@code SIDE/instances.json} and {@code SIDE/JPEGImages}. Each clip is a video of its own, with labelled frames only. */
final class YouTubeVisFolder {

    private YouTubeVisFolder() {}

    static long write(Export export) {
        LabelledDataset all = export.dataset();
        return export.toImageFolder((images, folder) -> {
            long[] objects = all.videos().stream()
                    .mapToLong(video -> new SeenObjects(all, video).count())
                    .toArray();
            Predicate<LabelledVideo> validation =
                    ExportSplit.validation(all, images, video -> objects[video.index()] > 0);
            Function<LabelledVideo, String> sideOf = video -> validation.test(video) ? "valid" : "train";
            images.write(folder, video -> sideOf.apply(video) + "/JPEGImages/");
            export.noteDoubtfulMasks();
            // MMDetection's converter needs all three, even without videos.
            for (String side : List.of("train", "valid", "test")) {
                LabelledDataset part =
                        DatasetPart.of(all, video -> sideOf.apply(video).equals(side));
                export.toJson(folder, side + "/instances.json", (whole, json) -> writeClips(part, json));
            }
            return LongStream.of(objects).sum();
        });
    }

    /** Returns their number. */
    private static long writeClips(LabelledDataset dataset, JsonGenerator json) throws IOException {
        try (YouTubeVisWriter writer =
                new YouTubeVisWriter(json, YouTubeVisWriter.Info.of(dataset), dataset.categories())) {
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
                                            track.category(),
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
