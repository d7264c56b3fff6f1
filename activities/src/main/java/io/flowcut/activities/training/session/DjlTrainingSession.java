package io.flowcut.activities.training.session;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.nn.Parameter;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.jni.JniUtils;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.DeviceWatch;
import io.flowcut.activities.models.runtime.EngineFailures;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Placement;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.training.session.TrainingSession.NonFiniteLossException;
import io.flowcut.workflows.config.TrainingLoopConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.StepReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Training in DJL's PyTorch engine. Random numbers come from the seed and the number of the step, so a step depends on
 * nothing but the weights, the moments and its number; on the CPU it is the same bit for bit with the same number
 * of threads.
 */
public final class DjlTrainingSession implements TrainingSession {
    /** Weights and moments in a saved session. */
    static final String ARRAYS = "session.safetensors";

    /** What a saved session is beside its arrays. */
    static final String STATE = "session.json";

    private static final long MIX = 0x9E3779B97F4A7C15L;

    /** Share of the steps after which the paper's rate falls. */
    private static final double FALL = 0.9;

    private static final double FALLEN = 0.1;

    private final TrainingLoopConfig loop;
    private final NDManager manager;
    private final Learner learner;
    private final Layer network;
    private final DataType type;
    private final AdamW optimizer;
    private final LossScale lossScale;
    private long step;
    private double rateScale = 1;

    DjlTrainingSession(TrainingLoopConfig loop, Learner learner, NDManager manager, DataType type) {
        this.loop = loop;
        this.learner = learner;
        this.manager = manager;
        this.network = learner.start(manager);
        this.type = type;
        Map<String, Parameter> trained = network.weights();
        trained.values().removeIf(weight -> !weight.requiresGradient());
        trained.values().forEach(weight -> weight.getArray().setRequiresGradient(true));
        this.optimizer = new AdamW(manager, trained, loop.weightDecay(), loop.backboneRate(), learner.usesMuon());
        this.lossScale = new LossScale(type);
    }

    /**
     * A session at step 0.
     *
     * @param learner closed with the session
     * @throws FlowCutException of type BadInput when the weights that it starts from do not fit
     */
    public static DjlTrainingSession open(
            Engines engines, TrainingLoopConfig loop, Learner learner, ComputeDevice device) {
        // DJL's PyTorch engine has no BFLOAT16.
        boolean exact = !device.djl().isGpu() || loop.precision().equals("fp32");
        Placement placement = new Placement(engines, Engines.PYTORCH, device, engines.threads());
        DeviceWatch.PROCESS.uses(placement);
        NDManager manager = placement.newManager();
        try {
            return new DjlTrainingSession(loop, learner, manager, exact ? DataType.FLOAT32 : DataType.FLOAT16);
        } catch (RuntimeException e) {
            learner.close();
            manager.close();
            throw e;
        }
    }

    @Override
    public long step() {
        return step;
    }

    /** Position in the clip source of the clip that is read next. */
    long dataPosition() {
        return step * loop.batch() * loop.accumulation();
    }

    @Override
    public StepReport advance() {
        return DeviceWatch.PROCESS.during("a training step", this::takeStep);
    }

    private StepReport takeStep() {
        long start = System.nanoTime();
        try (NDManager scope = manager.newSubManager()) {
            while (true) {
                float[] terms = backward();
                if (!Double.isFinite(sum(terms))) {
                    throw new NonFiniteLossException("step " + (step + 1) + ": the loss is " + sum(terms));
                }
                double norm = optimizer.gradientNorm(scope) / lossScale.value();
                if (Double.isFinite(norm)) {
                    double rate = update(norm);
                    return new StepReport(
                            step, sum(terms), named(terms), rate, norm, (System.nanoTime() - start) * 1e-9);
                }
                if (!lossScale.canShrink()) {
                    throw new NonFiniteLossException("step " + (step + 1) + ": the norm of the gradients is " + norm);
                }
                // A smaller loss scale may fix the gradients.
                lossScale.shrink();
                optimizer.clearGradients();
            }
        } catch (RuntimeException e) {
            if (EngineFailures.isOutOfMemory(e)) {
                throw new FlowCutException(
                        ErrorType.OUT_OF_MEMORY, "not enough memory for training.batch: " + loop.batch(), e);
            }
            if (EngineFailures.passing(e).isPresent()) {
                throw new FlowCutException(ErrorType.DEVICE, "step " + (step + 1) + ": " + EngineFailures.reason(e), e);
            }
            throw e;
        } finally {
            optimizer.clearGradients();
        }
    }

