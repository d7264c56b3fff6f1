package io.flowcut.activities.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class CsvWriterTest {
    @Test
    void aCellWithAnySeparatorOrAQuoteIsQuoted() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (CsvWriter csv = new CsvWriter(bytes)) {
            csv.write(List.of("Mäuse", "", "a,b", "a;b", "a\tb", "a\nb", "a \"b\""));
        }

        assertThat(bytes.toString(StandardCharsets.UTF_8))
                .isEqualTo("Mäuse,,\"a,b\",\"a;b\",\"a\tb\",\"a\nb\",\"a \"\"b\"\"\"\n");
    }

    @Test
    void aFormulaAfterAnotherSeparatorGetsAnApostrophe() {
        assertThat(List.of("car;=2+2;", "=a;@b", "a\t+b", "a\n-b", "a; \"=b", "car;bus", "pick-up"))
                .map(CsvWriter::asText)
                .containsExactly("car;'=2+2;", "'=a;'@b", "a\t'+b", "a\n'-b", "a;' \"=b", "car;bus", "pick-up");
    }
}
