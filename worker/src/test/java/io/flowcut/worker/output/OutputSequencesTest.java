package io.flowcut.worker.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageListener;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CvatImport;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.edits.CorrectionImport;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two writers change one output in random ways, while either may be killed at any write or have the other one come between. A plain model says what the output must hold. The property
 * flowcut.sequences runs more sequences, and flowcut.sequences.first others.
 */
@Tag("slow")
class OutputSequencesTest {
    private static final int FIRST = Integer.getInteger("flowcut.sequences.first", 0);
    private static final int STEPS = 10;
    private static final List<String> NAMES = List.of("zebra", "ant", "mole", "bee");

    @TempDir
    Path folder;

    @Test
    void onADiskTheOutputHoldsWhatTheModelSays() throws Exception {
        run(0, 40, Optional.empty());
    }

    @Test
    void inS3TheOutputHoldsWhatTheModelSays() throws Exception {
        runInS3(0, 8);
    }

    @Test
    @Tag("extended")
    void furtherSequencesOnADiskHoldToo() throws Exception {
        run(40, Integer.getInteger("flowcut.sequences", 200), Optional.empty());
    }

    @Test
    @Tag("extended")
    void furtherSequencesInS3HoldToo() throws Exception {
        runInS3(8, Integer.getInteger("flowcut.sequences", 40));
    }

    private void runInS3(int from, int end) throws Exception {
        try (S3Server server = new S3Server(folder.resolve("s3"))) {
            run(from, end, Optional.of(server));
        }
    }

    private void run(int from, int end, Optional<S3Server> server) throws Exception {
        for (int seed = FIRST + from; seed < FIRST + end; seed++) {
            Sequence sequence = new Sequence(seed, server);
            try (sequence) {
                sequence.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("sequence " + seed + " after " + sequence.log, e);
            }
        }
    }

    /**
     * What an output holds.
     *
     * @param places where each video lay when a job last saw it, by its content
     * @param names the class that a person gave its track, also while the video is not in the output
     */
    private record Model(Map<Integer, Path> places, Map<Integer, String> names) {
        /** Every video keeps its labels, also when other content is at its place. */
        Model appending(Map<Integer, Path> labelled) {
            Map<Integer, Path> next = new HashMap<>(places);
            next.putAll(labelled);
            return new Model(next, names);
        }

        Model without(int video) {
            return new Model(Map.copyOf(Maps.filterKeys(places, other -> other != video)), names);
        }

        Model naming(int video, String name) {
            Map<Integer, String> next = new HashMap<>(names);
            next.put(video, name);
            return new Model(places, next);
        }

        Map<Integer, String> classes() {
            return Maps.toMap(places.keySet(), video -> names.getOrDefault(video, "object"));
        }
    }

    private final class Sequence implements AutoCloseable {
        final List<String> log = new ArrayList<>();
        private final Random random;
        private final Path here;
        private final Path inbox;
        private final Location out;
        private final Path outOnDisk;
        private final Faults faults = new Faults().countingWrites();

        /** The first one meets the faults. They are two machines, and change their roles. */
        private final List<UnlabelledVideos> faulty = new ArrayList<>();

        private final List<UnlabelledVideos> sound = new ArrayList<>();
        private int turn;

        /** The files of the inbox, by their content. */
        private final Map<Integer, Path> files = new TreeMap<>();

        private int contents;
        private int rotations;

        /** After a kill, more than one state is right. */
        private Set<Model> models = Set.of(new Model(Map.of(), Map.of()));

        private final Map<Integer, String> ids = new HashMap<>();
        private final Map<String, Integer> numbers = new HashMap<>();

