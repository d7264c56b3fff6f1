package io.flowcut.workflows.assembly;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.upgrade.Added;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A training dataset that was put together.
 *
 * @param digest SHA-256 over its files; the same labels and configuration give the same, in whatever order the label
 *     outputs are named
 * @param train what is to be trained on
 * @param val what is kept for validation
 * @param dropped what the filters took
 * @param read what was read of each annotated dataset, a line for each
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record AssemblyResult(
        String digest,
        Split train,
        Split val,
        Dropped dropped,
        List<String> warnings,
        @Added List<String> read) {
    public AssemblyResult {
        warnings = List.copyOf(warnings);
        read = read == null ? List.of() : List.copyOf(read);
    }

    /**
     * One side of the split.
     *
     * @param videos videos with at least one segment
     * @param instances objects of all segments
     * @param meanScore mean quality score of the instances, in [0, 1]; 0 when there are none
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Split(int videos, long segments, long instances, double meanScore) {}

    /**
     * The segments, and the objects of pairs of frames, that were left out, by the first filter that took them. Their masks may be in other
     * segments; {@code objects} counts those that are in none.
     *
     * @param gap segments whose frames are too far apart
     * @param score objects below the quality score
     * @param area objects with a mask that is too small
     * @param iou objects whose masks match too little
     * @param empty segments that lost all their objects
     * @param duplicates segments that were there already, with the same masks or of the same video in another output
     * @param surplus segments beyond {@code assembly.maxSegments}
     * @param partial pairs that would lack an object of one of their frames
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Dropped(
            long gap,
            long score,
            long area,
            long iou,
            long empty,
            long duplicates,
            long surplus,
            @Added long partial,
            @Added LeftOut objects) {
        public static final Dropped NONE = new Dropped(0, 0, 0, 0, 0, 0, 0);

        public Dropped {
            objects = objects == null ? LeftOut.DEFAULT : objects;
        }

        /** Where no pair was partial, and the dataset has all objects. */
        public Dropped(long gap, long score, long area, long iou, long empty, long duplicates, long surplus) {
            this(gap, score, area, iou, empty, duplicates, surplus, 0, LeftOut.DEFAULT);
        }

        public Dropped plus(Dropped other) {
            return new Dropped(
                    gap + other.gap,
                    score + other.score,
                    area + other.area,
                    iou + other.iou,
                    empty + other.empty,
                    duplicates + other.duplicates,
                    surplus + other.surplus,
                    partial + other.partial,
                    objects.plus(other.objects));
        }
    }

    /**
     * The objects of the labels that are in no segment of the dataset. An object counts once for each of its frames.
     *
     * @param score below {@code assembly.minScore}
     * @param area of a few pixels
     * @param outside drawn in frames that were not labelled, whose other objects are unknown
     * @param repeated in frames with the very masks of another frame
     * @param duplicates in frames that are taken from other labels of the same video
     * @param surplus in frames beyond {@code assembly.maxSegments}
     * @param annotated of annotated datasets; {@code read} has the reasons
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record LeftOut(
            long score, long area, long outside, long repeated, long duplicates, long surplus, long annotated) {
        public static final LeftOut DEFAULT = new LeftOut(0, 0, 0, 0, 0, 0);

        /** Of a label output. */
        public LeftOut(long score, long area, long outside, long repeated, long duplicates, long surplus) {
            this(score, area, outside, repeated, duplicates, surplus, 0);
        }

        public LeftOut plus(LeftOut other) {
            return new LeftOut(
                    score + other.score,
                    area + other.area,
                    outside + other.outside,
                    repeated + other.repeated,
                    duplicates + other.duplicates,
                    surplus + other.surplus,
                    annotated + other.annotated);
        }

        /** The number of objects, and their reasons. */
        public String text() {
            long all = score + area + outside + repeated + duplicates + surplus + annotated;
            String reasons = Stream.of(
                            score + " below assembly.minScore",
                            area + " of a few pixels",
                            outside + " outside the labelled frames",
                            repeated + " in frames that repeat the masks of another",
                            duplicates + " in frames that are taken from other labels of the same video",
                            surplus + " beyond assembly.maxSegments",
                            annotated + " of annotated datasets")
                    .filter(reason -> !reason.startsWith("0"))
                    .collect(Collectors.joining(", "));
            return all + (all == 1 ? " object" : " objects") + (all == 0 ? "" : " (" + reasons + ")");
        }
    }
}
