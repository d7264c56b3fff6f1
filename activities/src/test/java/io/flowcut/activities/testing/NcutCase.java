package io.flowcut.activities.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.propose.cuts.features.FrameFeatures;
import io.flowcut.workflows.config.NcutConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A golden case of the normalised cut.
 *
 * @param folder where it lies
 * @param json its {@code case.json}
 * @param features its features
 * @param config its settings
 */
public record NcutCase(Path folder, JsonNode json, FrameFeatures features, NcutConfig config) {
    /** The generated cases, and those of real footage where they are present. */
    public static List<NcutCase> all() throws IOException {
        Map<Path, NcutCase> cases = new TreeMap<>();
        for (Path golden : Golden.folders("ncut")) {
            try (Stream<Path> list = Files.list(golden)) {
                for (Path folder : list.filter(Files::isDirectory).toList()) {
                    cases.putIfAbsent(folder.getFileName(), read(folder));
                }
            }
        }
        return List.copyOf(cases.values());
    }

    /** The case in a folder. */
    public static NcutCase read(Path folder) throws IOException {
        JsonNode json = new ObjectMapper().readTree(folder.resolve("case.json").toFile());
        FrameFeatures features = new FrameFeatures(
                json.get("rows").intValue(),
                json.get("cols").intValue(),
                Npy.read(folder.resolve("rgb.npy")).floats(),
                Npy.read(folder.resolve("flow.npy")).floats(),
                new float[json.get("rows").intValue() * json.get("cols").intValue()]);
        NcutConfig config = new NcutConfig(
                json.get("alpha").doubleValue(),
                json.get("tau").doubleValue(),
                json.get("eps").doubleValue(),
                json.get("maxMasks").intValue(),
                json.get("minArea").doubleValue());
        return new NcutCase(folder, json, features, config);
    }

    /** The reference's masks, one byte a token. */
    public List<byte[]> masks() {
        Npy all = Npy.read(folder.resolve("masks.npy"));
        List<byte[]> masks = new ArrayList<>();
        int tokens = features.tokens();
        for (int m = 0; m < all.shape()[0]; m++) {
            byte[] mask = new byte[tokens];
            for (int i = 0; i < tokens; i++) {
                mask[i] = (byte) all.values()[m * tokens + i];
            }
            masks.add(mask);
        }
        return masks;
    }
}