        Sequence(int seed, Optional<S3Server> server) {
            random = new Random(new SplittableRandom(seed).nextLong());
            here = folder.resolve("sequence-" + seed);
            inbox = here.resolve("inbox");
            out = server.isPresent()
                    ? Location.of("s3://" + S3Server.BUCKET + "/out-" + seed)
                    : Location.of(here.resolve("out"));
            outOnDisk = server.map(s3 -> s3.file("out-" + seed)).orElse(here.resolve("out"));
            for (String machine : List.of("a", "b")) {
                Path scratch = here.resolve(machine).resolve("scratch");
                FlowCutConfig config = FlowCutConfig.DEFAULT
                        .with("storage.scratch", scratch.toString())
                        .with("dataset.layout", seed % 2 == 0 ? "files" : "packed");
                StorageOptions options = S3Server.options(
                        here.resolve("store").toString(),
                        server.map(S3Server::endpoint).orElse(""),
                        0,
                        scratch);
                faulty.add(
                        new UnlabelledVideos(config, new Storage(options, StorageListener.NONE, faults::around), out));
                sound.add(new UnlabelledVideos(config, new Storage(options), out));
            }
        }

        private UnlabelledVideos writer() {
            return faulty.get(turn);
        }

        private UnlabelledVideos other() {
            return sound.get(1 - turn);
        }

        void run() throws IOException {
            addFile();
            rotate();
            other().append(inbox);
            models = Set.of(new Model(Map.copyOf(files), Map.of()));
            check();
            for (int step = 0; step < STEPS; step++) {
                turn = random.nextInt(2);
                switch (random.nextInt(10)) {
                    case 0, 1, 2 -> job(true);
                    case 3 -> job(false);
                    case 4, 5 -> edit();
                    case 6 -> importNames();
                    case 7 -> remove();
                    default -> changeFiles();
                }
                if (random.nextInt(3) == 0) {
                    log.add("gc");
                    other().collectGarbage();
                }
            }
            check();
        }

        private void addFile() throws IOException {
            files.put(++contents, inbox.resolve("clip-" + contents + ".mp4"));
            UnlabelledVideos.write(files.get(contents), contents);
            log.add("add " + contents);
        }

        /** Each file of a recorder gets the next number, and the newest one has none. */
        private void rotate() throws IOException {
            IntFunction<Path> place = age -> inbox.resolve("recorder/cam" + (age == 0 ? "" : "." + age) + ".mp4");
            for (int age = rotations++; age > 0; age--) {
                move(place.apply(age - 1), place.apply(age));
            }
            files.put(++contents, place.apply(0));
            UnlabelledVideos.write(files.get(contents), contents);
            log.add("rotate " + contents);
        }

        private void move(Path from, Path to) throws IOException {
            Files.createDirectories(to.getParent());
            Files.move(from, to);
            files.replaceAll((content, file) -> file.equals(from) ? to : file);
        }

        private void changeFiles() throws IOException {
            List<Integer> loose = files.keySet().stream()
                    .filter(video -> !files.get(video).getParent().endsWith("recorder"))
                    .toList();
            int change = random.nextInt(loose.isEmpty() ? 2 : 5);
            if (change < 2) {
                if (change == 0) {
                    addFile();
                } else {
                    rotate();
                }
                return;
            }
            int video = loose.get(random.nextInt(loose.size()));
            Path file = files.get(video);
            log.add(List.of("move ", "expire ", "overwrite ").get(change - 2) + video);
            if (change == 2) {
                String name = random.nextBoolean() ? file.getFileName().toString() : "renamed-" + log.size() + ".mp4";
                move(file, inbox.resolve("day-" + log.size()).resolve(name));
                return;
            }
            Files.delete(files.remove(video));
            if (change == 4) {
                files.put(++contents, file);
                UnlabelledVideos.write(file, contents);
            }
        }

