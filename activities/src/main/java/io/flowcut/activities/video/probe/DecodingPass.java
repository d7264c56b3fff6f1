package io.flowcut.activities.video.probe;

import com.google.common.primitives.Longs;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.video.FileCursor;
import io.flowcut.activities.video.decode.VideoDecoder;
import io.flowcut.activities.video.probe.SectionDecoder.Section;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.WarningTexts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decodes all frames of a video file once, notes their time stamps, and shows them to a survey. It stores each {@linkplain Survey#SECTION section}, and begins after those that an
 * earlier attempt or a {@link DividedProbe} has stored.
 */
final class DecodingPass {
    private final VideoDecoder first;
    private final long declared;
    private final Optional<Survey> survey;
    private final ProbeCache cache;
    private final StepProgress progress;
    private final StepProgress decoded;
    private final SectionDecoder sections;

    private long[] timestamps = new long[0];
    private final BitSet keyFrames = new BitSet();
    private List<String> warnings = new ArrayList<>();
    private int frames;
    private boolean damaged;

    /**
     * @param first holds the first frame
     * @param declared the number of frames that the file says it has, or 0
     */
    DecodingPass(VideoDecoder first, long declared, Optional<Survey> survey, ProbeCache cache, StepProgress progress) {
        this.first = first;
        this.declared = declared;
        this.survey = survey;
        this.cache = cache;
        this.progress = progress;
        decoded = progress.counting("frames decoded", declared);
        sections = new SectionDecoder(first.size(), first.orientation(), survey.isPresent(), decoded);
    }

    /**
     * @param file what messages call the video
     * @param opener makes a further decoder of it
     */
    FileProbe.Frames process(String file, Supplier<VideoDecoder> opener) {
        if (declared <= 0 || declared > Survey.SECTION) {
            addStoredSections();
        }
        long lost = frames == 0 ? decode(first, 0) : resume(file, opener);
        if (lost > 0) {
            warnings.add(WarningTexts.DAMAGED + lost + " packets could not be decoded");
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

    private void addStoredSections() {
        for (int number = 0; ; number++) {
            Optional<Section> stored = cache.find(SectionDecoder.part(number, survey.isPresent()), Section.class)
                    .filter(this::follows);
            if (stored.isEmpty()) {
                return;
            }
            add(stored.get());
            decoded.finished(frames);
        }
    }

    /** A section that was decoded by itself knows nothing of what is wrong with the frames before. */
    private boolean follows(Section section) {
        return section.after() == lastTimestamp()
                && section.warnings().containsAll(warnings)
                && (section.damaged() || !damaged);
    }

    private long lastTimestamp() {
        return frames == 0 ? 0 : timestamps[frames - 1];
    }

    /** Goes on after the last section, and returns the number of damaged packets in the file. */
    private long resume(String file, Supplier<VideoDecoder> opener) {
        FileProbe.Frames known = found();
        // What a decoder makes of damage depends on all frames before, so it must not seek then.
        int[] keys = damaged ? new int[0] : known.keyFrames();
        try (FileCursor cursor = new FileCursor(known.timestamps(), keys, known.rise(), damaged, opener)) {
            if (!cursor.moveTo(frames - 1, /* skip= */ false, passed -> decoded.finished(frames))) {
                throw FlowCutException.badInput(file, "the file changed while it was read");
            }
            VideoDecoder decoder = cursor.decoder();
            // Frames that depend on those before a seek may be reported as damaged.
            long bySeeking = damaged ? 0 : decoder.damaged();
            return decoder.next() ? decode(decoder, bySeeking) : decoder.damaged() - bySeeking;
        }
    }

    /** Takes the frame that the decoder holds and all after it, and returns the number of packets that it could not decode. */
    private long decode(VideoDecoder decoder, long damagedBySeeking) {
        SectionDecoder.Decoded next;
        do {
            next = sections.decode(
                    decoder, new SectionDecoder.Start(frames, lastTimestamp(), warnings, damagedBySeeking));
            if (next.hasMore()) {
                cache.keep(SectionDecoder.part(frames / Survey.SECTION, survey.isPresent()), next.section(), progress);
            }
            add(next.section());
        } while (next.hasMore());
        return decoder.damaged() - damagedBySeeking;
    }

    private void add(Section section) {
        int length = section.timestamps().length;
        Arrays.stream(section.keyFrames()).forEach(key -> keyFrames.set(frames + key));
        timestamps = Longs.ensureCapacity(timestamps, frames + length, frames / 2);
        System.arraycopy(section.timestamps(), 0, timestamps, frames, length);
        frames += length;
        warnings = new ArrayList<>(section.warnings());
        damaged = section.damaged();
        survey.ifPresent(one -> one.add(Objects.requireNonNull(section.survey())));
    }
}
