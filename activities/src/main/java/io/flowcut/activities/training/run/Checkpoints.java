package io.flowcut.activities.training.run;

import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.training.run.StoredFolder.StoredFile;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainerConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.TrainingActivities.RoundRequest;
import io.flowcut.workflows.training.TrainingData;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoints of a round in the artifact store. The key of the round leads to the last one, which is all that a
 * process needs to continue. Earlier ones are deleted, except for files that the last one, or another training, still uses.
 */
final class Checkpoints {
    /** To be raised when the same data and configuration give another model. */
    static final int VERSION = 3;

    private static final String MEDIA_TYPE = "application/vnd.flowcut.checkpoint+json";
    private static final String START_TYPE = "application/vnd.flowcut.round-start+json";
    private static final String MANIFEST = "training-";

    /** Limits the requests for a checkpoint. A training that has rested for longer than so many others, and loses a file, begins its round again. */
    private static final int TRAININGS_ASKED = 32;

    /** A smaller file of a user's trainer, such as an empty one, may be the same object as some result of another job. It is left to the garbage collection. */
    private static final long SMALL_FILE = 1024;

    private static final Logger log = LoggerFactory.getLogger(Checkpoints.class);

    /**
     * A checkpoint as it is stored.
     *
     * @param state how far the round is; without the checkpoint, which is this one
     * @param files what the session saved
     * @param validated step of the last validation that stands in the curve; 0 before the first
     */
    record Checkpoint(RoundState state, List<StoredFile> files, List<ArtifactRef> curve, long validated) {}

    private final ArtifactStore store;
    private final String key;
    private final String startKey;
    private final long smallestDeleted;
    private Optional<ArtifactRef> last;

    private Checkpoints(ArtifactStore store, StepKey training, long smallestDeleted) {
        this.smallestDeleted = smallestDeleted;
        this.store = store;
        key = training.hex() + ".checkpoint";
        startKey = training.hex() + ".start";
        last = store.find(key);
    }

    /** A trainer may load its checkpoint as a pickle, so only the same code, data, parameters and output folder lead to it. */
    static Checkpoints ofTrainer(ArtifactStore store, RoundRequest round) {
        TrainerConfig trainer = round.config().trainer();
        return new Checkpoints(
                store,
                StepKey.of("trainer", VERSION)
                        .input(round.data().digest())
                        .input("round " + round.start().round())
                        .input(trainer.sha256())
                        .input(trainer.params())
                        .input(round.output()),
                SMALL_FILE);
    }

    /** @param weights digest of the weights to start from, which the settings only name */
    static Checkpoints of(
            ArtifactStore store, TrainingData data, TrainingConfig config, Optional<String> weights, int round) {
        StepKey named = StepKey.of("training", VERSION)
                .input(data.digest())
                .input("round " + round)
                .config(config.network())
                .config(config.loop())
                .config(config.augmentation());
        StepKey started = weights.map(named::input).orElse(named);
        return new Checkpoints(
                store, shippedWeights(config.network()).map(started::input).orElse(started), /* smallestDeleted= */ 0);
    }

    /** Identifies the shipped networks that the model is built on, if any. A model that is fine-tuned brings its own backbone. */
    private static Optional<String> shippedWeights(NetworkConfig network) {
        if (network.onDinov2() && network.weights().isEmpty()) {
            return Optional.of(ShippedModel.OBJECTNESS.use().sha256()
                    + ShippedModel.INSTANCES.use().sha256());
        }
        return Optional.of(ObjectnessNetwork.SHIPPED).filter(any -> network.look());
    }

    /**
     * Refuses a checkpoint that is not the last one of these data, settings and weights, as after an upgrade that changes the shipped networks.
     *
     * @throws FlowCutException of type LostArtifact, after which the training run starts again
     */
    void requireOwn(ArtifactRef checkpoint) {
        if (!last.map(ArtifactRef::sha256).equals(Optional.of(checkpoint.sha256()))) {
            throw FlowCutException.lost(
                    checkpoint.uri(),
                    "this checkpoint is gone, or was trained from other initial weights or on another backbone",
                    null);
        }
    }

