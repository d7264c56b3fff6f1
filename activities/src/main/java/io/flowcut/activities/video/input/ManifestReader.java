package io.flowcut.activities.video.input;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.SpelledPath;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.activities.video.input.VideoIds.Candidate;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one list of videos: lines of paths or of JSON, a spreadsheet's table, or Parquet. All become {@link ListRow}s, and so follow the same rules. Each row gives a video,
 * a duplicate or a fault. Whether a video file exists is for the probe to find out.
 */
final class ManifestReader {

    private static final Logger LOG = LoggerFactory.getLogger(ManifestReader.class);

    private static final Set<String> TEXTS = Set.of("txt", "lst", "list");
    private static final Set<String> TABLES = Set.of("csv", "tsv", "tab");
    private static final String PARQUET = "parquet";

    /** How a spreadsheet begins a file that it saves as text: with a tab between two cells, or with a heading and a separator. */
    private static final Pattern CELLS = Pattern.compile(
            "\ufeff?([^\\s#{\ufeff][^\\t\\r\\n]*\\t+\\S|\"[^\"\\r\\n]*\"[,;|]|(?i:\"?(path|file_?name|video_?id|ur[il])\"?[,;]))");

    private static final Pattern ARRAY = Pattern.compile("\ufeff?\\s*\\[\\s*[{\"]");

    private static final int START_BYTES = 4096;

    /** Rows by which the column of the videos is chosen. */
    private static final int SAMPLED = 20;

    private final Storage storage;
    private final Choices choices;
    private final ListedIds ids;
    private final Location list;
    private final ListPaths paths;
    private final Consumer<Candidate> sink;
    private final List<ListRow> sample = new ArrayList<>();
    private final Map<String, FlowCutException> faults = new LinkedHashMap<>();
    private @Nullable ListColumns columns;

    /** The recordings of which the list has clips. */
    private final Set<String> clipped = new HashSet<>();

    /** The videos from the first row with an empty range on. They wait, since a later row may show that this row lacks its times. */
    private final List<Waiting> waiting = new ArrayList<>();

    private int videos;

    private record Waiting(String where, Candidate video, boolean emptyRange) {}

    /** @param sink is given the videos as the rows are read; a list of frames goes to the store first */
    ManifestReader(Storage storage, Choices choices, ListedIds ids, Location list, Consumer<Candidate> sink) {
        this.storage = storage;
        this.choices = choices;
        this.ids = ids;
        this.list = list;
        this.sink = sink;
        paths = new ListPaths(storage.files(), list);
    }

    /** Whether a file is called as people call lists of paths. */
    static boolean isPlainList(Location file) {
        String ending = InputKind.ending(file.name());
        return file.name().contains(".")
                && (TEXTS.contains(ending) || TABLES.contains(ending) || ending.equals(PARQUET));
    }

    /**
     * @param skipped gets the reason for each faulty row, by its place
     * @throws FlowCutException of type BadInput when no row gives a video; it names the first faulty one
     */
    void read(Map<String, String> skipped) {
        if (InputKind.ending(list.name()).equals(PARQUET)) {
            ParquetTable.read(storage.files(), list, this::add);
        } else {
            readText();
        }
        ListColumns chosen = columns();
        for (Waiting row : waiting) {
            if (row.emptyRange() && clipped.contains(row.video().uri())) {
                String cause =
                        "its start and end are empty, but other rows give clips of this video; write the start 0 to label all of it";
                leaveOut(row.where(), FlowCutException.badInput(row.where(), cause));
            } else {
                admit(row.video());
            }
        }
        // A shell's pattern also names the notes that lie beside videos, whose lines are no rows.
        if (videos > 0 || chosen.namesVideos()) {
            faults.forEach((where, fault) -> skipped.put(where, String.valueOf(fault.getMessage())));
        }
        if (videos == 0) {
            throw faults.values().stream()
                    .findFirst()
                    .orElseGet(() -> FlowCutException.badInput(list, "the manifest has no lines with videos"));
        }
        List<String> unused = sample.stream().flatMap(chosen::unused).distinct().toList();
        if (!unused.isEmpty()) {
            String hint = "columns are read under the headings video_id, start, end, fps, region, ignore and prompts";
            LOG.warn("{}: not used: {}; {}", list, FolderListing.some(unused, SAMPLED), hint);
        }
        faults.values().stream()
                .findFirst()
                .ifPresent(first -> LOG.warn(
                        "the job will skip {}; the first: {}",
                        Markdown.count(faults.size(), "faulty row"),
                        first.getMessage()));
    }

