package io.flowcut.activities.corrections;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Joins two YouTube-VIS files that FlowCut wrote for the same videos: each video comes from one of them. Only the numbers of videos,
 * annotations and classes change. No mask is decoded, and one entry is in memory at a time.
 */
public final class VisSplice {
    private final JsonGenerator out;
    private final Map<String, Integer> classes = new HashMap<>();
    private long videos;
    private long annotations;

    private VisSplice(JsonGenerator out) {
        this.out = out;
    }

    /**
     * Writes the file, with the head of the later one.
     *
     * @param ids of the videos, in the order of both files
     * @param kept tells the videos that come from the earlier file
     * @return how many annotations of each class came from the earlier file
     */
    public static Map<String, Long> write(
            InputStream earlier, InputStream later, List<String> ids, Predicate<String> kept, OutputStream to)
            throws IOException {
        try (JsonGenerator out = Json.COMPACT.createGenerator(to);
                JsonParser first = Json.COMPACT.createParser(earlier);
                JsonParser second = Json.COMPACT.createParser(later)) {
            VisSplice splice = new VisSplice(out.disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM));
            Source old = splice.new Source(first);
            Source fresh = splice.new Source(second);
            fresh.names.forEach((id, name) -> splice.classes.putIfAbsent(name, id));
            out.writeStartObject();
            for (Map.Entry<String, JsonNode> field : fresh.head.properties()) {
                out.writePOJOField(field.getKey(), field.getValue());
            }
            out.writeArrayFieldStart("videos");
            for (String id : ids) {
                old.videos(id, kept.test(id));
                fresh.videos(id, !kept.test(id));
            }
            out.writeEndArray();
            out.writeArrayFieldStart("annotations");
            old.enterAnnotations();
            fresh.enterAnnotations();
            for (int i = 0; i < ids.size(); i++) {
                old.annotations(i);
                fresh.annotations(i);
            }
            out.writeEndArray();
            out.writeEndObject();
            return old.copied;
        }
    }

    /**
     * The entries of one video in a file.
     *
     * @param last the number of the last one
     * @param shift what is added to their numbers
     */
    private record Entries(long last, long shift, boolean copied) {}

    private final class Source {
        private final JsonParser in;
        private final ObjectNode head = Json.COMPACT.createObjectNode();
        private final Map<Integer, String> names = new HashMap<>();
        private final List<Entries> entries = new ArrayList<>();
        private final Map<String, Long> copied = new HashMap<>();
        private @Nullable ObjectNode video;
        private long read;

        /** The video of the annotation that the parser is in; beyond all after the last. */
        private long annotated;

        Source(JsonParser in) throws IOException {
            this.in = in;
            in.nextToken();
            for (String field = in.nextFieldName(); !"videos".equals(field); field = in.nextFieldName()) {
                in.nextToken();
                head.set(field, in.<JsonNode>readValueAsTree());
            }
            for (JsonNode one : head.path("categories")) {
                names.put(one.path("id").asInt(), one.path("name").asText());
            }
            in.nextToken();
            nextVideo();
        }

        private void nextVideo() throws IOException {
            video = in.nextToken() == JsonToken.START_OBJECT ? in.readValueAsTree() : null;
        }

        void videos(String id, boolean copy) throws IOException {
            long shift = videos - read;
            while (video != null && video.at("/file_names/0").asText().startsWith(id + "/")) {
                read++;
                if (copy) {
                    out.writeTree(video.put("id", ++videos));
                }
                nextVideo();
            }
            entries.add(new Entries(read, shift, copy));
        }

        void enterAnnotations() throws IOException {
            if (video != null) {
                throw new IOException("the earlier file has other videos");
            }
            expect("annotations");
            nextAnnotation();
        }

        private void nextAnnotation() throws IOException {
            annotated = Long.MAX_VALUE;
            if (in.nextToken() == JsonToken.START_OBJECT) {
                expect("id");
                expect("video_id");
                annotated = in.getLongValue();
            }
        }

        /** Goes to the value of the next field. */
        private void expect(String field) throws IOException {
            if (!field.equals(in.nextFieldName())) {
                throw new IOException("the field " + field + " is not in its place");
            }
            in.nextToken();
        }

        void annotations(int position) throws IOException {
            for (Entries own = entries.get(position); annotated <= own.last(); nextAnnotation()) {
                if (own.copied()) {
                    copyAnnotation(annotated + own.shift());
                } else {
                    while (in.nextToken() != JsonToken.END_OBJECT) {
                        in.skipChildren();
                    }
                }
            }
        }

        private void copyAnnotation(long ofVideo) throws IOException {
            expect("category_id");
            String name = names.getOrDefault(in.getIntValue(), "");
            Integer category = classes.get(name);
            if (category == null) {
                throw new IOException("the class " + name + " is gone");
            }
            copied.merge(name, 1L, Long::sum);
            out.writeStartObject();
            out.writeNumberField("id", ++annotations);
            out.writeNumberField("video_id", ofVideo);
            out.writeNumberField("category_id", category);
            while (in.nextToken() != JsonToken.END_OBJECT) {
                out.copyCurrentStructure(in);
            }
            out.writeEndObject();
        }
    }
}
