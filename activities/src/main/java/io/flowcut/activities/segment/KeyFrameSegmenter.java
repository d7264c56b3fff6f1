package io.flowcut.activities.segment;

import com.google.common.base.Suppliers;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.segment.sam.BoxSegmenter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.OutlineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Gives the objects of key frames their embeddings. Masks stay as they are, and boxes get theirs from SAM. */
public final class KeyFrameSegmenter implements Segmenter {
    /** The score of a box that a person gave; a carried one has less. */
    public static final double GIVEN_BOX = 0.9;

    private static final String DEFAULT_SAM = "sam2.1-hiera-tiny";

    private final Optional<String> sam;
    private final ModelRuntime runtime;
    private final Optional<Supplier<ModelFolder>> found;

    private KeyFrameSegmenter(Optional<String> sam, ModelRuntime runtime) {
        this.sam = sam;
        this.runtime = runtime;
        found = sam.map(name -> lazily(runtime, name));
    }

    /** A SAM is looked for at its first use, since flowcut plan describes steps whose models are not there yet. */
    static Supplier<ModelFolder> lazily(ModelRuntime runtime, String sam) {
        return Suppliers.memoize(() -> Architectures.find(runtime.cache(), sam, ModelCard.Kind.OUTLINE))::get;
    }

    /** For a proposer all of whose objects have masks. */
    public static KeyFrameSegmenter ofMasks(ModelRuntime runtime) {
        return new KeyFrameSegmenter(Optional.empty(), runtime);
    }

    public static KeyFrameSegmenter ofBoxes(OutlineConfig outline, ModelRuntime runtime) {
        return new KeyFrameSegmenter(Optional.of(outline.byNetwork() ? outline.model() : DEFAULT_SAM), runtime);
    }

    /** Tells apart the networks that give other masks; empty without SAM. */
    public String identity() {
        return found.map(Supplier::get).map(ModelFolder::identity).orElse("");
    }

    @Override
    public Optional<String> sam() {
        return sam;
    }

    @Override
    public List<ModelUse> models() {
        return found.map(Supplier::get).map(ModelFolder::use).stream().toList();
    }

    @Override
    public List<Record> settings() {
        return sam.<Record>map(OutlineConfig::new).stream().toList();
    }

    @Override
    public StepKey key(Proposals proposals, FrameRange chunk) {
        return DetectionMasksStep.key(proposals.objects().apply(chunk), identity());
    }

    @Override
    public StepStats run(Proposals proposals, FrameRange chunk, Host host, StepProgress progress) {
        VideoKeys keys = proposals.keys();
        Supplier<DetectionMasksStep> segmenting = () -> new DetectionMasksStep(
                keys.video(),
                keys.config().detector().tiles(),
                host.videos().apply(keys.video()),
                Records.open(host.store(), proposals.objects().apply(chunk)),
                sam.map(name -> new BoxSegmenter(runtime, name)));
        return host.runner().run(key(proposals, chunk), chunk, segmenting, host.store(), progress);
    }
}