    /** The last checkpoint; one that is damaged or has lost a file counts as none. */
    Optional<RoundState> latest() {
        try {
            return last.map(ref -> {
                Checkpoint checkpoint = read(store, ref);
                store.forEach(parts(checkpoint), part -> {
                    if (store.present(part).isEmpty()) {
                        throw FlowCutException.lost(part.uri(), "missing", null);
                    }
                });
                return state(ref, checkpoint);
            });
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            log.warn("a checkpoint is left out: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * The start of a round that has no checkpoint: that of an earlier attempt, or this one. Its time tells a training from all others, also
     * from one with the same settings, so it has to outlast a kill.
     */
    RoundState begin(RoundState start) {
        Optional<ArtifactRef> earlier = store.find(startKey);
        if (earlier.isEmpty()) {
            store.link(startKey, store.put(START_TYPE, Json.bytes(start)));
        }
        return earlier.map(ref -> StoredJson.readOrLost(store, ref, RoundState.class))
                .orElse(start);
    }

    /** From the first checkpoint on, the start lies in these, and is lost with them. */
    private void forgetStart() {
        store.find(startKey).ifPresent(store::delete);
        store.remove(startKey);
    }

    private static RoundState state(ArtifactRef ref, Checkpoint checkpoint) {
        RoundState state = checkpoint.state();
        return state.advanced(state.step(), Optional.of(ref), state.report());
    }

    /** @throws FlowCutException when it is gone or none */
    static Checkpoint read(ArtifactStore store, ArtifactRef ref) {
        return StoredJson.readOrLost(store, ref, Checkpoint.class);
    }

    /**
     * Keeps a checkpoint in place of the last one.
     *
     * @return the state that leads to it
     * @throws StepStoppedException when another process has kept one meanwhile: it goes on, not this one
     */
    RoundState commit(Checkpoint checkpoint) {
        byte[] content = Json.bytes(checkpoint);
        ArtifactRef ref = store.put(MEDIA_TYPE, content);
        requireLast();
        store.keep(MANIFEST + key, content);
        store.link(key, ref);
        // A heartbeat or a tracking server may speak of these steps only when another host can go on from them.
        Optional<ArtifactRef> before = last;
        last = Optional.of(ref);
        before.ifPresentOrElse(old -> remove(old, checkpoint), this::forgetStart);
        return state(ref, checkpoint);
    }

    /** @throws StepStoppedException when another process has replaced the last checkpoint, and deleted its files */
    void requireLast() {
        if (!store.find(key).map(ArtifactRef::sha256).equals(last.map(ArtifactRef::sha256))) {
            String cause = "another process is training this model and continues from there";
            throw new StepStoppedException(StepStoppedException.Reason.INTERRUPTED, cause);
        }
    }

    private void remove(ArtifactRef old, Checkpoint present) {
        Checkpoint gone;
        try {
            gone = read(store, old);
        } catch (FlowCutException e) {
            log.warn("the checkpoint before cannot be removed: {}", e.getMessage());
            return;
        }
        Set<String> needed = neededByOthers();
        parts(present).forEach(part -> needed.add(part.sha256()));
        Stream.concat(
                        gone.files().stream().map(StoredFile::artifact).filter(file -> file.size() >= smallestDeleted),
                        gone.curve().stream())
                .filter(part -> needed.add(part.sha256()))
                .forEach(store::delete);
        store.delete(old);
    }

    /** The objects that a training needs to go on from a checkpoint. */
    private List<ArtifactRef> parts(Checkpoint checkpoint) {
        List<StoredFile> files = new ArrayList<>(checkpoint.files());
        // What a session saves and what it exports may be the same bytes.
        checkpoint.state().best().ifPresent(best -> files.addAll(new StoredFolder(store).files(best.files())));
        return Stream.concat(files.stream().map(StoredFile::artifact), checkpoint.curve().stream())
                .toList();
    }

    /** Equal files are one object, and trainings that differ only in their length pass through equal states. */
    private Set<String> neededByOthers() {
        Set<String> needed = ConcurrentHashMap.newKeySet();
        List<String> others = store.lastKept(MANIFEST, TRAININGS_ASKED).stream()
                .map(id -> id.substring(MANIFEST.length()))
                .filter(other -> !other.equals(key))
                .toList();
        store.forEach(store.links(others).values(), other -> {
            try {
                parts(read(store, other)).forEach(part -> needed.add(part.sha256()));
            } catch (FlowCutException e) {
                e.rethrowUnless(ErrorType.LOST_ARTIFACT);
                log.debug("another training run has just replaced its checkpoint, or lost it: {}", e.getMessage());
            }
        });
        return needed;
    }
}
