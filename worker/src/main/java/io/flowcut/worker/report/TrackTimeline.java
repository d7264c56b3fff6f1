package io.flowcut.worker.report;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.io.IOException;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Where a track is seen, as the player's timeline shows it.
 *
 * @param masks the number of all its masks
 * @param seen a frame and its score in thousandths, in turn
 */
record TrackTimeline(int masks, int[] seen) {
    /** Of the frames of a track, it lists the first in each step of so many, and those that are shown. */
    static TrackTimeline of(Track track, int step, Set<Integer> shown) {
        IntStream.Builder seen = IntStream.builder();
        int listed = -1;
        for (TrackMask mask : track.masks()) {
            if (mask.frame() / step != listed || shown.contains(mask.frame())) {
                listed = mask.frame() / step;
                seen.add(mask.frame()).add((int) Math.round(mask.score() * 1000));
            }
        }
        return new TrackTimeline(track.masks().size(), seen.build().toArray());
    }

    void writeFields(JsonGenerator out) throws IOException {
        out.writeNumberField("frames", masks);
        out.writeArrayFieldStart("seen");
        for (int i = 0; i < seen.length; i += 2) {
            out.writeStartArray();
            out.writeNumber(seen[i]);
            out.writeNumber(seen[i + 1] / 1000.0);
            out.writeEndArray();
        }
        out.writeEndArray();
    }
}
