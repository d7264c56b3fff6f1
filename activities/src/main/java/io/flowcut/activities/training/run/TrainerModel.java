package io.flowcut.activities.training.run;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.detector.DetectorDescription;
import io.flowcut.activities.models.python.Interpreter;
import io.flowcut.activities.models.python.PythonDetector;
import io.flowcut.activities.models.python.TestedModel;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.PackagedModel;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.training.input.ExportedDataset;
import io.flowcut.workflows.config.TrainerConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.commons.lang3.ArrayUtils;

/**
 * Makes a {@link PackagedModel} of what a user's trainer has written.
 *
 * @param code the trainer's files in the model cache
 */
record TrainerModel(Interpreter python, TrainerConfig config, PythonSource code, ExportedDataset data) {

    private static final String GRAPH = PackagedModel.GRAPH;
    private static final String NAME = "model";
    /** The most images in which a first object is looked for. */
    private static final int IMAGES = 8;

    /**
     * Returns the model's folder, which is the given one or its folder of weights.
     *
     * @param folder has what the trainer wrote in {@link PackagedModel#WEIGHTS}
     * @param terms restrict the use of the dataset's labels, and so that of the model
     * @throws FlowCutException of type BadModel or MissingModel when there is no model, or it does not run
     */
    Path write(Path folder, String packages, Optional<String> terms) {
        Path weights = folder.resolve(PackagedModel.WEIGHTS);
        if (ArrayUtils.isEmpty(weights.toFile().list())) {
            throw new FlowCutException(
                    ErrorType.BAD_MODEL, code.main() + ": train has written no model into its folder out");
        }
        String source = "the trainer " + config.name() + " (SHA-256 " + config.sha256() + "; " + packages + ")";
        ModelCard.Origin origin = ModelCard.Origin.unknown(source);
        boolean isGraph = DiskFiles.FAST.isFile(Location.of(weights.resolve(GRAPH)));
        ModelCard card = isGraph ? ofGraph(weights.resolve(GRAPH), origin) : inPython(folder, origin);
        Path model = isGraph ? weights : folder;
        DiskFiles.FAST.write(Location.of(model.resolve(ModelFolder.CARD)), out -> out.write(card.json()));
        PackagedModel.addMlflowDescription(model, card, terms);
        return model;
    }

    private ModelCard ofGraph(Path graph, ModelCard.Origin origin) {
        try {
            return DetectorDescription.card(graph, NAME, origin, data.classes(), _ -> MissingNode.getInstance())
                    .orElseThrow(
                            () -> missingModel(
                                    code.main(),
                                    "its " + GRAPH
                                            + " is none of the exports that FlowCut knows; give it another name, and run it in load"))
                    .as(NAME, Sha256.of(graph), /* unverified= */ false);
        } catch (IOException e) {
            throw missingModel(code.main(), "its " + GRAPH + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Loads the model as a later job will, and finds out whether it gives masks. */
    private ModelCard inPython(Path folder, ModelCard.Origin origin) {
        Optional<Path> weights = Optional.of(folder.resolve(PackagedModel.WEIGHTS));
        try (PythonDetector detector = new PythonDetector(python, code, config.sha256(), data.classes(), weights)) {
            // A model that finds nothing is taken for one with masks, which needs no download.
            boolean masks = data.images(IMAGES).stream()
                    .map(detector::test)
                    .filter(gives -> gives != PythonDetector.Gives.UNKNOWN)
                    .findFirst()
                    .map(PythonDetector.Gives.MASKS::equals)
                    .orElse(true);
            PythonDetector.Loaded loaded = detector.loaded().orElseThrow();
            PackagedModel.addCode(folder, code);
            DetectorCard card = DetectorCard.inPython(loaded.classes(), masks, TestedModel.MIN_SCORE, loaded.packages())
                    .tracking(loaded.tracks());
            return ModelCard.inPython(NAME, origin, config.sha256(), card);
        }
    }
}