        /** A job that follows a kill finds the folder as that has left it. */
        private void job(boolean append) throws IOException {
            changeFiles();
            log.add(append ? "append" : "replace");
            List<StagedLabels> staged = new ArrayList<>();
            if (!attempt(20, () -> staged.add(writer().stage(inbox, append)), false)) {
                return;
            }
            Map<Integer, Path> inputs = Map.copyOf(files);
            Map<Integer, Path> labelled = Map.copyOf(Maps.filterValues(inputs, isListed(staged.get(0))::test));
            if (append && models.size() == 1) {
                Map<Integer, Path> before = models.iterator().next().places();
                assertThat(labelled)
                        .as("the videos that the job labels")
                        .isEqualTo(Maps.filterEntries(
                                inputs, file -> !file.getValue().equals(before.get(file.getKey()))));
            }
            switch (random.nextInt(6)) {
                case 0 -> edit();
                case 1 -> remove();
                case 2 -> other().collectGarbage();
                default -> log.add("at once");
            }
            UnaryOperator<Model> change =
                    model -> append ? model.appending(labelled) : new Model(inputs, model.names());
            boolean done = attempt(35, () -> writer().publish(staged.get(0)), true);
            if (!done && random.nextBoolean()) {
                log.add("retry");
                other().publish(staged.get(0));
                done = true;
            }
            apply(change, done);
            if (!append) {
                ids.clear();
            }
            if (done) {
                assertThat(other().output().snapshot().lacksCorrections()).isFalse();
                check();
            }
        }

        private Predicate<Path> isListed(StagedLabels labels) {
            Set<String> uris = new HashSet<>();
            Preparation.forEachVideo(other().storage(), labels.opened().request(), video -> uris.add(video.uri()));
            return file -> uris.contains(Location.of(file).uri());
        }

        private int anyVideo() {
            check();
            List<Integer> videos = ids.keySet().stream().sorted().toList();
            return videos.get(random.nextInt(videos.size()));
        }

        private void edit() throws IOException {
            int video = anyVideo();
            String name = NAMES.get(random.nextInt(NAMES.size()));
            log.add("name " + video + " " + name);
            apply(model -> model.naming(video, name), attempt(4, () -> writer().name(video, name), false));
            if (random.nextInt(4) > 0) {
                log.add("commit");
                attempt(25, writer()::commitEdits, true);
            }
        }

        private void importNames() throws IOException {
            int video = anyVideo();
            String name = NAMES.get(random.nextInt(NAMES.size()));
            log.add("import " + video + " " + name);
            String box = "<box frame=\"%d\" xtl=\"%d\" ytl=\"0\" xbr=\"%d\" ybr=\"8\"/>";
            Path file = Files.writeString(
                    here.resolve("task.xml"),
                    "<annotations><meta><task><name>t</name><size>2</size><labels><label><name>%s</name></label></labels></task></meta><track label=\"%<s\">%s%s</track></annotations>"
                            .formatted(name, box.formatted(0, video, video + 8), box.formatted(1, video, video + 8)));
            CvatImport task =
                    new CvatImport(file).with(CvatImport.Option.CLASSES, true).with(CvatImport.Option.OVERWRITE, true);
            CorrectionImport run = new CorrectionImport(writer().config(), out.toString());
            apply(
                    model -> model.naming(video, name),
                    attempt(30, () -> run.run(task, Optional.of(ids.get(video)), writer().storage()), false));
        }

        private void remove() throws IOException {
            int video = anyVideo();
            if (ids.size() > 1) {
                log.add("remove " + video);
                String id = ids.remove(video);
                apply(model -> model.without(video), attempt(30, () -> writer().remove(id), false));
            }
        }

        /**
         * Runs some work of the first writer, and returns whether it has ended.
         *
         * @param writes about how many it takes
         * @param beside whether the other writer may try to remove a video meanwhile
         */
        private boolean attempt(int writes, Runnable work, boolean beside) throws IOException {
            int write = 1 + random.nextInt(writes);
            int fault = random.nextInt(5);
            if (fault < 2) {
                faults.failCall(write, Faults.Kind.KILLED);
            } else if (fault == 2 && beside && models.size() == 1 && ids.size() > 1) {
                int video = Collections.min(ids.keySet());
                faults.interruptCall(random.nextBoolean() ? 1 : write, () -> removeBeside(video));
            }
            Throwable thrown = Assertions.catchThrowable(work::run);
            boolean killed = faults.end() && fault < 2;
            if (killed) {
                log.add("killed at write " + write);
                JournalTest.expire(outOnDisk);
            } else if (thrown != null) {
                throw new AssertionError(thrown);
            }
            return thrown == null;
        }

