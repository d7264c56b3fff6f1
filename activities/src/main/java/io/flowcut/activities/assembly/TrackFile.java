package io.flowcut.activities.assembly;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.packed.PackedFolder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the tracks of a labelling run, one video at a time. */
record TrackFile(LabelledDataset dataset, Map<Integer, String> classes, Map<String, LabelledVideo> videos) {

    /**
     * The labels of a video.
     *
     * @param files file of each of its frames, relative to the folder of all videos
     */
    record Labels(List<Track> tracks, List<String> files) {
        static final Labels NONE = new Labels(List.of(), List.of());
    }

    /**
     * Opens the tracks of an output folder; empty where the file is missing or was changed.
     *
     * @param digest SHA-256 that run.json names
     * @param copies takes the file if it lies in S3
     */
    static Optional<TrackFile> open(LabelFiles files, String folder, @Nullable String digest, Path copies) {
        Location file = new PackedFolder(files.files(), Location.of(folder)).labelFile();
        if (files.files().stat(file).isEmpty()
                || !files.digest(folder, file.name()).equals(digest)) {
            return Optional.empty();
        }
        LabelledDataset dataset = DatasetFinder.openOutput(files.files(), Location.of(folder), copies);
        Map<String, LabelledVideo> videos = new HashMap<>();
        dataset.videos().forEach(video -> videos.put(video.name(), video));
        return Optional.of(new TrackFile(dataset, dataset.categoryNames(), videos));
    }

    Labels of(String videoId, StepProgress progress) {
        LabelledVideo video = videos.get(videoId);
        if (video == null) {
            return Labels.NONE;
        }
        List<Track> tracks = new ArrayList<>();
        dataset.tracks(video, track -> {
            if (!track.masks().isEmpty()) {
                TrackClass named = new TrackClass(Objects.requireNonNull(classes.get(track.category())), null);
                tracks.add(new Track(tracks.size() + 1, track.score(), track.masks(), named));
            }
            progress.finished(tracks.size());
        });
        return new Labels(tracks, dataset.frameNames(video));
    }
}
