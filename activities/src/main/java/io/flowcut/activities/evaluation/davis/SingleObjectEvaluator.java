package io.flowcut.activities.evaluation.davis;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.evaluation.davis.DavisResult.Subject;
import io.flowcut.activities.formats.benchmark.Clip;
import io.flowcut.activities.formats.benchmark.FrameFiles;
import io.flowcut.activities.formats.benchmark.MaskFolder;
import io.flowcut.activities.formats.pairing.Pairing;
import io.flowcut.activities.objects.LabelMap;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * Scores tracks as the benchmark of DAVIS 2016 does (F. Perazzi et al., CVPR 2016): whatever the truth labels is one
 * object, and the first and last frame do not count.
 */
public final class SingleObjectEvaluator {
    /** What is taken for the found object. */
    public enum Choice {
        /** Label 1, which FlowCut gives to the track of the highest score. */
        FIRST("first track"),
        ALL("all tracks"),
        /** The track whose (J + F) / 2 is highest, which only the truth can tell. */
        BEST("best by truth");

        private final String title;

        Choice(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }
    }

    /**
     * @param frames names of the frames that count
     * @param found gives the predicted mask of each
     */
    public record Sequence(
            Clip clip, List<String> frames, Function<String, Path> found, Subject first, Subject all, Subject best) {

        public String name() {
            return clip.name();
        }

        public Subject score(Choice choice) {
            return switch (choice) {
                case FIRST -> first;
                case ALL -> all;
                case BEST -> best;
            };
        }
    }

    private record Frame(FrameScores tracks, FrameScores together) {}

    /**
     * @param found folder of palette PNGs with the same names
     * @throws io.flowcut.workflows.error.FlowCutException of type BadInput when an image is missing, unreadable or of
     *     another size than its truth, or no frame counts
     */
    public Sequence evaluate(Clip clip, Path found, Pairing pairing) {
        MaskFolder masks = new MaskFolder(clip.masks());
        List<String> files = masks.names();
        if (files.size() < 3) {
            throw badInput(clip.masks(), files.size() + " frames, of which the first and the last do not count");
        }
        List<String> counted = files.subList(1, files.size() - 1);
        Function<String, Path> foundMask = FrameFiles.maskOf(found, files, pairing);
        List<Frame> frames = counted.parallelStream()
                .map(file -> compare(masks.read(file).asOneObject(), foundMask.apply(file)))
                .toList();
        List<FrameScores> tracks = frames.stream().map(Frame::tracks).toList();
        int highest = tracks.stream().mapToInt(FrameScores::found).max().orElse(0);
        Subject all = Subject.of(frames.stream().map(Frame::together).toList(), 0, 0);
        Subject best = DavisEvaluator.assigned(tracks, 1, highest).get(0);
        return new Sequence(clip, counted, foundMask, Subject.of(tracks, 0, 0), all, best);
    }

    private static Frame compare(LabelMap truth, Path foundFile) {
        LabelMap found = DavisEvaluator.readFound(foundFile, truth);
        return new Frame(FrameScores.compare(truth, 1, found), FrameScores.compare(truth, 1, found.asOneObject()));
    }
}
