package io.flowcut.activities.output;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.ProcessIdentity;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.workflows.error.FlowCutException;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A hidden folder in which one writer prepares the files of a result. Its name tells whose it is, so that a later writer can remove what a killed one has left. */
final class DraftFolder implements AutoCloseable {
    private static final String MACHINE =
            Sha256.of(ProcessIdentity.THIS.place()).substring(0, 16);
    private static final Pattern OF_THIS_MACHINE = Pattern.compile(MACHINE + "-(\\d{1,18})-.*");

    /** A writer on another machine that has added no file for so long is dead. */
    private static final Duration STALE = Duration.ofHours(6);

    private final FileSystem files;
    private final Location folder;
    private final String path;
    private final boolean folderIsNew;
    private final Set<String> written = ConcurrentHashMap.newKeySet();

    /** @param folder the one that the files are meant for */
    DraftFolder(FileSystem files, Location folder) {
        this.files = files;
        this.folder = folder;
        path = OutputNames.DRAFTS + "/" + MACHINE + "-" + ProcessIdentity.THIS.pid() + "-" + UUID.randomUUID();
        folderIsNew = folder.path().isPresent() && files.stat(folder).isEmpty();
        List<Location> others = new ArrayList<>();
        files.list(folder.resolve(OutputNames.DRAFTS), entry -> others.add(entry.location()));
        others.stream().filter(this::isAbandoned).forEach(files::deleteAll);
    }

    private boolean isAbandoned(Location other) {
        Matcher name = OF_THIS_MACHINE.matcher(other.name());
        if (name.matches() && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty()) {
            return true;
        }
        LongSummaryStatistics times = new LongSummaryStatistics();
        files.walk(other, file -> times.accept(file.modified().toEpochMilli()));
        return times.getCount() > 0
                && times.getMax() < Instant.now().minus(STALE).toEpochMilli();
    }

    OutputFolder output() {
        return new OutputFolder(files, folder.resolve(path)).telling(written::add);
    }

    /**
     * The finished files, by their paths.
     *
     * @throws FlowCutException of type Storage when some of them have vanished
     */
    Map<String, FileSystem.Entry> content() {
        Location place = folder.resolve(path);
        Map<String, FileSystem.Entry> found = RecordedFiles.stagedIn(files, place, place);
        if (found.size() < written.size()) {
            throw FlowCutException.storage(place, "was deleted while it was written; run the command again", null);
        }
        return found;
    }

    /** A writer that has failed leaves no folder that it has made. */
    @Override
    public void close() {
        files.deleteAll(folder.resolve(path));
        RecordedFiles.removeEmptyFolders(folder, List.of(path));
        if (folderIsNew) {
            folder.path().map(Path::toFile).ifPresent(File::delete);
        }
    }
}
