package io.flowcut.activities.label;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.motion.MotionProposer;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.testing.FakeVideo;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.testing.TinyModels;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.track.VideoMatching;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PythonModel;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stored result is reused by its key, so a setting that the key lacks would be ignored in silence on a second run. */
class SettingKeysTest {
    private static final FrameRange CHUNK = new FrameRange(0, 4);

    /** Sections that other steps read, and whose keys or requests hold them whole. */
    private static final Set<String> ELSEWHERE = Set.of("footage", "classes", "prompts", "dataset", "chunk");

    /** It changes no result. */
    private static final String WITHOUT_KEY = "prediction.batch";

    @TempDir
    Path cache;

    private Networks networks;
    private String otherModel;

    private static PipelineConfig with(PipelineConfig config, String key, Object value) {
        String[] path = key.split("\\.");
        Record changed = Settings.with(section(config, path[0]), Map.of(path[1], value));
        Settings.check(changed);
        return Settings.with(config, Map.of(path[0], changed));
    }

    private static Record section(PipelineConfig config, String name) {
        try {
            return (Record) PipelineConfig.class.getMethod(name).invoke(config);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(name, e);
        }
    }

    private Stream<?> otherValues(PipelineConfig config, String key) {
        String[] path = key.split("\\.");
        Setting setting = Stream.of(section(config, path[0]).getClass().getRecordComponents())
                .filter(component -> component.getName().equals(path[1]))
                .findFirst()
                .orElseThrow()
                .getAnnotation(Setting.class);
        Object now = Settings.values(config).get(key);
        if (now instanceof Boolean flag) {
            return Stream.of(!flag);
        }
        if (now instanceof Integer number) {
            return Stream.of(number / 2, number + 1)
                    .filter(other -> other != number.intValue() && other >= setting.min() && other <= setting.max());
        }
        if (now instanceof Double number) {
            return Stream.of(number / 2, number + 0.25)
                    .filter(other -> other != number.doubleValue() && other >= setting.min() && other <= setting.max());
        }
        return Stream.concat(
                        Settings.words(setting).stream(),
                        Stream.of("raft-onnx", "vit-onnx", "sam", "fit112", otherModel, "1".repeat(64)))
                .filter(other -> !other.equals(now));
    }

    /** By the stages of the plan, the keys of what they store. */
    private Map<String, List<String>> keys(PipelineConfig config) {
        VideoInfo video = new FakeVideo(4).info();
        VideoWork work = VideoWork.of(video, config, networks);
        VideoKeys keys = work.keys();
        ListMultimap<String, StepKey> all = ArrayListMultimap.create();
        if (keys.hasFlow()) {
            all.put("flow", keys.flow(CHUNK));
        }
        work.stages().forEach(stage -> all.putAll(stage.name(), stage.results().of(keys, CHUNK)));
        for (Proposer proposer : work.proposers()) {
            StepKey masks = proposer.segmenter().key(proposer.proposals(keys), CHUNK);
            all.put("crf", masks);
            all.put(
                    "matching",
                    VideoMatching.key(
                            video,
                            sources(keys.hasFlow() ? List.of(keys.coarseFlow(CHUNK)) : List.of(), List.of(masks)),
                            List.of(0),
                            proposer.tracking().adapt(config.matching()),
                            proposer.tracking()));
        }
        work.planner().sam().ifPresent(sam -> all.put("crf", sam.refiner().key(keys, CHUNK, video.index())));
        return Map.copyOf(Maps.transformValues(
                all.asMap(), some -> some.stream().map(StepKey::hex).toList()));
    }

    private static VideoMatching.Sources sources(List<StepKey> flow, List<StepKey> masks) {
        Function<List<StepKey>, List<VideoMatching.Chunk>> chunks = keys ->
                keys.stream().map(key -> new VideoMatching.Chunk(CHUNK, key)).toList();
        return new VideoMatching.Sources(chunks.apply(flow), chunks.apply(masks), List.of());
    }

