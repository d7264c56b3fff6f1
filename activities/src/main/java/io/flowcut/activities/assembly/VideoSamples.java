package io.flowcut.activities.assembly;

import io.flowcut.activities.assembly.DatasetVideos.IndexedVideo;
import io.flowcut.activities.assembly.DatasetVideos.Source;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.HostFault;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.FrameSample;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.output.Thumbnails;
import io.flowcut.activities.output.VideoEnds;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the frames by which the split finds copies, excerpts, and files that continue each other. An assembly needs only labels, so it goes on where the bucket of the videos stays out of reach. */
final class VideoSamples {

    private static final Logger LOG = LoggerFactory.getLogger(VideoSamples.class);

    /** Attempts that fail first, so that a short outage does not change the split. */
    private static final int PATIENCE = 2;

    private final Storage storage;
    private final StepProgress progress;
    private final StepProgress compared;
    private final Reviews reviews;
    private final VideoSegments segments;
    private volatile boolean unreachable;

    VideoSamples(Storage storage, Reviews reviews, VideoSegments segments, StepProgress progress) {
        this.reviews = reviews;
        this.segments = segments;
        this.storage = storage;
        this.progress = progress;
        compared = progress.tally("videos compared");
    }

    Split.Reader of(Source source) {
        IndexedVideo video = source.video();
        return new Split.Reader() {
            @Override
            public Optional<FrameSample> sample() {
                return read(() ->
                        FrameSample.of(storage, video.uri(), video.digest(), reviews.fingerprint(video), progress));
            }

            @Override
            public Optional<VideoEnds> ends() {
                return video.annotated() || !VideoEnds.areReachedBy(reviews.labelled(video), video.frames())
                        ? Optional.empty()
                        : read(() -> VideoEnds.of(
                                storage, video.uri(), video.digest(), reviews.fingerprint(video), progress));
            }

            @Override
            public List<Thumbnails> thumbnails() {
                return reviews.labelled(video).stream()
                        .flatMap(range -> read(() -> Thumbnails.of(
                                        storage,
                                        video.uri(),
                                        video.digest(),
                                        reviews.fingerprint(video),
                                        range,
                                        progress))
                                .stream())
                        .toList();
            }

            @Override
            public IntStream framesWithObjects() {
                progress.finished(0);
                return segments.frames(source, segment -> !segment.objects().isEmpty());
            }

            @Override
            public IntStream framesInUse() {
                progress.finished(0);
                return segments.frames(source, segment -> true);
            }

            @Override
            public Map<String, BitSet> framesByClass() {
                progress.finished(0);
                return segments.framesByClass(source);
            }
        };
    }

    private <T> Optional<T> read(Supplier<Optional<T>> frames) {
        compared.finished(0);
        try {
            return unreachable ? Optional.empty() : frames.get();
        } catch (FlowCutException e) {
            rethrowUnlessLasting(e, progress);
            LOG.warn("the search for copies ends: {}", e.getMessage());
            unreachable = true;
            return Optional.empty();
        }
    }

    /** Returns only if the bucket of the videos has been out of reach in several attempts. */
    static void rethrowUnlessLasting(FlowCutException failure, StepProgress progress) {
        if (failure.type() != ErrorType.STORAGE || failure instanceof HostFault || progress.attempt() <= PATIENCE) {
            throw failure;
        }
    }
}
