package io.flowcut.activities.method;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.method.Provenance.Source;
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
                "flowcut | [VIDEO_ALONE]",
                "truth | [VIDEO_ALONE]",
                "dino-vits8 | [VIDEO_ALONE]",
                "prompts-net | [VIDEO_ALONE]",
                "model | [TRAINED_MODEL]",
                "detector model | [SUPERVISED_NETWORK]",
                "annotated dataset | [ANNOTATED_DATASET]",
                "flowcut, outlines by model | [VIDEO_ALONE, SUPERVISED_NETWORK]",
                "prompts and detector detr-resnet-50 and flowcut, outlines by sam2.1-hiera-tiny | [VIDEO_ALONE, PROMPTS, SUPERVISED_NETWORK]"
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
                .containsExactly(Source.VIDEO_ALONE, Source.SUPERVISED_NETWORK, Source.TRAINED_MODEL);
    }

    @Test
    void promptsAreNamedOnce() {
        assertThat(Provenance.of("flowcut").withPrompts().withPrompts()).hasToString("prompts and flowcut");
    }
}
