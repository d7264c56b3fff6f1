package io.flowcut.worker.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.primitives.Bytes;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.workflows.error.FlowCutException;
import io.temporal.failure.ApplicationFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.assertj.core.api.Assertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Commands that write run in random orders, between a user's own files, hand edits and expiring videos, and are stopped at a random file operation. No content of the user
 * may be lost, and repeating a stopped command must give the files of an uninterrupted run. The property flowcut.orders runs more sequences, and flowcut.orders.first others.
 */
@Tag("slow")
class CommandOrdersTest {
    private static final int FIRST = Integer.getInteger("flowcut.orders.first", 0);
    private static final int STEPS = 12;

    /** Each export has a folder of its own, and may also go to the folder that has the recordings. */
    private static final List<String> FORMATS =
            List.of("yolo", "yolo", "coco", "ytvis-frames", "davis", "mot", "table", "tiff");

    private static final List<String> PLACES = List.of(
            "project/notes.txt",
            "project/images/train/own.jpg",
            "exports/yolo/runs/best.pt",
            "exports/yolo/labels/train.cache",
            "exports/davis/cam0/own.png",
            "out/masks/cam0/own.png",
            "out/masks/own/0.png",
            "dataset/README.md",
            "training/model/notes.txt",
            "generated/frames/own.txt",
            "metrics.json");

    /** Files that record when they were made, and the image of the report, which may reuse those of an earlier one. */
    private static final Pattern TIMED = Pattern.compile(".*(run\\.json|report\\.html|labels\\.png|\\.zip)");

    @TempDir
    Path folder;

    @Test
    void nothingOfTheUserIsLostAndARepeatedCommandGivesTheResultOfAnUninterruptedOne() throws Exception {
        int stops = 0;
        for (int seed = FIRST; seed < FIRST + Integer.getInteger("flowcut.orders", 15); seed++) {
            Sequence sequence = new Sequence(seed);
            try (sequence) {
                sequence.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("sequence " + seed + " after " + sequence.log, e);
            }
            stops += sequence.stops;
        }
        assertThat(stops).isPositive();
    }

    /** As for a process that is killed, this operation and all later ones have no effect. */
    private static final class Stopped extends Error {}

    /** @param overwrites whether the user has allowed it to overwrite what is in its way */
    private record Command(String text, boolean overwrites, ThrowingCallable work) {}

    private final class Sequence implements AutoCloseable {
        final List<String> log = new ArrayList<>();
        int stops;

        private final Random random;
        private final Path here;
        private final Path root;
        private final Project project;

        /** The digests of what must stay somewhere in the folder, with the paths at which it was written. */
        private final Map<String, String> precious = new HashMap<>();

        private final Set<String> expired = new TreeSet<>();
        private int videos;
        private int texts;

        Sequence(int seed) {
            random = new Random(new SplittableRandom(seed).nextLong());
            here = folder.resolve("sequence-" + seed);
            root = here.resolve("root");
            project = new Project(root, here.resolve("scratch"));
        }

        void run() throws IOException {
            record();
            record();
            project.label(0, "files", false, false);
            for (int step = 0; step < STEPS; step++) {
                if (random.nextInt(3) == 0) {
                    act();
                }
                attempt(command());
            }
        }

