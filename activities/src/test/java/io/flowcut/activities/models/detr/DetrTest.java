package io.flowcut.activities.models.detr;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import ai.onnx.proto.OnnxMl.ModelProto;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.runtime.CudaGraphs;
import io.flowcut.activities.models.runtime.Tf32;
import io.flowcut.activities.models.store.ModelCard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A tiny DETR with random weights. */
class DetrTest {
    private static final int WIDTH = 8;

    @TempDir
    Path folder;

    private final Map<String, Tensor> weights = new HashMap<>();
    private final SplittableRandom random = new SplittableRandom(1);

    private Tensor random(long... shape) {
        int size = (int) Arrays.stream(shape).reduce(1, Math::multiplyExact);
        return new Tensor(shape, Layer.Start.normal(0.5).values(random, size));
    }

    private void layer(String name, long... shape) {
        weights.put(name + ".weight", random(shape));
        weights.put(name + ".bias", random(shape[0]));
    }

    private void convolution(String name, String norm, int inputs) {
        String backbone = "model.backbone.conv_encoder.model.";
        float[] ones = new float[WIDTH];
        Arrays.fill(ones, 1);
        weights.put(backbone + name + ".weight", random(WIDTH, inputs, 1, 1));
        weights.put(backbone + norm + ".bias", random(WIDTH));
        weights.put(backbone + norm + ".running_mean", random(WIDTH));
        List.of(".weight", ".running_var")
                .forEach(part -> weights.put(backbone + norm + part, new Tensor(new long[] {WIDTH}, ones)));
    }

    private Path convert() throws IOException {
        convolution("conv1", "bn1", 3);
        for (int stage = 1; stage <= 4; stage++) {
            String block = "layer" + stage + ".0.";
            convolution(block + "downsample.0", block + "downsample.1", WIDTH);
            for (int i = 1; i <= 3; i++) {
                convolution(block + "conv" + i, block + "bn" + i, WIDTH);
            }
        }
        layer("model.input_projection", WIDTH, WIDTH, 1, 1);
        for (String block : List.of("model.encoder.layers.0.", "model.decoder.layers.0.")) {
            for (String attention : List.of("self_attn", "encoder_attn")) {
                List.of("q", "k", "v", "out")
                        .forEach(map -> layer(block + attention + "." + map + "_proj", WIDTH, WIDTH));
                layer(block + attention + "_layer_norm", WIDTH);
            }
            layer(block + "fc1", WIDTH, WIDTH);
            layer(block + "fc2", WIDTH, WIDTH);
            layer(block + "final_layer_norm", WIDTH);
        }
        layer("model.query_position_embeddings", 5, WIDTH);
        layer("model.decoder.layernorm", WIDTH);
        layer("class_labels_classifier", 3, WIDTH);
        for (int i = 0; i < 3; i++) {
            layer("bbox_predictor.layers." + i, i == 2 ? 4 : WIDTH, WIDTH);
        }
        Path file = folder.resolve("model.safetensors");
        WeightsFile.write(file, weights);
        Files.writeString(folder.resolve("config.json"), """
                {"model_type": "detr", "d_model": 8, "encoder_layers": 1, "decoder_layers": 1, "encoder_attention_heads": 2,
                 "decoder_attention_heads": 2, "id2label": {"0": "cat", "1": "dog"}}""");
        Detr.ARCHITECTURE
                .hub()
                .conversion()
                .orElseThrow()
                .apply(
                        file,
                        "tiny",
                        new ModelCard.Origin("detr", "test", "none", Optional.empty(), OptionalLong.empty(), false),
                        new ModelCard.Input(
                                ModelCard.Input.IMAGENET_MEAN, ModelCard.Input.IMAGENET_STD, 1, Optional.empty()));
        return folder.resolve("model.onnx");
    }

    @Test
    void itsOutputsHardlyChangeInTf32() throws IOException {
        ModelProto model = ModelProto.parseFrom(Files.readAllBytes(convert()));
        List<Tensor> image = List.of(random(1, 3, 64, 96));

        List<Tensor> exact = CudaGraphs.run(model, graph -> graph.run(image));
        List<Tensor> rounded = CudaGraphs.run(Tf32.emulated(model), graph -> graph.run(image));

        for (int output = 0; output < 2; output++) {
            assertThat(rounded.get(output).values())
                    .isNotEqualTo(exact.get(output).values())
                    .containsExactly(exact.get(output).values(), offset(5e-3f));
        }
    }

    @Test
    void forAGpuItHasAKernelForEachNodeAndGivesTheSameInBatches() throws IOException {
        Path stored = convert();
        Tensor images = random(3, 3, 64, 96);

        List<Tensor> together = CudaGraphs.run(CudaGraphs.rewritten(stored), graph -> graph.run(List.of(images)));

        assertThat(together.get(0).item(0).values())
                .isNotEqualTo(together.get(0).item(1).values());
        for (int i = 0; i < 3; i++) {
            Tensor image = images.item(i);
            List<Tensor> alone = CudaGraphs.run(stored, graph -> graph.run(List.of(image)));
            for (int output = 0; output < 2; output++) {
                assertThat(together.get(output).item(i).values())
                        .containsExactly(alone.get(output).values(), offset(1e-5f));
            }
        }
    }
}
