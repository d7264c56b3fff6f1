package io.flowcut.activities.corrections;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.corrections.CorrectionFile.Video;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The files in {@code checked/} of an output folder, as they are copied to another one. A file is named after the id of its video, and two outputs may
 * give one id to different videos, or different ids to one. So files take each other's place by the digest of their video, never by their name.
 */
public final class CorrectionFolder {
    private final FileSystem files;
    private final Location folder;

    /** The video of each file of corrections, by the name of the file without its ending. */
    private final Map<String, Video> videos = new TreeMap<>();

    /** The names of the list of classes, the sample and the complete frames. */
    private final List<String> otherFiles = new ArrayList<>();

    public CorrectionFolder(FileSystem files, Location output) {
        this.files = files;
        folder = output.resolve(OutputNames.CHECKED);
        Map<String, Video> byId = new HashMap<>();
        for (SourceVideo video :
                StoredSummary.find(files, output).map(StoredSummary::videos).orElse(List.of())) {
            byId.put(video.videoId(), new Video(video.digest(), video.uri()));
        }
        files.list(folder, entry -> {
            String name = CheckedTracks.name(entry).orElse(null);
            if (name != null) {
                // Only its name ties a file of an earlier format to a video.
                Optional<Video> named =
                        CorrectionFile.read(files, entry.location()).map(CorrectionFile::video);
                videos.put(
                        name, named.filter(one -> one.digest() != null).orElse(byId.getOrDefault(name, Video.UNKNOWN)));
            } else if (!entry.folder() && !entry.location().name().startsWith(".")) {
                otherFiles.add(entry.location().name());
            }
        });
    }

    /** The digests of the videos that it has files of. */
    private Set<String> digests() {
        return videos.values().stream()
                .map(Video::digest)
                .filter(digest -> !digest.isEmpty())
                .collect(Collectors.toSet());
    }

    /** Leaves what people said of all other videos out of what is copied. */
    public CorrectionFolder only(List<VideoInfo> wanted, ArtifactStore store) {
        Set<String> digests = new HashSet<>();
        Set<String> names = new HashSet<>(Set.of(ClassList.FILE));
        for (VideoInfo video : wanted) {
            digests.add(video.digest());
            names.add(CompleteFrames.name(video, store));
        }
        videos.values().removeIf(video -> !digests.contains(video.digest()));
        otherFiles.retainAll(names);
        return this;
    }

    /**
     * Gives an output folder the corrections of some others and no further ones, without the masks that nobody has vouched for.
     *
     * @param sources of two with corrections of one video, the later counts. The first may be the target itself
     */
    public static void teach(FileSystem files, List<CorrectionFolder> sources, Location output) {
        Location target = output.resolve(OutputNames.CHECKED);
        Map<String, CorrectionFolder> chosen = new HashMap<>();
        sources.forEach(source -> source.videos.values().forEach(video -> chosen.put(video.digest(), source)));
        Set<Location> written = new HashSet<>();
        // A file that is in the target already keeps its name, so that no other is written over it.
        for (CorrectionFolder source : sources) {
            source.videos.forEach((name, video) -> {
                if (source.equals(chosen.get(video.digest()))) {
                    Location file = freePlace(target, name, video, written);
                    new CorrectionFile(video, source.read(name).taught()).write(files, file);
                    written.add(file);
                }
            });
            for (String name : source.otherFiles) {
                if (!source.folder.equals(target)) {
                    files.copy(source.folder.resolve(name), target.resolve(name));
                }
                written.add(target.resolve(name));
            }
        }
        List<Location> left = new ArrayList<>();
        files.list(target, entry -> left.add(entry.location()));
        left.removeAll(written);
        files.delete(left);
    }

    /**
     * Gives an output folder these corrections, but not in place of what a person has corrected in it.
     *
     * @param labelled the digests of the videos of that folder
     */
    public void adoptInto(Location output, Set<String> labelled) {
        CorrectionFolder own = new CorrectionFolder(files, output);
        // It has each file that was adopted before, as it was then.
        Location adopted = output.resolve(OutputNames.ADOPTED).resolve(OutputNames.CHECKED);
        Set<String> wanted = new HashSet<>(labelled);
        wanted.addAll(own.digests());
        own.videos.forEach((name, video) -> {
            if (own.isChanged(name + CheckedTracks.ENDING, adopted)) {
                wanted.remove(video.digest());
            }
        });
        wanted.retainAll(digests());
        Set<Location> taken = new HashSet<>();
        Set<Location> replaced = new HashSet<>();
        own.videos.forEach((name, video) -> (wanted.contains(video.digest()) ? replaced : taken).add(own.file(name)));
        videos.forEach((name, video) -> {
            if (wanted.contains(video.digest())) {
                Location file = freePlace(own.folder, name, video, taken);
                CorrectionFile content = new CorrectionFile(video, read(name));
                content.write(files, file);
                content.write(files, adopted.resolve(file.name()));
                taken.add(file);
            }
        });
        replaced.removeAll(taken);
        files.delete(replaced);
        for (String name : otherFiles) {
            if (!own.otherFiles.contains(name) || !own.isChanged(name, adopted)) {
                files.copy(folder.resolve(name), own.folder.resolve(name));
                files.copy(folder.resolve(name), adopted.resolve(name));
            }
        }
    }

    private boolean isChanged(String file, Location originals) {
        return !Arrays.equals(
                files.read(folder.resolve(file)).orElse(null),
                files.read(originals.resolve(file)).orElse(null));
    }

    private Location file(String name) {
        return folder.resolve(name + CheckedTracks.ENDING);
    }

    private Corrections read(String name) {
        return CorrectionFile.read(files, file(name))
                .orElseThrow(() -> FlowCutException.storage(file(name), "missing", null))
                .corrections();
    }

    private static Location freePlace(Location folder, String name, Video video, Set<Location> taken) {
        String free = name;
        while (taken.contains(folder.resolve(free + CheckedTracks.ENDING))) {
            free = CheckedTracks.longerName(free, video.digest());
        }
        return folder.resolve(free + CheckedTracks.ENDING);
    }
}