    private void readText() {
        InputStream opened =
                storage.files().open(list).orElseThrow(() -> FlowCutException.badInput(list, "no such file"));
        try (InputStream in = new BufferedInputStream(opened)) {
            in.mark(START_BYTES);
            byte[] start = in.readNBytes(START_BYTES);
            in.reset();
            Charset charset = TextFile.charset(start);
            String ending = InputKind.ending(list.name());
            String text = new String(start, charset);
            boolean hasCells =
                    CELLS.matcher(text).lookingAt() || (!text.contains("{") && VideoTable.beginsWithClipHeadings(text));
            if (TABLES.contains(ending) || (TEXTS.contains(ending) && hasCells)) {
                VideoTable.read(paths, in.readAllBytes(), this::add);
            } else if (ARRAY.matcher(text).lookingAt()) {
                new ListLines(paths, this::add, this::leaveOut)
                        .readArray(TextFile.text(list.toString(), in.readAllBytes()));
            } else {
                new ListLines(paths, this::add, this::leaveOut).read(in, charset);
            }
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, list + ": the manifest cannot be read", e);
        }
    }

    private void add(ListRow row) {
        if (sample.size() < SAMPLED) {
            sample.add(row);
        } else {
            take(row, columns());
        }
    }

    /** The first call chooses them, and takes the rows that have waited for that. */
    private ListColumns columns() {
        if (columns == null) {
            ListColumns chosen = new ListColumns(sample, paths);
            sample.forEach(row -> take(row, chosen));
            columns = chosen;
        }
        return columns;
    }

    private void take(ListRow row, ListColumns chosen) {
        Candidate video;
        try {
            video = video(row, chosen);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            String cause = String.valueOf(e.getMessage());
            leaveOut(row.where(), cause.startsWith(row.where()) ? e : FlowCutException.badInput(row.where(), cause));
            return;
        }
        boolean emptyRange = false;
        if (ListRange.hasColumns(row)) {
            emptyRange = ListRange.of(row).isEmpty();
            if (!emptyRange) {
                clipped.add(video.uri());
            }
        }
        if (emptyRange || !waiting.isEmpty()) {
            waiting.add(new Waiting(row.where(), video, emptyRange));
        } else {
            admit(video);
        }
    }

    private void admit(Candidate video) {
        videos++;
        ids.admit(video).ifPresent(sink);
    }

    private void leaveOut(String where, FlowCutException fault) {
        faults.put(where, fault);
    }

    private Candidate video(ListRow row, ListColumns chosen) {
        String path = chosen.path(row);
        String where = row.where();
        ObjectNode footage = chosen.footage(row, path);
        String uri = footage.has(ListRange.START) || footage.has(ListRange.END)
                ? paths.uriOfRecording(where, path)
                : paths.uri(where, path);
        Location place = Location.of(uri);
        Optional<String> id = row.single(ListRow.ID);
        if (id.isEmpty()
                && InputKind.of(place.name()) != InputKind.VIDEO
                && place.path().filter(Files::notExists).isPresent()) {
            String expected = "expected a video, or a JSON object that names one";
            throw FlowCutException.badInput(
                    where, ListPaths.quoted(path) + " is of unknown kind, and no such file is there; " + expected);
        }
        String name = id.orElseGet(() -> place.path().filter(Files::isDirectory).isPresent()
                ? FolderScan.nameOf(place)
                : Location.stem(place.name()));
        return new Candidate(
                name,
                uri,
                Candidate.at(place, name, list.parent()).depth(),
                id.isPresent(),
                // Other programs put the number of frames under this heading.
                row.json(ListRow.FRAMES).filter(JsonNode::isArray).map(names -> frames(where, names, place)),
                choice(row, footage),
                row.single(ListRow.PROMPTS).map(labels -> paths.uri(where, labels)),
                chosen.membership(row));
    }

    private Optional<VideoSource.Choice> choice(ListRow row, ObjectNode footage) {
        return footage.isEmpty()
                ? Optional.empty()
                : Optional.of(choices.of(row.where(), footage, mask -> Location.of(paths.uri(row.where(), mask))));
    }

    private ArtifactRef frames(String where, JsonNode frames, Location folder) {
        if (frames.isEmpty()) {
            throw FlowCutException.badInput(where, "\"frames\" is not a list of file names");
        }
        List<String> names = new ArrayList<>(frames.size());
        Set<String> seen = new HashSet<>();
        for (JsonNode frame : frames) {
            String name = frame.isTextual() ? frame.textValue() : "";
            if (!isFileName(name)) {
                String rule = " is not a plain file name, without folders and \"..\"";
                throw FlowCutException.badInput(where, "frame " + ListPaths.quoted(frame.asText()) + rule);
            }
            if (!seen.add(name)) {
                throw FlowCutException.badInput(where, "frame " + ListPaths.quoted(name) + " is listed twice");
            }
            Optional<Path> onDisk = folder.path().map(path -> SpelledPath.onDisk(path.resolve(name)));
            names.add(onDisk.map(file -> file.getFileName().toString()).orElse(name));
        }
        return StoredJson.write(storage.artifacts(), names);
    }

    /** Whether a name stays in its folder on any system. */
    private static boolean isFileName(String name) {
        boolean plain = name.chars().noneMatch(c -> c == '/' || c == '\\' || Character.isISOControl(c));
        return plain && !name.isBlank() && !name.equals(".") && !name.equals("..");
    }
}
