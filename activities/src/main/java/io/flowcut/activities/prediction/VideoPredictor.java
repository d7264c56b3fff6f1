package io.flowcut.activities.prediction;

import io.flowcut.activities.crf.MaskRefiner;
import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.mask.BinaryMask;
import io.flowcut.activities.mask.CoarseMasks;
import io.flowcut.activities.mask.FrameMask;
import io.flowcut.activities.mask.FrameMasks;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.Track;
import io.flowcut.activities.matching.TrackBuilder;
import io.flowcut.activities.matching.TrackMask;
import io.flowcut.activities.matching.VideoTracks;
import io.flowcut.activities.models.mask2former.ClipFrames;
import io.flowcut.activities.prediction.TrainedModels.SharedModel;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.config.CrfConfig;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** What a trained model sees, as tracks; in this thread, and without flow. */
public final class VideoPredictor {
    private static final Motion STILL = new Motion(FlowPair.NONE, Homography.IDENTITY);

    private final SharedModel model;
    private final Function<VideoInfo, FrameSource> videos;
    private final PredictionConfig config;

    public VideoPredictor(SharedModel model, Function<VideoInfo, FrameSource> videos, PredictionConfig config) {
        this.model = model;
        this.videos = videos;
        this.config = config;
    }

    /**
     * The tracks of a video.
     *
     * @param alive called after each frame; what it throws ends the work
     */
    public VideoTracks process(VideoInfo video, Runnable alive) {
        MaskRefiner refiner = new MaskRefiner(CrfConfig.DEFAULT);
        TrackBuilder tracks = new TrackBuilder(MatchingConfig.DEFAULT);
        try (PredictStep step = new PredictStep(video, config, videos.apply(video), model);
                FrameSource pictures = videos.apply(video)) {
            for (int first = 0; first < video.frames(); first += config.batch()) {
                List<PredictStep.Clip> clips = new ArrayList<>();
                for (int t = first; t < Math.min(video.frames(), first + config.batch()); t++) {
                    clips.add(step.read(t));
                }
                int frame = first;
                for (CoarseMasks found : step.predict(clips)) {
                    List<FrameMask> masks =
                            found.masks().isEmpty() ? List.of() : refiner.process(pictures.read(frame), found.masks());
                    tracks.add(new FrameMasks(frame++, video.width(), video.height(), masks), STILL);
                    alive.run();
                }
            }
        }
        return new VideoTracks(
                video.source().videoId(), video.frames(), video.width(), video.height(), tracks.finish());
    }

    /**
     * The objects of a single clip as tracks through its frames, from 0.
     *
     * @param minScore score that an object must reach
     */
    public static List<Track> ofClip(SharedModel model, ClipFrames clip, int width, int height, double minScore) {
        int frames = clip.rgb().length / (3 * model.width() * model.height());
        List<Track> tracks = new ArrayList<>();
        for (ClipObject object :
                new ObjectFilter(minScore).process(model.predict(List.of(clip)).get(0))) {
            List<TrackMask> masks = new ArrayList<>();
            for (int t = 0; t < frames; t++) {
                BinaryMask mask = object.mask(t, width, height);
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
