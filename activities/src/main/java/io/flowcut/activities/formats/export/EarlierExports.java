package io.flowcut.activities.formats.export;

import com.google.common.collect.Sets;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.output.RecordedFiles;
import io.flowcut.activities.video.input.FolderListing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.commons.lang3.StringUtils;

/** What an export has to know of the earlier exports in its folder, and what it leaves for later ones. People collect several exports in one folder. */
final class EarlierExports {
    private static final int NAMED = 3;

    private final Export export;
    private final FileSystem files;
    private final Location folder;
    private final Set<String> expired;
    private final Set<String> videos;

    /** @param expired the videos that the export leaves out because their files are gone */
    EarlierExports(Export export, Location folder, Set<String> expired) {
        this.export = export;
        this.folder = folder;
        this.expired = expired;
        files = export.files();
        videos = export.dataset().videos().stream().map(LabelledVideo::name).collect(Collectors.toSet());
    }

    /** Says which videos would lose all their exported frames, which may be the last ones that exist. */
    Optional<String> lostFrames() {
        RecordedFiles recorded = RecordedFiles.in(files, folder);
        List<String> lost = Sets.difference(videosWithFrames(recorded), videos).stream()
                .sorted()
                .toList();
        if (lost.isEmpty()
                || recorded.paths().stream()
                        .allMatch(path -> recorded.find(path).isEmpty())) {
            return Optional.empty();
        }
        return Optional.of("the export would remove the frames of " + FolderListing.some(lost, NAMED)
                + ", which it no longer includes");
    }

    /** Release 0.9.0 kept no list, so the names of its files have to tell. */
    private Set<String> videosWithFrames(RecordedFiles recorded) {
        return listed().orElseGet(() -> {
            Set<String> paths = recorded.paths();
            return Sets.filter(expired, video -> paths.stream().anyMatch(path -> isNamedAfter(video, path)));
        });
    }

    private Optional<Set<String>> listed() {
        return files.read(folder.resolve(OutputNames.EXPORTED_VIDEOS))
                .map(list -> new String(list, StandardCharsets.UTF_8).lines().collect(Collectors.toSet()));
    }

    boolean isOfExpiredVideo(String path) {
        return expired.stream().anyMatch(video -> isNamedAfter(video, path));
    }

    private static boolean isNamedAfter(String video, String path) {
        return path.replace('/', '_').contains(video.replace('/', '_'));
    }

    /** Lists the videos of this export beside the earlier ones, before its files move. */
    void addVideos() {
        list(Sets.union(videosWithFrames(RecordedFiles.in(files, folder)), videos));
    }

    /** Lists the videos of this export alone, once the frames of the others are gone. */
    void forgetOtherVideos() {
        if (!listed().equals(Optional.of(videos))) {
            list(videos);
        }
    }

    private void list(Set<String> names) {
        byte[] lines = (String.join("\n", new TreeSet<>(names)) + "\n").getBytes(StandardCharsets.UTF_8);
        files.write(folder.resolve(OutputNames.EXPORTED_VIDEOS), out -> out.write(lines));
    }

    /** Names the files that could pass for a part of the export, which has these paths. */
    void noteOtherFiles(Set<String> written) {
        Set<String> folders = written.stream()
                .filter(path -> path.contains("/"))
                .map(path -> StringUtils.substringBefore(path, "/"))
                .collect(Collectors.toSet());
        Set<String> endings = written.stream().map(EarlierExports::ending).collect(Collectors.toSet());
        List<String> others = new ArrayList<>();
        Consumer<String> judge = path -> {
            if (!written.contains(path) && endings.contains(ending(path))) {
                others.add(path);
            }
        };
        files.list(folder, entry -> {
            String name = entry.location().name();
            if (folders.contains(name)) {
                files.walk(
                        entry.location(),
                        file -> judge.accept(name + "/" + file.location().in(entry.location())));
            } else if (!entry.folder()) {
                judge.accept(name);
            } else if (!folders.isEmpty() && !name.startsWith(".") && !name.equals(OutputNames.SET_ASIDE)) {
                others.add(name + "/");
            }
        });

        if (!others.isEmpty()) {
            Collections.sort(others);
            export.note(folder + " also contains earlier files that are not part of this export: "
                    + FolderListing.some(others, NAMED));
        }
    }

    private static String ending(String path) {
        return StringUtils.substringAfterLast(path, ".");
    }
}
