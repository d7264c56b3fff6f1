package io.flowcut.activities.models.mask2former;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A trained Mask2Former, which sees clips. */
record ClipModel(
        Summary summary, int height, int width, Optional<ObjectnessNetwork> objectness, Network<VideoMaskModel> network)
        implements InstanceModel {
    /** Predicts clips of one length; threads wait for one another. */
    List<ClipPrediction> predict(List<ClipFrames> clips) {
        return network.run(clips.size() + " clips", model -> model.predict(clips));
    }

    @Override
    public ClipPredictor predictor(VideoInfo video, IntFunction<RgbImage> frames, double minScore) {
        return new ClipPredictor(video, frames, minScore, this);
    }

    @Override
    public List<List<FrameObject>> predict(ClipFrames clip, int maskWidth, int maskHeight, double minScore) {
        ClipPrediction prediction = predict(List.of(clip)).get(0);
        List<ClipObject> objects = new ObjectFilter(minScore).process(prediction);
        return IntStream.range(0, prediction.frames())
                .mapToObj(t -> inFrame(objects, t, maskWidth, maskHeight))
                .toList();
    }

    @Override
    public void close() {
        network.close();
    }

    /** The objects that are seen in a frame of a clip, with their identities in that clip. */
    static List<FrameObject> inFrame(List<ClipObject> objects, int frame, int width, int height) {
        return IntStream.range(0, objects.size())
                .mapToObj(i -> new FrameObject(
                                Rle.encode(objects.get(i).mask(frame, width, height)),
                                objects.get(i).score())
                        .with(new Identity(0, i, true), null, null))
                .filter(object -> object.mask().area() > 0)
                .toList();
    }
}
