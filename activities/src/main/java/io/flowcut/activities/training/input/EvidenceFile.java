package io.flowcut.activities.training.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.training.input.DatasetFile.Span;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads the evidence of a dataset, a video at a time. The artifact store keeps where the line of each video lies. Thread-safe. */
final class EvidenceFile {

    /** Bytes of the lines that were read last. */
    private static final long CACHED = 32 << 20;

    private static final int INDEX_VERSION = 1;

    private record Index(Map<String, Span> lines) {}

    private final DatasetFile file;
    private final Index index;
    private final Cache<Span, VideoEvidence> recent = Caffeine.newBuilder()
            .maximumWeight(CACHED)
            .<Span, VideoEvidence>weigher((line, evidence) -> line.length())
            .executor(Runnable::run)
            .build();

    EvidenceFile(DatasetFile file, ArtifactStore store) {
        this.file = file;
        String key =
                StepKey.of("evidence index", INDEX_VERSION).input(file.state()).hex();
        index = StoredJson.computeIfAbsent(store, key, Index.class, this::scan);
    }

    private Index scan() {
        Map<String, Span> lines = new LinkedHashMap<>();
        try (JsonParser parser = Json.COMPACT.createParser(file.open())) {
            while (parser.nextToken() != null) {
                long offset = parser.currentTokenLocation().getByteOffset();
                JsonNode line = parser.readValueAsTree();
                int length = Math.toIntExact(parser.currentLocation().getByteOffset() - offset);
                lines.put(line.path("video_id").asText(), new Span(offset, length));
                SignOfLife.give();
            }
        } catch (IOException e) {
            throw damaged(e);
        }
        return new Index(lines);
    }

    VideoEvidence of(String video) {
        Span line = index.lines().get(video);
        return line == null ? VideoEvidence.NONE : recent.get(line, this::read);
    }

    private VideoEvidence read(Span line) {
        try {
            return Json.COMPACT.readValue(file.read(line), VideoEvidence.class);
        } catch (IOException e) {
            throw damaged(e);
        }
    }

    private FlowCutException damaged(IOException e) {
        return new FlowCutException(ErrorType.BAD_INPUT, file + ": cannot be read; assemble the dataset again", e);
    }
}
