package io.flowcut.worker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.classes.ClassDefinitions.Definition;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClassFileTest {

    private static List<Definition> parse(String yaml) {
        return ClassFile.parse("classes.yaml", yaml.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void namesAndPhrasesStayTheTextThatWasWritten() {
        assertThat(parse("no: [yes, 1.10]\n007: one, two\nfire_engine:\n"))
                .containsExactly(
                        new Definition("no", List.of("yes", "1.10")),
                        new Definition("007", List.of("one, two")),
                        new Definition("fire_engine", List.of("fire engine")));
        assertThat(parse("- car\n- Straßenbahn\n")).map(Definition::name).containsExactly("car", "Straßenbahn");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            {car: a, car: b};   the class "car" is given twice
            {"": a};            the name of class 1 is empty
            ["a\\tb"];           the name of class 1 has a character that is not printable
            {car: {a: b}};      line 1: expected classes with their phrases
            {car: [a;           not YAML: line 1
            '';                 expected classes with their phrases
            """)
    void whatIsNoListOfClassesIsRefusedWithTheFileAndTheCause(String yaml, String cause) {
        assertThatThrownBy(() -> parse(yaml))
                .isInstanceOf(FlowCutException.class)
                .hasMessageStartingWith("classes.yaml: " + cause);
    }

    @Test
    void aRequestMayGiveItsClassesAsAList() {
        assertThat(ConfigLoader.ofRequest(Map.of("classes.names", List.of("car", "dog")), PipelineConfig.DEFAULT)
                        .pipeline()
                        .classes()
                        .names())
                .isEqualTo("car,dog");
        assertThatThrownBy(() ->
                        ConfigLoader.ofRequest(Map.of("classes.names", List.of("car, red")), PipelineConfig.DEFAULT))
                .hasMessageContaining("have no comma");
    }
}
