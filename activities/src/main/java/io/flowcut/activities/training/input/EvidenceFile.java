package io.flowcut.activities.training.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Reads the evidence of a dataset, a video at a time. Thread-safe. */
final class EvidenceFile {

    /** Bytes of the lines that were read last. */
    private static final long CACHED = 32 << 20;

    private record Line(long offset, int bytes) {}

    private final Path file;
    private final Map<String, Line> lines = new HashMap<>();
    private final Cache<Line, VideoEvidence> recent = Caffeine.newBuilder()
            .maximumWeight(CACHED)
            .<Line, VideoEvidence>weigher((line, evidence) -> line.bytes())
            .executor(Runnable::run)
            .build();

    EvidenceFile(Path file) {
        this.file = file;
        try (JsonParser parser = Json.COMPACT.createParser(file.toFile())) {
            while (parser.nextToken() != null) {
                long offset = parser.currentTokenLocation().getByteOffset();
                JsonNode line = parser.readValueAsTree();
                lines.put(line.path("video_id").asText(), new Line(offset, (int)
                        (parser.currentLocation().getByteOffset() - offset)));
            }
        } catch (IOException e) {
            throw damaged(e);
        }
    }

    VideoEvidence of(String video) {
        Line line = lines.get(video);
        return line == null ? VideoEvidence.NONE : recent.get(line, this::read);
    }

    private VideoEvidence read(Line line) {
        try (FileChannel channel = FileChannel.open(file)) {
            return Json.COMPACT.readValue(
                    Channels.newInputStream(channel.position(line.offset())), VideoEvidence.class);
        } catch (IOException e) {
            throw damaged(e);
        }
    }

    private FlowCutException damaged(IOException e) {
        return new FlowCutException(ErrorType.BAD_INPUT, file + ": cannot be read; assemble the dataset again", e);
    }
}
