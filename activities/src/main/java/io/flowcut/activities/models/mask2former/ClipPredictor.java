package io.flowcut.activities.models.mask2former;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.objectness.PatchDescriptors;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.Resampler;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.video.VideoInfo;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Token masks of each frame by a trained Mask2Former, which sees the frame together with the one before. A token is a pixel of the
 * model's input.
 */
final class ClipPredictor implements InstanceModel.Predictor<ClipPredictor.Clip> {
    /** Frames of a clip, as in training. */
    private static final int FRAMES = 2;

    private final int frames;
    private final IntFunction<RgbImage> source;
    private final ClipModel model;
    private final Resampler scaler;
    private final ObjectFilter filter;

    private final Map<Integer, RgbImage> held = new HashMap<>();
    private final PropagatedFeatures propagation = new PropagatedFeatures();
    private final Map<Integer, PatchDescriptors> seen = new HashMap<>();

    /** A clip, and the place in it of the frame that is predicted. */
    record Clip(int frame, ClipFrames pictures) {}

    ClipPredictor(VideoInfo video, IntFunction<RgbImage> source, double minScore, ClipModel model) {
        this.source = source;
        this.model = model;
        frames = Math.min(FRAMES, video.frames());

        scaler = new Resampler(video.width(), video.height(), model.width(), model.height(), 3);
        filter = new ObjectFilter(minScore);
    }

    @Override
    public Clip read(int frame) {
        int first = Math.max(0, frame - frames + 1);
        held.keySet().removeIf(index -> index < PropagatedFeatures.frame(first));
        seen.keySet().removeIf(index -> index < PropagatedFeatures.frame(first));
        ByteArrayOutputStream descriptors = new ByteArrayOutputStream();
        ByteArrayOutputStream rgb = new ByteArrayOutputStream();
        for (int t = first; t < first + frames; t++) {
            if (model.objectness().isPresent()) {
                descriptors.writeBytes(PropagatedFeatures.scaled(descriptors(t), model.width(), model.height()));
            }
            rgb.writeBytes(picture(t).pixels());
        }
        return new Clip(frame - first, new ClipFrames(rgb.toByteArray(), descriptors.toByteArray()));
    }

    private PatchDescriptors descriptors(int frame) {
        PatchDescriptors descriptors = seen.get(frame);
        if (descriptors == null) {
            int first = PropagatedFeatures.frame(frame);
            descriptors = frame == first
                    ? model.objectness().orElseThrow().descriptors(source.apply(frame))
                    : propagation.moved(descriptors(first), picture(first), picture(frame));
            seen.put(frame, descriptors);
        }
        return descriptors;
    }

    private RgbImage picture(int frame) {
        return held.computeIfAbsent(
                frame,
                index -> new RgbImage(
                        model.width(),
                        model.height(),
                        scaler.process(source.apply(index).pixels())));
    }

    @Override
    public List<List<FrameObject>> predict(List<Clip> clips) {
        List<ClipPrediction> predictions =
                model.predict(clips.stream().map(Clip::pictures).toList());
        List<List<FrameObject>> masks = new ArrayList<>(clips.size());
        for (int i = 0; i < clips.size(); i++) {
            List<ClipObject> objects = filter.process(predictions.get(i));
            // The next frame is of another clip, in which these identities mean nothing.
            masks.add(ClipModel.inFrame(objects, clips.get(i).frame(), model.width(), model.height()).stream()
                    .map(object -> object.with(null, null, null))
                    .toList());
        }
        return masks;
    }

    @Override
    public long bytes() {
        return 3L * frames * model.width() * model.height();
    }

    @Override
    public void close() {
        propagation.close();
    }
}
