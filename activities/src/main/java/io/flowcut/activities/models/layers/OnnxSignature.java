package io.flowcut.activities.models.layers;

import ai.djl.ndarray.types.DataType;
import ai.onnx.proto.OnnxMl.GraphProto;
import ai.onnx.proto.OnnxMl.ModelProto;
import ai.onnx.proto.OnnxMl.TensorProto;
import ai.onnx.proto.OnnxMl.ValueInfoProto;
import com.google.common.collect.Lists;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What an ONNX file says of itself. DJL tells neither the types nor the shapes of inputs.
 *
 * @param halfPrecision whether it has weights of 16 bits
 */
public record OnnxSignature(
        List<Port> inputs, List<Port> outputs, Map<String, String> metadata, boolean halfPrecision) {
    private static final Map<Integer, DataType> TYPES = Map.of(
            TensorProto.DataType.FLOAT_VALUE, DataType.FLOAT32,
            TensorProto.DataType.FLOAT16_VALUE, DataType.FLOAT16,
            TensorProto.DataType.INT32_VALUE, DataType.INT32,
            TensorProto.DataType.INT64_VALUE, DataType.INT64);

    /**
     * An input or an output.
     *
     * @param shape 0 where an axis has any length
     */
    public record Port(String name, DataType type, List<Integer> shape) {
        @Override
        public String toString() {
            return name + " " + Lists.transform(shape, length -> length == 0 ? "any" : length.toString());
        }
    }

    /** Empty where the file is no ONNX; the engine says better what is wrong with it. */
    public static Optional<OnnxSignature> read(Path file) throws IOException {
        return model(file).map(OnnxSignature::of);
    }

    /** The whole content of a file, likewise. */
    public static Optional<ModelProto> model(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            // The weights stay in the mapped file, and take no heap.
            ByteBuffer bytes =
                    channel.map(FileChannel.MapMode.READ_ONLY, 0, Math.min(channel.size(), Integer.MAX_VALUE));
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
            in.enableAliasing(true);
            return Optional.of(ModelProto.parseFrom(in));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    public static OnnxSignature of(ModelProto model) {
        GraphProto graph = model.getGraph();
        // Old exporters list the weights among the inputs.
        Set<String> weights =
                graph.getInitializerList().stream().map(TensorProto::getName).collect(Collectors.toSet());
        Map<String, String> metadata = new TreeMap<>();
        model.getMetadataPropsList().forEach(entry -> metadata.put(entry.getKey(), entry.getValue()));
        return new OnnxSignature(
                graph.getInputList().stream()
                        .filter(input -> !weights.contains(input.getName()))
                        .map(OnnxSignature::port)
                        .toList(),
                graph.getOutputList().stream().map(OnnxSignature::port).toList(),
                metadata,
                graph.getInitializerList().stream()
                        .anyMatch(one -> one.getDataType() == TensorProto.DataType.FLOAT16_VALUE));
    }

    private static Port port(ValueInfoProto value) {
        var tensor = value.getType().getTensorType();
        return new Port(
                value.getName(),
                TYPES.getOrDefault(tensor.getElemType(), DataType.UNKNOWN),
                tensor.getShape().getDimList().stream()
                        .map(axis -> (int) Math.max(0, axis.getDimValue()))
                        .toList());
    }

    /** The index of the first output that has one of these names; -1 where there is none. */
    public int output(String... names) {
        return IntStream.range(0, outputs.size())
                .filter(i -> List.of(names).contains(outputs.get(i).name()))
                .findFirst()
                .orElse(-1);
    }

    /** An entry of the metadata; empty where there is none. */
    public String says(String key) {
        return metadata.getOrDefault(key, "");
    }
}
