package io.flowcut.activities.video.arena;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.activities.video.input.VideoIds;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of an {@code arena.yaml}: one arena for all videos, and one for each video that differs.
 *
 * @param videos may have entries of videos that are gone, which are kept
 */
public record ArenaFile(Arena all, List<OfVideo> videos) {
    public static final ArenaFile EMPTY = new ArenaFile(Arena.NONE, List.of());

    private static final int NAMED = 5;

    private static final String HEADING = """
            # For flowcut label --arena and flowcut export --arena. Numbers are pixels from the top left corner:
            # a rectangle is X,Y,WIDTH,HEIGHT, a circle X,Y,RADIUS, and a line or polygon X1,Y1,X2,Y2,...
            """;

    private static final Pattern WRONG_SPACE =
            Pattern.compile("(?m)^[ -]*[\\t\\u00a0\\u202f]|^[^#\\n]*:[\\u00a0\\u202f]");

    private static final YAMLMapper YAML = YAMLMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES, YAMLGenerator.Feature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
            .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER, YAMLGenerator.Feature.SPLIT_LINES)
            .build();

    /**
     * An arena that takes the place of the common one.
     *
     * @param sha256 the content of its video. Where a person has left that out, it is empty, and the name tells the video
     */
    public record OfVideo(String name, String sha256, Arena arena) {
        /** People write the name of the file, from which the id differs by its ending, its spaces and its accents. */
        private boolean gives(String id) {
            return sha256.isEmpty()
                    && Stream.of(name, name.replaceFirst("\\.[A-Za-z]\\w{1,3}$", ""))
                            .map(VideoIds::safe)
                            .anyMatch(id::equals);
        }
    }

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    private record Written(
            Arena.@Nullable Written all, @Nullable List<@Nullable WrittenVideo> videos) {}

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    private record WrittenVideo(
            @Nullable String name, @Nullable String sha256, Arena.@Nullable Written arena) {}

    /**
     * Reads a file; empty when there is none.
     *
     * @throws FlowCutException of type BadInput that names the file and its fault
     */
    public static Optional<ArenaFile> find(FileSystem files, Location file) {
        return files.isFile(file) ? files.read(file).map(content -> parse(file, content)) : Optional.empty();
    }

    /** Reads a file that the user has named. */
    public static ArenaFile read(FileSystem files, Location file) {
        return find(files, file).orElseThrow(() -> badInput(file, "no such file; expected an arena.yaml"));
    }

    private static ArenaFile parse(Location file, byte[] content) {
        String text = TextFile.text(file.toString(), content);
        try {
            Written written = YAML.readValue(text, Written.class);
            if (written == null) {
                return EMPTY;
            }
            List<OfVideo> videos = new ArrayList<>();
            for (WrittenVideo video : Objects.requireNonNullElse(written.videos(), List.<@Nullable WrittenVideo>of())) {
                if (video == null || video.name() == null) {
                    throw FlowCutException.config("an entry of videos has no name");
                }
                videos.add(new OfVideo(
                        video.name(), Objects.requireNonNullElse(video.sha256(), ""), parse(video.arena())));
            }
            return new ArenaFile(parse(written.all()), videos);
        } catch (UnrecognizedPropertyException e) {
            String known = e.getKnownPropertyIds().stream()
                    .map(String::valueOf)
                    .sorted()
                    .collect(Collectors.joining(", "));
            String cause = "unknown key " + e.getPropertyName() + "; known there: " + known;
            throw refusal(file, wrongSpace(text).orElse(cause), e);
        } catch (JsonProcessingException e) {
            String line =
                    e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + " ";
            throw refusal(file, wrongSpace(text).orElse(line + "is not as in an arena.yaml, or repeats a name"), e);
        } catch (FlowCutException e) {
            throw refusal(file, String.valueOf(e.getMessage()), e);
        }
    }

    /** Editors and web pages leave these behind, and nobody sees them. */
    private static Optional<String> wrongSpace(String text) {
        Matcher space = WRONG_SPACE.matcher(text);
        if (!space.find()) {
            return Optional.empty();
        }
        String kind = space.group().endsWith("\t") ? "a tab" : "a no-break space";
        return Optional.of("line " + text.substring(0, space.end()).lines().count() + " has " + kind
                + " where YAML needs plain spaces");
    }

    private static Arena parse(Arena.@Nullable Written written) {
        return written == null ? Arena.NONE : written.parse();
    }

    private static FlowCutException refusal(Location file, String cause, Exception thrown) {
        return new FlowCutException(ErrorType.BAD_INPUT, file + ": " + cause, thrown);
    }

    /** Writes a file, and keeps the comments that it has. */
    public void write(FileSystem files, Location file) {
        write(files, file, file);
    }

    /** Writes a file that will replace an earlier one, with the comments of that one. */
    public void write(FileSystem files, Location file, Location earlier) {
        List<@Nullable WrittenVideo> entries = new ArrayList<>();
        videos.forEach(video -> entries.add(new WrittenVideo(video.name, video.sha256, video.arena.written())));
        Written written = new Written(all.written(), entries);
        String commented = files.read(earlier)
                .map(content -> TextFile.text(earlier.toString(), content).replace(HEADING, ""))
                .orElse("");
        files.write(file, out -> {
            String text = HEADING + YamlComments.copy(commented, YAML.writeValueAsString(written));
            out.write(text.getBytes(StandardCharsets.UTF_8));
        });
    }

    /** @param digest of the video's content; empty where that is not known */
    public Optional<OfVideo> own(String name, String digest) {
        return videos.stream()
                .filter(video -> !digest.isEmpty() && video.sha256.equals(digest))
                .findFirst()
                .or(() -> videos.stream()
                        .filter(video -> video.sha256.isEmpty() && video.name.equals(name))
                        .findFirst())
                .or(() -> {
                    List<OfVideo> fitting =
                            videos.stream().filter(video -> video.gives(name)).toList();
                    return fitting.size() == 1 ? Optional.of(fitting.get(0)) : Optional.empty();
                });
    }

    /** A warning that names the entries which no video has taken. */
    public Optional<String> unused(Set<OfVideo> taken) {
        List<String> names = videos.stream()
                .filter(video -> !taken.contains(video))
                .map(OfVideo::name)
                .toList();
        if (names.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("entries of the arena file match none of these videos, and are not used: "
                + FolderListing.some(names, NAMED));
    }

    /** A video's own arena, or else the common one. */
    public Arena of(String name, String digest) {
        return of(own(name, digest));
    }

    /** The arena of a video whose {@linkplain #own entry} has been looked up. */
    public Arena of(Optional<OfVideo> own) {
        return own.map(OfVideo::arena).orElse(all);
    }

    Set<String> digests() {
        return videos.stream()
                .map(OfVideo::sha256)
                .filter(digest -> !digest.isEmpty())
                .collect(Collectors.toSet());
    }

    /** This file, changed so that a video has an arena of its own, or has none any more. */
    public ArenaFile withOwn(String name, String digest, Optional<Arena> arena) {
        List<OfVideo> changed = new ArrayList<>(videos);
        own(name, digest).ifPresent(changed::remove);
        arena.ifPresent(own -> changed.add(new OfVideo(name, digest, own)));
        return new ArenaFile(all, changed);
    }
}
