package io.flowcut.workflows.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.workflows.config.Provenance.Source;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProvenanceTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "flowcut | []",
                "truth | []",
                "dino-vits8 | []",
                "prompts-net | []",
                "model | [TRAINED_MODEL]",
                "detector model | [DETECTOR]",
                "annotated dataset | [ANNOTATED_DATASET]",
                "flowcut, outlines by model | [MASK_NETWORK]",
                "prompts and detector detr-resnet-50 and flowcut, outlines by sam2.1-hiera-tiny | [PROMPTS, DETECTOR, MASK_NETWORK]"
            })
    void whatReleasesWroteIsUnderstoodAndWrittenBackUnchanged(String labelledBy, String sources) throws IOException {
        ObjectMapper json = new ObjectMapper();
        Provenance read = json.readValue('"' + labelledBy + '"', Provenance.class);
        assertThat(Stream.of(Source.values()).filter(read::has).toList()).hasToString(sources);
        assertThat(json.writeValueAsString(read)).isEqualTo('"' + labelledBy + '"');
    }

    @Test
    void theMethodsOfACollectionAreNamedOnceEachAndKeepTheirMeaning() {
        Provenance all = Provenance.of("flowcut, outlines by sam")
                .and(Provenance.of("model"))
                .and(Provenance.of("flowcut"));

        assertThat(all).hasToString("flowcut and model, outlines by sam");
        assertThat(Stream.of(Source.values()).filter(all::has))
                .containsExactly(Source.TRAINED_MODEL, Source.MASK_NETWORK);
    }

    @Test
    void promptsAreNamedOnce() {
        assertThat(Provenance.of("flowcut").withPrompts().withPrompts()).hasToString("prompts and flowcut");
    }
}
