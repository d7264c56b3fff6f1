package io.flowcut.worker.selection;

import com.google.common.collect.Lists;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.output.KeptScans;
import io.flowcut.activities.select.ClipChooser;
import io.flowcut.activities.select.Scan;
import io.flowcut.activities.select.ScannedVideo;
import io.flowcut.activities.select.StoredScans;
import io.flowcut.activities.select.VideoScanner;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Reads the scans of videos from the store, in order. A video that has changed since the workers scanned it, or whose scan was lost, is scanned now. */
final class ScanReader {
    /** At most so many videos are fetched at a time, and never more than a hundredth of all. */
    private static final int MOST_AT_A_TIME = 32;

    private final StoredScans scans;
    private final StepProgress progress;
    private final Map<String, FailedVideo> failures = new ConcurrentHashMap<>();

    /** A video and its scan. */
    record Read(VideoSource source, ScannedVideo video, ScannedVideo.Result result) {
        Scan scan() {
            return result.scan();
        }

        KeptScans.Entry entry() {
            return new KeptScans.Entry(
                    source.uri(),
                    video.checksums().fingerprint(),
                    video.listed().stored(),
                    result.parts(),
                    VideoScanner.key().hex());
        }

        /** Some of its frames, as footage that further clips are to differ from. */
        Avoided footage(FrameRange frames) {
            var seconds = video.listed().index().seconds();
            int last = video.listed().video().frames() - 1;
            double end = frames.end() > last ? Double.MAX_VALUE : seconds.applyAsDouble(frames.end());
            return new Avoided(seconds.applyAsDouble(Math.min(last, frames.first())), end, samples(scan(), frames));
        }
    }

    /** A time of a video, in seconds, and its samples. */
    record Avoided(double start, double end, List<Scan.Sample> samples) {
        void in(String name, ClipChooser chooser) {
            chooser.avoid(name, start, end, samples);
        }
    }

    /** @param failed the videos that the workers could not scan, which are not tried again */
    ScanReader(StoredScans scans, List<FailedVideo> failed, StepProgress progress) {
        this.scans = scans;
        this.progress = progress;
        failed.forEach(failure -> failures.put(failure.videoId(), failure));
    }

    static List<Scan.Sample> samples(Scan scan, FrameRange frames) {
        return scan.shots().stream()
                .filter(shot -> shot.frames().first() < frames.end()
                        && frames.first() < shot.frames().end())
                .flatMap(shot -> shot.samples().stream())
                .filter(sample -> frames.first() <= sample.frame() && sample.frame() < frames.end())
                .toList();
    }

    /** Leaves out the videos that cannot be read. */
    void forEach(List<VideoSource> videos, Consumer<Read> action) {
        ArtifactStore store = scans.storage().artifacts();
        StepProgress counted = progress.counting("scans read", videos.size());
        int done = 0;
        for (List<VideoSource> some :
                Lists.partition(videos, Math.max(1, Math.min(MOST_AT_A_TIME, videos.size() / 100)))) {
            Map<VideoSource, Read> found = new ConcurrentHashMap<>();
            store.forEach(some, video -> read(video).ifPresent(read -> found.put(video, read)));
            some.stream().filter(found::containsKey).map(found::get).forEach(action);
            done += some.size();
            counted.finished(done);
        }
    }

    private Optional<Read> read(VideoSource source) {
        if (failures.containsKey(source.videoId())) {
            return Optional.empty();
        }
        try {
            ScannedVideo video = scans.open(source, progress);
            return Optional.of(new Read(source, video, video.scan(progress)));
        } catch (FlowCutException e) {
            FileSystem.rethrowUnlessOfFile(e);
            failures.put(
                    source.videoId(),
                    new FailedVideo(source.videoId(), e.type().typeName(), String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }

    /**
     * Those of some videos that could not be read, in their order.
     *
     * @throws FlowCutException with the first cause where these are all
     */
    List<FailedVideo> failuresOf(List<VideoSource> videos) {
        List<FailedVideo> failed = videos.stream()
                .map(VideoSource::videoId)
                .filter(failures::containsKey)
                .map(failures::get)
                .toList();
        if (!failed.isEmpty() && failed.size() == videos.size()) {
            String all = failed.size() == 1 ? "" : "none of the " + failed.size() + " videos can be read; the first: ";
            throw new FlowCutException(ErrorType.BAD_INPUT, all + failed.get(0).message());
        }
        return failed;
    }
}
