package io.flowcut.activities.video.decode;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;

/** A video that this process may not decode. Unlike other bad input, it must not be taken for a video that has expired. */
public final class CodecNotAllowed extends FlowCutException {
    CodecNotAllowed(String file, String codec) {
        super(
                ErrorType.BAD_INPUT,
                "%s: the codec %s is not on the list of allowed codecs; if you trust the file, set storage.extraCodecs=%<s (or FLOWCUT_STORAGE_EXTRA_CODECS=%<s) for every process that reads it"
                        .formatted(file, codec));
    }
}
