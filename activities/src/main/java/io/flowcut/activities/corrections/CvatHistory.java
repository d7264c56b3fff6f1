package io.flowcut.activities.corrections;

import com.google.common.collect.Iterables;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.CvatExport;
import io.flowcut.activities.formats.labels.CvatTask;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The states of each video's tracks that a CVAT file may be based on: those that were exported, and those of the files that were imported, since
 * people go on working in a task after an import. They are stored in the output folder, so they move with it.
 */
public final class CvatHistory {

    private static final String FOLDER = OutputNames.OWN + "/cvat";
    private static final String EXPORTED = "-exported-";
    private static final String IMPORTED = "-imported-";
    private static final String ENDING = ".json.gz";
    private static final Pattern NAME = Pattern.compile("\\d+-\\w+-\\w+\\.json\\.gz");

    private final FileSystem files;
    private final Location folder;

    /** The names of the video's files, the oldest first. */
    private final SortedSet<String> names = new TreeSet<>();

    public CvatHistory(FileSystem files, Location output, String videoId) {
        this.files = files;
        folder = output.resolve(FOLDER).resolve(videoId);
        files.list(folder, entry -> names.add(entry.location().name()));
        names.removeIf(NAME.asMatchPredicate().negate());
    }

    /**
     * Records the tracks of some videos as they are exported. An output that cannot be written to can still be exported.
     *
     * @param note is told if the record cannot be written
     */
    public static void recordExport(
            FileSystem files,
            Location output,
            StoredSummary run,
            LabelledDataset dataset,
            Collection<LabelledVideo> videos,
            Consumer<String> note) {
        Set<String> ids = run.byId().keySet();
        Map<Integer, String> classes = dataset.categoryNames();
        for (LabelledVideo video : Iterables.filter(videos, one -> ids.contains(one.name()))) {
            List<LabelledTrack> exported = dataset.tracks(video);
            List<Track> tracks = new ArrayList<>();
            for (LabelledTrack track : exported) {
                List<TrackMask> masks = track.masks().stream()
                        .filter(mask -> mask.mask().area() > 0)
                        .toList();
                TrackClass label = new TrackClass(classes.getOrDefault(track.category(), Corrections.OBJECT), null);
                if (!masks.isEmpty()) {
                    tracks.add(new Track(Math.toIntExact(track.id()), track.score(), masks, label));
                }
            }
            try {
                new CvatHistory(files, output, video.name())
                        .recordExport(CvatExport.fingerprint(exported, classes), tracks);
            } catch (FlowCutException e) {
                note.accept(
                        "the export cannot be recorded, so import will compare the file with the uncorrected labels: "
                                + e.getMessage());
                return;
            }
        }
    }

    void recordExport(String fingerprint, List<Track> tracks) {
        add(EXPORTED + fingerprint, tracks);
    }

    /** Records the tracks that an imported file has. */
    public void recordImport(List<Track> tracks) {
        add(IMPORTED + Sha256.of(Json.bytes(tracks)), tracks);
    }

    private void add(String state, List<Track> tracks) {
        if (names.stream().noneMatch(name -> name.endsWith(state + ENDING))) {
            String name = String.format(Locale.ROOT, "%06d", names.size() + 1) + state + ENDING;
            files.write(folder.resolve(name), out -> {
                try (OutputStream compressed = new GZIPOutputStream(out)) {
                    Json.COMPACT.writeValue(compressed, tracks);
                }
            });
            names.add(name);
        }
    }

    /** Whether the export is recorded whose fingerprint a task has. CVAT drops the fingerprint. */
    boolean hasExportOf(CvatTask task) {
        return names.stream().anyMatch(name -> isExportOf(name, task));
    }

    private static boolean isExportOf(String name, CvatTask task) {
        return name.endsWith(EXPORTED + task.fingerprint() + ENDING);
    }

    /**
     * The states that a task may be based on, the oldest first. Each is read when it is reached.
     *
     * @param withImports false if the video has no corrections, and so nothing is left of earlier imports
     */
    List<List<Track>> candidates(CvatTask task, boolean withImports) {
        boolean named = hasExportOf(task);
        List<String> possible = names.stream()
                .dropWhile(name -> named && !isExportOf(name, task))
                .filter(name -> name.contains(IMPORTED) ? withImports : !named || isExportOf(name, task))
                .toList();
        return ComputedList.of(possible, name -> read(folder.resolve(name)));
    }

    private List<Track> read(Location file) {
        try (InputStream in = files.open(file).orElseThrow(() -> FlowCutException.storage(file, "missing", null))) {
            return List.of(Json.COMPACT.readValue(new GZIPInputStream(in), Track[].class));
        } catch (IOException e) {
            throw FlowCutException.badInput(file, "is damaged; delete it, and import again");
        }
    }
}
