package io.flowcut.worker.request;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonMappingException.Reference;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.commons.lang3.exception.ExceptionUtils;

/** Reads requests that were written by hand, or by a program in any language, and says in one line what is wrong with one. */
final class RequestReader {
    private static final JsonMapper JSON = Json.COMPACT
            .rebuild()
            .enable(DeserializationFeature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
            .build();

    private RequestReader() {}

    /** @throws FlowCutException of type Config that names the part which is missing, unknown or of the wrong kind */
    static <T> T read(Object request, Class<T> type) {
        try {
            return JSON.convertValue(request, type);
        } catch (IllegalArgumentException e) {
            throw trouble(e);
        }
    }

    private static FlowCutException trouble(IllegalArgumentException thrown) {
        Throwable cause = ExceptionUtils.getRootCause(thrown);
        if (cause instanceof FlowCutException known) {
            return known;
        }
        if (cause instanceof UnrecognizedPropertyException unknown) {
            Set<String> names = new TreeSet<>();
            unknown.getKnownPropertyIds().forEach(name -> names.add(name.toString()));
            String allowed = "a request may have " + String.join(", ", names);
            return FlowCutException.config(unknown.getPropertyName() + ": unknown; " + allowed, thrown);
        }
        List<Reference> path = cause instanceof JsonMappingException mapping ? mapping.getPath() : List.of();
        String place = path.isEmpty() ? "request" : path.get(0).getFieldName();
        String example = "{\"inputs\": [\"/videos\"], \"output\": \"/labels\"}";
        return FlowCutException.config(place + ": has the wrong type; expected a value such as " + example, thrown);
    }
}
