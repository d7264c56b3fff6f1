package io.flowcut.activities;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.evaluation.davis.DavisEvaluator;
import io.flowcut.activities.evaluation.ytvis.YtvisEvaluator;
import io.flowcut.activities.formats.benchmark.Clip;
import io.flowcut.activities.formats.pairing.Pairing;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.mask2former.Mask2FormerLearner;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.propose.cuts.ncut.NormalizedCut;
import io.flowcut.activities.segment.crf.DenseCrf;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.NcutCase;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.training.input.Configs;
import io.flowcut.activities.training.session.DjlTrainingSession;
import io.flowcut.activities.training.session.ShapeClips;
import io.flowcut.workflows.config.AugmentationConfig;
import io.flowcut.workflows.config.CrfConfig;
import io.flowcut.workflows.config.TrainingConfig;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Times the kernels and the evaluators beside the published Python code, on the golden data, and a training step alone. Both
 * sides run by turns in the same minute, so that whatever else the machine does falls on both.
 *
 * <p>{@code ./mvnw -q -Pbench -pl activities -am test -DskipTests} prints one line of JSON: the median seconds of each
 * stage, the reference's, and their ratio. FLOWCUT_REFERENCE_PYTHON names a Python with the reference's packages, as
 * {@code .ci/run} installs them. {@code -Dbench.stages="ncut crf"} runs only some stages.
 */
public final class Benchmarks {
    private static final int THREADS = Runtime.getRuntime().availableProcessors();
    private static final int REPEATS = 3;
    private static final int RUNS_A_REPEAT = 5;
    private static final long WARM_UP_NANOS = 5_000_000_000L;

    private final List<String> stages;
    private final BufferedWriter requests;
    private final BufferedReader answers;
    private final Map<String, Map<String, Double>> results = new LinkedHashMap<>();

    private Benchmarks(List<String> stages, Process reference) {
        this.stages = stages;
        requests = reference.outputWriter(StandardCharsets.UTF_8);
        answers = reference.inputReader(StandardCharsets.UTF_8);
    }

