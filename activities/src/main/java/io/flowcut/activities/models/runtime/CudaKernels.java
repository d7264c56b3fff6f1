package io.flowcut.activities.models.runtime;

import ai.onnx.proto.OnnxMl.AttributeProto;
import ai.onnx.proto.OnnxMl.GraphProto;
import ai.onnx.proto.OnnxMl.ModelProto;
import ai.onnx.proto.OnnxMl.NodeProto;
import ai.onnx.proto.OnnxMl.TensorProto.DataType;
import ai.onnx.proto.OnnxMl.ValueInfoProto;
import com.google.common.collect.Iterables;
import com.google.common.io.Resources;
import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Which nodes of a graph ONNX Runtime's CUDA provider has no kernel for, by a table that names its source. This needs no GPU. */
public final class CudaKernels {
    static final String TABLE = "/model/cuda-kernels.txt";

    /** The engine replaces them by other operators when it loads a graph. */
    private static final Set<String> EXPANDED = Set.of("CastLike", "HardSwish");

    /** By operator: its name, the first and the last opset, and the types. */
    private static final Map<String, List<List<String>>> ROWS = read();

    private CudaKernels() {}

    private static Map<String, List<List<String>>> read() {
        try {
            return Resources.readLines(Resources.getResource(CudaKernels.class, TABLE), StandardCharsets.UTF_8).stream()
                    .map(line -> List.of(line.split(" ")))
                    .collect(Collectors.groupingBy(row -> row.get(0)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Those of a file that stay on the CPU as FlowCut loads it for a GPU; none where it is no ONNX. */
    public static Map<String, Integer> leftOnCpu(Path file) {
        try {
            return OnnxSignature.model(file)
                    .map(model -> missing(CudaGraph.of(model)))
                    .orElse(Map.of());
        } catch (IOException e) {
            throw FlowCutException.storage(file.toString(), "cannot be read", e);
        }
    }

    /** The number of such nodes by their description, such as "Resize (opset 20, float)". Graphs inside nodes are not read. */
    static Map<String, Integer> missing(ModelProto model) {
        GraphProto graph = model.getGraph();
        Map<String, Integer> types = new HashMap<>();
        for (ValueInfoProto value : Iterables.concat(graph.getInputList(), graph.getValueInfoList())) {
            types.put(value.getName(), value.getType().getTensorType().getElemType());
        }
        graph.getInitializerList().forEach(weight -> types.put(weight.getName(), weight.getDataType()));
        Set<String> constants = new HashSet<>(Set.of(""));
        graph.getInitializerList().forEach(weight -> constants.add(weight.getName()));

        Map<String, Integer> missing = new TreeMap<>();
        for (NodeProto node : graph.getNodeList()) {
            int data = node.getOpType().equals("Where") ? 1 : 0;
            int type = node.getInputCount() > data ? types.getOrDefault(node.getInput(data), 0) : 0;
            for (int i = 0; i < node.getOutputCount(); i++) {
                types.putIfAbsent(node.getOutput(i), outputType(node, i, type, types));
            }
            String operator = (node.getDomain().isEmpty() ? "" : node.getDomain() + ".") + node.getOpType();
            int opset = opset(model, node.getDomain());
            if (constants.containsAll(node.getInputList())) {
                // The engine computes it once.
                constants.addAll(node.getOutputList());
            } else if (!EXPANDED.contains(operator) && !hasKernel(operator, opset, type)) {
                missing.merge(operator + " (opset " + opset + ", " + name(type) + ")", 1, Integer::sum);
            }
        }
        return missing;
    }

    private static boolean hasKernel(String operator, int opset, int type) {
        return ROWS.getOrDefault(operator, List.of()).stream()
                .anyMatch(row -> Integer.parseInt(row.get(1)) <= opset
                        && opset <= Integer.parseInt(row.get(2))
                        && (type == DataType.UNDEFINED_VALUE || row.contains(name(type))));
    }

    private static String name(int type) {
        DataType known = DataType.forNumber(type);
        return known == null ? "type " + type : known.name().toLowerCase(Locale.ROOT);
    }

    /** Most operators give the type of their data. */
    private static int outputType(NodeProto node, int output, int data, Map<String, Integer> types) {
        return switch (node.getOpType()) {
            case "Cast" -> (int) attribute(node, "to").getI();
            case "CastLike" -> types.getOrDefault(node.getInput(1), 0);
            case "Constant", "ConstantOfShape" ->
                attribute(node, "value").getT().getDataType();
            case "Shape", "Size", "ArgMax", "ArgMin", "NonZero", "NonMaxSuppression" -> DataType.INT64_VALUE;
            case "TopK", "MaxPool" -> output == 0 ? data : DataType.INT64_VALUE;
            case "Equal", "Less", "LessOrEqual", "Greater", "GreaterOrEqual", "IsNaN", "IsInf" -> DataType.BOOL_VALUE;
            case "DynamicQuantizeLinear" -> output == 1 ? DataType.FLOAT_VALUE : DataType.UINT8_VALUE;
            case "MatMulInteger", "ConvInteger" -> DataType.INT32_VALUE;
            case "If", "Loop", "Scan", "OneHot", "QuantizeLinear", "DequantizeLinear" -> DataType.UNDEFINED_VALUE;
            default -> data;
        };
    }

    private static AttributeProto attribute(NodeProto node, String name) {
        return node.getAttributeList().stream()
                .filter(one -> one.getName().equals(name))
                .findFirst()
                .orElse(AttributeProto.getDefaultInstance());
    }

    /** 0 where the model has no operators of this domain. */
    static int opset(ModelProto model, String domain) {
        return model.getOpsetImportList().stream()
                .filter(one -> one.getDomain().equals(domain))
                .mapToInt(one -> (int) one.getVersion())
                .max()
                .orElse(0);
    }
}
