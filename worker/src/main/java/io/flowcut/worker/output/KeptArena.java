package io.flowcut.worker.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.video.arena.Arena;
import io.flowcut.activities.video.arena.ArenaFile;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.Warning;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives an output the arena that its videos were labelled with, for its review and its tables. In a collection, each video keeps the arena of its own job. What a person
 * has drawn in the output always stays.
 */
public record KeptArena(FileSystem files, Location root) {
    /** Copies the arena file of a job that is being opened, since the worker that publishes may not reach it. */
    public void remember(PipelineConfig job) {
        named(job)
                .map(Location::of)
                .filter(files::isFile)
                .ifPresent(file -> files.copy(file, root.resolve(OutputNames.GIVEN_ARENA)));
    }

    private static Optional<String> named(PipelineConfig job) {
        return job.footage().arenaFiles().stream().findFirst();
    }

    /** Stages arena.yaml if the videos of a job change it, and returns warnings. */
    List<Warning> stage(PipelineConfig job, Iterable<VideoResult> videos, Staging staging) {
        Location given = root.resolve(OutputNames.GIVEN_ARENA);
        Optional<byte[]> content = named(job).flatMap(any -> files.read(given));
        if (content.isEmpty()) {
            return List.of();
        }
        Location own = root.resolve(OutputNames.ARENA);
        Location staged = staging.place().resolve(OutputNames.ARENA);
        Optional<byte[]> earlier = files.read(own);
        Optional<VideoResult> firstKept =
                Streams.stream(videos).filter(video -> video.kept().isPresent()).findFirst();
        List<String> copies = copies();
        if (firstKept.isEmpty() && earlier.map(Sha256::of).map(copies::contains).orElse(true)) {
            String digests = Streams.concat(copies.stream(), Stream.of(Sha256.of(content.get())))
                    .distinct()
                    .collect(Collectors.joining("\n"));
            files.write(root.resolve(OutputNames.COPIED_ARENAS), out -> out.write(digests.getBytes(UTF_8)));
            files.copy(given, staged);
            return List.of();
        }
        if (Arrays.equals(earlier.orElse(null), content.get())) {
            return List.of();
        }
        String differs = own + " differs from " + named(job).orElseThrow()
                + ", and is kept; export uses it unless you pass --arena";
        if (firstKept.isEmpty() || !job.dataset().append()) {
            return List.of(Warning.ofOutput(Warning.OTHER_ARENA, differs));
        }
        boolean firstFile = job.footage()
                .region()
                .equals(firstKept.get().origin().orElseThrow().settings().get("footage.region"));
        try {
            List<String> refused = addVideos(ArenaFile.read(files, given), firstFile, videos, staged);
            return refused.isEmpty() ? List.of() : List.of(new Warning(Warning.OTHER_ARENA, refused, differs));
        } catch (FlowCutException e) {
            // A slip in a file that a person edits must not cost the job.
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return List.of(Warning.ofOutput(
                    Warning.OTHER_ARENA, "the arena of the new videos is not kept: " + e.getMessage()));
        }
    }

    /** The digests of the files that jobs have copied into the output. An arena with one of them holds nobody's work, so a job may replace it. */
    private List<String> copies() {
        return files.read(root.resolve(OutputNames.COPIED_ARENAS)).stream()
                .flatMap(bytes -> new String(bytes, UTF_8).lines())
                .toList();
    }

    /**
     * Gives each new video an entry where the output would measure it otherwise than its job says. Returns the videos that have another entry already.
     *
     * @param firstFile whether the job names the file that the output's arena began as. What people have added to that since holds for the new videos too
     */
    private List<String> addVideos(ArenaFile given, boolean firstFile, Iterable<VideoResult> videos, Location staged) {
        ArenaFile before =
                ArenaFile.find(files, root.resolve(OutputNames.ARENA)).orElse(ArenaFile.EMPTY);
        ArenaFile after = before;
        List<String> refused = new ArrayList<>();
        for (VideoResult video : videos) {
            String id = video.videoId();
            String digest = video.info().digest();
            if (video.kept().isPresent()) {
                continue;
            }
            Arena wanted = given.of(id, digest);
            Arena present = after.of(id, digest);
            if (wanted.equals(present)
                    || (firstFile
                            && given.own(id, digest).isEmpty()
                            && wanted.regions().equals(present.regions()))) {
                continue;
            }
            if (after.own(id, digest).isPresent()) {
                refused.add(id);
            } else {
                after = after.withOwn(id, digest, Optional.of(wanted));
            }
        }
        if (!after.equals(before)) {
            after.write(files, staged, root.resolve(OutputNames.ARENA));
        }
        return refused;
    }
}
