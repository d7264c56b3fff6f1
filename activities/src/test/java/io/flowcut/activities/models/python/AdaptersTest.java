package io.flowcut.activities.models.python;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.models.store.install.HubModels;
import io.flowcut.activities.models.store.install.ModelAdder;
import io.flowcut.activities.models.store.install.ModelTrial;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.ExportedModels;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.MakersPython;
import io.flowcut.activities.testing.PythonModelFiles;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each adapter with a tiny random checkpoint, against its library's own post-processing: see detectors/adapters.py. */
@Tag("slow")
class AdaptersTest {
    private static final List<String> WORDS = List.of("person", "traffic light", "cab");
    private static final String COMMIT = "0".repeat(40);

    /** The library got one image at a time, and a batch adds in another order. */
    private static final double SCORE_ERROR = 1e-3;

    /** Mask2Former's adapter averages the probability of a mask before it enlarges the mask. */
    private static final double COARSE_SCORE_ERROR = 0.02;

    private static Interpreter python;
    private static Path checkpoints;
    private static List<RgbImage> images;

    @TempDir
    Path folder;

    record Expected(double[] box, double score, String name, Rle mask, Integer identity) {
        Box pixels() {
            return Box.between(round(box[0]), round(box[1]), round(box[2]), round(box[3]))
                    .within(new Box(0, 0, 160, 96));
        }

        private static int round(double edge) {
            return (int) Math.rint(edge);
        }

        boolean isVisible() {
            return mask == null ? pixels().area() > 0 : mask.area() > 0;
        }

        boolean matches(FrameObject found, double scoreError) {
            boolean sameShape = mask == null
                    ? found.boxOnly() && pixels().equals(found.mask().box())
                    : !found.boxOnly() && mask.iou(found.mask()) > 0.99;
            boolean sameIdentity = identity == null
                    ? found.identity() == null
                    : identity == found.identity().number();
            return sameShape
                    && sameIdentity
                    && name.equals(found.category())
                    && Math.abs(score - found.score()) < scoreError;
        }
    }

    @BeforeAll
    static void save() throws Exception {
        Path executable = ExportedModels.makersPython();
        python = new Interpreter(executable.toString(), "cpu", 0, Interpreter.DEFAULT.timeout());
        checkpoints = ExportedModels.ofMakersTools(executable, "detectors/adapters.py");
        images = List.of(TestImages.read(checkpoints.resolve("0.png")), TestImages.read(checkpoints.resolve("1.png")));
    }

    @AfterEach
    void unload() {
        PythonModels.unloadUnused();
    }

    private ModelCache cache() {
        return new ModelCache(folder.resolve("models"));
    }

