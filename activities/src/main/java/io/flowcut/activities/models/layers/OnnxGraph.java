package io.flowcut.activities.models.layers;

import ai.djl.nn.Parameter;
import ai.onnx.proto.OnnxMl.AttributeProto;
import ai.onnx.proto.OnnxMl.AttributeProto.AttributeType;
import ai.onnx.proto.OnnxMl.GraphProto;
import ai.onnx.proto.OnnxMl.ModelProto;
import ai.onnx.proto.OnnxMl.NodeProto;
import ai.onnx.proto.OnnxMl.TensorProto;
import ai.onnx.proto.OnnxMl.TensorShapeProto;
import ai.onnx.proto.OnnxMl.ValueInfoProto;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An ONNX file in the making. Layers add their operators to it, so that a network that was trained in Java leaves without Python. */
public final class OnnxGraph {
    public static final String PRODUCER = "FlowCut";

    /** That of the shipped networks, which become part of such files. ONNX Runtime has it since 1.17. */
    private static final int OPSET = 20;

    private static final int IR_VERSION = 9;

    /** The names of the values between the nodes begin with this. */
    private static final String PREFIX = "flowcut/";

    private final ModelProto.Builder model =
            ModelProto.newBuilder().setIrVersion(IR_VERSION).setProducerName(PRODUCER);
    private final GraphProto.Builder graph = GraphProto.newBuilder();
    private int names;

    public OnnxGraph(String name) {
        graph.setName(name);
        model.addOpsetImportBuilder().setDomain("").setVersion(OPSET);
    }

    /** An input of unsigned bytes. An axis is its length, or a name where any length will do. */
    public Value bytesInput(String name, Object... axes) {
        graph.addInput(info(name, TensorProto.DataType.UINT8, axes));
        return new Value(name);
    }

    /** An input of floats. An axis is its length, or a name where any length will do. */
    public Value floatInput(String name, Object... axes) {
        graph.addInput(info(name, TensorProto.DataType.FLOAT, axes));
        return new Value(name);
    }

    /** An output of floats, with axes like those of an input. */
    public void output(String name, Value value, Object... axes) {
        rename(value, name);
        graph.addOutput(info(name, TensorProto.DataType.FLOAT, axes));
    }

    private void rename(Value value, String name) {
        graph.addNodeBuilder().setOpType("Identity").addInput(value.name).addOutput(name);
    }

    private static ValueInfoProto info(String name, TensorProto.DataType type, Object... axes) {
        ValueInfoProto.Builder info = ValueInfoProto.newBuilder().setName(name);
        var tensor = info.getTypeBuilder().getTensorTypeBuilder().setElemType(type.getNumber());
        TensorShapeProto.Builder shape = tensor.getShapeBuilder();
        for (Object axis : axes) {
            if (axis instanceof Number length) {
                shape.addDimBuilder().setDimValue(length.longValue());
            } else {
                shape.addDimBuilder().setDimParam(axis.toString());
            }
        }
        return info.build();
    }

    public void metadata(String key, String value) {
        model.addMetadataPropsBuilder().setKey(key).setValue(value);
    }

    public Value constant(Tensor tensor) {
        return initializer(TensorProto.newBuilder()
                .setDataType(TensorProto.DataType.FLOAT.getNumber())
                .addAllDims(Longs.asList(tensor.shape()))
                .setRawData(UnsafeByteOperations.unsafeWrap(tensor.bytes())));
    }

    /** The present values of a weight. */
    public Value constant(Parameter weight) {
        return constant(EngineArrays.tensor(weight.getArray()));
    }

    public Value constant(double number) {
        return constant(new Tensor(new long[0], new float[] {(float) number}));
    }

    /** A list of integers, such as a shape. */
    public Value integers(long... values) {
        return initializer(TensorProto.newBuilder()
                .setDataType(TensorProto.DataType.INT64.getNumber())
                .addDims(values.length)
                .addAllInt64Data(Longs.asList(values)));
    }

