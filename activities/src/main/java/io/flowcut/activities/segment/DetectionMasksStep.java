package io.flowcut.activities.segment;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.sam.BoxSegmenter;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The objects of each key frame, with a mask at the size of the video and an embedding. Masks may overlap: tracking decides.
 *
 * @param source closed with this, as are the detections and SAM
 * @param sam empty where the detections have masks
 */
public record DetectionMasksStep(
        VideoInfo video, int tiles, FrameSource source, Records detections, Optional<BoxSegmenter> sam)
        implements FrameStep<DetectionMasksStep.Input> {
    /** To be raised whenever the same detections and frames give other masks or embeddings. */
    private static final int VERSION = 1;

    /** Share of a box by which its mask may reach beyond it: of a detection, and of a prompt that was carried from another frame. */
    private static final double DETECTED_MARGIN = 0.05;

    private static final double CARRIED_MARGIN = 0.15;

    /** The score of a box that a person gave; a carried one has less. */
    public static final double GIVEN_BOX = KeyFrameSegmenter.GIVEN_BOX;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    /**
     * @param objects empty unless it is a key frame
     * @param image empty where there are no objects
     */
    public record Input(int frame, Optional<FrameObjects> objects, Optional<RgbImage> image) {}

    /** @param sam identity of the network; empty without it */
    public static StepKey key(StepKey detections, String sam) {
        return StepKey.of(Plan.Step.CRF.label(), VERSION)
                .input("key frames")
                .input(detections.hex())
                .input(sam);
    }

    @Override
    public Input read(int frame) {
        Optional<FrameObjects> objects = CODEC.decode(detections.next());
        return new Input(
                frame,
                objects,
                objects.filter(some -> !some.objects().isEmpty()).map(some -> source.read(frame)));
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        return inputs.stream()
                .map(input -> CODEC.encode(input.objects().map(found -> describe(input, found))))
                .toList();
    }

    private FrameObjects describe(Input input, FrameObjects found) {
        List<FrameObject> described = new ArrayList<>();
        input.image().ifPresent(image -> {
            Iterator<Rle> masks = masksOfBoxes(image, found.objects()).iterator();
            for (FrameObject object : found.objects()) {
                Rle mask = object.boxOnly() ? masks.next() : object.mask();
                if (mask.area() > 0) {
                    described.add(new FrameObject(mask, object.score())
                            .with(object.identity(), object.category(), Appearance.of(image, BoxedMask.of(mask)))
                            .resized(video.width(), video.height()));
                }
            }
        });
        return new FrameObjects(input.frame(), video.width(), video.height(), described, found.partial());
    }

    /** SAM sees each detection in the smallest tile that has it. */
    private List<Rle> masksOfBoxes(RgbImage image, List<FrameObject> objects) {
        List<BoxSegmenter.Boxed> boxes = objects.stream()
                .filter(FrameObject::boxOnly)
                .map(DetectionMasksStep::boxed)
                .toList();
        if (boxes.isEmpty()) {
            return List.of();
        }
        return objects.get(0).identity() == null
                ? sam.orElseThrow().ofDetections(image, boxes, new Tiles(image, tiles)::viewOf)
                : sam.orElseThrow().ofObjects(image, boxes);
    }

    /** Only prompts have identities here. The mask of a box that a person gave stays inside it. */
    private static BoxSegmenter.Boxed boxed(FrameObject object) {
        Box box = object.mask().box();
        if (object.identity() == null) {
            return new BoxSegmenter.Boxed(box, box.grown(DETECTED_MARGIN));
        }
        return new BoxSegmenter.Boxed(box, object.score() < GIVEN_BOX ? box.grown(CARRIED_MARGIN) : box);
    }

    @Override
    public long bytes() {
        VideoInfo worked = WorkingFrames.of(video);
        // The image, a tile of it, and SAM's input and embedding.
        return 6L * worked.width() * worked.height() + (32 << 20);
    }

    @Override
    public int place() {
        return 3;
    }

    @Override
    public void close() {
        detections.close();
        source.close();
        sam.ifPresent(BoxSegmenter::close);
    }
}
