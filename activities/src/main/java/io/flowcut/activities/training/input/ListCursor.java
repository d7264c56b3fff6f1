package io.flowcut.activities.training.input;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.AbstractIterator;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.activities.formats.json.JsonFile;
import io.flowcut.activities.formats.json.JsonPlace;
import io.flowcut.activities.training.input.DatasetFile.Span;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Goes once through one list of a JSON file's top object. Of each element it reads some fields, and tells where the whole lies. */
final class ListCursor extends AbstractIterator<ListCursor.Element> implements AutoCloseable {

    record Element(int index, Span span, JsonPlace fields) {}

    private final DatasetFile file;
    private final String list;
    private final Set<String> fields;
    private final JsonParser parser;
    private int index;

    ListCursor(DatasetFile file, String list, String... fields) {
        this.file = file;
        this.list = list;
        this.fields = Set.of(fields);
        try {
            parser = JsonFile.parser(file.open());
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    @Override
    protected @Nullable Element computeNext() {
        SignOfLife.give();
        try {
            boolean more = (index > 0 || findList()) && parser.nextToken() != JsonToken.END_ARRAY;
            return more ? element() : endOfData();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private boolean findList() throws IOException {
        if (parser.nextToken() != JsonToken.START_OBJECT) {
            throw badInput(file, "an object with videos and annotations was expected");
        }
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            if (parser.nextToken() == JsonToken.START_ARRAY && name.equals(list)) {
                return true;
            }
            parser.skipChildren();
        }
        return false;
    }

    private Element element() throws IOException {
        String path = list + "[" + index + "]";
        long offset = parser.currentTokenLocation().getByteOffset();
        if (parser.currentToken() != JsonToken.START_OBJECT || offset < 0) {
            throw badInput(file, path + ": an object in UTF-8 was expected");
        }
        ObjectNode read = Json.COMPACT.createObjectNode();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            parser.nextToken();
            if (fields.contains(name)) {
                read.set(name, parser.readValueAsTree());
            } else {
                parser.skipChildren();
            }
        }
        Span span = new Span(offset, Math.toIntExact(parser.currentLocation().getByteOffset() - offset));
        return new Element(index++, span, new JsonPlace(file.toString(), path, read));
    }

    private FlowCutException unreadable(IOException e) {
        return e instanceof JsonProcessingException json
                ? badInput(
                        file,
                        "not JSON: "
                                + json.getOriginalMessage().lines().findFirst().orElse(""))
                : FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
    }

    @Override
    public void close() {
        try {
            parser.close();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }
}
