package io.flowcut.worker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.training.input.Configs;
import io.flowcut.workflows.config.AugmentationConfig;
import io.flowcut.workflows.config.NcutConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.config.TrainingLoopConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConfigLoaderTest {
    private final List<ConfigKey> keys = ConfigSchema.keys(FlowCutConfig.DEFAULT);

    @TempDir
    Path folder;

    @Test
    void aConvolutionalBackboneBringsTheDefaultsThatEarlierReleasesHad() {
        ConfigLoader loader = new ConfigLoader(Map.of());
        TrainingConfig given = loader.load(Optional.empty(), List.of("network.backbone=tiny", "training.steps=7"))
                .training();
        assertThat(given.network()).isEqualTo(Configs.TINY);
        assertThat(given.loop())
                .isEqualTo(new TrainingLoopConfig(
                        7, 4, 1, 1e-3, 1, 0.05, 30, "cosine", 1, "auto", "auto", 0, 2, 100, 0, 0, 5, 1024, 0));
        assertThat(given.augmentation()).isEqualTo(new AugmentationConfig(0.5, 1, 1.2, 0, 0.1));
        assertThat(loader.load(Preset.Training.TINY.settings(), Optional.empty(), List.of("training.steps=7"))
                        .training())
                .isEqualTo(given);
        assertThat(loader.load(Optional.empty(), List.of()).training().network().onDinov2())
                .isTrue();
    }

    @Test
    void nothingGivenIsTheDefault() {
        assertThat(loader(Map.of()).load(Optional.empty(), List.of())).isEqualTo(FlowCutConfig.DEFAULT);
    }

    @Test
    void laterLayersWin() throws IOException {
        Path file = yaml("ncut:\n  tau: 0.1\n  alpha: 0.1\n  maxMasks: 5\ncrf:\n  enabled: false\n");
        FlowCutConfig config = loader(Map.of("FLOWCUT_NCUT_ALPHA", "0.2", "FLOWCUT_NCUT_MAX_MASKS", "6"))
                .load(Optional.of(file), List.of("ncut.maxMasks=7", "worker.slots=3", "ncut.maxMasks=8"));

        assertThat(config.pipeline().ncut().tau()).isEqualTo(0.1);
        assertThat(config.pipeline().ncut().alpha()).isEqualTo(0.2);
        assertThat(config.pipeline().ncut().maxMasks()).isEqualTo(8);
        assertThat(config.pipeline().crf().enabled()).isFalse();
        assertThat(config.worker().slots()).isEqualTo(3);
        assertThat(config.pipeline().flow())
                .isEqualTo(FlowCutConfig.DEFAULT.pipeline().flow());
    }

    @Test
    void dottedKeysAndEmptySectionsAndFilesAreFine() throws IOException {
        assertThat(loader(Map.of())
                        .load(Optional.of(yaml("ncut.tau: 0.3\ncrf:\n")), List.of())
                        .pipeline()
                        .ncut()
                        .tau())
                .isEqualTo(0.3);
        assertThat(loader(Map.of()).load(Optional.of(yaml("# nothing\n")), List.of()))
                .isEqualTo(FlowCutConfig.DEFAULT);
    }

    @Test
    void badAssignmentsAreNamedWithWhatIsAllowed() {
        assertRefused("ncut.tua=0.3", "--set: unknown key ncut.tua; did you mean ncut.tau?");
        assertRefused("crf.tau=0.3", "did you mean ncut.tau?");
        assertRefused("ncut.tau", "--set ncut.tau: expected section.key=value");
        assertRefused("ncut.tau=x", "ncut.tau: x is not allowed; allowed: a number from -1 to 1");
        assertRefused("ncut.tau=", "ncut.tau: an empty value is not allowed");
        assertRefused("ncut.tau=7", "ncut.tau: 7.0 is not allowed; allowed: -1 to 1");
        assertRefused("ncut.tau=NaN", "ncut.tau: NaN is not allowed; allowed: -1 to 1");
        assertRefused("ncut.maxMasks=2.5", "ncut.maxMasks: 2.5 is not allowed; allowed: a whole number from 1 to 16");
        assertRefused("crf.enabled=perhaps", "crf.enabled: perhaps is not allowed; allowed: true | false");
        assertRefused("log.format=xml", "log.format: xml is not allowed; allowed: text | json");
        assertRefused("models.device=gpu0", "models.device: gpu0 is not allowed; allowed: ");
        assertRefused("worker.slots=-1", "worker.slots: -1 is not allowed; allowed: 0 to 256");
    }

    private void assertRefused(String assignment, String message) {
        assertThatThrownBy(() -> loader(Map.of()).load(Optional.empty(), List.of(assignment)))
                .isInstanceOfSatisfying(
                        FlowCutException.class, e -> assertThat(e.type()).isEqualTo(ErrorType.CONFIG))
                .hasMessageContaining(message)
                .message()
                .hasLineCount(1);
    }

    @Test
    void badFilesAreNamed() throws IOException {
        assertFileRefused(yaml("ncut:\n  tow: 1\n"), "unknown key ncut.tow; did you mean ncut.tau?");
        assertFileRefused(yaml("ncut: 4\n"), "unknown key ncut");
        assertFileRefused(yaml("nct:\n  tau: 1\n"), "unknown key nct.tau; did you mean ncut.tau?");
        assertFileRefused(yaml("- a\n- b\n"), "expected sections with keys");
        assertFileRefused(yaml("ncut:\n  tau: [1, 2]\n"), "ncut.tau: [1,2] is not allowed");
        assertFileRefused(yaml("ncut:\n  tau: 0.1\n  tau: 0.2\n"), "not YAML: line 3: Duplicate");
        assertFileRefused(yaml("ncut: {tau: 0.1\n"), "not YAML: line");
        assertFileRefused(yaml("ncut:\n\ttau: 0.1\n"), "line 2: it is indented with a tab; YAML allows only spaces");
        assertFileRefused(yaml("ncut:\n  tau: 0.1\n  \talpha: 0.5\n"), "line 3: it is indented with a tab");
        assertFileRefused(yaml("ncut:\n  tau: @1\n"), "line 2: found character '@' that cannot start any token");
        assertFileRefused(folder.resolve("missing.yaml"), "missing.yaml: no such configuration file");
        assertFileRefused(folder, "cannot be read");
    }

    private void assertFileRefused(Path file, String message) {
        assertThatThrownBy(() -> loader(Map.of()).load(Optional.of(file), List.of()))
                .isInstanceOfSatisfying(
                        FlowCutException.class, e -> assertThat(e.type()).isEqualTo(ErrorType.CONFIG))
                .hasMessageContaining(message)
                .message()
                .hasLineCount(1);
    }

    @Test
    void aTypoInAnEnvironmentVariableIsNamed() {
        assertThatThrownBy(() -> loader(Map.of("FLOWCUT_NCUT_TOW", "1")).load(Optional.empty(), List.of()))
                .hasMessageContaining("environment variable FLOWCUT_NCUT_TOW: unknown key ncut.tow")
                .hasMessageContaining("did you mean ncut.tau?");
    }

    @Test
    void variablesOfOthersAreLeftAlone() {
        Map<String, String> others = Map.of(
                "FLOWCUT_JAVA_OPTS", "-Xmx3g",
                "FLOWCUT_WORKER_SERVICE_HOST", "10.0.0.1",
                "FLOWCUT_WORKER_PORT_8080_TCP", "tcp://10.0.0.1:8080",
                "PATH", "/bin");
        assertThat(loader(others).load(Optional.empty(), List.of())).isEqualTo(FlowCutConfig.DEFAULT);
    }

    @Test
    void everyKeyIsDocumentedAndCanBeSetToItsDefault() {
        Set<String> variables = new HashSet<>();
        for (ConfigKey key : keys) {
            assertThat(key.setting().value()).as(key.key()).isNotBlank();
            assertThat(variables.add(key.environmentName()))
                    .as(key.environmentName())
                    .isTrue();
            assertThat(loader(Map.of(key.environmentName(), String.valueOf(key.value())))
                            .load(Optional.empty(), List.of(key.key() + "=" + key.value())))
                    .isEqualTo(FlowCutConfig.DEFAULT);
        }
        assertThat(keys).extracting(ConfigKey::key).contains("ncut.tau", "storage.uri", "worker.gracePeriod");
    }

    @Test
    void sectionsShowTheEffectiveValues() {
        FlowCutConfig config = loader(Map.of()).load(Optional.empty(), List.of("ncut.tau=0.35"));
        assertThat(ConfigSchema.sections(ConfigSchema.keys(config)).get("ncut"))
                .containsEntry("tau", 0.35)
                .containsEntry("maxMasks", NcutConfig.DEFAULT.maxMasks());
    }

    private ConfigLoader loader(Map<String, String> environment) {
        return new ConfigLoader(environment);
    }

    private Path yaml(String text) throws IOException {
        return Files.writeString(folder.resolve("config.yaml"), text);
    }

    @ParameterizedTest
    @EnumSource(value = Preset.class, names = "BEST", mode = EnumSource.Mode.EXCLUDE)
    void aPresetComesBeforeEverythingElse(Preset preset) {
        FlowCutConfig config = loader(Map.of("FLOWCUT_FLOW_MAX_SIDE", "640"))
                .load(preset.settings(), Optional.empty(), List.of("features.model=mine"));
        assertThat(config.pipeline().flow().byNetwork()).isEqualTo(preset != Preset.PAPER_CPU);
        assertThat(config.pipeline().flow().maxSide()).isEqualTo(640);
        assertThat(config.pipeline().features().model()).isEqualTo("mine");
        preset.settings()
                .keySet()
                .forEach(key -> assertThat(keys).extracting(ConfigKey::key).contains(key));
    }

    @Test
    void theBestPresetIsTheDefaultMethodWithSam() {
        PipelineConfig best = loader(Map.of())
                .load(Preset.BEST.settings(), Optional.empty(), List.of())
                .pipeline();
        assertThat(Provenance.of(best).toString()).isEqualTo("flowcut, outlines by sam2.1-hiera-tiny");
        assertThat(best.flow()).isEqualTo(PipelineConfig.DEFAULT.flow());
    }

    @Test
    void aRateMayBeAFractionOrHaveADecimalComma() {
        Map.of("30000/1001", 30000.0 / 1001, "29,97", 29.97, "23,976", 23.976, "0,500", 0.5)
                .forEach((text, rate) -> assertThat(
                                ConfigLoader.ofRequest(Map.of("footage.fps", text), PipelineConfig.DEFAULT)
                                        .pipeline()
                                        .footage()
                                        .fps())
                        .isEqualTo(rate));
        for (String text : List.of("1,500", "0/0", "30/")) {
            assertThatThrownBy(() -> ConfigLoader.ofRequest(Map.of("footage.fps", text), PipelineConfig.DEFAULT))
                    .hasMessageContaining("footage.fps");
        }
    }

    @Test
    void changingOneSettingKeepsAllOthersAndThePreset() {
        ConfigLoader loader = new ConfigLoader(Map.of());
        List<String> given =
                List.of("detector.model=d", "classes.names=a,b", "footage.start=1:30", "footage.region=0,0,9,9");
        List<String> more = Stream.concat(given.stream(), Stream.of("detector.withMotion=true"))
                .toList();
        Map<String, Object> preset = Preset.Training.R50.settings();
        assertThat(loader.load(preset, Optional.empty(), given).with("detector.withMotion", true))
                .isEqualTo(loader.load(preset, Optional.empty(), more));
    }

    @Test
    void noDavisIsAnotherNameForTheDefault() {
        FlowCutConfig config = loader(Map.of()).load(Optional.empty(), List.of("features.model=no-davis"));

        assertThat(config).isEqualTo(loader(Map.of()).load(Optional.empty(), List.of()));
        assertThat(ConfigLoader.asRequest(config)).isEmpty();
    }

    @Test
    void theFirstRecipeBringsItsStepsAndOnlyTheDefaultModelNamesItInARequest() {
        ConfigLoader loader = new ConfigLoader(Map.of());
        FlowCutConfig first = loader.load(Optional.empty(), List.of("training.recipe=0"));

        assertThat(first.training().loop().steps()).isEqualTo(3000);
        assertThat(ConfigLoader.asRequest(first)).isEqualTo(Map.of("training.recipe", 0));
        for (String other : List.of("network.backbone=scene", "network.published=true", "network.head=")) {
            FlowCutConfig config = loader.load(Optional.empty(), List.of(other));
            Map<String, Object> request = ConfigLoader.asRequest(config);

            assertThat(request).doesNotContainKey("training.recipe");
            assertThat(ConfigLoader.ofRequest(request, TrainingConfig.DEFAULT).training())
                    .isEqualTo(config.training());
        }
    }
}
