package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Joiner;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.InstanceMasks;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.sam.Click;
import io.flowcut.activities.segment.sam.ClickTracker;
import io.flowcut.activities.segment.sam.Propagation;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TinyModels;
import io.flowcut.activities.training.session.DjlTrainingSession;
import io.flowcut.activities.training.session.DrawnClips;
import io.flowcut.activities.training.session.TrainingSession;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.Preset;
import io.flowcut.worker.endtoend.HubModelsTest;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.training.StepReport;
import io.flowcut.workflows.video.FrameRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.apache.commons.lang3.ArrayUtils;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each path through PyTorch, on the CPU and on a simulated GPU that refuses what CUDA refuses. {@code .ci/run gpu} runs it. */
@Tag("slow")
@EnabledIfEnvironmentVariable(named = "SIMULATED_GPU_REPORT", matches = ".+", disabledReason = ".ci/run gpu runs it")
class SimulatedGpuTest extends CommandTest {
    /** ONNX Runtime has no simulated device, and gpu would demand one. */
    private static final String GPU = "auto";

    private static final String SAM = "sam2.1-hiera-tiny";
    private static final int FRAMES = 6;

    /** Such a CPU computes the large products of SAM in bfloat16, and a GPU does not. Their masks then have an IoU of about 0.98. */
    private static final boolean SAM_IS_ROUNDED = Pass.cpuHasBfloat16();

    @TempDir
    static Path cache;

    @BeforeAll
    static void addSam() {
        HubModelsTest.add("facebook/" + SAM, cache);
    }

    /** What the device has counted so far. It writes that once a second. */
    private static JsonNode counters() throws Exception {
        Path report = Path.of(System.getenv("SIMULATED_GPU_REPORT"));
        for (int written = 0; written < 2; written++) {
            Files.deleteIfExists(report);
            while (!Files.exists(report)) {
                Thread.sleep(20);
            }
        }
        JsonNode counted = Json.COMPACT.readTree(report.toFile());
        assertThat(counted.get("faults").asInt()).isZero();
        return counted;
    }

    private static ToDoubleFunction<String> costOf(Runnable work) throws Exception {
        JsonNode before = counters();
        work.run();
        JsonNode after = counters();
        return counter -> after.get(counter).asDouble() - before.get(counter).asDouble();
    }

    private TrainingSession session(Preset.Training preset, String device, Storage storage) {
        List<String> small =
                List.of("network.height=64", "network.width=96", "training.batch=1", "training.accumulation=1");
        Map<String, Object> settings = preset.settings();
        // Drawn clips have no patch descriptors.
        settings.put("network.look", false);
        TrainingConfig config = new ConfigLoader(Map.of())
                .load(settings, Optional.empty(), small)
                .training();
        ModelRuntime runtime = new ModelRuntime(new ModelCache(cache), device, 0);
        Learner learner = Architectures.trainable(config.network())
                .learner(config, new DrawnClips(config.loop().clipFrames(), 96, 64), runtime, storage);
        return DjlTrainingSession.open(runtime.engines(), config.loop(), learner, runtime.device(Engines.PYTORCH));
    }

    @ParameterizedTest
    @EnumSource
    void aTrainingWaitsRarelyAndResumesOnEitherDevice(Preset.Training preset) throws Exception {
        Path checkpoint = folder.resolve("checkpoint");
        try (Storage storage = new LocalStorage(new MemoryStore())) {
            List<StepReport> steps = new ArrayList<>();
            try (TrainingSession first = session(preset, GPU, storage)) {
                first.advance();
                first.save(checkpoint);
                ToDoubleFunction<String> cost = costOf(() -> steps.add(first.advance()));

                assertThat(cost.applyAsDouble("waits")).isBetween(1.0, preset == Preset.Training.SCENE ? 25.0 : 20.0);
            }
            for (String device : List.of(GPU, "cpu")) {
                try (TrainingSession resumed = session(preset, device, storage)) {
                    resumed.restore(checkpoint);
                    StepReport step = resumed.advance();
                    // A GPU trains in half precision.
                    double percent = device.equals(GPU) ? 0.01 : 5;
                    assertThat(step.step()).isEqualTo(2);
                    assertThat(step.loss()).isCloseTo(steps.get(0).loss(), withinPercentage(percent));
                    assertThat(step.gradientNorm())
                            .isCloseTo(steps.get(0).gradientNorm(), withinPercentage(3 * percent));
                }
            }
        }
    }

    private void label(String device, String... method) {
        succeed(ArrayUtils.addAll(
                method,
                "--out",
                path(device),
                "--set",
                "models.cache=" + cache,
                "--set",
                "models.device=" + device,
                "--set",
                "storage.scratch=" + path("scratch-" + device)));
    }

