package io.flowcut.activities.assembly;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.flowcut.activities.assembly.DatasetVideos.IndexedVideo;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.activities.video.probe.MissingVideos;
import io.flowcut.activities.video.probe.MovedVideos;
import io.flowcut.activities.video.probe.VideoContent;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The videos whose labels have outlived them: they are gone, or another video lies in their place. No model can learn from these, so a dataset leaves
 * them out. Where not a single video is found, they most likely lie on another machine, and the dataset keeps them all.
 */
final class ExpiredVideos {
    private static final int NAMED = 5;

    private record Recorded(String uri, String digest) {}

    private final Set<String> gone = new HashSet<>();
    private final Set<Recorded> replaced = new HashSet<>();
    private final List<String> warnings = new ArrayList<>();

    /** @param labels the label outputs and annotated datasets that the videos come from */
    ExpiredVideos(Storage storage, List<Location> labels, List<IndexedVideo> videos, StepProgress progress) {
        FileSystem files = storage.files();
        List<SourceVideo> sharingAPath = new ArrayList<>();
        labels.forEach(folder -> sharingAPath.addAll(findReplaced(files, folder)));
        // The images of an annotated dataset have just been read.
        List<String> uris = videos.stream()
                .filter(video -> !video.annotated())
                .map(IndexedVideo::uri)
                .toList();
        try {
            gone.addAll(MissingVideos.among(files, uris));
            sharingAPath.stream()
                    .filter(video -> !gone.contains(video.uri()) && !isStillThere(video, storage))
                    .forEach(video -> replaced.add(new Recorded(video.uri(), video.digest())));
        } catch (FlowCutException e) {
            VideoSamples.rethrowUnlessLasting(e, progress);
            warnings.add("expired videos are not left out, since their existence cannot be checked: " + e.getMessage());
        }
        if (!videos.isEmpty() && videos.stream().allMatch(this::contains)) {
            List<String> causes = videos.stream().map(this::cause).distinct().toList();
            warnings.add("no video of these labels was found; restore the videos before training: "
                    + FolderListing.some(causes, NAMED));
            gone.clear();
            replaced.clear();
        }
    }

    /** Returns the videos that were labelled at the same path as another one. The age of a file does not tell which of these it is. */
    private List<SourceVideo> findReplaced(FileSystem files, Location folder) {
        // An annotated dataset may be a single file.
        Optional<StoredSummary> run = files.isFolder(folder) ? StoredSummary.find(files, folder) : Optional.empty();
        if (run.isEmpty()) {
            return List.of();
        }
        List<SourceVideo> videos = run.get().videos();
        MovedVideos places = StoredSummary.places(files, folder);
        videos.stream()
                .filter(video -> places.findsAnother(
                        video.uri(), video.digest(), video.footage().fingerprint()))
                .map(video -> new Recorded(places.find(video.uri(), video.digest()), video.digest()))
                .forEach(replaced::add);
        SetMultimap<String, String> digests = HashMultimap.create();
        videos.forEach(video -> digests.put(video.uri(), video.digest()));
        return videos.stream()
                .filter(video -> digests.get(video.uri()).size() > 1)
                .toList();
    }

    private static boolean isStillThere(SourceVideo video, Storage storage) {
        String fingerprint = video.footage().fingerprint();
        // The digest also tells the channel or the series of a folder.
        boolean byDigest = fingerprint.isEmpty() || storage.files().isFolder(Location.of(video.uri()));
        return VideoContent.hasFrames(storage, video.uri(), fingerprint)
                || (byDigest
                        && VideoContent.among(storage, video.uri(), Set.of(video.digest()))
                                .isPresent());
    }

    boolean contains(IndexedVideo video) {
        return gone.contains(video.uri()) || replaced.contains(new Recorded(video.uri(), video.digest()));
    }

    private String cause(IndexedVideo video) {
        return Location.of(video.uri()) + (gone.contains(video.uri()) ? "" : ": not the video that was labelled");
    }

    /** @param leftOut the names of the videos that the dataset lacks for this reason */
    List<String> warnings(List<String> leftOut) {
        List<String> all = new ArrayList<>(warnings);
        if (!leftOut.isEmpty()) {
            all.add("left out of the dataset, since the videos are gone or were replaced: "
                    + FolderListing.some(leftOut, NAMED)
                    + (leftOut.size() > NAMED ? "; dataset.json names them all" : ""));
        }
        return all;
    }
}
