package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Orientation;
import io.flowcut.activities.video.FileCursor;
import io.flowcut.activities.video.decode.FrameConverter;
import io.flowcut.activities.video.decode.VideoDecoder;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes all frames of a video file once, notes their time stamps, and shows them to a survey. It stores each {@linkplain Survey#SECTION section}, and begins after those that an
 * earlier attempt or a {@link DividedProbe} has stored.
 */
final class DecodingPass {
    private final VideoDecoder first;
    private final FrameSize size;
    private final Orientation orientation;
    private final Optional<Survey> survey;
    private final StoredSections<Section> sections;
    private final StepProgress progress;

    private long[] timestamps = new long[1024];
    private final BitSet keyFrames = new BitSet();
    private List<String> warnings = new ArrayList<>();
    private int frames;
    private boolean damaged;

    /**
     * @param after the time stamp of the frame before it; 0 for the first section
     * @param keyFrames of the section, counted from its first frame
     * @param warnings of all frames so far, like {@code damaged}
     */
    record Section(
            long after,
            long[] timestamps,
            int[] keyFrames,
            List<String> warnings,
            boolean damaged,
            Survey.@Nullable Section survey) {}

    /** @param first holds the first frame */
    DecodingPass(VideoDecoder first, Optional<Survey> survey, ProbeCache cache, StepProgress progress) {
        this.first = first;
        size = first.size();
        orientation = first.orientation();
        this.survey = survey;
        this.progress = progress.counting(
                "frames decoded", Math.max(0, first.container().declaredFrames()));
        sections = sections(cache, survey.isPresent(), progress);
    }

    static StoredSections<Section> sections(ProbeCache cache, boolean surveyed, StepProgress progress) {
        return new StoredSections<>(cache, "decoded " + surveyed, Section.class, progress);
    }

    /**
     * @param file what messages call the video
     * @param opener makes a further decoder of it
     */
    FileProbe.Frames process(String file, Supplier<VideoDecoder> opener) {
        long declared = first.container().declaredFrames();
        if (declared <= 0 || declared > Survey.SECTION) {
            sections.restore(this::restore);
        }
        long lost = frames == 0 ? decode(first) : resume(file, opener);
        if (lost > 0) {
            warnings.add(FileProbe.DAMAGED + lost + " packets could not be decoded");
        }
        if (frames < declared) {
            warnings.add(frames + " of the " + declared + " frames that the file declares were found");
        }
        return found();
    }

    private FileProbe.Frames found() {
        return new FileProbe.Frames(
                Arrays.copyOf(timestamps, frames), keyFrames.stream().toArray(), warnings);
    }

    private boolean restore(Section section) {
        // A section that was decoded by itself knows nothing of what is wrong with the frames before.
        boolean follows = section.after == (frames == 0 ? 0 : timestamps[frames - 1])
                && section.warnings.containsAll(warnings)
                && (section.damaged || !damaged);
        if (!follows) {
            return false;
        }
        Arrays.stream(section.keyFrames).forEach(key -> keyFrames.set(frames + key));
        Arrays.stream(section.timestamps).forEach(this::add);
        warnings = new ArrayList<>(section.warnings);
        damaged = section.damaged;
        survey.ifPresent(one -> one.add(Objects.requireNonNull(section.survey)));
        progress.finished(frames);
        return true;
    }

    /** Goes on after the last section, and returns the number of damaged packets in the file. */
    private long resume(String file, Supplier<VideoDecoder> opener) {
        FileProbe.Frames known = found();
        // What a decoder makes of damage depends on all frames before, so it must not seek then.
        int[] keys = damaged ? new int[0] : known.keyFrames();
        try (FileCursor cursor = new FileCursor(known.timestamps(), keys, known.rise(), damaged, opener)) {
            if (!cursor.moveTo(frames - 1, /* skip= */ false, passed -> progress.finished(frames))) {
                throw FlowCutException.badInput(file, "the file changed while it was read");
            }
            VideoDecoder decoder = cursor.decoder();
            // Frames that depend on those before a seek may be reported as damaged.
            long bySeeking = damaged ? 0 : decoder.damaged();
            return (decoder.next() ? decode(decoder) : decoder.damaged()) - bySeeking;
        }
    }

    /** Takes the frame that the decoder holds and all after it, and returns the number of packets that it could not decode. */
    private long decode(VideoDecoder decoder) {
        try (FrameConverter converter = new FrameConverter()) {
            do {
                if (warnings.isEmpty() && !decoder.size().equals(size)) {
                    warnings.add("the size changes to " + decoder.size() + " at frame " + frames
                            + "; all frames are labelled at " + size + ", the size of the first");
                }
                Optional<Survey.Section> surveyed = survey.flatMap(one ->
                        one.add(SmallImage.of(decoder.frame(), size.turned(orientation), converter), orientation));
                keyFrames.set(frames, decoder.isKeyFrame());
                add(decoder.timestamp());
                if (frames % Survey.SECTION == 0) {
                    int begin = frames - Survey.SECTION;
                    sections.keep(
                            begin / Survey.SECTION,
                            new Section(
                                    begin == 0 ? 0 : timestamps[begin - 1],
                                    Arrays.copyOfRange(timestamps, begin, frames),
                                    keyFrames.get(begin, frames).stream().toArray(),
                                    warnings,
                                    decoder.damaged() > 0,
                                    surveyed.orElse(null)));
                }
                progress.finished(frames);
            } while (decoder.next());
        }
        return decoder.damaged();
    }

    private void add(long timestamp) {
        if (frames == timestamps.length) {
            timestamps = Arrays.copyOf(timestamps, 2 * frames);
        }
        timestamps[frames++] = timestamp;
    }
}
