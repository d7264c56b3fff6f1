package io.flowcut.activities.training.session;

import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.StepReport;
import java.nio.file.Path;

/**
 * A model in training. All that decides the steps to come is its state: the weights, the moments of the optimizer and
 * the number of steps done, which gives the rate, the random numbers and, with the clips per step, the position in the data. So a session that is saved and restored goes on as if nothing had happened: bit for bit on
 * the CPU, within what the kernels of a GPU promise there. Not thread-safe, and to be used by one thread.
 */
public interface TrainingSession extends AutoCloseable {
    /** Optimizer steps done, from 0. */
    long step();

    /**
     * Takes one optimizer step: over {@code batch * accumulation} clips.
     *
     * @throws NonFiniteLossException when the loss or a gradient is not finite; the state is unchanged then
     * @throws FlowCutException of type BadInput or Storage when a clip cannot be read, OutOfMemory when the device's
     *     memory does not suffice for the batch; the state is unchanged then
     */
    StepReport advance();

    /** Multiplies the configured learning rate of all steps to come, as after a loss that was not finite. */
    void learningRateScale(double scale);

    /**
     * Writes the whole state.
     *
     * @param folder a folder, made when missing; files of the same names in it are replaced
     * @throws FlowCutException of type Storage when it cannot be written
     */
    void save(Path folder);

    /**
     * Replaces the state by a saved one.
     *
     * @param folder what {@link #save} wrote, in a session of the same model
     * @throws FlowCutException of type BadInput when the files are missing, damaged, or of another model
     */
    void restore(Path folder);

    /**
     * Writes a model folder: model.json (sizes, input, classes), model.safetensors (the trained weights) and, of a model on DINOv2,
     * model.onnx.
     *
     * @param folder a folder, made when missing; files of the same names in it are replaced
     * @throws FlowCutException of type Storage when it cannot be written
     */
    void exportModel(Path folder);

    @Override
    void close();

    /** A loss or a gradient that is not a finite number: the message names step and value. */
    final class NonFiniteLossException extends RuntimeException {
        public NonFiniteLossException(String message) {
            super(message);
        }
    }
}
