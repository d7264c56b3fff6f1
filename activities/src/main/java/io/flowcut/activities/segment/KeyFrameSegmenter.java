package io.flowcut.activities.segment;

import com.google.common.base.Suppliers;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.sam.BoxSegmenter;
import io.flowcut.activities.segment.sam.BoxSegmenter.Boxed;
import io.flowcut.activities.segment.sam.SamQuality;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.CrfConfig;
import io.flowcut.workflows.config.OutlineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Gives the objects of key frames their embeddings. Masks stay as they are unless a CRF refines them, and boxes get theirs from SAM. They may overlap:
 * tracking decides.
 *
 * @param found the model that {@code outline} names
 */
public record KeyFrameSegmenter(
        Optional<OutlineConfig> outline,
        Optional<Supplier<ModelFolder>> found,
        Optional<OutlineRefiner> refiner,
        ModelRuntime runtime)
        implements Segmenter {
    /** The score of a box that a person gave; a carried one has less. */
    public static final double GIVEN_BOX = 0.9;

    /** What makes the masks of boxes, unless the settings name another SAM. */
    public static final String DEFAULT_SAM = "sam2.1-hiera-tiny";

    /** To be raised whenever the same detections and frames give other masks or embeddings. */
    private static final int VERSION = 1;

    /** Share of a box by which its mask may reach beyond it: of a detection, and of a prompt that was carried from another frame. */
    private static final double DETECTED_MARGIN = 0.05;

    private static final double CARRIED_MARGIN = 0.15;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    /** A SAM is looked for at its first use, since flowcut plan describes steps whose models are not there yet. */
    static Supplier<ModelFolder> lazily(ModelRuntime runtime, String sam) {
        return Suppliers.memoize(() -> Architectures.find(runtime.cache(), sam, ModelCard.Kind.OUTLINE));
    }

    /** For a proposer all of whose objects have masks. */
    public static KeyFrameSegmenter ofMasks(ModelRuntime runtime) {
        return new KeyFrameSegmenter(Optional.empty(), Optional.empty(), Optional.empty(), runtime);
    }

    /** For a proposer whose masks are disjoint, and have cells that are a few pixels wide. */
    public static KeyFrameSegmenter refining(CrfConfig crf, ModelRuntime runtime) {
        Optional<OutlineRefiner> refiner = Optional.of(crf)
                .filter(CrfConfig::enabled)
                .map(CrfSegmenter::narrowed)
                .map(OutlineRefiner::new);
        return new KeyFrameSegmenter(Optional.empty(), Optional.empty(), refiner, runtime);
    }

    public static KeyFrameSegmenter ofBoxes(OutlineConfig outline, ModelRuntime runtime) {
        String sam = outline.byNetwork() ? outline.model() : DEFAULT_SAM;
        return new KeyFrameSegmenter(
                Optional.of(new OutlineConfig(sam, outline.fullQuality())),
                Optional.of(lazily(runtime, sam)),
                Optional.empty(),
                runtime);
    }

    @Override
    public Optional<String> sam() {
        return outline.map(OutlineConfig::model);
    }

    public SamQuality quality() {
        return outline.map(SamQuality::of).orElse(SamQuality.FAST);
    }

    /** Tells apart the networks that give other masks; empty without SAM. */
    public String identity() {
        return found.map(Supplier::get).map(ModelFolder::identity).orElse("")
                + (sam().isPresent() ? " boxes " + BoxSegmenter.VERSION : "")
                + (quality() == SamQuality.FULL ? " in full" : "");
    }

    @Override
    public List<ModelUse> models() {
        return found.map(Supplier::get).map(ModelFolder::use).stream().toList();
    }

    @Override
    public List<Record> settings() {
        return Stream.<Record>concat(outline.stream(), refiner.map(OutlineRefiner::crf).stream())
                .toList();
    }

    @Override
    public StepKey key(Proposals proposals, FrameRange chunk) {
        String detections = proposals.objects().apply(chunk).hex();
        StepKey key = StepKey.of(RequestedMethod.Step.REFINE.label(), VERSION)
                .input("key frames")
                .input(detections)
                .input(identity());
        return refiner.map(one -> one.key(key)).orElse(key);
    }

    @Override
    public StepStats run(Proposals proposals, FrameRange chunk, Host host, StepProgress progress) {
        VideoKeys keys = proposals.keys();
        VideoInfo worked = WorkingFrames.of(keys.video());
        int tiles = keys.config().detector().tiles();
        long refining = refiner.map(one -> one.bytes(worked)).orElse(0L);
        Supplier<MaskStep> segmenting = () -> new MaskStep(
                host.videos().apply(keys.video()),
                Records.open(host.store(), proposals.objects().apply(chunk)),
                // The image, a tile of it, and SAM's input and embedding.
                6L * worked.width() * worked.height() + (32 << 20) + refining,
                new Detections(
                        keys.video(), tiles, sam().map(name -> new BoxSegmenter(runtime, name, quality())), refiner));
        return host.runner().run(key(proposals, chunk), chunk, segmenting, host.store(), progress);
    }

    private static final class Detections implements MaskStep.Masks {
        private final VideoInfo video;
        private final int tiles;
        private final Optional<BoxSegmenter> sam;
        private final Optional<OutlineRefiner> refiner;

        /** @param sam empty where the detections have masks; closed with this */
        Detections(VideoInfo video, int tiles, Optional<BoxSegmenter> sam, Optional<OutlineRefiner> refiner) {
            this.video = video;
            this.tiles = tiles;
            this.sam = sam;
            this.refiner = refiner;
        }

        @Override
        public Supplier<byte[]> prepare(int frame, byte[] detections, Supplier<RgbImage> decoding) {
            // There are none unless it is a key frame.
            Optional<FrameObjects> found = CODEC.decode(detections);
            Optional<RgbImage> image =
                    found.filter(some -> !some.objects().isEmpty()).map(some -> decoding.get());
            return () -> CODEC.encode(found.map(some -> {
                List<FrameObject> objects = image.map(seen -> describe(seen, refine(seen, some.objects())))
                        .orElse(List.of());
                return new FrameObjects(frame, video.width(), video.height(), objects, some.partial());
            }));
        }

        private List<FrameObject> refine(RgbImage image, List<FrameObject> found) {
            return refiner.map(one -> one.process(image, found)).orElse(found);
        }

        private List<FrameObject> describe(RgbImage image, List<FrameObject> found) {
            List<FrameObject> described = new ArrayList<>();
            Iterator<Rle> masks = masksOfBoxes(image, found).iterator();
            for (FrameObject object : found) {
                Rle mask = object.boxOnly() ? masks.next() : object.mask();
                if (mask.area() > 0) {
                    described.add(Appearance.describe(object, mask, image, video));
                }
            }
            return described;
        }

        /** SAM sees each detection in the smallest tile that has it. */
        private List<Rle> masksOfBoxes(RgbImage image, List<FrameObject> objects) {
            List<Boxed> boxes = objects.stream()
                    .filter(FrameObject::boxOnly)
                    .map(Detections::boxed)
                    .toList();
            if (boxes.isEmpty()) {
                return List.of();
            }
            return objects.get(0).identity() == null
                    ? sam.orElseThrow().ofDetections(image, boxes, new Tiles(image, tiles)::viewOf)
                    : sam.orElseThrow().ofObjects(image, boxes);
        }

        /** Only prompts have identities here. The mask of a box that a person gave stays inside it. */
        private static Boxed boxed(FrameObject object) {
            Box box = object.mask().box();
            if (object.identity() == null) {
                return new Boxed(box, box.grown(DETECTED_MARGIN));
            }
            return new Boxed(box, object.score() < GIVEN_BOX ? box.grown(CARRIED_MARGIN) : box);
        }

        @Override
        public void close() {
            sam.ifPresent(BoxSegmenter::close);
        }
    }
}
