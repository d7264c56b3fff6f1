package io.flowcut.activities.video.input;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.SpelledPath;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.activities.video.input.VideoIds.Found;
import io.flowcut.workflows.ArtifactRef;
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
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one list of videos: lines of paths or of JSON, a spreadsheet's table, or Parquet. All become {@link ListRow}s, and so follow the same rules. A faulty row is left
 * out with a warning. Whether a video file exists is for the probe to find out.
 */
final class ManifestReader {

    private static final Logger LOG = LoggerFactory.getLogger(ManifestReader.class);

    private static final Set<String> TEXTS = Set.of("txt", "lst", "list");
    private static final Set<String> TABLES = Set.of("csv", "tsv", "tab");
    private static final String PARQUET = "parquet";

    /** How a spreadsheet begins a file that it saves as text: with a tab between two cells, or with a heading and a separator. */
    private static final Pattern CELLS = Pattern.compile(
            "\ufeff?([^\\s#{\ufeff][^\\t\\r\\n]*\\t+\\S|\"[^\"\\r\\n]*\"[,;|]|(?i:\"?(path|file_?name|video_?id|ur[il])\"?[,;]))");

    private static final int START_BYTES = 4096;

    /** Rows by which the column of the videos is chosen. */
    private static final int SAMPLED = 20;

    /** Faulty rows that are named. */
    private static final int NAMED = 100;

    private final Storage storage;
    private final Choices choices;
    private final ListedIds ids;
    private final Location list;
    private final ListPaths paths;
    private final Consumer<Found> sink;
    private final List<ListRow> sample = new ArrayList<>();
    private final List<FlowCutException> namedFaults = new ArrayList<>();
    private @Nullable ListColumns columns;
    private int faults;
    private int videos;

    /** @param sink is given the videos as the rows are read; a list of frames goes to the store first */
    ManifestReader(Storage storage, Choices choices, ListedIds ids, Location list, Consumer<Found> sink) {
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

    /** @throws FlowCutException of type BadInput when no row gives a video; it names the first faulty one */
    void read() {
        if (InputKind.ending(list.name()).equals(PARQUET)) {
            ParquetTable.read(storage.files(), list, this::add);
        } else {
            readText();
        }
        ListColumns chosen = columns();
        if (videos == 0) {
            throw faults > 0
                    ? namedFaults.get(0)
                    : FlowCutException.badInput(list, "the manifest has no lines with videos");
        }
        List<String> unused = sample.stream().flatMap(chosen::unused).distinct().toList();
        if (!unused.isEmpty()) {
            String hint = "columns count under the headings video_id, start, end, fps, region, ignore and prompts";
            LOG.warn("{}: not used: {}; {}", list, FolderListing.some(unused, SAMPLED), hint);
        }
        namedFaults.forEach(fault -> LOG.warn("not labelled: {}", fault.getMessage()));
        if (faults > NAMED) {
            LOG.warn("not labelled: {} more faulty rows of {}", faults - NAMED, list);
        }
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
            if (TABLES.contains(ending)
                    || (TEXTS.contains(ending)
                            && CELLS.matcher(new String(start, charset)).lookingAt())) {
                VideoTable.read(paths, in.readAllBytes(), this::add);
            } else {
                new ListLines(list, this::add, this::leaveOut).read(in, charset);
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
        Found video;
        try {
            String heading = chosen.video(row).orElseThrow(() -> ListColumns.missing(row.where()));
            String cell = row.text(heading).orElseThrow(() -> FlowCutException.badInput(row.where(), "names no video"));
            video = video(row, row.cells().size() == 1 ? paths.withoutLabels(cell) : cell);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            String cause = String.valueOf(e.getMessage());
            leaveOut(cause.startsWith(row.where()) ? e : FlowCutException.badInput(row.where(), cause));
            return;
        }
        videos++;
        ids.admit(video).ifPresent(sink);
    }

    private void leaveOut(FlowCutException fault) {
        if (faults++ < NAMED) {
            namedFaults.add(fault);
        }
    }

    private Found video(ListRow row, String path) {
        String where = row.where();
        String uri = paths.uri(where, path);
        Location place = Location.of(uri);
        Optional<String> id = row.text(ListRow.ID);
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
        return new Found(
                name,
                uri,
                Found.at(place, name, list.parent()).depth(),
                id.isPresent(),
                // Other programs put the number of frames under this heading.
                row.value(ListRow.FRAMES).filter(JsonNode::isArray).map(names -> frames(where, names, place)),
                choice(row, path),
                row.text(ListRow.PROMPTS).map(labels -> paths.uri(where, labels)));
    }

    private Optional<VideoSource.Choice> choice(ListRow row, String path) {
        ObjectNode footage = ListColumns.footage(row, path);
        row.value(ListRow.FOOTAGE).filter(JsonNode::isObject).ifPresent(own -> footage.setAll((ObjectNode) own));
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
