package io.flowcut.activities.video.input;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Redaction;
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
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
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

/**
 * Reads a list of videos, one a line: a path or URI, or JSON, {@code {"video_id": "a", "uri": "a/frames", "frames":
 * ["0.jpg"], "footage": {"start": "1:30"}, "prompts": "a.txt"}}, the last three members optional. Empty lines and plain ones that start with # say nothing. What is relative counts
 * from the list's folder and must stay in it. Whether the videos exist is for the probe to find out, so that one missing
 * video does not stop the others. A list from a spreadsheet is a {@link VideoTable}.
 */
final class ManifestReader {
    private static final Pattern PLAIN_LIST = Pattern.compile("(?i).*\\.(txt|lst|list|csv|tsv|tab)");
    private static final Pattern TABLE = Pattern.compile("(?i).*\\.(csv|tsv|tab)");

    /** How a spreadsheet begins a file that it saves as text: with a quote, or with a tab between two cells. */
    private static final Pattern CELLS = Pattern.compile("\ufeff?(\"|[^\\s#{\ufeff][^\\t\\r\\n]*\\t+\\S)");

    private static final int START_BYTES = 4096;
    private static final String NO_OBJECT = "not a JSON object with video_id and uri on one line";

    private final Storage storage;
    private final Choices choices;
    private final Set<String> chosenIds = new HashSet<>();
    private final ObjectMapper json = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    ManifestReader(Storage storage, Choices choices) {
        this.choices = choices;
        this.storage = storage;
    }

    /** Whether a file is called as people call lists of paths. */
    static boolean isPlainList(Location file) {
        return PLAIN_LIST.matcher(file.name()).matches();
    }

