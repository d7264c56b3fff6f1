package io.flowcut.activities.prediction;

import io.flowcut.activities.foreground.ObjectnessNetwork;
import io.flowcut.activities.mask.BinaryMask;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.Track;
import io.flowcut.activities.matching.TrackMask;
import io.flowcut.activities.models.mask2former.ClipFrames;
import io.flowcut.activities.models.mask2former.ClipPrediction;
import io.flowcut.activities.models.mask2former.VideoMaskModel;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A trained Mask2Former, which sees clips. */
record ClipModel(
        String digest, int height, int width, Optional<ObjectnessNetwork> objectness, Network<VideoMaskModel> network)
        implements InstanceModel {
    /** Predicts clips of one length; threads wait for one another. */
    List<ClipPrediction> predict(List<ClipFrames> clips) {
        return network.run(clips.size() + " clips", model -> model.predict(clips));
    }

    @Override
    public List<String> classes() {
        return List.of(ClassNames.NONE);
    }

    @Override
    public PredictStep step(VideoInfo video, PredictionConfig config, FrameSource source) {
        return new PredictStep(video, config, source, this);
    }

    @Override
    public List<Track> tracks(ClipFrames clip, int maskWidth, int maskHeight, double minScore) {
        int frames = clip.rgb().length / (3 * width * height);
        List<Track> tracks = new ArrayList<>();
        for (ClipObject object :
                new ObjectFilter(minScore).process(predict(List.of(clip)).get(0))) {
            List<TrackMask> masks = new ArrayList<>();
            for (int t = 0; t < frames; t++) {
                BinaryMask mask = object.mask(t, maskWidth, maskHeight);
                if (mask.area() > 0) {
                    masks.add(new TrackMask(t, Rle.encode(mask), object.score()));
                }
            }
            if (!masks.isEmpty()) {
                tracks.add(new Track(tracks.size() + 1, object.score(), masks));
            }
        }
        return tracks;
    }
}
