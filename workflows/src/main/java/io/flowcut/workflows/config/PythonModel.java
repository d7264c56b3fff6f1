package io.flowcut.workflows.config;

import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;
import java.util.List;

/**
 * What a job knows of its detector in Python. It travels with the job, so only the workers that run the model need to have it.
 *
 * @param classes the model's classes that the job can use, or the words that the model looks for
 * @param takesWords whether its detections depend on these classes
 * @param masks whether it gives masks, or boxes only
 * @param minScore the score that a track needs in one frame, unless the settings name another
 * @param packages the versions of Python and of the model's packages where it was tested
 * @param revision changes with the weights and the code that the model reads from outside its own files; empty until they first change
 * @param weights for a model that a trainer made, the digest of the weights in the folder that {@code detector.model} names; else empty
 * @param tracks whether it gives identities too, and has to see the frames of a shot in order
 */
public record PythonModel(
        List<String> classes,
        boolean takesWords,
        boolean masks,
        double minScore,
        String packages,
        @Added String revision,
        @Added String weights,
        @Added boolean tracks)
        implements Strict {
    public PythonModel {
        classes = List.copyOf(classes);
        revision = revision == null ? "" : revision;
        weights = weights == null ? "" : weights;
    }

    /** What the model is loaded with: its text prompts, or the classes that it was trained on; else nothing. */
    public List<String> words() {
        return takesWords || !weights.isEmpty() ? classes : List.of();
    }
}
