package io.flowcut.activities.corrections;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.output.Estimate;
import io.flowcut.activities.output.Estimate.Share;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks and frames that were drawn from the labels of an output, each with the same chance, and a person's verdicts on them. They are judged
 * in their random order, so the person may stop at any time.
 *
 * @param labelling tells the tracks that were found, before any correction; the sample says nothing about other ones
 * @param labels tells the labels with their corrections
 * @param drawn the day
 */
public record Sample(String labelling, String labels, String drawn, List<Item> tracks, List<Item> frames) {
    private static final Logger log = LoggerFactory.getLogger(Sample.class);

    /** No video id begins like it, and older workers pass over its ending. */
    private static final String FILE = "_sample.verdicts";

    /**
     * A track or a frame.
     *
     * @param number of the track, or of the frame
     * @param look tells whether a track is still the one that was drawn
     * @param objects how many the verdict is about: 1 for a track, and those with and without a mask for a frame; -1 without a verdict
     * @param faults 1 for a wrong track, and the missed objects of a frame
     */
    public record Item(String video, int number, String look, int objects, int faults) {
        public static Item open(String video, int number, String look) {
            return new Item(video, number, look, -1, 0);
        }

        public Item judged(int objects, int faults) {
            return new Item(video, number, look, objects, faults);
        }

        public boolean hasVerdict() {
            return objects >= 0;
        }
    }

    public static String labelling(Iterable<VideoResult> found) {
        Sha256 digest = new Sha256();
        found.forEach(video -> digest.text(video.videoId()).text(video.tracks().sha256()));
        return digest.hex();
    }

    /**
     * The sample of an output folder, if it has one of these tracks.
     *
     * @param found its videos before any correction
     */
    public static Optional<Sample> read(FileSystem files, Location output, Iterable<VideoResult> found) {
        Location file = file(output);
        Optional<byte[]> content = files.read(file);
        try {
            Sample sample =
                    content.isEmpty() ? null : Json.complete(Sample.class).readValue(content.get());
            return Optional.ofNullable(sample).filter(one -> one.labelling().equals(labelling(found)));
        } catch (IOException e) {
            // A run reads this after its labels are in place, when it is too late to refuse it.
            log.warn("{}: is damaged, so there is no estimate", file);
            return Optional.empty();
        }
    }

    public void write(FileSystem files, Location output) {
        files.write(file(output), out -> out.write(Json.line(this)));
    }

    private static Location file(Location output) {
        return output.resolve(OutputNames.CHECKED).resolve(FILE);
    }

    /** Empty before the first verdict. */
    public Optional<Estimate> estimate() {
        List<Item> judged = tracks.stream().filter(Item::hasVerdict).toList();
        List<Item> seen = frames.stream().filter(Item::hasVerdict).toList();
        int right = (int) judged.stream().filter(track -> track.faults() == 0).count();
        Share precision = judged.isEmpty() ? null : Share.of(right, judged.size());
        int[] faults = seen.stream().mapToInt(Item::faults).toArray();
        int[] objects = seen.stream().mapToInt(Item::objects).toArray();
        Share missed = Arrays.stream(objects).allMatch(count -> count == 0) ? null : Share.ofClusters(faults, objects);
        return precision == null && missed == null
                ? Optional.empty()
                : Optional.of(new Estimate(drawn, precision, missed));
    }
}
