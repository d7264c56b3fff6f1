package io.flowcut.worker.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestReaderTest {
    private static LabelRequest read(String json) throws JsonProcessingException {
        return RequestReader.read(Json.COMPACT.readValue(json, Object.class), LabelRequest.class);
    }

    @Test
    void aRequestNeedsInputsAndOutputAlone() throws JsonProcessingException {
        LabelRequest request = read("{\"inputs\": \"/a.mp4\", \"output\": \"/labels\"}");
        assertThat(request.inputs()).containsExactly("/a.mp4");
        assertThat(request.settings()).isEmpty();
        assertThat(request.name()).isEmpty();
        assertThat(request.replace()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"output\": \"/labels\"} | inputs: is missing",
                "{\"inputs\": [], \"output\": \"/labels\"} | inputs: is missing",
                "{\"inputs\": [\"/a\"], \"output\": \" \"} | output: is missing",
                "{\"inputs\": [\"/a\"], \"output\": \"/b\", \"setings\": {}}"
                        + " | setings: unknown; a request may have append, inputs, name, output, replace, settings",
                "{\"inputs\": [{}], \"output\": \"/b\"} | inputs: has the wrong type",
                "[1] | request: has the wrong type",
                "\"/a.mp4\" | request: has the wrong type"
            })
    void whatIsWrongIsSaidInOneLine(String json, String message) {
        assertThatThrownBy(() -> read(json))
                .isInstanceOf(FlowCutException.class)
                .hasMessageStartingWith(message)
                .hasMessageNotContaining("\n");
    }

    @Test
    void settingsComeByKeyOrBySection() {
        PipelineConfig config = ConfigLoader.ofRequest(
                        Map.of("matching.minTrackFrames", 6, "crf", Map.of("iterations", 2)), PipelineConfig.DEFAULT)
                .pipeline();
        assertThat(config.matching().minTrackFrames()).isEqualTo(6);
        assertThat(config.crf().iterations()).isEqualTo(2);
    }

    @Test
    void settingsOfWorkersAreNotForRequests() {
        assertThatThrownBy(() -> ConfigLoader.ofRequest(Map.of("storage.uri", "/x"), PipelineConfig.DEFAULT))
                .hasMessageStartingWith("settings: storage.uri is not for a request; allowed: chunk.*, flow.*");
    }
}
