package io.flowcut.worker.output;

import com.google.common.base.Suppliers;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.label.WrittenMasks;
import io.flowcut.activities.output.StagedChanges;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.output.packed.PackedManifest;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import java.io.File;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The folder in which the next labels of an output grow. It may lack the files that stay as they are published. */
final class Staging {
    private static final String TEMPORARY = "tmp-";

    private final FileSystem files;
    private final Location root;
    private final Location place;
    private @Nullable Staged content;

    /**
     * @param entries all that lies directly in the folder, by name
     * @param labelFile annotations.json or packed.json; empty where it has been moved to its place already
     *
     */
    record Staged(Map<String, FileSystem.Entry> entries, Optional<Location> labelFile) {
        Set<String> names() {
            return entries.keySet();
        }

        Optional<FileSystem.Entry> file(String name) {
            return Optional.ofNullable(entries.get(name));
        }

        boolean has(String label) {
            return labelFile.filter(file -> file.name().equals(label)).isPresent();
        }
    }

    Staging(FileSystem files, Location root, Location place) {
        this.files = files;
        this.root = root;
        this.place = place;
    }

    /** A new folder for a writer that stages and commits in one turn. */
    static Staging temporary(FileSystem files, Location root) {
        return new Staging(files, root, root.resolve(OutputNames.STAGING).resolve(TEMPORARY + UUID.randomUUID()));
    }

    static boolean isTemporary(Location folder) {
        return folder.name().startsWith(TEMPORARY);
    }

    Location root() {
        return root;
    }

    Location place() {
        return place;
    }

    /** The staged labels, as they are when this is first asked for. */
    Staged content() {
        if (content == null) {
            content = look();
        }
        return content;
    }

    /** Called when other labels were staged since {@link #content} was asked for. */
    void lookAgain() {
        content = null;
    }

    private Staged look() {
        Map<String, FileSystem.Entry> entries = entriesIn(place);
        Optional<String> complete = labelFile(entries.keySet());
        Location changed = StagedChanges.folder(place);
        if (!entries.containsKey(changed.name())) {
            return new Staged(entries, complete.map(place::resolve));
        }
        if (complete.isPresent()) {
            // A later attempt at the assembly has staged complete labels where an earlier one staged changes.
            files.deleteAll(changed);
            return new Staged(entries, complete.map(place::resolve));
        }
        return new Staged(entries, labelFile(entriesIn(changed).keySet()).map(changed::resolve));
    }

    private Map<String, FileSystem.Entry> entriesIn(Location folder) {
        Map<String, FileSystem.Entry> entries = new HashMap<>();
        files.list(folder, entry -> entries.put(entry.location().name(), entry));
        return entries;
    }

    private static Optional<String> labelFile(Set<String> names) {
        return Stream.of(OutputNames.ANNOTATIONS, OutputNames.PACKED)
                .filter(names::contains)
                .findFirst();
    }

    /** Whether an arena file is staged, which happens after the labels. */
    boolean hasArena() {
        return files.isFile(place.resolve(OutputNames.ARENA));
    }

    /** The ids of the videos that have staged PNGs. */
    Set<String> videosWithMasks() {
        return new TreeSet<>(entriesIn(place.resolve(OutputNames.MASKS)).keySet());
    }

    /** Stages the labels that lie in another output. */
    void copyFrom(Location source, StepProgress progress) {
        StepProgress copied = progress.tally("files copied");
        Consumer<String> copy = path -> {
            files.copy(source.resolve(path), place.resolve(path));
            copied.finished(0);
        };
        PackedFolder labels = new PackedFolder(files, source);
        if (labels.isPacked()) {
            labels.manifest().parts().forEach(part -> copy.accept(part.path()));
            copy.accept(OutputNames.PACKED);
        } else {
            files.walk(
                    source.resolve(OutputNames.MASKS),
                    file -> copy.accept(file.location().in(source)));
            copy.accept(OutputNames.SEGMENTS);
            copy.accept(OutputNames.ANNOTATIONS);
        }
    }

    /** The annotations.json or packed.json that the output will have after the commit. */
    private Location nextLabelFile() {
        return content().labelFile().orElseGet(() -> new PackedFolder(files, root).labelFile());
    }

    /** The digests of the label files that the output will have after the commit. */
    LabelDigests digests(StepProgress progress) {
        Location labels = nextLabelFile();
        Location segments =
                (content().names().contains(OutputNames.SEGMENTS) ? place : root).resolve(OutputNames.SEGMENTS);
        return labels.name().equals(OutputNames.PACKED)
                ? LabelDigests.ofPacked(files, labels)
                : LabelDigests.of(files, labels, segments, progress);
    }

    /** @throws FlowCutException of type Storage unless the output will have all masks of some videos after a commit */
    void requireMasks(Iterable<VideoResult> videos, StepProgress progress) {
        if (nextLabelFile().name().equals(OutputNames.PACKED)) {
            requireParts();
            return;
        }
        WrittenMasks staged = new WrittenMasks(files, place, progress);
        Set<String> stagedIds = staged.videos();
        Supplier<WrittenMasks> published = Suppliers.memoize(() -> new WrittenMasks(files, root, progress));
        for (VideoResult video : videos) {
            int masks = (stagedIds.contains(video.videoId()) ? staged : published.get()).count(video.info());
            int frames = video.info().labelled().count();
            // The user may have added images to a published folder.
            if (masks < frames) {
                Location folder = root.resolve(OutputNames.MASKS + "/" + video.videoId());
                throw FlowCutException.storage(
                        folder, "holds " + masks + " masks for " + frames + " frames; label again", null);
            }
        }
    }

    /** @throws FlowCutException of type Storage unless packed labels will have all their parts after a commit */
    void requireParts() {
        PackedManifest manifest = PackedManifest.read(files, nextLabelFile().parent());
        new PackedFolder(files, root).requireParts(manifest, new PackedFolder(files, place).parts());
    }

    /** Deletes labels that will not be committed. Their label file goes first, so that no later attempt takes the masks that are left for all of them. */
    void discard() {
        files.delete(new PackedFolder(files, place).labelFile());
        files.deleteAll(StagedChanges.folder(place));
        delete();
    }

    void delete() {
        files.deleteAll(place);
        // This succeeds only where nothing else is staged.
        place.parent().path().map(Path::toFile).ifPresent(File::delete);
    }
}