    private InstanceMasks masks(String output) throws IOException {
        return new InstanceMasks(json(output + "/annotations.json").findParents("counts").stream()
                .map(mask -> Json.COMPACT.convertValue(mask, Rle.class))
                .toList());
    }

    private ToDoubleFunction<String> labelsAgree(String... method) throws Exception {
        String[] command = ArrayUtils.insert(0, method, "label", path("clips/frames"));
        label("cpu", command);
        ToDoubleFunction<String> cost = costOf(() -> label(GPU, command));
        assertThat(cost.applyAsDouble("kernels")).isGreaterThan(1000);
        assertThat(masks("cpu").masks()).hasSizeGreaterThanOrEqualTo(FRAMES);
        assertThat(masks(GPU).iou(masks("cpu"))).isGreaterThan(0.99);
        return cost;
    }

    private void generate(String... more) {
        succeed(ArrayUtils.insert(
                0,
                more,
                "generate",
                "--clips=1",
                "--frames=" + FRAMES,
                "--objects=2",
                "--size=216x120",
                "--out",
                path("clips")));
    }

    @Test
    void samRefinesAndSiglipNamesTracksAsOnTheCpu() throws Exception {
        // The default method finds nothing in these few frames of the default seed's clip.
        generate("--seed=0");
        HubModelsTest.add("google/siglip2-base-patch16-224", cache);
        labelsAgree("--preset=best", "--classes=shape,car");
        assertThat(json(GPU + "/annotations.json").findValues("category_id"))
                .isEqualTo(json("cpu/annotations.json").findValues("category_id"));
    }

    @Test
    void promptsGiveTheMasksOfTheCpu() throws Exception {
        generate();
        StringBuilder rows = new StringBuilder();
        for (JsonNode track : json("clips/annotations.json").get("annotations")) {
            rows.append("1,%s,%s,1,-1,-1,-1%n"
                    .formatted(track.get("id"), Joiner.on(',').join(track.at("/bboxes/0"))));
        }
        labelsAgree("--prompts=" + Files.writeString(folder.resolve("gt.txt"), rows));
    }

    @Test
    void aClickIsPropagatedAsOnTheCpuWithFewCopies() throws Exception {
        RgbImage image =
                new DrawnClips(1, 160, 120).labelledFrames(1).get(0).image().get();
        var click = new ClickTracker.Clicks(0, List.of(new Click(0.34f, 0.37f, true)), List.of(), Optional.empty(), 0);
        List<Rle> masks = new ArrayList<>();
        for (String device : List.of("cpu", GPU)) {
            try (ModelRuntime runtime = new ModelRuntime(new ModelCache(cache), device, 0);
                    ClickTracker tracker = new ClickTracker(runtime, SAM, frame -> image, 160, 120)) {
                ClickTracker.Answer answer = tracker.mask(click, false).orElseThrow();
                var seed = new ClickTracker.Seen(0, answer.mask(), answer.soft());
                Propagation propagation = tracker.propagate(seed, seed, new FrameRange(0, 4));
                while (propagation.remaining() > 1) {
                    propagation.next();
                }
                ToDoubleFunction<String> cost =
                        costOf(() -> masks.add(propagation.next().mask()));
                // The image and the last mask go there, and the new mask comes back.
                assertThat(cost.applyAsDouble("waits")).isEqualTo(device.equals(GPU) ? 3 : 0);
                assertThat(cost.applyAsDouble("uploadedMiB")).isLessThan(1);
            }
        }
        assertThat(masks.get(1).iou(masks.get(0))).isGreaterThan(SAM_IS_ROUNDED ? 0.97 : 0.99);
    }

    @Test
    void theBenchmarkOfDoctorFindsThatEveryNetworkAgreesWithTheCpu() throws Exception {
        Path models = folder.resolve("models");
        TinyModels.create(models);
        TinyModels.addSam(models);
        HubModelsTest.add("facebook/dinov2-small", models);
        HubModelsTest.add("google/vit-base-patch16-224", models);

        succeed(
                "doctor",
                "--benchmark",
                "--set=models.cache=" + models,
                "--set=features.size=fit112",
                "--set=flow.maxSide=128",
                "--set=network.height=64",
                "--set=network.width=64",
                "--set=training.batch=1");

        for (String network : List.of("raft", "vit", "sam", "dinov2-small", "vit-base-patch16-224")) {
            String percent = network.equals("sam") && SAM_IS_ROUNDED ? "(100|9[7-9])" : "(100|99.9)";
            assertThat(out.toString()).containsPattern("ok +" + network + " +agreement " + percent + ".*gpu:0");
        }
        for (String preset : List.of("dinov2", "scene", "r50")) {
            assertThat(out.toString()).containsPattern("ok +train " + preset + " +agreement .*training.batch=1: gpu:0");
        }
    }
}
