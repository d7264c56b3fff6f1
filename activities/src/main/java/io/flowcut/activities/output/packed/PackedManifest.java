package io.flowcut.activities.output.packed;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The content of packed.json. A part is named after a digest of what it holds, so the digest of this file stands for all labels.
 *
 * @param namedBy the model that gave the tracks their classes; empty if none did
 * @param classes in the order of their numbers
 * @param parts of all tables, and those of each table in the order of its rows
 * @param videos in the order of their rows
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record PackedManifest(
        int format,
        String name,
        String labelledBy,
        String namedBy,
        List<String> classes,
        List<Part> parts,
        List<Video> videos) {
    /** To be raised when the tables change for the same labels. */
    public static final int FORMAT = 1;

    static final List<String> TABLES =
            List.of(OutputNames.MASK_TABLE, OutputNames.FRAME_TABLE, OutputNames.SEGMENT_TABLE);

    private static final Pattern PART = Pattern.compile("[a-z]+\\.parquet/\\d+-[0-9a-f]+-\\d+\\.parquet");

    public PackedManifest {
        if (format != FORMAT) {
            throw new IllegalArgumentException("it has the format " + format + ", and this release reads " + FORMAT);
        }
        classes = List.copyOf(classes);
        parts = List.copyOf(parts);
        videos = List.copyOf(videos);
        for (String table : TABLES) {
            long rows = parts.stream()
                    .filter(part -> part.isOf(table))
                    .mapToLong(Part::rows)
                    .sum();
            if (rows != videos.stream().mapToLong(video -> video.rows(table)).sum()) {
                throw new IllegalArgumentException("its parts and its videos differ in the rows of " + table);
            }
        }
    }

    /** @param path relative to the output folder */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Part(String path, int rows) {
        public Part {
            if (!isPart(path) || rows < 0) {
                throw new IllegalArgumentException(path + " is no part of a table");
            }
        }

        boolean isOf(String table) {
            return path.startsWith(table + "/");
        }

        private String batch() {
            return path.substring(path.indexOf('/') + 1, path.lastIndexOf('-'));
        }
    }

    /**
     * A video, with its number of rows in each table.
     *
     * @param framesBefore with {@code framesAfter}, the frames around a clip, which have no rows
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Video(
            String id,
            int width,
            int height,
            int frames,
            long masks,
            long segmentMasks,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int framesBefore,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int framesAfter) {
        public Video {
            if (width < 1
                    || height < 1
                    || Math.min(framesBefore, framesAfter) < 0
                    || frames <= (long) framesBefore + framesAfter
                    || masks < 0
                    || segmentMasks < 0) {
                throw new IllegalArgumentException("a size or a count of the video " + id + " is too small");
            }
        }

        /** A row for each of its frames, given those of the table. */
        public List<FrameRow> allFrames(List<FrameRow> rows) {
            return new ComputedList<>(
                    frames,
                    frame -> frame >= framesBefore && frame < frames - framesAfter
                            ? rows.get(frame - framesBefore)
                            : new FrameRow(id, frame, FrameSource.numbered(frame), /* labelled= */ false));
        }

        long rows(String table) {
            return switch (table) {
                case OutputNames.MASK_TABLE -> masks;
                case OutputNames.FRAME_TABLE -> frames - framesBefore - framesAfter;
                case OutputNames.SEGMENT_TABLE -> segmentMasks;
                default -> throw new IllegalArgumentException(table + " is no table");
            };
        }
    }

    /**
     * Videos that share their parts.
     *
     * @param name begins the name of each part: its number, and a digest of its content
     */
    public record Batch(String name, List<Part> parts, List<Video> videos) {
        public int number() {
            return Integer.parseInt(name.substring(0, name.indexOf('-')));
        }
    }

    /** In their order. Every video has frames, so the rows of that table tell where a batch ends. */
    public List<Batch> batches() {
        Map<String, List<Part>> byBatch = new LinkedHashMap<>();
        parts.forEach(part ->
                byBatch.computeIfAbsent(part.batch(), name -> new ArrayList<>()).add(part));
        List<Batch> batches = new ArrayList<>();
        Iterator<Video> rest = videos.iterator();
        byBatch.forEach((name, own) -> {
            long frames = own.stream()
                    .filter(part -> part.isOf(OutputNames.FRAME_TABLE))
                    .mapToLong(Part::rows)
                    .sum();
            List<Video> members = new ArrayList<>();
            while (frames > 0 && rest.hasNext()) {
                Video video = rest.next();
                members.add(video);
                frames -= video.rows(OutputNames.FRAME_TABLE);
            }
            batches.add(new Batch(name, own, members));
        });
        return batches;
    }

    public static boolean isPart(String path) {
        return PART.matcher(path).matches();
    }

    /** @throws FlowCutException of type BadInput when it is missing or malformed */
    public static PackedManifest read(FileSystem files, Location folder) {
        Location file = folder.resolve(OutputNames.PACKED);
        try (InputStream in = files.open(file).orElseThrow(() -> FlowCutException.badInput(file, "no such file"))) {
            return Optional.ofNullable(Json.complete(PackedManifest.class).<PackedManifest>readValue(in))
                    .orElseThrow(() -> FlowCutException.badInput(file, "an object was expected"));
        } catch (IOException e) {
            String cause = e.getCause() instanceof IllegalArgumentException refused
                    ? refused.getMessage()
                    : e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
            throw FlowCutException.badInput(file, "cannot be read: " + FlowCutException.oneLine(cause));
        }
    }
}
