package io.flowcut.activities.formats.json;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.workflows.error.FlowCutException;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A JSON file of any size whose lists are read element by element: once from the beginning to the end, and later an
 * element at a time by the offset at which it begins. Nothing of it stays in memory. Neither does a long list within an element, such as
 * the masks of a track through a day of video: it is read page by page when it is asked for.
 */
public record JsonFile(Path file) {
    /** Section of the elements of a file that is one list. */
    public static final String WHOLE = "";

    /** The one object beside the lists that is visited too, as if it were a list of one. */
    public static final String INFO = "info";

    /** Longer than the compressed counts of any mask of 16 megapixels. */
    private static final int MAX_TEXT = 1 << 25;

    /** Values of a list within an element that are in memory at a time. */
    private static final int PAGE = 1024;

    private static final JsonMapper JSON = new JsonMapper(JsonFactory.builder()
            // Python writes NaN and Infinity into JSON; they are read to be refused with their place.
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(64)
                    .maxStringLength(MAX_TEXT)
                    .build())
            .build());

    /** A parser with the same limits, for the start of a file or for a small one. */
    public static JsonParser parser(InputStream in) throws IOException {
        return JSON.createParser(in);
    }

    /** Told every element of every list of the file. */
    public interface ElementVisitor {
        /**
         * @param section name of the list; {@link #WHOLE} where the file is one
         * @param offset bytes of the file before the element
         */
        void visit(JsonPlace element, String section, int index, long offset);
    }

    /**
     * Reads the file once. Its top must be an object, whose lists are visited, or one list.
     *
     * @return whether it was one list
     * @throws FlowCutException of type BadInput when it cannot be read or is no such JSON
     */
    public boolean scan(ElementVisitor visitor) {
        String[] place = {""};
        try (InputStream stream = new BufferedInputStream(Files.newInputStream(file), 1 << 16);
                JsonParser parser = JSON.createParser(stream)) {
            JsonToken top = parser.nextToken();
            if (top == null) {
                throw badInput(file, "the file is empty");
            }
            if (top == JsonToken.START_ARRAY) {
                section(parser, WHOLE, visitor, place);
            } else if (top == JsonToken.START_OBJECT) {
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String name = parser.currentName();
                    if (parser.nextToken() == JsonToken.START_ARRAY) {
                        section(parser, name, visitor, place);
                    } else if (name.equals(INFO) && parser.currentToken() == JsonToken.START_OBJECT) {
                        long offset = parser.currentTokenLocation().getByteOffset();
                        visitor.visit(new JsonPlace(file.toString(), INFO, JSON.readTree(parser)), INFO, 0, offset);
                    } else {
                        parser.skipChildren();
                    }
                }
            } else {
                throw badInput(file, "an object was expected");
            }
            if (parser.nextToken() != null) {
                throw badInput(file, "something follows after the end of the JSON");
            }
            return top == JsonToken.START_ARRAY;
        } catch (IOException e) {
            throw unreadable(place[0], e);
        }
    }

    private void section(JsonParser parser, String name, ElementVisitor visitor, String[] place) throws IOException {
        for (int index = 0; parser.nextToken() != JsonToken.END_ARRAY; index++) {
            long offset = parser.currentTokenLocation().getByteOffset();
            if (offset < 0) {
                throw badInput(file, "must be in UTF-8");
            }
            place[0] = name + "[" + index + "]";
            visitor.visit(new JsonPlace(file.toString(), place[0], element(parser, 0)), name, index, offset);
            place[0] = name;
        }
    }

    /**
     * Reads one element. Thread-safe.
     *
     * @param path path of the element, for messages
     * @param offset where it begins, as {@link #scan} said
     */
    public JsonPlace read(String path, long offset) {
        try (InputStream stream = from(offset);
                JsonParser parser = JSON.createParser(stream)) {
            if (parser.nextToken() == null) {
                throw badInput(file, path + ": the file has become shorter");
            }
            return new JsonPlace(file.toString(), path, element(parser, offset));
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    private InputStream from(long offset) throws IOException {
        return new BufferedInputStream(
                Channels.newInputStream(Files.newByteChannel(file).position(offset)));
    }

    /** @param start bytes of the file before those of the parser */
    private JsonNode element(JsonParser parser, long start) throws IOException {
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            return value(parser);
        }
        ObjectNode element = JSON.createObjectNode();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            element.set(name, parser.nextToken() == JsonToken.START_ARRAY ? list(parser, start) : value(parser));
        }
        return element;
    }

    private static JsonNode value(JsonParser parser) throws IOException {
        return parser.currentToken() == JsonToken.VALUE_NULL ? JSON.nullNode() : JSON.readTree(parser);
    }

    /** Reads the first page of a list, and notes where the others begin. */
    private JsonNode list(JsonParser parser, long start) throws IOException {
        List<JsonNode> first = new ArrayList<>();
        List<Long> offsets = new ArrayList<>();
        int size = 0;
        for (; parser.nextToken() != JsonToken.END_ARRAY; size++) {
            if (size % PAGE == 0) {
                offsets.add(start + parser.currentTokenLocation().getByteOffset());
            }
            if (size < PAGE) {
                first.add(value(parser));
            } else {
                parser.skipChildren();
            }
        }
        return new ArrayNode(JSON.getNodeFactory(), size <= PAGE ? first : paged(size, first, offsets));
    }

    private List<JsonNode> paged(int size, List<JsonNode> first, List<Long> offsets) {
        RecentPage<JsonNode> pages = new RecentPage<>(first, page -> page(offsets.get(page)));
        return new ComputedList<>(size, index -> {
            List<JsonNode> values = pages.get(index / PAGE);
            if (index % PAGE >= values.size()) {
                throw badInput(file, "the file changed while it was read");
            }
            return values.get(index % PAGE);
        });
    }

    private List<JsonNode> page(long offset) {
        try (InputStream stream = new SequenceInputStream(new ByteArrayInputStream(new byte[] {'['}), from(offset));
                JsonParser parser = JSON.createParser(stream)) {
            List<JsonNode> read = new ArrayList<>();
            parser.nextToken();
            while (read.size() < PAGE && parser.nextToken() != JsonToken.END_ARRAY) {
                read.add(value(parser));
            }
            return read;
        } catch (IOException e) {
            throw unreadable("", e);
        }
    }

    private FlowCutException unreadable(String path, IOException e) {
        String cause = "cannot be read: " + e.getMessage();
        if (e instanceof StreamConstraintsException) {
            cause = "nested too deep, or a text or number too long";
        } else if (e instanceof JsonProcessingException malformed) {
            cause = "not JSON: "
                    + malformed.getOriginalMessage().lines().findFirst().orElse("");
        }
        return badInput(file, path.isEmpty() ? cause : path + ": " + cause);
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
