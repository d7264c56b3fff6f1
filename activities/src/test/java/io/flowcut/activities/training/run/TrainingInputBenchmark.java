package io.flowcut.activities.training.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.testing.FakeTraining;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.training.input.DatasetClips;
import io.flowcut.activities.training.input.RedBoxes;
import io.flowcut.activities.training.run.IntervalTrainer.IntervalLength;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.TrainingActivities.IntervalRequest;
import io.flowcut.workflows.training.TrainingData;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * How long a training waits for data when its dataset, its videos and its store lie in an S3 that is 25 ms away. A wait of 100 ms takes the place
 * of the network. Every step takes a batch of new clips with the default augmentation, and the worker begins with an empty scratch folder.
 * Its name keeps it out of the test suite.
 *
 * <pre>./mvnw -pl activities -am test -Dtest=TrainingInputBenchmark -Dsurefire.failIfNoSpecifiedTests=false -Dvideos=300 -Dsteps=3000</pre>
 */
class TrainingInputBenchmark {
    private static final int VIDEOS = Integer.getInteger("videos", 300);
    private static final int STEPS =
            Integer.getInteger("steps", TrainingConfig.DEFAULT.loop().steps());
    private static final int FRAMES = 40;
    private static final String BUCKET = "s3://" + S3Server.BUCKET;

    @TempDir
    Path folder;

    @Test
    void aTrainingWaitsForDataLessThanATenthOfItsTime() throws Exception {
        try (S3Server server = new S3Server(folder.resolve("s3"))) {
            String dataset;
            try (Storage near = new Storage(server.options(BUCKET + "/store", folder.resolve("labelling")))) {
                Path set = Files.createDirectories(server.file("set"));
                dataset = new RedBoxes(set, BUCKET + "/set", near, FRAMES, 0.4)
                        .encoded()
                        .write(VIDEOS + 1)
                        .uri();
            }
            int port = freePort();
            Path log = folder.resolve("requests.log");
            Process proxy = new ProcessBuilder(
                            "python3",
                            "../tools/benchmarks/distant_s3.py",
                            "" + port,
                            "" + server.port(),
                            "25",
                            log.toString())
                    .inheritIO()
                    .start();
            try {
                awaitListening(port, proxy);
                train(dataset, "http://127.0.0.1:" + port, log);
            } finally {
                proxy.destroy();
            }
        }
    }

    private void train(String dataset, String endpoint, Path log) throws IOException {
        TrainingConfig all = TrainingConfig.DEFAULT;
        TrainingConfig config = new TrainingConfig(
                all.network().sized(RedBoxes.HEIGHT, RedBoxes.WIDTH),
                Settings.with(all.loop(), Map.of("steps", STEPS)),
                all.augmentation(),
                all.rounds());
        try (Storage storage =
                new Storage(S3Server.options(BUCKET + "/store", endpoint, 3, folder.resolve("training")))) {
            FakeTraining backend = new FakeTraining();
            backend.stepMillis = 100;
            backend.realClips = Optional.of(() -> DatasetClips.open(dataset, config, storage, Runtimes.OBJECTNESS));
            IntervalTrainer trainer = new IntervalTrainer(storage.artifacts(), backend, IntervalLength.STANDARD);
            TrainingData data = new TrainingData(dataset, "d".repeat(64), "boxes", 1, 1, "v".repeat(64));
            long start = System.nanoTime();
            RoundState state = RoundState.start(1, 1);
            int intervals = 0;
            for (; state.step() < STEPS; intervals++) {
                state = trainer.run(new IntervalRequest(data, config, state, STEPS), heartbeat -> {})
                        .state();
            }
            System.out.printf(
                    "%d steps in %d intervals on %d videos: %.1f s, %d requests%n",
                    STEPS,
                    intervals,
                    VIDEOS,
                    (System.nanoTime() - start) * 1e-9,
                    Files.readAllLines(log).size());
            List<Curve.Point> curve = Curve.of(storage.artifacts(), state.checkpoint(), Optional.empty());
            curve.stream()
                    .filter(point -> point.step() == 1 || point.step() % 100 == 0)
                    .forEach(point -> System.out.printf(
                            "step %d: %.1f s, of which %.3f waiting for data%n",
                            point.step(),
                            point.values().get(Curve.SECONDS),
                            point.values().get(Curve.DATA_WAIT)));
            assertThat(curve.getLast().values().get(Curve.DATA_WAIT)).isLessThan(0.1);
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static void awaitListening(int port, Process proxy) throws IOException, InterruptedException {
        while (true) {
            try {
                new Socket(InetAddress.getLoopbackAddress(), port).close();
                return;
            } catch (ConnectException e) {
                assertThat(proxy.isAlive()).as("distant_s3.py runs").isTrue();
                Thread.sleep(100);
            }
        }
    }
}
