package io.flowcut.activities.segment;

import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.sam.BoxSegmenter;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The objects of each key frame, with a mask at the size of the video and an embedding. Masks may overlap: tracking decides.
 *
 * @param sam empty where the detections have masks; closed with this
 */
public record DetectionMasksStep(VideoInfo video, int tiles, Optional<BoxSegmenter> sam) implements MaskStep.Masks {
    /** To be raised whenever the same detections and frames give other masks or embeddings. */
    private static final int VERSION = 1;

    /** Share of a box by which its mask may reach beyond it: of a detection, and of a prompt that was carried from another frame. */
    private static final double DETECTED_MARGIN = 0.05;

    private static final double CARRIED_MARGIN = 0.15;

    /** The score of a box that a person gave; a carried one has less. */
    public static final double GIVEN_BOX = KeyFrameSegmenter.GIVEN_BOX;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    /** @param sam identity of the network; empty without it */
    public static StepKey key(StepKey detections, String sam) {
        return StepKey.of(Plan.Step.CRF.label(), VERSION)
                .input("key frames")
                .input(detections.hex())
                .input(sam);
    }

    @Override
    public Supplier<byte[]> prepare(int frame, byte[] detections, Supplier<RgbImage> decoding) {
        // There are none unless it is a key frame.
        Optional<FrameObjects> found = CODEC.decode(detections);
        Optional<RgbImage> image =
                found.filter(some -> !some.objects().isEmpty()).map(some -> decoding.get());
        return () -> CODEC.encode(found.map(some -> {
            List<FrameObject> objects =
                    image.map(seen -> describe(seen, some.objects())).orElse(List.of());
            return new FrameObjects(frame, video.width(), video.height(), objects, some.partial());
        }));
    }

    private List<FrameObject> describe(RgbImage image, List<FrameObject> found) {
        List<FrameObject> described = new ArrayList<>();
        Iterator<Rle> masks = masksOfBoxes(image, found).iterator();
        for (FrameObject object : found) {
            Rle mask = object.boxOnly() ? masks.next() : object.mask();
            if (mask.area() > 0) {
                described.add(new FrameObject(mask, object.score())
                        .with(object.identity(), object.category(), Appearance.of(image, BoxedMask.of(mask)))
                        .resized(video.width(), video.height()));
            }
        }
        return described;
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
    public void close() {
        sam.ifPresent(BoxSegmenter::close);
    }
}
