package io.flowcut.activities.models.mask2former;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.objectness.PatchDescriptors;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.Resampler;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Identity;
import io.flowcut.workflows.video.VideoInfo;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/** A trained Mask2Former, which sees clips. */
final class ClipModel implements InstanceModel {

    /** Frames of a clip, as in training. Longer windows give worse masks and more identity switches (docs/benchmarks.md). */
    private static final int FRAMES = 2;

    private final Summary summary;
    private final int height;
    private final int width;
    private final Optional<ObjectnessNetwork> objectness;
    private final Network<VideoMaskModel> network;

    ClipModel(
            Summary summary,
            int height,
            int width,
            Optional<ObjectnessNetwork> objectness,
            Network<VideoMaskModel> network) {
        this.summary = summary;
        this.height = height;
        this.width = width;
        this.objectness = objectness;
        this.network = network;
    }

    @Override
    public Summary summary() {
        return summary;
    }

    @Override
    public int height() {
        return height;
    }

    @Override
    public int width() {
        return width;
    }

    @Override
    public Optional<ObjectnessNetwork> objectness() {
        return objectness;
    }

    /** A clip, and the place in it of the frame that is predicted. */
    record Clip(int frame, ClipFrames images) {}

    /** The objects of clips of one length; threads wait for one another. */
    private List<List<ClipObject>> objects(List<ClipFrames> clips, double minScore) {
        List<List<ClipObject>> queries = network.run(clips.size() + " clips", model -> model.predict(clips));
        return queries.stream().map(new ObjectFilter(minScore)::process).toList();
    }

    @Override
    public List<List<FrameObject>> predict(ClipFrames clip, int maskWidth, int maskHeight, double minScore) {
        List<ClipObject> objects = objects(List.of(clip), minScore).get(0);
        List<List<FrameObject>> frames = new ArrayList<>();
        for (int t = 0; t < clip.rgb().length / (3 * width * height); t++) {
            List<FrameObject> seen = new ArrayList<>();
            for (int i = 0; i < objects.size(); i++) {
                Identity identity = new Identity(0, i, true);
                objects.get(i)
                        .inFrame(t, maskWidth, maskHeight)
                        .ifPresent(one -> seen.add(one.with(identity, null, null)));
            }
            frames.add(seen);
        }
        return frames;
    }

    /** It sees each frame together with the one before. Objects get no identities, since the next frame is of another clip. */
    @Override
    public Predictor<Clip> predictor(VideoInfo video, IntFunction<RgbImage> source, double minScore) {
        int frames = Math.min(FRAMES, video.frames());
        return new Predictor<>() {
            private final PropagatedFeatures propagation = new PropagatedFeatures();
            private final Map<Integer, RgbImage> images = new HashMap<>();
            private final Map<Integer, PatchDescriptors> described = new HashMap<>();

            @Override
            public Clip read(int frame) {
                int first = Math.max(0, frame - frames + 1);
                images.keySet().removeIf(index -> index < PropagatedFeatures.frame(first));
                described.keySet().removeIf(index -> index < PropagatedFeatures.frame(first));
                ByteArrayOutputStream descriptors = new ByteArrayOutputStream();
                ByteArrayOutputStream rgb = new ByteArrayOutputStream();
                for (int t = first; t < first + frames; t++) {
                    if (objectness.isPresent()) {
                        descriptors.writeBytes(PropagatedFeatures.scaled(descriptors(t), width, height));
                    }
                    rgb.writeBytes(image(t).pixels());
                }
                return new Clip(frame - first, new ClipFrames(rgb.toByteArray(), descriptors.toByteArray()));
            }

            private PatchDescriptors descriptors(int frame) {
                PatchDescriptors descriptors = described.get(frame);
                if (descriptors == null) {
                    int first = PropagatedFeatures.frame(frame);
                    descriptors = frame == first
                            ? objectness.orElseThrow().descriptors(source.apply(frame))
                            : propagation.moved(descriptors(first), image(first), image(frame));
                    described.put(frame, descriptors);
                }
                return descriptors;
            }

            private RgbImage image(int frame) {
                return images.computeIfAbsent(frame, t -> Resampler.resize(source.apply(t), width, height));
            }

            @Override
            public List<List<FrameObject>> predict(List<Clip> clips) {
                List<List<ClipObject>> objects =
                        objects(clips.stream().map(Clip::images).toList(), minScore);
                List<List<FrameObject>> masks = new ArrayList<>();
                for (int i = 0; i < clips.size(); i++) {
                    int frame = clips.get(i).frame();
                    masks.add(objects.get(i).stream()
                            .flatMap(object -> object.inFrame(frame, width, height).stream())
                            .toList());
                }
                return masks;
            }

            @Override
            public long bytes() {
                return 3L * frames * width * height;
            }

            @Override
            public void close() {
                propagation.close();
            }
        };
    }

    @Override
    public void close() {
        network.close();
        // All models share the shipped network.
        objectness
                .filter(own -> !own.checkpoint().equals(ObjectnessNetwork.SHIPPED))
                .ifPresent(own -> own.network().close());
    }
}
