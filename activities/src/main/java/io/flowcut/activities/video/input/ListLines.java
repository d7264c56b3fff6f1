package io.flowcut.activities.video.input;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Utf8;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.commons.lang3.StringUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rows of a text file, each of whose lines is a path or a JSON object. Empty lines and comments after # say nothing. */
final class ListLines {

    private static final Logger LOG = LoggerFactory.getLogger(ListLines.class);

    /** Python writes NaN for an empty cell. */
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private static final Pattern OBJECT = Pattern.compile("\\{\\s*([\"'}]|$)");

    private final ListPaths paths;
    private final Location file;
    private final Consumer<ListRow> rows;
    private final BiConsumer<String, FlowCutException> faults;
    private boolean warnedOfCharset;
    private boolean warnedOfSettings;

    ListLines(ListPaths paths, Consumer<ListRow> rows, BiConsumer<String, FlowCutException> faults) {
        this.paths = paths;
        file = paths.list();
        this.rows = rows;
        this.faults = faults;
    }

    void read(InputStream in, Charset charset) throws IOException {
        // Latin-1 keeps the bytes, so that each line can be tested for UTF-8 without holding the file.
        boolean bytes = charset.equals(StandardCharsets.UTF_8);
        BufferedReader reader =
                new BufferedReader(new InputStreamReader(in, bytes ? StandardCharsets.ISO_8859_1 : charset));
        int number = 0;
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
            String where = file + " line " + ++number;
            String text = (bytes ? decoded(line) : line).replace("\ufeff", "");
            if (OBJECT.matcher(text.strip()).lookingAt()) {
                readObject(where, text);
            } else if (!text.isBlank() && (!text.startsWith("#") || paths.exists(text.strip()))) {
                rows.accept(ListRow.ofPath(where, StringUtils.unwrap(text.strip(), '"')));
            }
        }
    }

    /** Reads a file that is one JSON array of paths or objects. */
    void readArray(String text) {
        JsonNode array;
        try {
            array = JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new FlowCutException(
                    ErrorType.BAD_INPUT,
                    file + ": not a JSON array, by its line " + e.getLocation().getLineNr(),
                    e);
        }
        for (int i = 0; i < array.size(); i++) {
            String where = file + " row " + (i + 1);
            if (array.get(i).isTextual()) {
                rows.accept(ListRow.ofPath(where, array.get(i).asText()));
            } else {
                add(where, array.get(i));
            }
        }
    }

    private String decoded(String line) {
        byte[] bytes = line.getBytes(StandardCharsets.ISO_8859_1);
        if (Utf8.isWellFormed(bytes)) {
            return new String(bytes, StandardCharsets.UTF_8);
        }
        if (!warnedOfCharset) {
            TextFile.warnOfCharset(file.toString());
            warnedOfCharset = true;
        }
        return new String(bytes, TextFile.WESTERN);
    }

    private void readObject(String where, String line) {
        JsonNode object;
        try {
            object = JSON.readTree(line);
        } catch (JsonProcessingException e) {
            faults.accept(
                    where, new FlowCutException(ErrorType.BAD_INPUT, where + ": not a JSON object on one line", e));
            return;
        }
        add(where, object);
    }

    private void add(String where, JsonNode object) {
        String uri = object.path("uri").asText();
        if (object.path("video_id").isTextual() && !uri.isEmpty() && !ListPaths.isWebAddress(uri)) {
            if (object.hasNonNull(ListRow.FRAMES)
                    && !object.path(ListRow.FRAMES).isArray()) {
                faults.accept(where, FlowCutException.badInput(where, "\"frames\" is not a list of file names"));
                return;
            }

            dropOtherMembers((ObjectNode) object);
        }
        rows.accept(ListRow.ofJson(where, object));
    }

    /** Programs that write FlowCut's own form of a line may add members that describe the file, {@code fps} among them. */
    private void dropOtherMembers(ObjectNode object) {
        if (!warnedOfSettings && object.has("fps")) {
            LOG.warn("{}: beside video_id and uri, fps counts only inside \"footage\"", file);
            warnedOfSettings = true;
        }
        object.properties().removeIf(member -> {
            String heading = TextFile.heading(member.getKey());
            return member.getKey().equals("fps") || !(ListColumns.isRead(heading) || UnreadTimes.concerns(heading));
        });
    }
}
