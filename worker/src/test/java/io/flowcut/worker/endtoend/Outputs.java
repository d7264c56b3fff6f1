package io.flowcut.worker.endtoend;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.hash.Hashing;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.worker.FlowCut;
import io.flowcut.worker.cli.Terminal;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.DemoClipFolder;
import io.flowcut.worker.service.StandardPipeline;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Runs the program in this process, and looks at what it wrote. */
public final class Outputs {
    /** Coarse tokens and no refinement, so that a test takes seconds. */
    static final List<String> QUICK =
            List.of("--set", "features.size=160x160", "--set", "crf.iterations=2", "--set", "chunk.frames=4");

    private Outputs() {}

    /** What a run left behind. */
    public record Run(int exitCode, String out, String err) {
        /** The last line of standard output. */
        JsonNode json() throws IOException {
            return new ObjectMapper().readTree(out.strip().lines().reduce("", (first, second) -> second));
        }
    }

    /** {@code label --json} with quick settings. */
    static Run label(Path input, Path out, String... more) {
        return run(labelArguments(input, out, more));
    }

    /** {@code label --json} with quick settings, on disks or in S3. */
    public static Run label(String input, String out, String... more) {
        return run(labelArguments(input, out, more));
    }

    /** Any command. */
    public static Run run(List<String> arguments) {
        StringWriter standard = new StringWriter();
        StringWriter error = new StringWriter();
        int exitCode = new FlowCut(
                        new Terminal(new PrintWriter(standard), new PrintWriter(error), false),
                        Map.of(),
                        new StandardPipeline(Map.of()))
                .run(arguments.toArray(String[]::new));
        return new Run(exitCode, standard.toString(), error.toString());
    }

    static List<String> labelArguments(Path input, Path out, String... more) {
        // A scratch folder for each output: what one test leaves there, another would reuse.
        List<String> settings = new ArrayList<>(List.of("--set", "storage.scratch=" + out + "-scratch"));
        settings.addAll(List.of(more));
        return labelArguments(input.toString(), out.toString(), settings.toArray(String[]::new));
    }

    private static List<String> labelArguments(String input, String out, String... more) {
        List<String> arguments = new ArrayList<>(List.of("label", input, "--out", out, "--name", "t", "--json"));
        arguments.addAll(QUICK);
        arguments.addAll(List.of(more));
        return arguments;
    }

    /** A short generated clip; returns the folder of its frames. */
    public static Path clip(Path folder, int frames) {
        DemoClipFolder clip = new DemoClipFolder(folder);
        clip.write(new DemoClip(new DemoClip.Options(3, frames, 2, 160, 120)));
        return clip.frames();
    }

    /**
     * Flips a bit in every file that holds what a step computed for a chunk.
     *
     * @param folder a store's objects, or a scratch folder's files
     * @return how many were damaged
     */
    static int damage(Path folder) throws IOException {
        int damaged = 0;
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : (Iterable<Path>) files.filter(Files::isRegularFile)::iterator) {
                byte[] content = Files.readAllBytes(file);
                // The length of the first record; JSON and what is compressed begin otherwise.
                if (content.length > 0 && content[0] == 0) {
                    content[content.length / 2] ^= 1;
                    Files.write(file, content);
                    damaged++;
                }
            }
        }
        return damaged;
    }

    /** SHA-256 of every file of the labels, by its path. */
    public static Map<String, String> labelDigests(Path out) throws IOException, NoSuchAlgorithmException {
        Map<String, String> digests = new TreeMap<>();
        try (Stream<Path> files = Files.walk(out)) {
            for (Path file : (Iterable<Path>) files.filter(Files::isRegularFile)::iterator) {
                String name = out.relativize(file).toString();
                if (name.startsWith("masks") || name.equals("annotations.json") || name.equals("segments.json")) {
                    byte[] sha256 = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
                    digests.put(name, HexFormat.of().formatHex(sha256));
                }
            }
        }
        return digests;
    }

    /** The digest of the pixels of each mask below a folder. Releases compress the same pixels in different ways. */
    public static Map<String, String> pixelDigests(Path masks) throws IOException {
        Map<String, String> digests = new TreeMap<>();
        try (Stream<Path> all = Files.walk(masks)) {
            for (Path file : all.filter(one -> one.toString().endsWith(".png")).toList()) {
                byte[] pixels = PalettePng.read(file).labels();
                digests.put(
                        masks.relativize(file).toString(),
                        Hashing.sha256().hashBytes(pixels).toString());
            }
        }
        return digests;
    }
}
