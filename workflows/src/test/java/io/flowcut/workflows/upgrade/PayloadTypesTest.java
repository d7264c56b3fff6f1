package io.flowcut.workflows.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.SelectRequest;
import io.flowcut.workflows.api.SelfTrainRequest;
import io.flowcut.workflows.api.TrainRequest;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import io.temporal.common.converter.JacksonJsonPayloadConverter;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The rules for unknown and added fields, for every record of this module, which is all that travels through Temporal. */
public class PayloadTypesTest {
    /** Users write these, and a typing error is refused. */
    private static final Set<Class<?>> REQUESTS = Set.of(
            LabelRequest.class, AssembleRequest.class, TrainRequest.class, SelfTrainRequest.class, SelectRequest.class);

    private static final Set<Class<?>> NO_PAYLOADS =
            Set.of(ActivityStubs.class, StagedWorkflow.Details.class, RequestedMethod.class);

    private static final ObjectMapper JSON = JacksonJsonPayloadConverter.newDefaultObjectMapper();

    private static final List<Class<?>> CLASSES = new ClassFileImporter()
                    .withImportOption(location -> location.asURI().toString().startsWith(mainClasses()))
                    .importPackages("io.flowcut.workflows")
                    .stream()
                    .<Class<?>>map(JavaClass::reflect)
                    .toList();

    private static String mainClasses() {
        return Added.class.getProtectionDomain().getCodeSource().getLocation().toString();
    }

    private static List<Class<?>> records() {
        return CLASSES.stream()
                .filter(type -> type.isRecord() && !NO_PAYLOADS.contains(type))
                .toList();
    }

    @Test
    void everyRecordSaysWhetherUnknownFieldsAreIgnoredAndSettingsNeverAre() {
        assertThat(records())
                .hasSizeGreaterThan(80)
                .filteredOn(type -> !REQUESTS.contains(type))
                .allSatisfy(type -> {
                    JsonIgnoreProperties ignoring = type.getAnnotation(JsonIgnoreProperties.class);
                    boolean strict = Strict.class.isAssignableFrom(type);
                    assertThat(ignoring != null && ignoring.ignoreUnknown())
                            .as("%s is Strict, or else ignores unknown fields", type)
                            .isEqualTo(!strict);
                    assertThat(strict || !type.getPackage().equals(PipelineConfig.class.getPackage()))
                            .as("%s is Strict", type)
                            .isTrue();
                });
    }

    @Test
    void defaultsAreReadBackWhole() throws Exception {
        for (Class<?> type : records()) {
            for (Field constant : type.getFields()) {
                if (constant.getName().equals("DEFAULT")) {
                    Object value = constant.get(null);
                    assertThat(JSON.readValue(JSON.writeValueAsString(value), type))
                            .isEqualTo(value);
                }
            }
        }
    }

    @Test
    void addedSectionsAreLeftOutOfTheDefaultSettings() {
        assertThat(JSON.<JsonNode>valueToTree(PipelineConfig.DEFAULT).fieldNames())
                .toIterable()
                .containsExactly("chunk", "flow", "features", "ncut", "crf", "matching", "prediction", "dataset");
    }

    public record Sample(
            @Added int count,
            @Added String text,
            @Added List<Integer> list,
            @Added Optional<Double> number,
            @Added FootageConfig section) {}

    @Test
    void anAddedFieldIsWrittenOnceItIsUsed() throws IOException {
        Sample unused = new Sample(0, "", List.of(), Optional.empty(), FootageConfig.DEFAULT);
        Sample used = new Sample(1, "a", List.of(0), Optional.of(0.0), FootageConfig.DEFAULT.withoutToneMap());

        assertThat(JSON.writeValueAsString(unused)).isEqualTo("{}");
        assertThat(JSON.readValue(JSON.writeValueAsString(used), Sample.class)).isEqualTo(used);
    }

    @Test
    void anUnknownFieldOfAReportIsIgnored() throws IOException {
        assertThat(JSON.readValue("{\"seconds\":1,\"watts\":300,\"frames\":2,\"lost\":0}", GpuUse.class))
                .isEqualTo(new GpuUse(1, 2, 0));
    }

    @Test
    void anUnknownSettingIsRefusedEvenByAConverterThatIgnoresUnknownFields() {
        ObjectMapper lenient = JSON.copy().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
        for (String section : List.of("", "/crf")) {
            ObjectNode config = JSON.valueToTree(PipelineConfig.DEFAULT);
            config.withObject(section).put("future", "any");
            assertThatThrownBy(() -> lenient.treeToValue(config, PipelineConfig.class))
                    .satisfies(refusal -> assertThat(RefusedSteps.waitsForNewerWorker(refusal))
                            .startsWith("waits for a newer worker: unknown field \"future\""));
        }
    }
}