    private Value initializer(TensorProto.Builder tensor) {
        Value value = unnamed();
        graph.addInitializer(tensor.setName(value.name));
        return value;
    }

    private Value unnamed() {
        return new Value(PREFIX + names++);
    }

    /** Whether this class wrote a node. Unlike the producer's name, that still shows after another tool has cut out a part of the graph. */
    static boolean wrote(NodeProto node) {
        return node.getOutputList().stream().anyMatch(name -> name.startsWith(PREFIX));
    }

    /**
     * Adds what another ONNX file computes from one of its values to another. Its names stay, so a graph can include only one file.
     *
     * @param input takes the place of the value {@code from}
     */
    public Value include(byte[] file, String from, String to, Value input) throws InvalidProtocolBufferException {
        GraphProto other = ModelProto.parseFrom(file).getGraph();
        if (other.getNodeList().stream().noneMatch(node -> node.getOutputList().contains(to))) {
            throw new InvalidProtocolBufferException("it has no value " + to);
        }
        rename(input, from);
        copy(other, Set.of(from), List.of(to));
        return new Value(to);
    }

    /** Adds what another graph computes from the values that are the inputs of this one, and makes some of its values the outputs. */
    public void excerpt(GraphProto other, String... outputs) {
        copy(
                other,
                graph.getInputList().stream().map(ValueInfoProto::getName).collect(Collectors.toSet()),
                List.of(outputs));
        for (String output : outputs) {
            graph.addOutputBuilder()
                    .setName(output)
                    .getTypeBuilder()
                    .getTensorTypeBuilder()
                    .setElemType(TensorProto.DataType.FLOAT.getNumber());
        }
    }

    private void copy(GraphProto other, Set<String> given, List<String> outputs) {
        Set<String> needed = new HashSet<>(outputs);
        Deque<NodeProto> nodes = new ArrayDeque<>();
        for (NodeProto node : other.getNodeList().reversed()) {
            if (node.getOutputList().stream().anyMatch(name -> needed.contains(name) && !given.contains(name))) {
                needed.addAll(node.getInputList());
                nodes.addFirst(node);
            }
        }
        graph.addAllNode(nodes);
        other.getInitializerList().stream()
                .filter(tensor -> needed.contains(tensor.getName()))
                .forEach(graph::addInitializer);
    }

    /**
     * Writes the file, with its {@link MaskProducts} in double precision.
     *
     * @throws FlowCutException of type Storage when it cannot be written
     */
    public void write(Path file) {
        try (OutputStream out = Files.newOutputStream(file)) {
            MaskProducts.inDoubles(model()).writeTo(out);
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be written", e);
        }
    }

    public ModelProto model() {
        return model.setGraph(graph).build();
    }

    private static AttributeProto attribute(String name, Object value) {
        AttributeProto.Builder attribute = AttributeProto.newBuilder().setName(name);
        switch (value) {
            case long[] integers -> attribute.setType(AttributeType.INTS).addAllInts(Longs.asList(integers));
            case Float number -> attribute.setType(AttributeType.FLOAT).setF(number);
            case Integer number -> attribute.setType(AttributeType.INT).setI(number);
            default -> attribute.setType(AttributeType.STRING).setS(ByteString.copyFromUtf8(value.toString()));
        }
        return attribute.build();
    }

    /** A tensor of the graph. Its methods add an operator, of which it is the first input. */
    public final class Value {
        private final String name;

        private Value(String name) {
            this.name = name;
        }

        public OnnxGraph graph() {
            return OnnxGraph.this;
        }

        public Value apply(String operator, Value... inputs) {
            return apply(operator, Map.of(), inputs);
        }

        /** @param attributes each an Integer, a Float, a String or a long[] */
        public Value apply(String operator, Map<String, Object> attributes, Value... inputs) {
            return apply(operator, 1, attributes, inputs).get(0);
        }

