package io.flowcut.activities.models;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.detector.GraphDetector;
import io.flowcut.activities.models.detr.Detr;
import io.flowcut.activities.models.dino.DinoNetwork;
import io.flowcut.activities.models.dinov2.Dinov2Network;
import io.flowcut.activities.models.flownet.NetworkFlow;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.models.mask2former.DjlVideoMaskModel;
import io.flowcut.activities.models.mask2former.InitialWeights;
import io.flowcut.activities.models.mask2former.Mask2Former;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.models.scene.Scene;
import io.flowcut.activities.models.siglip.Siglip;
import io.flowcut.activities.models.solo.Solo;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.activities.models.tokens.TokenNetwork;
import io.flowcut.activities.models.trained.Trainable;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The registry of architectures. A new one is a folder beside this class, and a line here. */
public final class Architectures {

    private static final List<Architecture<?>> ALL = List.of(
            NetworkFlow.ARCHITECTURE,
            TokenNetwork.ARCHITECTURE,
            Dinov2Network.ARCHITECTURE,
            DinoNetwork.ARCHITECTURE,
            Sam.ARCHITECTURE,
            Siglip.ARCHITECTURE,
            GraphDetector.ARCHITECTURE,
            Detr.ARCHITECTURE,
            InitialWeights.ARCHITECTURE,
            FusionNetwork.ARCHITECTURE);

    /** Those that FlowCut trains. A model folder is of one whose file it holds. */
    public static final List<Trainable> TRAINABLE =
            List.of(new Solo(), new Scene(), new Mask2Former(DjlVideoMaskModel::load));

    private Architectures() {}

    /** The one that these settings ask for. */
    public static Trainable trainable(NetworkConfig network) {
        return TRAINABLE.stream().filter(one -> one.trains(network)).findFirst().orElseThrow();
    }

    /**
     * A model of the cache for one activity, whichever its architecture.
     *
     * @param name its name in the cache, or a path to a model folder
     * @param type what the architectures of this kind load
     * @throws FlowCutException of type MissingModel when there is none, or it is of another kind
     */
    public static <N extends AutoCloseable> Model<N> open(
            ModelRuntime runtime, String name, ModelCard.Kind kind, Class<N> type) {
        ModelFolder folder = find(runtime.cache(), name, kind);
        Architecture<?> architecture = of(folder);
        return runtime.open(folder, architecture.loader().andThen(type::cast), architecture.callsAtOnce());
    }

    /** The folder that {@link #open} would open. */
    public static ModelFolder find(ModelCache cache, String name, ModelCard.Kind kind) {
        ModelFolder folder = find(cache, name);
        ModelCard.Kind found = folder.card().kind();
        if (found != kind) {
            throw missingModel(folder.path(), "a model for " + found.word() + ", not for " + kind.word());
        }
        // It refuses a network that FlowCut does not know.
        of(folder);
        return folder;
    }

    /** As {@link ModelCache#find}, whose refusal then says how a model of the hub is added. */
    public static ModelFolder find(ModelCache cache, String name) {
        return cache.find(
                name, ALL.stream().flatMap(one -> one.hub().names().stream()).toList());
    }

    /** The architecture of a model: weights name it in their config.json, and for a graph it follows from its kind. */
    public static Architecture<?> of(ModelFolder folder) {
        if (folder.engine() == ModelFolder.Engine.PYTHON) {
            throw missingModel(folder.path(), "a detector in Python, which runs only in a job that names its digest");
        }
        boolean graph = folder.engine() != ModelFolder.Engine.WEIGHTS;
        List<Architecture<?>> possible;
        try {
            possible = graph ? ALL : List.of(of(folder.path().resolve(TransformersConfig.FILE)));
        } catch (FlowCutException e) {
            // Bad input would blame the video.
            throw new FlowCutException(ErrorType.MISSING_MODEL, String.valueOf(e.getMessage()), e);
        }
        ModelCard card = folder.card();
        for (Architecture<?> one : possible) {
            if (one.kind() == card.kind() && one.hub().types().isEmpty() == graph) {
                return one;
            }
        }
        throw missingModel(
                folder.path(),
                card.file() + " is not a network for " + card.kind().word());
    }

    /**
     * The architecture that a config.json of the hub names.
     *
     * @throws FlowCutException of type BadInput when it is none of these
     */
    public static Architecture<?> of(Path config) {
        String type = TransformersConfig.type(TransformersConfig.read(config));
        List<String> known =
                ALL.stream().flatMap(one -> one.hub().types().stream()).toList();
        return ofType(type)
                .orElseThrow(() -> FlowCutException.badInput(
                        config,
                        "the network is " + type + ", which FlowCut does not know; it knows "
                                + String.join(", ", known)));
    }

    /** The architecture of a model_type in a config.json of the hub, if FlowCut computes it by itself. */
    public static Optional<Architecture<?>> ofType(String type) {
        return ALL.stream().filter(one -> one.hub().types().contains(type)).findFirst();
    }
}
