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
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.OutlineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Gives the objects of key frames their embeddings. Masks stay as they are, and boxes get theirs from SAM.
 *
 * @param found the model that {@code sam} names
 */
public record KeyFrameSegmenter(Optional<String> sam, Optional<Supplier<ModelFolder>> found, ModelRuntime runtime)
        implements Segmenter {
    /** The score of a box that a person gave; a carried one has less. */
    public static final double GIVEN_BOX = 0.9;

    private static final String DEFAULT_SAM = "sam2.1-hiera-tiny";

    /** A SAM is looked for at its first use, since flowcut plan describes steps whose models are not there yet. */
    static Supplier<ModelFolder> lazily(ModelRuntime runtime, String sam) {
        return Suppliers.memoize(() -> Architectures.find(runtime.cache(), sam, ModelCard.Kind.OUTLINE))::get;
    }

    /** For a proposer all of whose objects have masks. */
    public static KeyFrameSegmenter ofMasks(ModelRuntime runtime) {
        return new KeyFrameSegmenter(Optional.empty(), Optional.empty(), runtime);
    }

    public static KeyFrameSegmenter ofBoxes(OutlineConfig outline, ModelRuntime runtime) {
        String sam = outline.byNetwork() ? outline.model() : DEFAULT_SAM;
        return new KeyFrameSegmenter(Optional.of(sam), Optional.of(lazily(runtime, sam)), runtime);
    }

    /** Tells apart the networks that give other masks; empty without SAM. */
    public String identity() {
        return found.map(Supplier::get).map(ModelFolder::identity).orElse("");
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
        VideoInfo worked = WorkingFrames.of(keys.video());
        int tiles = keys.config().detector().tiles();
        Supplier<MaskStep> segmenting = () -> new MaskStep(
                host.videos().apply(keys.video()),
                Records.open(host.store(), proposals.objects().apply(chunk)),
                // The image, a tile of it, and SAM's input and embedding.
                6L * worked.width() * worked.height() + (32 << 20),
                new DetectionMasksStep(keys.video(), tiles, sam.map(name -> new BoxSegmenter(runtime, name))));
        return host.runner().run(key(proposals, chunk), chunk, segmenting, host.store(), progress);
    }
}
