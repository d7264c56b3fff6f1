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
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** The objects of each key frame, with a mask at the size of the video and an embedding. Masks may overlap: tracking decides. */
public final class DetectionMasksStep implements FrameStep<DetectionMasksStep.Input> {
    /** To be raised whenever the same detections and frames give other masks or embeddings. */
    private static final int VERSION = 1;

    /** Share of a box by which its mask may reach beyond it: of a detection, and of a prompt that was carried from another frame. */
    private static final double DETECTED_MARGIN = 0.05;

    private static final double CARRIED_MARGIN = 0.15;

    /** The score of a box that a person gave; a carried one has less. */
    public static final double GIVEN_BOX = 0.9;

    private final VideoInfo video;

    private final int tiles;
    private final FrameSource source;
    private final Records detections;
    private final Optional<BoxSegmenter> sam;
    private final KeyFrameCodec codec = new KeyFrameCodec();

    /**
     * @param objects empty unless it is a key frame
     * @param image empty where there are no objects
     */
    public record Input(int frame, Optional<FrameObjects> objects, Optional<RgbImage> image) {}

    /**
     * @param source closed with this, as are the detections and SAM
     * @param sam empty where the detections have masks
     */
    public DetectionMasksStep(
            VideoInfo video, int tiles, FrameSource source, Records detections, Optional<BoxSegmenter> sam) {
        this.video = video;

        this.tiles = tiles;
        this.source = source;
        this.detections = detections;
        this.sam = sam;
    }

    /** @param sam identity of the network; empty without it */
    public static StepKey key(StepKey detections, String sam) {
        return StepKey.of(Plan.Step.CRF.label(), VERSION)
                .input("key frames")
                .input(detections.hex())
                .input(sam);
    }

    @Override
    public Input read(int frame) {
        Optional<FrameObjects> objects = codec.decode(detections.next());
        return new Input(
                frame,
                objects,
                objects.filter(some -> !some.objects().isEmpty()).map(some -> source.read(frame)));
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        return inputs.stream()
                .map(input -> codec.encode(input.objects()
                        .map(objects -> new FrameObjects(
                                input.frame(),
                                video.width(),
                                video.height(),
                                input.image()
                                        .map(image -> process(image, objects.objects()))
                                        .orElse(List.of()),
                                objects.partial()))))
                .toList();
    }

    private List<FrameObject> process(RgbImage image, List<FrameObject> objects) {
        List<Rle> masks = segment(image, objects);
        List<FrameObject> described = new ArrayList<>();
        for (int i = 0; i < objects.size(); i++) {
            Rle mask = masks.get(i);
            if (mask.area() > 0) {
                described.add(new FrameObject(mask, objects.get(i).score())
                        .with(
                                objects.get(i).identity(),
                                objects.get(i).category(),
                                Appearance.of(image, BoxedMask.of(mask)))
                        .resized(video.width(), video.height()));
            }
        }
        return described;
    }

    /** Masks stay as they are. SAM sees each detection in the smallest tile that has it. */
    private List<Rle> segment(RgbImage image, List<FrameObject> objects) {
        List<BoxSegmenter.Boxed> boxes = objects.stream()
                .filter(FrameObject::boxOnly)
                .map(DetectionMasksStep::boxed)
                .toList();
        Iterator<Rle> masks = boxes.isEmpty()
                ? Collections.emptyIterator()
                : (objects.get(0).identity() == null
                                ? sam.orElseThrow().ofDetections(image, boxes, new Tiles(image, tiles)::viewOf)
                                : sam.orElseThrow().ofObjects(image, boxes))
                        .iterator();
        List<Rle> all = new ArrayList<>();
        objects.forEach(object -> all.add(object.boxOnly() ? masks.next() : object.mask()));
        return all;
    }

    /** Only prompts have identities here. The mask of a box that a person gave stays inside it. */
    private static BoxSegmenter.Boxed boxed(FrameObject object) {
        Box box = object.mask().box();
        return new BoxSegmenter.Boxed(
                box,
                object.identity() == null
                        ? box.grown(DETECTED_MARGIN)
                        : object.score() < GIVEN_BOX ? box.grown(CARRIED_MARGIN) : box);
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
