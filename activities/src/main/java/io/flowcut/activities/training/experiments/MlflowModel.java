package io.flowcut.activities.training.experiments;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import com.google.common.io.Resources;
import com.google.common.primitives.Bytes;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.models.scene.SceneGraph;
import io.flowcut.activities.models.solo.SoloGraph;
import io.flowcut.activities.models.solo.SoloHead;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.training.RoundResult;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What MLflow's clients need beside a trained model: the file MLmodel (JSON, which is YAML as well) with flavours and signature, an example
 * of the input, and the Python environment that serves it. A Mask2Former is no ONNX file, so it brings the Python module that runs it.
 *
 * @param classes those of the dataset
 * @param terms as the model's description states them
 */
record MlflowModel(NetworkConfig network, RoundResult round, List<String> classes, Optional<String> terms) {
    private static final String FILE = "MLmodel";
    private static final String EXAMPLE = "input_example.json";
    private static final String REQUIREMENTS = "requirements.txt";
    private static final String VIRTUALENV = "python_env.yaml";
    private static final String CONDA = "conda.yaml";
    private static final String PYTHON = "3.12";

    private static final String CODE = "code";
    private static final String LOADER = "flowcut_mask2former";

    /** Older releases of ONNX and its runtime lack operators of the graph. */
    private static final List<String> GRAPH_PACKAGES = List.of("mlflow", "onnx>=1.15", "onnxruntime>=1.17");

    private static final List<String> LOADER_PACKAGES =
            List.of("mlflow", "onnxruntime>=1.17", "opencv-python-headless>=4.8", "safetensors>=0.4");

    private static final int ANY = -1;

    /** @param clip its first frame becomes the example */
    void write(OutputFolder output, TrainingClip clip) {
        output.write("model/" + EXAMPLE, example(clip));
        List<String> packages = network.exportsGraph() ? GRAPH_PACKAGES : LOADER_PACKAGES;
        write(output, REQUIREMENTS, String.join("\n", packages));
        String virtualenv = "python: '%s'\nbuild_dependencies: [pip]\ndependencies: [-r %s]";
        write(output, VIRTUALENV, virtualenv.formatted(PYTHON, REQUIREMENTS));
        String conda = "name: flowcut\nchannels: [conda-forge]\ndependencies: [python=%s, pip, {pip: [%s]}]";
        write(output, CONDA, conda.formatted(PYTHON, String.join(", ", packages)));
        if (!network.exportsGraph()) {
            writeLoader(output);
        }
        write(output, FILE, mlModel().toPrettyString());
    }

    private void writeLoader(OutputFolder output) {
        URL loader = Resources.getResource(MlflowModel.class, "/mlflow/" + LOADER + ".py");
        output.write("model/" + CODE + "/" + LOADER + ".py", out -> Resources.copy(loader, out));
    }

    private static void write(OutputFolder output, String name, String text) {
        output.write("model/" + name, (text + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private ObjectNode mlModel() {
        ObjectNode model = Json.COMPACT.createObjectNode().put("artifact_path", "model");
        model.putObject("flavors")
                .putObject("flowcut")
                .put("description", ModelDescription.FILE)
                .put("weights", ModelDescription.WEIGHTS)
                .put("step", round.model().step());
        terms.ifPresent(text -> model.withObject("metadata").put(ModelDescription.TERMS, text));
        DateTimeFormatter time = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);
        model.put("utc_time_created", time.withZone(ZoneOffset.UTC).format(Instant.ofEpochMilli(round.endedMillis())));
        ObjectNode function =
                model.withObject("flavors").putObject("python_function").put("python_version", PYTHON);
        function.putObject("env").put("virtualenv", VIRTUALENV).put("conda", CONDA);
        ArrayNode inputs = Json.COMPACT.createArrayNode();
        // Without a name, MLflow takes the frames as a plain array.
        tensor(inputs, "uint8", ANY, ANY, ANY, 3);
        ArrayNode outputs = Json.COMPACT.createArrayNode();
        if (network.exportsGraph()) {
            function.put("loader_module", "mlflow.onnx").put("data", ModelDescription.GRAPH);
            describeGraph(model, outputs);
        } else {
            function.put("loader_module", LOADER).put("code", CODE);
            int stride = network.fineMasks() ? 2 : 4;
            tensor(outputs, "float32", network.queries()).put("name", "scores");
            tensor(outputs, "float32", network.queries(), ANY, network.height() / stride, network.width() / stride)
                    .put("name", "maskLogits");
        }
        // The signature's parts are JSON in a text, as MLflow writes them.
        model.putObject("signature")
                .put("inputs", inputs.toString())
                .put("outputs", outputs.toString())
                .putNull("params");
        model.putObject("saved_input_example_info")
                .put("artifact_path", EXAMPLE)
                .put("type", "ndarray");
        return model;
    }

    private void describeGraph(ObjectNode model, ArrayNode outputs) {
        model.withObject("flavors").putObject("onnx").put("data", ModelDescription.GRAPH);
        model.withObject("metadata").set(SoloGraph.CLASSES, Json.COMPACT.valueToTree(classes));
        int instances = network.ofScene() ? network.queries() : SoloGraph.instances(network);
        tensor(outputs, "float32", ANY, instances).put("name", SoloGraph.SCORES);
        if (network.ofScene()) {
            tensor(outputs, "float32", ANY, ANY, ANY).put("name", SceneGraph.LABELS);
        } else {
            int height = network.height() / SoloHead.STRIDE;
            int width = network.width() / SoloHead.STRIDE;
            tensor(outputs, "float32", ANY, instances, height, width).put("name", SoloGraph.MASKS);
        }
        tensor(outputs, "float32", ANY, instances, classes.size()).put("name", SoloGraph.CLASSES);
    }

    private static ObjectNode tensor(ArrayNode specs, String type, int... shape) {
        ObjectNode spec = specs.addObject().put("type", "tensor");
        spec.putObject("tensor-spec").put("dtype", type).putPOJO("shape", shape);
        return spec;
    }

    /** Content of the example: the first frame of a clip, (1, H, W, 3). */
    private static byte[] example(TrainingClip clip) {
        List<Byte> frame = Bytes.asList(clip.images().rgb()).subList(0, 3 * clip.width() * clip.height());
        List<List<Integer>> pixels = Lists.partition(Lists.transform(frame, Byte::toUnsignedInt), 3);
        return Json.bytes(List.of(Lists.partition(pixels, clip.width())));
    }
}
