package io.flowcut.activities.formats.export;

import io.flowcut.activities.formats.export.Calibrator.Calibration;
import io.flowcut.activities.formats.export.LineCrossings.Line;
import io.flowcut.activities.formats.export.ZoneVisits.Zone;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the tracks of a video are measured by.
 *
 * @param cuts the frames that begin a shot
 * @param checked the ids of the tracks in which the masks with the score 1 are a person's
 * @param regions those of the arena, or else those that were labelled if they are several
 * @param regionNames those of the arena
 */
record MeasuredVideo(
        String name,
        LabelledFrames labelled,
        Calibration calibration,
        Set<Integer> cuts,
        Set<Long> checked,
        List<Zone> zones,
        List<Line> lines,
        List<Rle> regions,
        List<String> regionNames) {
    @Nullable
    String regionName(@Nullable Integer number) {
        return number == null || regionNames.isEmpty() ? null : regionNames.get(number - 1);
    }

    FrameClock clock() {
        return calibration.clock();
    }

    double across() {
        return calibration.across();
    }

    double down() {
        return calibration.down();
    }

    String unit() {
        return calibration.unit();
    }
}