        private void removeBeside(int video) {
            try {
                other().remove(ids.get(video));
                log.add("the other writer removes " + video);
                ids.remove(video);
                apply(model -> model.without(video), true);
            } catch (FolderInUse e) {
                log.add("the other writer is refused");
            }
        }

        private void apply(UnaryOperator<Model> change, boolean surely) {
            Set<Model> next = new HashSet<>(surely ? Set.of() : models);
            models.forEach(model -> next.add(change.apply(model)));
            models = next;
        }

        /** Reads the output as a command does, and keeps the models that agree with it. */
        private void check() {
            UnlabelledVideos reader = other();
            reader.output().settle(done -> {});
            if (reader.output().snapshot().lacksCorrections()) {
                reader.commitEdits();
            }
            OutputSnapshot snapshot = reader.output().snapshot();
            Map<String, Integer> byId = new HashMap<>();
            Map<Integer, Path> places = new HashMap<>();
            for (SourceVideo video : snapshot.summary().videos()) {
                int content = IntStream.rangeClosed(1, contents)
                        .filter(one -> UnlabelledVideos.digest(one).equals(video.digest()))
                        .findFirst()
                        .orElseThrow();
                assertThat(places.put(content, Location.of(video.uri()).path().orElseThrow()))
                        .as("video %d twice", content)
                        .isNull();
                assertThat(ids.computeIfAbsent(content, any -> video.videoId()))
                        .as("the id of %d", content)
                        .isEqualTo(video.videoId());
                byId.put(video.videoId(), content);
            }
            ids.keySet().retainAll(places.keySet());
            Map<Integer, String> classes = readLabels(reader, byId);
            Set<Model> agreeing = models.stream()
                    .filter(model ->
                            model.places().equals(places) && model.classes().equals(classes))
                    .collect(Collectors.toSet());
            assertThat(agreeing)
                    .as("%s with %s, for %s", places, classes, models)
                    .isNotEmpty();
            models = agreeing;
            ArtifactStore store = reader.storage().artifacts();
            for (ArtifactRef outcomes : snapshot.manifest().orElseThrow().references()) {
                new Outcomes(store).labelled(outcomes).forEach(video -> store.verify(video.tracks()));
            }
            assertThat(Journal.isIn(DiskFiles.FAST, Location.of(outOnDisk))).isFalse();
        }

        /** The class of the one track of each video. */
        private Map<Integer, String> readLabels(UnlabelledVideos reader, Map<String, Integer> byId) {
            FileSystem storage = reader.storage().files();
            Map<Integer, String> classes = new HashMap<>();
            try (WorkFolder work = new WorkFolder()) {
                LabelledDataset labels = DatasetFinder.openOutput(storage, out, work.path());
                for (var video : labels.videos()) {
                    int content = byId.get(video.name());
                    assertThat(labels.tracks(video)).singleElement().satisfies(track -> {
                        assertThat(track.masks().get(0).mask())
                                .isEqualTo(UnlabelledVideos.track(content)
                                        .masks()
                                        .get(0)
                                        .mask());
                        classes.put(content, labels.categoryNames().get(track.category()));
                    });
                }
                labels.categoryNames().forEach((number, name) -> {
                    if (!name.equals("object")) {
                        assertThat(numbers.computeIfAbsent(name, any -> number))
                                .as("the number of %s", name)
                                .isEqualTo(number);
                    }
                });
            }
            List<String> masks = new ArrayList<>();
            storage.walk(
                    out.resolve(OutputNames.MASKS),
                    file -> masks.add(file.location().parent().name()));
            boolean packed = reader.config().pipeline().dataset().packed();
            assertThat(masks)
                    .hasSize(packed ? 0 : UnlabelledVideos.FRAMES * byId.size())
                    .allMatch(byId::containsKey);
            return classes;
        }

        @Override
        public void close() {
            Stream.concat(faulty.stream(), sound.stream())
                    .forEach(writer -> writer.storage().close());
            DiskFiles.FAST.deleteAll(Location.of(here));
        }
    }
}