    /** @param arguments names of stages; none = all */
    public static void main(String[] arguments) throws Exception {
        String python = Optional.ofNullable(System.getenv("FLOWCUT_REFERENCE_PYTHON"))
                .orElseThrow(() -> new IllegalStateException("FLOWCUT_REFERENCE_PYTHON is not set"));
        Path script = Path.of(Benchmarks.class.getResource("reference.py").toURI());
        ProcessBuilder builder = new ProcessBuilder(
                        python,
                        script.toString(),
                        Golden.shared().toAbsolutePath().toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        // Where these are set they slow a current NumPy.
        builder.environment().remove("OPENBLAS_CORETYPE");
        builder.environment().remove("OPENBLAS_L2_SIZE");
        Process reference = builder.start();
        ExecutorService pool = Executors.newFixedThreadPool(THREADS);
        try {
            Benchmarks benchmarks = new Benchmarks(List.of(arguments), reference);
            benchmarks.kernels(pool);
            benchmarks.evaluators();
            benchmarks.trainingStep();
            System.out.println(new ObjectMapper().writeValueAsString(benchmarks.results));
        } finally {
            reference.destroy();
            pool.shutdownNow();
        }
    }

    /**
     * The masks of a frame of 3,600 tokens from its features, and both masks of an image of 854x480 refined. Each thread has
     * a frame of its own, as in a run of {@code label}.
     */
    private void kernels(ExecutorService pool) throws IOException {
        NcutCase golden = NcutCase.read(Golden.folder("ncut").resolve("judo-60x60"));
        Runnable cuts = sideBySide(pool, () -> {
            NormalizedCut cut = new NormalizedCut(golden.config());
            return () -> cut.process(golden.features());
        });
        time("ncut", cuts, THREADS, true);

        Path folder = Golden.folder("crf");
        RgbImage image = TestImages.read(folder.resolve("judo-854x480.png"));
        List<BinaryMask> masks = new ArrayList<>();
        for (int m = 0; m < 2; m++) {
            byte[] rgb = TestImages.read(folder.resolve("judo-854x480.mask" + m + ".png"))
                    .pixels();
            byte[] mask = new byte[rgb.length / 3];
            for (int i = 0; i < mask.length; i++) {
                mask[i] = (byte) (rgb[3 * i] == 0 ? 0 : 1);
            }
            masks.add(new BinaryMask(image.width(), image.height(), mask));
        }
        Runnable refinements = sideBySide(pool, () -> {
            DenseCrf crf = new DenseCrf(CrfConfig.DEFAULT, Double.POSITIVE_INFINITY);
            return () -> crf.process(image, masks);
        });
        time("crf", refinements, THREADS, true);
    }

    private static Runnable sideBySide(ExecutorService pool, Supplier<Runnable> worker) {
        List<Callable<Object>> workers =
                Stream.generate(worker).limit(THREADS).map(Executors::callable).toList();
        return () -> {
            try {
                for (Future<Object> done : pool.invokeAll(workers)) {
                    done.get();
                }
            } catch (InterruptedException | ExecutionException e) {
                throw new IllegalStateException(e);
            }
        };
    }

    /** Reading the files is included. */
    private void evaluators() throws IOException {
        Path ytvis = Golden.folder("ytvis");
        time(
                "ytvis",
                () -> {
                    VisFile truth = VisFile.open(ytvis.resolve("multi_gt.json"));
                    new YtvisEvaluator()
                            .evaluate(truth, VisFile.openResults(ytvis.resolve("multi_results.json"), truth));
                },
                1,
                true);
        Path davis = Golden.folder("davis");
        Clip judo = new Clip("judo", davis.resolve("gt/judo"));
        DavisEvaluator evaluator = new DavisEvaluator(DavisEvaluator.Task.UNSUPERVISED, DavisEvaluator.MAX_PROPOSALS);
        time("davis", () -> evaluator.evaluate(List.of(judo), davis.resolve("pred"), new Pairing()), 1, true);
    }

    /** The preset tiny; nobody else's code trains this model. */
    private void trainingStep() throws IOException {
        TrainingConfig config = Configs.training(Map.of(), Map.of(), AugmentationConfig.DEFAULT);
        ShapeClips clips =
                new ShapeClips(16, config.network().height(), config.network().width());
        try (DjlTrainingSession session = DjlTrainingSession.open(
                new Engines(0),
                config.loop(),
                new Mask2FormerLearner(config, clips, Optional.empty()),
                ComputeDevice.CPU)) {
            time("trainingStep", session::advance, 1, false);
        }
    }

    /** @param frames frames that {@code ours} works on: the seconds are those of one */
    private void time(String stage, Runnable ours, int frames, boolean hasReference) throws IOException {
        if (!stages.isEmpty() && !stages.contains(stage)) {
            return;
        }
        for (long end = System.nanoTime() + WARM_UP_NANOS; System.nanoTime() < end; ) {
            ours.run();
        }
        if (hasReference) {
            reference(stage);
        }
        List<Double> seconds = new ArrayList<>();
        List<Double> referenceSeconds = new ArrayList<>();
        for (int repeat = 0; repeat < REPEATS; repeat++) {
            for (int run = 0; run < RUNS_A_REPEAT; run++) {
                long start = System.nanoTime();
                ours.run();
                seconds.add((System.nanoTime() - start) / 1e9 / frames);
            }
            if (hasReference) {
                referenceSeconds.add(reference(stage));
            }
        }
        Map<String, Double> result = new LinkedHashMap<>();
        result.put("seconds", median(seconds));
        if (hasReference) {
            result.put("referenceSeconds", median(referenceSeconds));
            result.put("ratio", median(referenceSeconds) / median(seconds));
        }
        results.put(stage, result);
    }

    /** Lets the Python process run a stage once; returns its seconds. */
    private double reference(String stage) throws IOException {
        requests.write(stage + "\n");
        requests.flush();
        String answer = answers.readLine();
        if (answer == null) {
            throw new IOException("the reference has ended; what it printed says why");
        }
        return Double.parseDouble(answer);
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
