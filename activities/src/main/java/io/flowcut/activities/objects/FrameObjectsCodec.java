package io.flowcut.activities.objects;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.Optional;

/** The masks of one frame as the bytes of one record: JSON in UTF-8. Thread-safe. */
public final class FrameObjectsCodec {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();

    public byte[] encode(FrameObjects masks) {
        return Json.bytes(masks);
    }

    /** @throws FlowCutException of type BadInput when it is none */
    public FrameObjects decode(byte[] record) {
        try {
            return Optional.ofNullable(JSON.readValue(record, FrameObjects.class))
                    .orElseThrow(() -> new FlowCutException(ErrorType.BAD_INPUT, "masks record: null"));
        } catch (IOException e) {
            String cause = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
            throw new FlowCutException(ErrorType.BAD_INPUT, "masks record: " + cause, e);
        }
    }
}