    private ModelCard add(Object source, Interpreter interpreter) {
        String hub = folder.resolve("hub").toString();
        HubOptions offline = HubOptions.of(Map.of("HF_HOME", hub, "HF_HUB_CACHE", hub, "HF_HUB_OFFLINE", "1"));
        ModelAdder adder = new ModelAdder(
                cache(),
                DiskFiles.FAST,
                new ModelTrial("cpu", FlowConfig.DEFAULT, FeaturesConfig.DEFAULT, interpreter),
                new HubModels(() -> new HuggingFaceHub(offline), COMMIT, Progress.NONE));
        return adder.add(new ModelAdder.Request(
                        source.toString(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        false,
                        false))
                .card();
    }

    /** Lays a checkpoint into the hub's cache, with code beside it that its settings point to. Returns its name at the hub. */
    private String publish(String checkpoint) throws IOException {
        Path snapshot =
                Files.createDirectories(folder.resolve("hub/models--someone--" + checkpoint + "/snapshots/" + COMMIT));
        for (Path file : FileTree.files(checkpoints.resolve(checkpoint))) {
            Files.copy(file, snapshot.resolve(file.getFileName()));
        }
        for (String code : List.of("model.py", "custom.py")) {
            Files.writeString(snapshot.resolve(code), "raise RuntimeError('code from the hub has run')");
        }
        Path config = snapshot.resolve("config.json");
        String pointer =
                "{\"auto_map\": {\"AutoConfig\": \"custom.Config\", \"AutoModelForObjectDetection\": \"custom.Model\"},";
        Files.writeString(config, Files.readString(config).replaceFirst("\\{", pointer));
        return "someone/" + checkpoint;
    }

    @ParameterizedTest
    @CsvSource({
        "yolos, hub, false, false",
        "owlv2, folder, true, false",
        "grounding-dino, hub, true, false",
        "mask2former, folder, false, true",
        "sam3, hub, true, true",
        "sam3_video, hub, true, true",
        "yolo11n.pt, file, false, false",
        "yolo11n-seg.pt, file, false, true"
    })
    void anAdapterFindsWhatItsLibraryFinds(String checkpoint, String from, boolean takesWords, boolean masks)
            throws IOException {
        ModelCard card = add(from.equals("hub") ? publish(checkpoint) : checkpoints.resolve(checkpoint), python);

        DetectorCard detector = card.detector().orElseThrow();
        assertThat(detector.takesWords()).isEqualTo(takesWords);
        assertThat(detector.masks()).isEqualTo(masks);
        assertThat(detector.packages().orElseThrow())
                .contains("torch 2.", checkpoint.endsWith(".pt") ? "ultralytics 8." : "transformers 5.");
        assertThat(cache().folder(card.name()).resolve("custom.py")).doesNotExist();
        List<List<Expected>> expected =
                Json.COMPACT.readValue(checkpoints.resolve(checkpoint + ".json").toFile(), new TypeReference<>() {});
        double scoreError = checkpoint.equals("mask2former") ? COARSE_SCORE_ERROR : SCORE_ERROR;
        PythonModels models = new PythonModels(python, cache(), Optional.empty());
        try (Lease<PythonDetector> lease = models.open(card.sha256().orElseThrow(), "", WORDS)) {
            assertThat(detector.tracks()).isEqualTo(checkpoint.equals("sam3_video"));
            List<List<FrameObject>> found = detector.tracks()
                    ? lease.model().track(images::get, images.size(), done -> {})
                    : lease.model().detectAll(images);
            for (int i = 0; i < images.size(); i++) {
                List<FrameObject> objects = found.get(i);
                assertThat(expected.get(i))
                        .filteredOn(Expected::isVisible)
                        .hasSizeGreaterThan(3)
                        .hasSameSizeAs(objects)
                        .allMatch(one -> objects.stream().anyMatch(object -> one.matches(object, scoreError)));
            }
        }
    }

    @Test
    void theAdaptersUseTheSizeThePrecisionAndThePromptsOfTheirMakersAndRepeatNoWork() throws Exception {
        Path host = Path.of(Adapter.class.getResource("/python").toURI());

        MakersPython.run(
                "FLOWCUT_DETECTORS_PYTHON",
                "/detectors/adapter_work.py",
                folder,
                checkpoints.toString(),
                host.toString());
    }

    @Test
    void aMissingLibraryGetsOnePipCommandAndNothingIsAdded() {
        Interpreter plain = new Interpreter(PythonModelFiles.python(), "cpu", 0, python.timeout());

        assertThatThrownBy(() -> add(checkpoints.resolve("sam3"), plain))
                .hasMessageContaining(plain.executable() + " -m pip install transformers torch torchvision");
        assertThatThrownBy(() -> add(checkpoints.resolve("yolo11n.pt"), plain))
                .hasMessageEndingWith(" -m pip install ultralytics onnx");
        assertThat(cache().names()).isEmpty();
    }

    @Test
    void pickledWeightsOfTheHubAreRefused() throws IOException {
        String name = publish("owlv2");
        Path snapshot = folder.resolve("hub/models--someone--owlv2/snapshots/" + COMMIT);
        Files.move(snapshot.resolve("model.safetensors"), snapshot.resolve("pytorch_model.bin"));

        assertThatThrownBy(() -> add(name, python)).hasMessageContaining("has no model.safetensors");
    }

    @Test
    void theDetectionsOfSupervisionAreResults() throws IOException {
        Path file = Files.writeString(folder.resolve("model.py"), """
                import numpy as np
                import supervision as sv

                def load(device, classes):
                    masks = np.zeros((1, 96, 160), bool)
                    masks[0, 5:25, 10:40] = True
                    found = sv.Detections(sv.mask_to_xyxy(masks), masks, np.array([0.75]), np.array([2]))
                    return lambda images: [found, sv.Detections.empty()]
                """);
        PythonSource source = new PythonSource(file);

        try (PythonDetector detector = new PythonDetector(python, source, source.digest(), WORDS)) {
            Rle mask = Rle.ofBox(new Box(10, 5, 30, 20), 160, 96);
            assertThat(detector.detectAll(images))
                    .containsExactly(List.of(new FrameObject(mask, 0.75).with(null, "cab", null)), List.of());
        }
    }
}
