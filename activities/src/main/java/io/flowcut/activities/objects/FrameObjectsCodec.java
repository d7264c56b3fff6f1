package io.flowcut.activities.objects;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;

/** The masks of one frame as the bytes of one record: JSON in UTF-8. Thread-safe. */
public final class FrameObjectsCodec {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();

    public byte[] encode(FrameObjects masks) {
        try {
            return JSON.writeValueAsBytes(masks);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("masks of frame " + masks.frame() + " cannot be written", e);
        }
    }

    /** @throws FlowCutException of type BadInput when it is none */
    public FrameObjects decode(byte[] record) {
        try {
            FrameObjects masks = JSON.readValue(record, FrameObjects.class);
            if (masks == null) {
                throw new FlowCutException(ErrorType.BAD_INPUT, "masks record: null");
            }
            return masks;
        } catch (JsonProcessingException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, "masks record: " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, "masks record: " + e.getMessage(), e);
        }
    }
}