        /** An operator with several outputs. */
        public List<Value> apply(String operator, int outputs, Map<String, Object> attributes, Value... inputs) {
            NodeProto.Builder node = graph.addNodeBuilder().setOpType(operator).addInput(name);
            Arrays.stream(inputs).forEach(input -> node.addInput(input.name));
            // Sorted, so that the same network is the same file.
            new TreeMap<>(attributes).forEach((key, value) -> node.addAttribute(attribute(key, value)));
            List<Value> results =
                    Stream.generate(OnnxGraph.this::unnamed).limit(outputs).toList();
            results.forEach(result -> node.addOutput(result.name));
            return results;
        }

        public Value add(Value other) {
            return apply("Add", other);
        }

        public Value sub(Value other) {
            return apply("Sub", other);
        }

        public Value mul(Value other) {
            return apply("Mul", other);
        }

        public Value div(Value other) {
            return apply("Div", other);
        }

        public Value matMul(Value other) {
            return apply("MatMul", other);
        }

        /** 1 where it is greater, and 0 elsewhere. */
        public Value greater(Value other) {
            return apply("Greater", other).toFloat();
        }

        public Value toFloat() {
            return cast(TensorProto.DataType.FLOAT);
        }

        public Value toIntegers() {
            return cast(TensorProto.DataType.INT64);
        }

        /** The matrix product of two tensors of small whole numbers, such as masks. On a CPU it is several times as fast in bytes. */
        public Value integerProduct(Value other) {
            return cast(TensorProto.DataType.UINT8)
                    .apply("MatMulInteger", other.cast(TensorProto.DataType.INT8))
                    .toFloat();
        }

        private Value cast(TensorProto.DataType type) {
            return apply("Cast", Map.of("to", type.getNumber()));
        }

        /** A length of 0 stays what it is, as that of a batch does. */
        public Value reshape(long... shape) {
            return apply("Reshape", integers(shape));
        }

        public Value transpose(long... axes) {
            return apply("Transpose", Map.of("perm", axes));
        }

        /** The sum over the last axis, which stays with length 1. */
        public Value sum() {
            return apply("ReduceSum", integers(-1));
        }

        /** Parts of these lengths. */
        public List<Value> split(int axis, long... lengths) {
            return apply("Split", lengths.length, Map.of("axis", axis), integers(lengths));
        }

        public Value concat(int axis, Value... others) {
            return apply("Concat", Map.of("axis", axis), others);
        }

        /** A constant whose first axis has length 1, once for each item of another value's batch. */
        public Value forEachOf(Value batch, int axes) {
            long[] ones = new long[axes - 1];
            Arrays.fill(ones, 1);
            return apply("Expand", batch.lengths(0, 1).concat(0, integers(ones)));
        }

        /** This value under a name, by which a part can be cut out of the graph. */
        public Value named(String newName) {
            rename(this, newName);
            return new Value(newName);
        }

        /** The lengths of its axes from one to before another. */
        public Value lengths(int from, int to) {
            return apply("Shape", Map.of("start", from, "end", to));
        }

        /** Images (N, C, H, W) at another size: bilinear, with antialiasing. */
        public Value resize(int height, int width) {
            return resize(integers(height, width));
        }

        /** Images (N, C, H, W) with each pixel repeated as a square of four. */
        public Value doubled() {
            return apply(
                    "Resize",
                    Map.of("mode", "nearest", "coordinate_transformation_mode", "asymmetric", "nearest_mode", "floor"),
                    new Value(""),
                    constant(new Tensor(new long[] {4}, new float[] {1, 1, 2, 2})));
        }

        /** Resizes to a height and a width that the graph computes. */
        public Value resize(Value size) {
            Value absent = new Value("");
            Value sizes = lengths(0, 2).concat(0, size);
            return apply("Resize", Map.of("mode", "linear", "antialias", 1), absent, absent, sizes);
        }
    }
}