    /**
     * Hands the videos to {@code sink} as the lines are read; a frame list goes to the store first.
     *
     * @throws FlowCutException of type BadInput that names the manifest and the line
     */
    void read(Location manifest, Consumer<Found> sink) {
        InputStream opened =
                storage.files().open(manifest).orElseThrow(() -> FlowCutException.badInput(manifest, "no such file"));
        try (InputStream in = new BufferedInputStream(opened)) {
            in.mark(START_BYTES);
            byte[] start = in.readNBytes(START_BYTES);
            in.reset();
            Charset charset = TextFile.charset(start);
            boolean any = isTable(manifest, new String(start, charset))
                    ? readTable(manifest, in.readAllBytes(), sink)
                    // This decoder reports what is not Unicode; that of a reader by charset would replace it.
                    : readLines(manifest, new BufferedReader(new InputStreamReader(in, charset.newDecoder())), sink);
            if (!any) {
                throw FlowCutException.badInput(manifest, "the manifest has no lines with videos");
            }
        } catch (CharacterCodingException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, manifest + ": the manifest is not UTF-8 text", e);
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, manifest + ": the manifest cannot be read", e);
        }
    }

    private static boolean isTable(Location list, String start) {
        return TABLE.matcher(list.name()).matches()
                || (isPlainList(list) && CELLS.matcher(start).lookingAt());
    }

    private boolean readLines(Location manifest, BufferedReader reader, Consumer<Found> sink) throws IOException {
        boolean any = false;
        int number = 0;
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
            number++;
            String text = number == 1 && line.startsWith("\ufeff") ? line.substring(1) : line;
            if (!text.isBlank() && !text.startsWith("#")) {
                any = true;
                String where = manifest + " line " + number;
                boolean isJson = "{[\"".indexOf(text.strip().charAt(0)) >= 0;
                sink.accept(isJson ? parse(where, manifest, text) : plain(where, manifest, text.strip()));
            }
        }
        return any;
    }

    private boolean readTable(Location table, byte[] content, Consumer<Found> sink) {
        String file = table.toString();
        List<TextFile.Row> rows = TextFile.rows(file, TextFile.text(file, content));
        List<VideoTable.Entry> entries = new VideoTable(file, rows, cell -> exists(table, cell)).entries();
        for (VideoTable.Entry row : entries) {
            String where = row.where();
            Found video = plain(where, table, row.uri());
            String name = row.id().map(id -> chosen(where, id)).orElse(video.name());
            var choice =
                    Optional.of(row.footage()).filter(own -> !own.isEmpty()).map(own -> choice(where, table, own));
            Optional<String> prompts = row.prompts().map(path -> uri(where, table, path));
            sink.accept(new Found(
                    name, video.uri(), video.depth(), row.id().isPresent(), Optional.empty(), choice, prompts));
        }
        return !entries.isEmpty();
    }

    /** Whether any text, such as a cell of a table, names a file or folder. */
    private boolean exists(Location manifest, String text) {
        try {
            return storage.files().stat(Location.of(uri("", manifest, text))).isPresent();
        } catch (FlowCutException e) {
            // A long note is too long for the name of a file.
            if (e.type() == ErrorType.BAD_INPUT || manifest.path().isPresent()) {
                return false;
            }
            throw e;
        }
    }

    /** A video that is called by its file or folder. */
    private Found plain(String where, Location manifest, String line) {
        String uri = uri(where, manifest, line);
        Location place = Location.of(uri);
        boolean folder = place.path().filter(Files::isDirectory).isPresent();
        if (InputKind.of(place.name()) != InputKind.VIDEO
                && place.path().filter(Files::notExists).isPresent()) {
            String expected = "expected a video, or a JSON object with video_id and uri";
            throw FlowCutException.badInput(
                    where,
                    "\"" + shown(Redaction.of(line)) + "\" is of unknown kind, and no such file is there; " + expected);
        }
        String name = folder ? FolderScan.nameOf(place) : Location.stem(place.name());
        return Found.at(place, name, manifest.parent());
    }

    private Found parse(String where, Location manifest, String line) {
        JsonNode node = tree(where, line);
        String id = chosen(where, text(where, node, "video_id"));
        String uri = uri(where, manifest, text(where, node, "uri"));
        var choice = member(node, "footage").map(own -> choice(where, manifest, own));
        var frames = member(node, "frames").map(list -> frames(where, list, Location.of(uri)));
        var prompts = member(node, "prompts").map(any -> uri(where, manifest, text(where, node, "prompts")));
        return new Found(id, uri, 1, /* chosen= */ true, frames, choice, prompts);
    }

    private static Optional<JsonNode> member(JsonNode node, String name) {
        return Optional.ofNullable(node.get(name)).filter(value -> !value.isNull());
    }

    private VideoSource.Choice choice(String where, Location manifest, JsonNode footage) {
        return choices.of(where, footage, mask -> Location.of(uri(where, manifest, mask)));
    }

    private String chosen(String where, String id) {
        if (!VideoIds.VALID.matcher(id).matches() || id.length() > VideoIds.MAX_LENGTH) {
            throw FlowCutException.badInput(
                    where,
                    "video_id \"" + shown(id) + "\" must be at most " + VideoIds.MAX_LENGTH
                            + " letters, digits, dots, dashes and underscores, and start with a letter or digit");
        }
        if (!chosenIds.add(id)) {
            throw FlowCutException.badInput(where, "video_id \"" + id + "\" is used twice");
        }
        return id;
    }

    private JsonNode tree(String where, String line) {
        try {
            JsonNode node = json.readTree(line);
            if (node.isObject()) {
                return node;
            }
            throw FlowCutException.badInput(where, NO_OBJECT);
        } catch (JsonProcessingException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, where + ": " + NO_OBJECT, e);
        }
    }

    private static String text(String where, JsonNode node, String member) {
        JsonNode value = node.path(member);
        if (!value.isTextual() || value.textValue().isBlank()) {
            throw FlowCutException.badInput(where, "\"" + member + "\" is missing or no text");
        }
        return value.textValue();
    }

    /** Backslashes separate folders, as on Windows, unless a file has them in its name. */
    private String uri(String where, Location manifest, String written) {
        String slashed = written.replace('\\', '/');
        boolean windows = !slashed.equals(written)
                && exists(manifest, slashed)
                && storage.files()
                        .stat(Location.of(literal(where, manifest, written)))
                        .isEmpty();
        return literal(where, manifest, windows ? slashed : written);
    }

    private String literal(String where, Location manifest, String uri) {
        String shown = shown(Redaction.of(uri));
        String named = where + ", uri \"" + shown + "\"";
        Location place = Location.of(uri, named);
        if (place.path().isEmpty() || place.path().get().isAbsolute()) {
            return place.uri();
        }
        return manifest.parent()
                .below(uri)
                .map(found -> Location.of(found.toString(), named).uri())
                .orElseThrow(() ->
                        FlowCutException.badInput(where, "uri \"" + shown + "\" leads out of the manifest's folder"));
    }

    private ArtifactRef frames(String where, JsonNode frames, Location folder) {
        if (!frames.isArray() || frames.isEmpty()) {
            throw FlowCutException.badInput(where, "\"frames\" is not a list of file names");
        }
        List<String> names = new ArrayList<>(frames.size());
        Set<String> seen = new HashSet<>();
        for (JsonNode frame : frames) {
            String name = frame.isTextual() ? frame.textValue() : "";
            if (!isFileName(name)) {
                String rule = " is not a plain file name, without folders and \"..\"";
                throw FlowCutException.badInput(where, "frame " + shown(frame.toString()) + rule);
            }
            if (!seen.add(name)) {
                throw FlowCutException.badInput(where, "frame \"" + shown(name) + "\" is listed twice");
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

    private static String shown(String text) {
        String printable = text.replaceAll("\\p{Cntrl}", "?");
        return printable.length() > 80 ? printable.substring(0, 80) + "..." : printable;
    }
}