        private <T> T anyOf(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private Command command() {
            boolean replace = random.nextInt(3) == 0;
            int variant = random.nextInt(4);
            String video = "cam" + random.nextInt(videos);
            String option = replace ? " --replace" : "";
            return switch (random.nextInt(16)) {
                case 0, 1, 2 -> {
                    String layout = random.nextInt(4) == 0 ? "packed" : "files";
                    boolean append = random.nextBoolean();
                    yield new Command(
                            "label " + variant + " " + layout + (append ? " --append" : "") + option,
                            false,
                            () -> project.label(variant, layout, replace, append));
                }
                case 3, 4 -> new Command("review " + video, false, () -> project.review(video, variant < 2));
                case 5 -> typed("remove " + video + " --from @out");
                case 6 -> new Command("assemble" + option, false, () -> project.assemble(variant, replace));
                case 7 -> new Command("train " + variant + option, false, () -> project.train(variant, replace));
                case 8 ->
                    typed(anyOf(List.of(
                                    "generate --clips 1 --frames 2 --size 64x64 --out @generated --seed " + variant % 2,
                                    "evaluate ytvis --gt @out --pred @out --json @metrics.json",
                                    "review @out --out @exports/doubts"))
                            + option);
                default -> {
                    String format = anyOf(FORMATS);
                    String every = variant == 0 && !format.equals("table") ? " --every 2" : "";
                    String target = random.nextInt(3) == 0 ? "project" : "exports/" + format;
                    yield typed("export @out --format " + format + " --out @" + target + every + option);
                }
            };
        }

        private Command typed(String line) {
            return new Command(line, line.endsWith("--replace"), () -> project.run(line));
        }

        /** Does something that a user does between commands. */
        private void act() throws IOException {
            switch (random.nextInt(8)) {
                case 0 -> record();
                case 1 -> expire();
                case 2, 3, 4 -> write(anyOf(PLACES), ("own text " + texts++).getBytes(StandardCharsets.UTF_8));
                default -> edit();
            }
        }

        private void record() throws IOException {
            log.add("record cam" + videos);
            String frames = Project.VIDEOS + "/cam" + videos + "/";
            project.record(videos++);
            files().forEach((path, digest) -> {
                if (path.startsWith(frames)) {
                    precious.put(digest, path);
                }
            });
        }

        private void expire() {
            String video = "cam" + random.nextInt(videos);
            if (expired.size() + 1 < videos && expired.add(video)) {
                log.add("expire " + video);
                precious.values().removeIf(path -> path.startsWith(Project.VIDEOS + "/" + video + "/"));
                DiskFiles.FAST.deleteAll(
                        Location.of(root.resolve(Project.VIDEOS).resolve(video)));
            }
        }

        /** Adds spaces to a file that FlowCut wrote, which leaves text and images readable. */
        private void edit() throws IOException {
            Map<String, List<String>> byFolder = files().keySet().stream()
                    .filter(path -> path.matches(".*\\.(json|png|txt|csv|yaml|html|md)")
                            && !path.startsWith(Project.VIDEOS)
                            && !path.startsWith("out/checked/"))
                    .collect(Collectors.groupingBy(
                            path -> path.substring(0, path.indexOf('/') + 1), TreeMap::new, Collectors.toList()));
            if (!byFolder.isEmpty()) {
                String path = anyOf(anyOf(List.copyOf(byFolder.values())));
                write(
                        path,
                        Bytes.concat(
                                Files.readAllBytes(root.resolve(path)),
                                " ".repeat(++texts).getBytes(StandardCharsets.UTF_8)));
            }
        }

        private void write(String path, byte[] content) throws IOException {
            log.add("write " + path);
            precious.remove(files().get(path));
            Files.createDirectories(root.resolve(path).getParent());
            Files.write(root.resolve(path), content);
            precious.put(Sha256.of(content), path);
        }

        /** Runs a command whole, and then, in most cases, again from the same state with a stop and a repeat. */
        private void attempt(Command command) throws IOException {
            log.add(command.text());
            Path saved = here.resolve("saved");
            copy(root, saved);
            Map<String, String> earlier = Map.copyOf(precious);
            int operations = runChecked(command, Integer.MAX_VALUE);
            Map<String, String> uninterrupted = result();
            if (random.nextInt(4) == 0 || operations == 0) {
                return;
            }
            copy(saved, root);
            precious.clear();
            precious.putAll(earlier);
            // Most operations only read or stage files, so half of the stops come near the end.
            int stop = operations - random.nextInt(random.nextBoolean() ? operations : Math.min(operations, 40));
            log.add("stopped at " + stop + " of " + operations);
            stops++;
            runChecked(command, stop);
            int next = random.nextInt(4);
            if (next == 0) {
                return;
            }
            if (next == 1) {
                act();
            }
            log.add("again");
            runChecked(command, Integer.MAX_VALUE);
            if (next > 1) {
                assertThat(Maps.difference(uninterrupted, result())).matches(MapDifference::areEqual);
            }
        }

        /** Returns the number of its file operations. */
        private int runChecked(Command command, int stop) throws IOException {
            Map<String, String> before = files();
            AtomicInteger operations = new AtomicInteger();
            Throwable thrown = SignOfLife.watching(
                    () -> {
                        if (operations.incrementAndGet() >= stop) {
                            throw new Stopped();
                        }
                    },
                    () -> Assertions.catchThrowable(command.work()));
            if (thrown != null && operations.get() < stop) {
                log.add("(refused)");
                assertThat(Throwables.getCausalChain(thrown))
                        .as("a refusal names its cause")
                        .anyMatch(cause -> cause instanceof FlowCutException || cause instanceof ApplicationFailure);
                assertThat(Throwables.getRootCause(thrown).getMessage()).doesNotContain("Exception");
            }

            Map<String, String> after = files();
            Set<String> left = Set.copyOf(after.values());
            if (command.overwrites()) {
                precious.keySet().removeIf(digest -> !left.contains(digest) && after.containsKey(precious.get(digest)));
            }
            assertThat(Maps.filterKeys(precious, digest -> !left.contains(digest))
                            .values())
                    .as("lost files of the user")
                    .isEmpty();
            if (!command.overwrites()) {
                assertThat(after.keySet())
                        .as("the last frames of expired videos")
                        .containsAll(Sets.filter(before.keySet(), path -> isExpiredFrame(path)));
            }
            if (before.containsKey("training/training.json") && before.containsKey("training/model/model.json")) {
                assertThat(left).as("the finished model").contains(before.get("training/model/model.json"));
            }
            return operations.get();
        }

        private boolean isExpiredFrame(String path) {
            return path.endsWith(".jpg") && expired.stream().anyMatch(path::contains);
        }

        /** The digest of each file that is not hidden. */
        private Map<String, String> files() throws IOException {
            Map<String, String> digests = new TreeMap<>();
            for (Path file : FileTree.files(root)) {
                String path = root.relativize(file).toString();
                if (!path.contains(OutputNames.OWN)) {
                    digests.put(path, Sha256.of(Files.readAllBytes(file)));
                }
            }
            return digests;
        }

        private Map<String, String> result() throws IOException {
            Map<String, String> digests = files();
            digests.replaceAll((path, digest) -> TIMED.matcher(path).matches() ? "" : digest);
            return digests;
        }

        /** The files keep their times. */
        private void copy(Path from, Path to) throws IOException {
            DiskFiles.FAST.deleteAll(Location.of(to));
            for (Path file : FileTree.files(from)) {
                Path copy = to.resolve(from.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
                Files.setLastModifiedTime(copy, Files.getLastModifiedTime(file));
            }
        }

        @Override
        public void close() {
            project.close();
            DiskFiles.FAST.deleteAll(Location.of(here));
        }
    }
}
