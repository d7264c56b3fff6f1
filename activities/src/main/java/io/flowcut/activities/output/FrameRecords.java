package io.flowcut.activities.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.google.common.primitives.Ints;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.probe.Selection;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Bisection;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What exports need of each video besides its labels: the times and file names of its frames, the shape of its pixels, and its regions. Every commit
 * copies this from the store into the output, so an output can be exported when both its videos and its artifacts are gone.
 */
public final class FrameRecords {

    /** The name of the file, in a staging folder and in the output's own folder. */
    public static final String FILE = "frames.jsonl";

    private static final Logger LOG = LoggerFactory.getLogger(FrameRecords.class);

    private final Map<String, Line> byId = new HashMap<>();

    /**
     * @param key identifies what the content was derived from
     * @param content the deflated JSON of {@link Frames}, since all lines of a large collection are held in memory
     */
    @SuppressWarnings("ArrayRecordComponent") // Lines are never compared.
    private record Line(String videoId, String digest, String key, byte[] content) {}

    /** The time from one frame to the next as a fraction, which gives exactly the times that the video has. */
    public record Interval(double numerator, double denominator) {
        private double secondsAt(int frame) {
            return frame * numerator / denominator;
        }

        /** Empty unless the frames are evenly spaced. */
        private static Optional<Interval> of(FrameClock clock, int frames) {
            double second = frames > 1 ? clock.seconds(1) : 0;
            // A time-lapse, a whole number of frames a second, and a rate such as 29.97.
            return Stream.of(
                            new Interval(second, 1),
                            new Interval(1, Math.rint(1 / second)),
                            new Interval(1001, Math.rint(1001 / second)))
                    .filter(one ->
                            IntStream.range(0, frames).allMatch(frame -> one.secondsAt(frame) == clock.seconds(frame)))
                    .findFirst();
        }
    }

    /**
     * The record of one video. Most fields are those of {@link FrameClock}.
     *
     * @param interval null unless the frames are evenly spaced
     * @param seconds the time of each frame; empty if they are evenly spaced
     * @param spanStarts the first frame of each span of frames that share their masks; empty if no two do
     * @param files the file of each frame; empty unless the video is a folder
     * @param regions empty unless the video was labelled in several
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Frames(
            @Nullable Interval interval,
            List<Double> seconds,
            boolean timed,
            List<Integer> spanStarts,
            double pixelAspect,
            List<String> warnings,
            List<Integer> afterPauses,
            List<String> files,
            List<Rle> regions) {

        private static Frames of(VideoInfo video, ArtifactStore store) {
            FrameClock clock = FrameClock.of(video, store);
            Interval interval = Interval.of(clock, video.frames()).orElse(null);
            View view = View.of(video, store);
            int spans = view.frames() == video.labelled().count() ? 0 : view.frames();
            return new Frames(
                    interval,
                    IntStream.range(0, interval != null ? 0 : video.frames())
                            .mapToObj(clock::seconds)
                            .toList(),
                    clock.isKnown(),
                    IntStream.range(0, spans).mapToObj(view::start).toList(),
                    clock.pixelAspect(),
                    clock.warnings(),
                    List.copyOf(clock.afterPauses()),
                    VideoIndex.fileNames(video, store),
                    regionsOf(video, store));
        }

        public FrameClock clock() {
            int[] starts = Ints.toArray(spanStarts);
            return new FrameClock(
                    interval == null ? seconds::get : interval::secondsAt,
                    timed,
                    frame -> starts.length == 0 ? frame : Bisection.lastAtOrBefore(starts, frame),
                    pixelAspect,
                    warnings,
                    new TreeSet<>(afterPauses));
        }
    }

    /** Reads those of an output. It has none if an earlier release wrote it. */
    public FrameRecords(FileSystem files, Location output) {
        Location file = in(output);
        files.open(file).ifPresent(opened -> {
            try (InputStream in = opened) {
                Json.readLines(in, Line.class, line -> byId.put(line.videoId(), line));
            } catch (JsonProcessingException e) {
                LOG.warn("{} is damaged, so the times of frames are read from the artifacts or the videos", file);
            } catch (IOException e) {
                throw FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
            }
        });
    }

    /** The place of the file in an output folder. */
    public static Location in(Location output) {
        return output.resolve(OutputNames.OWN).resolve(FILE);
    }

    /** The regions of a video that was labelled in several; else none. */
    public static List<Rle> regionsOf(VideoInfo video, ArtifactStore store) {
        return FootageConfig.shapes(video.source().settings().region()).size() > 1
                ? Selection.regionsOfWhole(video, store)
                : List.of();
    }

    public Optional<Frames> of(SourceVideo video) {
        return line(video.videoId(), video.digest())
                .map(line -> Deflated.decode(FILE, line.content(), in -> Json.own(in.readAllBytes(), Frames.class)));
    }

    private Optional<Line> line(String videoId, String digest) {
        return Optional.ofNullable(byId.get(videoId))
                .filter(line -> line.digest().equals(digest));
    }

    /** Writes the records of the output's next version to its staging folder. Only new and changed videos are read from the store. */
    public void stage(
            FileSystem files, Location staging, ArtifactStore store, ArtifactRef outcomes, StepProgress progress) {
        Iterable<VideoResult> videos = Outcomes.prefetched(
                store,
                new Outcomes(store).labelled(outcomes),
                video -> needsReading(video) ? indexes(video.info()) : List.of());
        files.write(staging.resolve(FILE), out -> {
            for (VideoResult video : videos) {
                Optional<Line> line = (needsReading(video) ? read(video.info(), store) : Optional.<Line>empty())
                        .or(() -> line(video.videoId(), video.info().digest()));
                if (line.isPresent()) {
                    out.write(Json.line(line.get()));
                }
                progress.finished(0);
            }
        });
    }

    /** A video that was restored from its labels has no true index any more, so its record stays. */
    private boolean needsReading(VideoResult video) {
        return video.kept().filter(VideoOrigin.Kept::restored).isEmpty()
                && line(video.videoId(), video.info().digest())
                        .filter(line -> line.key().equals(key(video.info())))
                        .isEmpty();
    }

    private static List<ArtifactRef> indexes(VideoInfo video) {
        return Stream.concat(Stream.of(video.index()), video.distinct().stream().map(view -> view.index()))
                .toList();
    }

    private static String key(VideoInfo video) {
        Sha256 key = new Sha256().text(video.source().settings().region());
        indexes(video).forEach(index -> key.text(index.sha256()));
        return key.hex();
    }

    /** Empty if the store has lost the index, or if the times in it cannot be trusted. */
    private static Optional<Line> read(VideoInfo video, ArtifactStore store) {
        try {
            VideoIndex index = VideoIndex.of(video, store);
            boolean doubtful = index instanceof VideoIndex.Stack
                    || (index instanceof VideoIndex.File file && file.mayBeEarlierRawStream());
            if (doubtful && video.footage().timeSource().isEmpty()) {
                return Optional.empty();
            }
            byte[] json = Json.bytes(Frames.of(video, store));
            byte[] content = Deflated.encode(Deflater.DEFAULT_COMPRESSION, out -> out.write(json));
            return Optional.of(new Line(video.source().videoId(), video.digest(), key(video), content));
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            LOG.warn(
                    "{}: the times of its frames cannot be recorded: {}",
                    video.source().videoId(),
                    e.getMessage());
            return Optional.empty();
        }
    }
}
