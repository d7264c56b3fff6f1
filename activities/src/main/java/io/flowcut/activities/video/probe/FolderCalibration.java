package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.FileSystem.Entry;
import io.flowcut.activities.image.Calibration;
import io.flowcut.activities.image.FrameTimes;
import io.flowcut.activities.image.OmeSet;
import io.flowcut.activities.image.Tiff;
import io.flowcut.activities.image.TiffStack;
import io.flowcut.activities.image.TiffStack.Position;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The scale and the times that the TIFF files of a folder state. The first and the last file are asked, and all only where each has nothing but its
 * own time stamp.
 */
final class FolderCalibration {
    private final FileSystem files;
    private final List<Entry> frames;
    private final Calibration calibration;
    private final List<String> warnings = new ArrayList<>();

    /** By the place of each frame in the list. */
    private final Map<Position, Double> stamps = new HashMap<>();

    FolderCalibration(FileSystem files, List<Entry> frames, StepProgress progress) {
        this.files = files;
        this.frames = frames;
        int last = frames.size() - 1;
        List<Calibration> ends =
                Stream.of(0, last).flatMap(frame -> stated(frame).stream()).toList();
        Calibration first = ends.isEmpty() ? Calibration.NONE : ends.get(0);
        Calibration other = ends.size() < 2 ? first : ends.get(1);
        boolean agree = first.pixelSize() == other.pixelSize() && first.interval() == other.interval();
        calibration = agree ? first : Calibration.NONE;
        warnings.addAll(
                agree
                        ? first.warnings()
                        : List.of(
                                "its first and last frames are calibrated differently, so neither calibration is used"));
        Optional<OmeSet> set = set(0);
        Map<String, Position> planes = set.map(OmeSet::singlePlanes).orElse(Map.of());
        Map<Position, Double> times = set.map(OmeSet::times).orElse(Map.of());
        StepProgress read = progress.tally("time stamps read");
        for (int frame = 0; frame <= last && !times.isEmpty(); frame++) {
            Position place = new Position(0, 0, frame);
            Optional<Double> stamp = planes.size() > 1
                    ? Optional.ofNullable(
                                    planes.get(frames.get(frame).location().name()))
                            .map(times::get)
                    : set(frame).flatMap(OmeSet::firstTimeHere);
            stamp.ifPresent(seconds -> stamps.put(place, seconds));
            read.finished(0);
        }
    }

    /** Empty for a damaged file, and for one that is no TIFF. */
    private Optional<Calibration> stated(int frame) {
        return set(frame)
                .map(OmeSet::calibration)
                .or(() -> Tiff.ask(files, frames.get(frame), tiff -> Optional.of(TiffStack.calibrationOf(tiff))));
    }

    private Optional<OmeSet> set(int frame) {
        return OmeSet.of(files, frames.get(frame));
    }

    Calibration calibration() {
        return calibration;
    }

    /** @param kept the places in the list of those frames that are not damaged */
    FrameTimes times(List<Integer> kept) {
        return FrameTimes.of(
                kept.stream().map(frame -> new Position(0, 0, frame)).toList(), stamps, calibration.interval());
    }

    List<String> warnings() {
        return warnings;
    }
}
