package io.flowcut.activities.propose.prompts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageListener;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many label files in S3 are read in parallel, with signs of life. */
class LabelsInS3Test {
    private static final String BOX = "1 0.25 0.2 0.25 0.2\n";

    @TempDir
    Path folder;

    private Prompted job;
    private S3Server server;

    /** The objects of the bucket that were opened, and the threads that did so. */
    private final Queue<String> opened = new ConcurrentLinkedQueue<>();

    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    @BeforeEach
    void open() throws Exception {
        job = new Prompted(folder);
        server = new S3Server(folder.resolve("s3"));
    }

    @AfterEach
    void close() {
        server.close();
        job.close();
    }

    private void put(String key, String content) throws IOException {
        Files.createDirectories(server.file(key).getParent());
        Files.writeString(server.file(key), content);
    }

    /** As a worker with a scratch folder of its own reads them. */
    private VideoSource read(String key, StepProgress progress) throws IOException {
        UnaryOperator<FileSystem> watched = files -> (FileSystem) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {FileSystem.class}, (proxy, method, arguments) -> {
                    if (method.getName().matches("open|read")
                            && arguments[0].toString().startsWith("s3:")) {
                        opened.add(arguments[0].toString());
                        threads.add(Thread.currentThread());
                    }
                    try {
                        return method.invoke(files, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        StorageOptions options =
                server.options(folder.resolve("store").toString(), Files.createTempDirectory(folder, "scratch"));
        try (Storage storage = new Storage(options, StorageListener.NONE, watched)) {
            return new PromptReader(storage, PipelineConfig.DEFAULT, List.of(), progress)
                    .process(List.of(job.video("gate")), Map.of("gate", "s3://" + S3Server.BUCKET + "/" + key))
                    .get(0);
        }
    }

    @Test
    void theClassesAboveAPrefixAreFoundAndFramesAreNotFetched() throws IOException {
        put("set/data.yaml", "val: images\nnames: [cat, dog]\n");
        put("set/train/labels/gate_0.txt", BOX);
        for (int frame = 0; frame < 5; frame++) {
            put("set/train/images/gate_" + frame + ".png", "");
            TestImages.write(
                    TestImages.moving(80, 60, frame, 2, 0), server.file("set/train/images/gate_" + frame + ".png"));
        }

        assertThat(job.objects(read("set/train/labels", any -> {}))).containsExactly("0: 0 dog 10,6 20x12");
        assertThat(job.objects(read("set", any -> {}))).containsExactly("0: 0 dog 10,6 20x12");
        assertThat(opened)
                .filteredOn(key -> key.endsWith(".png"))
                .as("one image tells what its folder holds")
                .hasSize(1);
    }

    @Test
    void theImagesThatLabelMeEmbedsAreNotKept() throws IOException {
        put("set/gate_0.json", """
                {"shapes": [{"label": "Käfer", "shape_type": "rectangle", "points": [[10, 6], [30, 18]]}], "imageData": "%s"}""".formatted("A".repeat(2 << 20)));

        assertThat(job.objects(read("set", any -> {}))).containsExactly("0: 0 Käfer 10,6 20x12");
        try (Stream<Path> stored = Files.walk(folder.resolve("store"))) {
            assertThat(stored.mapToLong(file -> file.toFile().length()).max().orElseThrow())
                    .isLessThan(100_000);
        }
    }

    @Test
    @Tag("slow")
    void manyFilesAreFetchedOnceAndSideBySideAndAStopEndsThat() throws IOException {
        int files = 200;
        put("set/gate_0.txt", BOX);
        for (int i = 1; i < files; i++) {
            put("set/yard_" + i + ".txt", "");
        }
        StepProgress preempted = any -> {
            if (!opened.isEmpty()) {
                throw new StepStoppedException(StepStoppedException.Reason.DRAINING, "preempted");
            }
        };

        assertThatThrownBy(() -> read("set", preempted)).isInstanceOf(StepStoppedException.class);
        assertThat(opened.size()).isBetween(1, files - 1);
        opened.clear();
        assertThat(job.objects(read("set", any -> {}))).containsExactly("0: 0 class-1 10,6 20x12");
        // The further request looks for a run.json, which could have a newer format.
        assertThat(opened).hasSize(files + 1).doesNotHaveDuplicates();
        assertThat(threads.size()).isGreaterThan(8);
    }
}
