package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.video.FileCursor;
import io.flowcut.activities.video.decode.VideoDecoder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Lets several workers share the probe of a long video file. One lists its packets. Then each part is an activity of its own: the first one computes the
 * digest, and the others decode and survey some sections. They only fill the {@link ProbeCache}. The probe that follows does whatever they have left, such
 * as the frames from the first damage on, so its result is the same with and without them.
 */
record DividedProbe(FileProbe file) {
    /** It bounds the workflow's history, and how often the list of packets is read. */
    private static final int MOST_PARTS = 100;

    /** A smaller file is decoded in moments, and is not opened for this. */
    static final long SMALLEST_FILE = 1 << 20;

    /** The number of parts; 0 for a file that is short, or whose packets do not tell its frames. */
    int divide() {
        return file.listIfLongerThan(Survey.SECTION)
                .map(frames -> 1 + decodingParts(frames))
                .orElse(0);
    }

    private static int sections(FileProbe.Frames frames) {
        return (frames.timestamps().length - 1) / Survey.SECTION + 1;
    }

    private static int decodingParts(FileProbe.Frames frames) {
        return Math.min(MOST_PARTS - 1, sections(frames));
    }

    void process(int part) {
        if (part == 0) {
            file.rememberedDigest();
        } else {
            file.listed().ifPresent(frames -> {
                int parts = decodingParts(frames);
                decode(frames, sections(frames) * (part - 1) / parts, sections(frames) * part / parts);
            });
        }
    }

    private void decode(FileProbe.Frames listed, int first, int end) {
        for (int number = first; number < end; number++) {
            String part = SectionDecoder.part(number, /* surveyed= */ true);
            if (file.cache().find(part, SectionDecoder.Section.class).isEmpty()) {
                Optional<SectionDecoder.Section> section = section(listed, number * Survey.SECTION);
                if (section.isEmpty()) {
                    return;
                }
                file.cache().keep(part, section.get(), file.progress());
            }
        }
    }

    /** Empty unless its frames are whole, those of the list, and of the first frame's size. */
    private Optional<SectionDecoder.Section> section(FileProbe.Frames listed, int first) {
        long[] timestamps = listed.timestamps();
        int end = Math.min(timestamps.length, first + Survey.SECTION);
        StepProgress decoded = file.progress().counting("frames decoded", end - first);
        try (FileCursor cursor = new FileCursor(
                timestamps,
                listed.keyFrames(),
                /* rising= */ true,
                /* damaged= */ false,
                file.decoders(file.bytes(), 1))) {
            if (!cursor.moveTo(0, /* skip= */ false, passed -> {})) {
                return Optional.empty();
            }
            SectionDecoder sections = new SectionDecoder(
                    cursor.decoder().size(),
                    cursor.decoder().orientation(),
                    /* surveys= */ true,
                    frames -> decoded.finished(frames - first));
            if (first > 0 && !cursor.moveTo(first, /* skip= */ false, passed -> decoded.finished(0))) {
                return Optional.empty();
            }
            VideoDecoder decoder = cursor.decoder();
            // Frames that depend on those before a seek may be reported as damaged. The section before tells whether
            // they are.
            long bySeeking = first == 0 ? 0 : decoder.damaged();
            long after = first == 0 ? 0 : timestamps[first - 1];
            SectionDecoder.Decoded found =
                    sections.decode(decoder, new SectionDecoder.Start(first, after, List.of(), bySeeking));
            SectionDecoder.Section section = found.section();
            boolean asListed = Arrays.equals(section.timestamps(), Arrays.copyOfRange(timestamps, first, end))
                    && found.hasMore() == (end < timestamps.length);
            return asListed && !section.damaged() && section.warnings().isEmpty()
                    ? Optional.of(section)
                    : Optional.empty();
        }
    }
}
