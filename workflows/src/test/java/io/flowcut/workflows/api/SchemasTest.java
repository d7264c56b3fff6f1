package io.flowcut.workflows.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.victools.jsonschema.generator.FieldScope;
import com.github.victools.jsonschema.generator.Option;
import com.github.victools.jsonschema.generator.OptionPreset;
import com.github.victools.jsonschema.generator.SchemaGenerator;
import com.github.victools.jsonschema.generator.SchemaGeneratorConfigBuilder;
import com.github.victools.jsonschema.generator.SchemaVersion;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.flowcut.workflows.upgrade.Added;
import io.temporal.common.converter.JacksonJsonPayloadConverter;
import io.temporal.workflow.WorkflowMethod;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The JSON Schemas in docs/schemas are those of the records. With {@code -Dflowcut.record=true} it writes them. */
class SchemasTest {
    private static final Path FOLDER = Path.of("..", "docs", "schemas");
    private static final ObjectMapper JSON = JacksonJsonPayloadConverter.newDefaultObjectMapper();

    static List<Method> workflows() {
        return new ClassFileImporter()
                .importPackagesOf(LabelVideos.class).stream()
                        .flatMap(type -> Stream.of(type.reflect().getDeclaredMethods()))
                        .filter(method -> method.isAnnotationPresent(WorkflowMethod.class))
                        .toList();
    }

    @Test
    void thePublishedSchemasAreThoseOfTheRecords() throws IOException {
        Map<Path, JsonNode> schemas = new HashMap<>();
        for (Method workflow : workflows()) {
            String name = workflow.getDeclaringClass().getSimpleName();
            schemas.put(FOLDER.resolve(name + ".request.json"), request(workflow.getParameterTypes()[0]));
            schemas.put(FOLDER.resolve(name + ".result.json"), result(workflow.getReturnType()));
        }
        if (Boolean.getBoolean("flowcut.record")) {
            for (Map.Entry<Path, JsonNode> schema : schemas.entrySet()) {
                Files.writeString(schema.getKey(), schema.getValue().toPrettyString() + "\n");
            }
        }

        String remedy = "write them again: ./mvnw -pl workflows test -Dtest=SchemasTest -Dflowcut.record=true";
        try (Stream<Path> files = Files.list(FOLDER)) {
            assertThat(files).as(remedy).containsExactlyInAnyOrderElementsOf(schemas.keySet());
        }
        for (Map.Entry<Path, JsonNode> schema : schemas.entrySet()) {
            assertThat(JSON.readTree(schema.getKey().toFile()).toPrettyString())
                    .as("%s is stale; %s", schema.getKey(), remedy)
                    .isEqualTo(schema.getValue().toPrettyString());
        }
    }

    @ParameterizedTest
    @MethodSource("workflows")
    void aWorkerRequiresTheFieldsThatTheSchemaRequiresAndRefusesUnknownOnes(Method workflow) throws IOException {
        Class<?> type = workflow.getParameterTypes()[0];
        JsonNode schema = request(type);
        ObjectNode least = JSON.createObjectNode();
        for (JsonNode name : schema.get("required")) {
            boolean list = schema.get("properties").get(name.asText()).has("items");
            least.set(name.asText(), JSON.readTree(list ? "[\"/data\"]" : "\"/data\""));
        }

        assertThat(JSON.treeToValue(least, type)).isInstanceOf(type);
        for (JsonNode name : schema.get("required")) {
            assertThatThrownBy(() -> JSON.treeToValue(least.deepCopy().without(name.asText()), type))
                    .hasMessageContaining(name.asText() + ": is missing");
        }
        assertThatThrownBy(() -> JSON.treeToValue(least.put("unknown", 1), type))
                .hasMessageContaining("\"unknown\"");
    }

    private static ObjectNode request(Class<?> type) {
        SchemaGeneratorConfigBuilder config = config().with(Option.FORBIDDEN_ADDITIONAL_PROPERTIES_BY_DEFAULT);
        config.forTypesInGeneral()
                .withAdditionalPropertiesResolver(
                        scope -> scope.getType().isInstanceOf(Map.class) ? Object.class : null);
        config.forFields()
                .withRequiredCheck(SchemasTest::isRequired)
                .withNullableCheck(field -> !isRequired(field))
                .withArrayMinItemsResolver(field -> isRequired(field) && field.isContainerType() ? 1 : null)
                .withStringMinLengthResolver(field -> isRequired(field) && !field.isContainerType() ? 1 : null);
        return new SchemaGenerator(config.build()).generateSchema(type);
    }

    /** The shortest constructor of a request takes what has no default. */
    private static boolean isRequired(FieldScope field) {
        Constructor<?> shortest = Stream.of(
                        field.getDeclaringType().getErasedType().getConstructors())
                .min(Comparator.comparingInt(Constructor::getParameterCount))
                .orElseThrow();
        return Stream.of(shortest.getParameters())
                .anyMatch(parameter -> parameter.getName().equals(field.getDeclaredName()));
    }

    /** Later releases may add fields, so unknown ones are allowed. */
    private static ObjectNode result(Class<?> type) {
        SchemaGeneratorConfigBuilder config = config();
        config.forFields().withRequiredCheck(field -> field.getAnnotation(Added.class) == null);
        return new SchemaGenerator(config.build()).generateSchema(type);
    }

    private static SchemaGeneratorConfigBuilder config() {
        SchemaGeneratorConfigBuilder config =
                new SchemaGeneratorConfigBuilder(SchemaVersion.DRAFT_2020_12, OptionPreset.PLAIN_JSON);
        // Generators of code name their types by it.
        config.forTypesInGeneral().withTitleResolver(scope -> {
            Class<?> type = scope.getType().getErasedType();
            return type.isRecord() ? type.getSimpleName() : null;
        });
        return config;
    }
}