    /** The learning rate of a step, counted from 0: it grows evenly during the warmup, then follows the schedule. */
    static double rate(TrainingLoopConfig loop, long step) {
        int warmup = Math.min(loop.warmupSteps(), loop.steps() / 2);
        if (step < warmup) {
            return loop.learningRate() * (step + 1) / warmup;
        }
        double done = Math.min(1, (double) (step - warmup) / Math.max(1, loop.steps() - warmup));
        return loop.learningRate()
                * switch (loop.schedule()) {
                    case "cosine" -> 0.5 * (1 + Math.cos(Math.PI * done));
                    case "step" -> step < FALL * loop.steps() ? 1 : FALLEN;
                    default -> 1;
                };
    }

    /** Changes the weights by their gradients, which have this norm; returns the learning rate. */
    private double update(double norm) {
        double rate = rate(loop, step) * rateScale;
        double clip = loop.clipNorm();
        double shrink = clip > 0 && norm > clip ? clip / norm : 1;
        optimizer.update(step + 1, rate, shrink / lossScale.value());
        lossScale.good();
        step++;
        return rate;
    }

    /** Adds up the gradients of all batches of a step; returns the terms (3, L) of the loss, as means over the batches. */
    private float[] backward() {
        float[] sum = new float[0];
        for (int part = 0; part < loop.accumulation(); part++) {
            long position = dataPosition() + (long) part * loop.batch();
            SplittableRandom random = new SplittableRandom((loop.seed() * MIX + step) * MIX + part);
            float[] terms = Pass.withGradients(() -> backward(position, random));
            sum = sum.length == 0 ? new float[terms.length] : sum;
            for (int i = 0; i < terms.length; i++) {
                sum[i] += terms[i] / loop.accumulation();
            }
        }
        return sum;
    }

    /** Adds the gradients of one batch; returns its terms of the loss. */
    private float[] backward(long position, SplittableRandom random) {
        try (NDManager scope = manager.newSubManager()) {
            MaskLoss.Terms terms = learner.loss(new Pass(scope, type), position, random);
            NDArray scaled = EngineArrays.scale(terms.total(), lossScale.value() / loop.accumulation());
            JniUtils.backward((PtNDArray) scaled, (PtNDArray) scaled.onesLike(), false, false);
            return terms.layers().toFloatArray();
        }
    }

    /** The terms are those of the last layer, then the sum over all others. */
    private Map<String, Double> named(float[] terms) {
        int layers = terms.length / 3;
        Map<String, Double> named = new LinkedHashMap<>();
        double last = 0;
        List<String> names = learner.terms();
        for (int i = 0; i < names.size(); i++) {
            double value = terms[(i + 1) * layers - 1];
            named.put(names.get(i), value);
            last += value;
        }
        named.put("auxiliary", sum(terms) - last);
        return named;
    }

    private static double sum(float[] values) {
        double sum = 0;
        for (float value : values) {
            sum += value;
        }
        return sum;
    }

    @Override
    public void learningRateScale(double scale) {
        rateScale = scale;
    }

    /** What is saved beside the arrays. */
    private record State(long step, double lossScale, int goodSteps) {}

    @Override
    public void save(Path folder) {
        // The copies of the weights would come on top of the memory of a step.
        Engines.releaseHostMemory();
        Path file = folder.resolve(STATE);
        try {
            Files.createDirectories(folder);
            Json.COMPACT.writeValue(file.toFile(), new State(step, lossScale.value(), lossScale.goodSteps()));
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be written", e);
        }
        WeightsFile.save(folder.resolve(ARRAYS), arrays());
    }

    private Map<String, NDArray> arrays() {
        Map<String, NDArray> arrays = new LinkedHashMap<>();
        network.arrays().forEach((name, array) -> arrays.put("weight." + name, array));
        arrays.putAll(optimizer.moments());
        return arrays;
    }

    @Override
    public void restore(Path folder) {
        Path file = folder.resolve(STATE);
        State state;
        try {
            state = Json.COMPACT.readValue(file.toFile(), State.class);
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": not a training checkpoint", e);
        }
        WeightsFile.load(folder.resolve(ARRAYS), arrays());
        step = state.step();
        lossScale.restore(state.lossScale(), state.goodSteps());
    }

    @Override
    public void exportModel(Path folder) {
        learner.export(folder, step);
        WeightsFile.save(folder.resolve(ModelDescription.WEIGHTS), network.arrays());
    }

    @Override
    public void close() {
        learner.close();
        manager.close();
        Engines.releaseGpuCache();
        Engines.releaseHostMemory();
    }
}