    /** A stage that writes to scratch alone has no key, and a setting may add stages, so then all keys count. */
    private boolean changesAKey(PipelineConfig config, String stage, String key) {
        Map<String, List<String>> before = keys(config);
        return otherValues(config, key).anyMatch(value -> {
            try {
                Map<String, List<String>> after = keys(with(config, key, value));
                boolean sameStages = before.keySet().equals(after.keySet());
                return sameStages && before.containsKey(stage)
                        ? !before.get(stage).equals(after.get(stage))
                        : !before.equals(after);
            } catch (FlowCutException refused) {
                // The value is not allowed here, or names no such model.
                return false;
            }
        });
    }

    private static PipelineConfig withPythonModel(PipelineConfig config) {
        PythonModel python = new PythonModel(List.of("cat"), true, true, 0.5, "Python 3.11.7", "", "", false);
        DetectorConfig detector = new DetectorConfig("model.py", 0, 5, 1, false, "0".repeat(64), Optional.of(python));
        return Settings.with(config, Map.of("detector", detector));
    }

    private String releasedModel(String release) throws IOException {
        return TestData.unpackRelease(release, Files.createDirectory(cache.resolve(release)))
                .resolve("model")
                .toString();
    }

    @Test
    void eachSettingChangesTheKeysOfAStageThatReadsIt() throws IOException {
        String model = releasedModel("feac3180");
        otherModel = releasedModel("efefd03e");
        PipelineConfig usual = PipelineConfig.DEFAULT;
        ModelCache models = TinyModels.create(cache);
        TinyModels.addSam(cache);
        TestData.copy(cache.resolve("sam"), cache.resolve("sam2.1-hiera-tiny"));
        Set<String> keyed = new TreeSet<>();

        try (ModelRuntime runtime = new ModelRuntime(models, "cpu", 1);
                Storage storage = new LocalStorage(new MemoryStore())) {
            networks = Networks.of(runtime, Architectures.TRAINABLE, storage.files());
            for (PipelineConfig config : List.of(
                    usual,
                    with(usual, "features.model", "vit-onnx"),
                    with(usual, "fixed.camera", "always"),
                    with(usual, "outline.model", "sam"),
                    with(usual, "prediction.model", model),
                    with(usual, "detector.model", model),
                    withPythonModel(usual))) {
                Planner planner = Planner.of(config, networks);
                for (VideoPlan.Stage stage : planner.plan().stages()) {
                    planner.settings(stage).stream()
                            .flatMap(section -> Settings.values(section).keySet().stream())
                            .filter(key -> changesAKey(config, stage.name(), key))
                            .forEach(keyed::add);
                }
            }
        }

        assertThat(Sets.difference(Settings.values(usual).keySet(), keyed))
                .filteredOn(key -> !ELSEWHERE.contains(key.split("\\.")[0]))
                .containsExactly(WITHOUT_KEY);
    }

    @Test
    void theTracksOfADetectorAreMatchedAgainWhenTheFlowOrTheShotsChange() {
        VideoInfo video = new FakeVideo(4).info();
        List<StepKey> masks = List.of(StepKey.of("masks", 1));
        BiFunction<Integer, List<Integer>, String> key = (flow, shots) -> VideoMatching.key(
                        video,
                        sources(List.of(StepKey.of("flow", flow)), masks),
                        shots,
                        MatchingConfig.DEFAULT,
                        TrackingRules.KEY_FRAMES)
                .hex();

        assertThat(List.of(key.apply(1, List.of(0)), key.apply(2, List.of(0)), key.apply(1, List.of(0, 2))))
                .doesNotHaveDuplicates();
    }

    @Test
    void theTrackingRulesArePartOfTheKeyOfTheMatching() {
        VideoInfo video = new FakeVideo(4).info();
        Function<TrackingRules, String> key = rules -> VideoMatching.key(
                        video, sources(List.of(), List.of()), List.of(0), MatchingConfig.DEFAULT, rules)
                .hex();
        TrackingRules one = MotionProposer.TRACKING;

        assertThat(List.of(
                        one,
                        one.dividing(),
                        one.withScorePower(3),
                        one.keepingDetections(0.1),
                        one.keepingDetections(0.5),
                        TrackingRules.SMALL_OBJECTS,
                        TrackingRules.BLOBS,
                        TrackingRules.KEY_FRAMES))
                .map(key)
                .doesNotHaveDuplicates();
    }
}
