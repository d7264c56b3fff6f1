package io.flowcut.worker.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.google.common.collect.Sets;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.output.FrameRecords;
import io.flowcut.activities.output.RecordedFiles;
import io.flowcut.activities.output.StoredOutput;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.output.packed.PackedManifest;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The step from one version of an output to the next, whose files are all staged. It only moves and deletes files, so any process can carry it out, and can do so again after
 * a failure at any point. {@code run.json} goes first and comes last, so whatever is beside one belongs to it. A commit cannot be refused once it is in the journal, so
 * it sets aside the files that a person has edited or put in its way.
 *
 * @param id marks the records of its files, which tells them from outdated ones after they have left the staging folder
 * @param staging the name of the folder that has the files
 * @param masks the folders of PNGs that are replaced by the staged ones
 * @param changedMasks those of which only the changed PNGs are staged
 * @param outdatedMasks those that go
 * @param ownFiles the content of small files in {@code .flowcut}, by their paths in the output
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record Commit(
        String id,
        String staging,
        List<String> masks,
        List<String> changedMasks,
        List<String> outdatedMasks,
        Map<String, String> ownFiles) {
    private static final List<String> JSON_FILES = List.of(OutputNames.ANNOTATIONS, OutputNames.SEGMENTS);
    private static final List<String> OTHER_FILES = List.of(OutputNames.REPORT, OutputNames.PREVIEW, OutputNames.ARENA);

    /** Each video takes several requests to S3, one after the other, and memory for the records of its PNGs. */
    private static final int VIDEOS_AT_A_TIME = 8;

    Commit {
        // The journals of earlier releases lack these.
        id = id == null ? staging : id;
        changedMasks = changedMasks == null ? List.of() : changedMasks;
    }

    /** The folders of PNGs that a commit changes. */
    record Masks(List<String> replaced, List<String> changed, List<String> outdated) {
        static Masks ofVideos(Collection<String> replaced, Collection<String> outdated) {
            return ofVideos(replaced, List.of(), outdated);
        }

        static Masks ofVideos(Collection<String> replaced, Collection<String> changed, Collection<String> outdated) {
            return new Masks(folders(replaced), folders(changed), folders(outdated));
        }

        List<String> all() {
            return Stream.of(replaced, changed, outdated).flatMap(List::stream).toList();
        }

        private static List<String> folders(Collection<String> videos) {
            return LabelsAtRisk.masksOf(videos.stream());
        }
    }

    /** The folder that has the staged files. */
    Location stagedIn(Location root) {
        return below(root.resolve(OutputNames.STAGING), staging);
    }

    /**
     * @param requireTurn throws when another writer may have taken over. It runs before each change, since a process can stall in any request
     * @return false where it was carried out before
     */
    boolean carryOut(FileSystem files, Location root, StepProgress progress, Runnable requireTurn) {
        Staging place = new Staging(files, root, stagedIn(root));
        Staging.Staged staged = place.content();
        if (staged.file(OutputNames.SUMMARY).isEmpty()) {
            return false;
        }
        Stream.of(masks, changedMasks, outdatedMasks).flatMap(List::stream).forEach(folder -> below(root, folder));
        StepProgress moved = progress.tally("files moved");
        Runnable beforeEachChange = () -> {
            progress.stored();
            moved.finished(0);
            requireTurn.run();
        };

        RecordedFiles labels = RecordedFiles.ofLabels(files, root, "", beforeEachChange);
        Map<String, FileSystem.Entry> parts =
                staged.has(OutputNames.PACKED) ? new PackedFolder(files, place.place()).partFiles() : Map.of();
        labels.expect(stagedFiles(files, staged, parts), path -> id);
        labels.vacate(List.of(OutputNames.SUMMARY));

        moveMasks(files, place, beforeEachChange);
        labels.put(parts.keySet());
        labels.put(List.of(OutputNames.SEGMENTS));
        labels.put(List.of(OutputNames.ANNOTATIONS, OutputNames.PACKED));
        labels.vacate(outdatedLabels(files, root, labels));
        labels.put(OTHER_FILES);

        requireTurn.run();
        List<Runnable> rest = new ArrayList<>();
        staged.file(FrameRecords.FILE).ifPresent(file -> rest.add(() -> files.move(file, FrameRecords.in(root))));
        ownFiles.forEach((path, text) -> rest.add(
                () -> files.write(below(root, path), out -> out.write(text.getBytes(StandardCharsets.UTF_8)))));
        StoredOutput.OBSOLETE_FILES.forEach(path -> rest.add(() -> files.delete(root.resolve(path))));
        Parallel.forEach(root, rest, Runnable::run);
        labels.put(List.of(OutputNames.SUMMARY));
        labels.finish();
        return true;
    }

    /** All files but the PNGs, by their paths in the output. */
    private static Map<String, FileSystem.Entry> stagedFiles(
            FileSystem files, Staging.Staged staged, Map<String, FileSystem.Entry> parts) {
        Map<String, FileSystem.Entry> all = new HashMap<>(parts);
        Stream.concat(OTHER_FILES.stream(), Stream.of(OutputNames.SEGMENTS, OutputNames.SUMMARY))
                .forEach(name -> staged.file(name).ifPresent(file -> all.put(name, file)));
        staged.labelFile()
                .flatMap(file -> staged.file(file.name()).or(() -> files.statFile(file)))
                .ifPresent(file -> all.put(file.location().name(), file));
        return all;
    }

    private void moveMasks(FileSystem files, Staging place, Runnable beforeEachChange) {
        // Release 0.9.0 named the folder of all videos instead of each of them.
        List<String> replaced =
                masks.contains(OutputNames.MASKS) ? LabelsAtRisk.masksOf(place.videosWithMasks().stream()) : masks;
        Set<String> partial = Set.copyOf(changedMasks);
        Location root = place.root();
        Parallel.forEach(
                root,
                VIDEOS_AT_A_TIME,
                Stream.concat(replaced.stream(), changedMasks.stream()).toList(),
                folder -> {
                    RecordedFiles images = RecordedFiles.ofLabels(files, root, folder, beforeEachChange);
                    Map<String, FileSystem.Entry> next =
                            RecordedFiles.stagedIn(files, place.place(), below(place.place(), folder));
                    images.expect(next, path -> id);
                    images.put(next.keySet());
                    // Without a single PNG of this commit, the staged ones were lost, and the published ones are all
                    // there is.
                    if (!partial.contains(folder)
                            && images.paths().stream().anyMatch(path -> images.isMeantFor(path, id))) {
                        images.vacate(Sets.filter(images.paths(), path -> !images.isMeantFor(path, id)));
                    }
                    images.finish();
                });
        Parallel.forEach(root, VIDEOS_AT_A_TIME, outdatedMasks, folder -> {
            RecordedFiles images = RecordedFiles.ofLabels(files, root, folder, beforeEachChange);
            images.vacate(images.paths());
            images.finish();
        });
    }

    /** The parts that the new manifest does not name, and the files of the other layout. */
    private Set<String> outdatedLabels(FileSystem files, Location root, RecordedFiles labels) {
        Set<String> outdated = new LinkedHashSet<>(Sets.filter(labels.paths(), PackedManifest::isPart));
        if (labels.isMeantFor(OutputNames.PACKED, id)) {
            PackedManifest.read(files, root).parts().forEach(part -> outdated.remove(part.path()));
            if (labels.find(OutputNames.SEGMENTS).isPresent() || labels.paths().contains(OutputNames.ANNOTATIONS)) {
                outdated.addAll(JSON_FILES);
            }
        } else if (labels.isMeantFor(OutputNames.ANNOTATIONS, id)) {
            outdated.add(OutputNames.PACKED);
        } else {
            outdated.clear();
        }
        return outdated;
    }

    /** A journal may have come with a folder from anywhere. */
    private static Location below(Location folder, String path) {
        return folder.below(path)
                .filter(place -> !place.equals(folder))
                .orElseThrow(
                        () -> FlowCutException.badInput(folder, "its journal names " + path + ", which is not in it"));
    }
}
