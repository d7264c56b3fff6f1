package io.flowcut.activities.training.rounds;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.TrainedModels;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.propose.api.DetectorModel;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.training.input.DatasetFrames;
import io.flowcut.activities.training.input.Example;
import io.flowcut.activities.training.input.VideoReaders;
import io.flowcut.workflows.config.PipelineConfig;
import java.util.List;
import java.util.function.Function;

/**
 * A model of any kind, as a validation or a contest sees it.
 *
 * @param identity is equal for models that give the same results
 * @param masks whether it gives masks, or boxes only
 * @param open loads it; the caller closes it
 */
public record ScoredModel(String identity, List<String> classes, boolean masks, Function<Storage, Loaded> open) {

    /** Limit to the frames that are kept in memory. */
    private static final long KEPT_BYTES = 64 << 20;
    /** Neighbouring segments share frames. */
    private static final int KEPT_RESULTS = 16;

    /** Not thread-safe. */
    public interface Loaded extends AutoCloseable {
        /**
         * The objects in each frame of a segment, with masks of the video's size.
         *
         * @throws FlowCutException of type BadInput when the video cannot be read
         */
        List<List<FrameObject>> predict(Example segment, double minScore);

        @Override
        void close();
    }

    /** The model of a job that has these settings. */
    public static ScoredModel of(PipelineConfig config, Networks networks) {
        if (config.prediction().named()) {
            return of(networks.trained().find(config.prediction().model()));
        }
        DetectorModel model = DetectorModel.find(config.detector(), networks);
        return new ScoredModel(
                model.identity(),
                model.card().names(),
                model.card().masks(),
                storage -> new OfFrames(model.open().apply(storage.scratch()), storage));
    }

    public static ScoredModel of(TrainedModels.Resolved model) {
        InstanceModel.Summary summary = model.summary();
        return new ScoredModel(
                summary.digest(), summary.classes(), /* masks= */ true, storage -> new OfClips(model.open(), storage));
    }

    /** One of FlowCut's own models, which gets a whole clip at the size of its input. */
    private static final class OfClips implements Loaded {
        private final InstanceModel model;
        private final Lease<InstanceModel> lease;
        private final DatasetFrames frames;

        OfClips(Lease<InstanceModel> lease, Storage storage) {
            this.lease = lease;
            model = lease.model();
            frames = new DatasetFrames(storage, model.objectness(), model.width(), model.height(), KEPT_BYTES);
        }

        @Override
        public List<List<FrameObject>> predict(Example segment, double minScore) {
            return model.predict(
                    frames.clip(segment),
                    segment.video().width(),
                    segment.video().height(),
                    minScore);
        }

        @Override
        public void close() {
            frames.close();
            lease.close();
        }
    }

    /** A detector, which gets single frames at their own size. */
    private static final class OfFrames implements Loaded {
        private record Frame(String video, int number) {}

        private final Detector detector;
        private final VideoReaders videos;
        private final Cache<Frame, List<FrameObject>> recent = Caffeine.newBuilder()
                .maximumSize(KEPT_RESULTS)
                .executor(Runnable::run)
                .build();

        OfFrames(Detector detector, Storage storage) {
            this.detector = detector;
            videos = new VideoReaders(storage);
        }

        @Override
        public List<List<FrameObject>> predict(Example segment, double minScore) {
            return segment.frames().stream()
                    .map(frame -> recent.get(
                            new Frame(segment.video().name(), frame),
                            _ -> detector.detectAll(List.of(videos.read(segment.video(), frame)))
                                    .getFirst()))
                    .map(objects -> objects.stream()
                            .filter(object -> object.score() >= minScore)
                            .toList())
                    .toList();
        }

        @Override
        public void close() {
            videos.close();
            detector.close();
        }
    }
}
