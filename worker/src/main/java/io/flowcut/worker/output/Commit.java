package io.flowcut.worker.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.output.FrameRecords;
import io.flowcut.activities.output.StoredOutput;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The step from one version of an output to the next, whose files are all staged. It only moves and deletes files, so any process can carry it out, and can do so again after
 * a failure at any point. {@code run.json} goes first and comes last, so whatever lies beside one belongs to it.
 *
 * @param staging the name of the folder that has the files
 * @param masks the folders of PNGs that are replaced by the staged ones
 * @param changedMasks those of which only the changed PNGs are staged
 * @param outdatedMasks those that go
 * @param ownFiles the content of small files in {@code .flowcut}, by their paths in the output
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record Commit(
        String staging,
        List<String> masks,
        List<String> changedMasks,
        List<String> outdatedMasks,
        Map<String, String> ownFiles) {
    Commit {
        // The journals of earlier releases lack it.
        changedMasks = changedMasks == null ? List.of() : changedMasks;
    }

    /** The folders of PNGs that a commit changes. */
    record Masks(List<String> replaced, List<String> changed, List<String> outdated) {
        static final Masks ALL = new Masks(List.of(OutputNames.MASKS), List.of(), List.of());

        static Masks ofVideos(Collection<String> replaced, Collection<String> outdated) {
            return ofVideos(replaced, List.of(), outdated);
        }

        static Masks ofVideos(Collection<String> replaced, Collection<String> changed, Collection<String> outdated) {
            return new Masks(folders(replaced), folders(changed), folders(outdated));
        }

        private static List<String> folders(Collection<String> videos) {
            return videos.stream().map(id -> OutputNames.MASKS + "/" + id).toList();
        }
    }

    /** The folder that has the staged files. */
    Location stagedIn(Location root) {
        return below(root.resolve(OutputNames.STAGING), staging);
    }

    /**
     * @param requireTurn throws when another writer may have taken over
     * @return false where it was carried out before
     */
    boolean carryOut(FileSystem files, Location root, StepProgress progress, Runnable requireTurn) {
        Location place = stagedIn(root);
        Staging.Staged staged = new Staging(files, root, place).content();
        Optional<FileSystem.Entry> summary = staged.file(OutputNames.SUMMARY);
        if (summary.isEmpty()) {
            return false;
        }
        requireTurn.run();
        files.delete(root.resolve(OutputNames.SUMMARY));
        Moves moves = new Moves(progress, progress.tally("files moved"), requireTurn);
        // The label file leaves the staging folder last. Without it, all labels are in their place.
        if (staged.has(OutputNames.ANNOTATIONS)) {
            moveFiles(files, place, staged, root, moves);
        } else if (staged.has(OutputNames.PACKED)) {
            PackedFolder described =
                    new PackedFolder(files, staged.labelFile().orElseThrow().parent());
            new PackedFolder(files, root).publish(new PackedFolder(files, place), described, moves::moved);
        }
        requireTurn.run();
        List<Runnable> rest = new ArrayList<>();
        Stream.of(OutputNames.REPORT, OutputNames.PREVIEW, OutputNames.ARENA)
                .forEach(name ->
                        staged.file(name).ifPresent(file -> rest.add(() -> files.move(file, root.resolve(name)))));
        staged.file(FrameRecords.FILE).ifPresent(file -> rest.add(() -> files.move(file, FrameRecords.in(root))));
        ownFiles.forEach((path, text) -> rest.add(
                () -> files.write(below(root, path), out -> out.write(text.getBytes(StandardCharsets.UTF_8)))));
        StoredOutput.OBSOLETE_FILES.forEach(path -> rest.add(() -> files.delete(root.resolve(path))));
        Parallel.forEach(root, rest, Runnable::run);
        files.move(summary.get(), root.resolve(OutputNames.SUMMARY));
        return true;
    }

    /** Moves labels in the default layout. */
    private void moveFiles(FileSystem files, Location place, Staging.Staged staged, Location root, Moves moves) {
        for (String folder : masks) {
            moves.requireTurn().run();
            files.replaceFolder(below(place, folder), below(root, folder), moves);
        }
        for (String folder : changedMasks) {
            moves.requireTurn().run();
            List<FileSystem.Entry> images = new ArrayList<>();
            files.list(below(place, folder), images::add);
            Location target = below(root, folder);
            Parallel.forEach(root, images, image -> {
                files.move(image, target.resolve(image.location().name()));
                moves.moved();
            });
        }
        outdatedMasks.forEach(folder -> files.deleteAll(below(root, folder)));
        moves.requireTurn().run();
        staged.file(OutputNames.SEGMENTS).ifPresent(file -> files.move(file, root.resolve(OutputNames.SEGMENTS)));
        new PackedFolder(files, root).remove();
        files.move(staged.labelFile().orElseThrow(), root.resolve(OutputNames.ANNOTATIONS));
    }

    /** A journal may have come with a folder from anywhere. */
    private static Location below(Location folder, String path) {
        return folder.below(path)
                .filter(place -> !place.equals(folder))
                .orElseThrow(
                        () -> FlowCutException.badInput(folder, "its journal names " + path + ", which is not in it"));
    }

    /** Counts the files that are published, and keeps the cursor at which a later attempt goes on. */
    private record Moves(StepProgress progress, StepProgress counted, Runnable requireTurn)
            implements FileSystem.Moves {
        @Override
        public void moved() {
            requireTurn.run();
            progress.stored();
            counted.finished(0);
        }

        @Override
        public void finishedUpTo(String source) {
            progress.storedUpTo(source);
        }

        @Override
        public Optional<String> finished() {
            return progress.cursor();
        }
    }
}
