package io.flowcut.activities.evaluation.davis;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.formats.benchmark.Clip;
import io.flowcut.activities.formats.benchmark.FrameFiles;
import io.flowcut.activities.formats.benchmark.MaskFolder;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Scores masks as the official evaluator of DAVIS 2017 does. The true objects of a sequence are those that its first
 * frame's labels count up to. Every frame of the truth needs a file. One
 * pair of images a processor is in memory.
 *
 * @param maxProposals the highest label that a found object of the unsupervised task may have, to 254
 */
public record DavisEvaluator(Task task, int maxProposals) {
    /** The most found objects that the unsupervised challenge takes. */
    public static final int MAX_PROPOSALS = 20;

    /** How found objects are given to true ones, and which frames count. */
    public enum Task {
        /**
         * Found objects are given to true ones so that the sum over the pairs of (J + F) / 2 is largest; all frames count
         * (S. Caelles et al., "The 2019 DAVIS Challenge on VOS", arXiv 1905.00737).
         */
        UNSUPERVISED,
        /** A found object is the true one of its label; the first and last frame do not count. */
        SEMI_SUPERVISED
    }

    private record Frame(int width, int height, int proposals, FrameScores scores) {}

    /**
     * @param found folder that holds a folder for each sequence, with an image named as each of its frames
     * @throws FlowCutException of type BadInput when an image is missing, unreadable or of another size than its truth,
     *     or holds a label that is too high
     */
    public DavisResult evaluate(List<Clip> truth, Path found) {
        List<DavisResult.Sequence> sequences = new ArrayList<>();
        for (Clip sequence : truth) {
            Path folder = found.resolve(sequence.name());
            if (!Files.isDirectory(folder)) {
                throw badInput(folder, "no such folder; every sequence of the ground truth needs one");
            }
            sequences.add(evaluate(sequence, folder));
        }
        return new DavisResult(task, sequences);
    }

    private DavisResult.Sequence evaluate(Clip sequence, Path folder) {
        MaskFolder masks = new MaskFolder(sequence.masks());
        List<String> names = masks.names();
        Function<String, Path> found = FrameFiles.maskOf(folder);
        LabelMap start = masks.read(names.get(0));
        int objects = start.highest(start.voidLabel() - 1);
        int skipped = task == Task.SEMI_SUPERVISED ? 1 : 0;
        int counted = names.size() - 2 * skipped;
        if (counted < 1) {
            throw badInput(sequence.name(), names.size() + " frames, none of which counts");
        }
        List<Frame> frames = IntStream.range(skipped, names.size() - skipped)
                .parallel()
                .mapToObj(i -> compare(masks.read(names.get(i)), objects, found.apply(names.get(i))))
                .toList();
        Frame first = frames.get(0);
        if (frames.stream().anyMatch(frame -> frame.width() != first.width() || frame.height() != first.height())) {
            throw badInput(folder, "frames of different sizes");
        }
        int proposals = frames.stream().mapToInt(Frame::proposals).max().orElse(0);
        SequenceScores given =
                new SequenceScores(frames.stream().map(Frame::scores).toList(), objects, proposals);
        return new DavisResult.Sequence(
                sequence.name(),
                names.size(),
                counted,
                first.width(),
                first.height(),
                proposals,
                task == Task.UNSUPERVISED ? given.assigned() : given.byLabel());
    }

    /** Reads a found frame, which must have the size of its truth. */
    static LabelMap readFound(Path file, LabelMap truth) {
        if (!Files.isRegularFile(file)) {
            throw badInput(file, "missing; every frame of the ground truth needs an image");
        }
        LabelMap found = PalettePng.read(file);
        if (found.width() != truth.width() || found.height() != truth.height()) {
            throw badInput(
                    file,
                    found.width() + "x" + found.height() + ", but its ground truth is " + truth.width() + "x"
                            + truth.height());
        }
        return found;
    }

    private Frame compare(LabelMap truth, int objects, Path file) {
        LabelMap found = readFound(file, truth);
        int proposals = found.highest(found.voidLabel());
        int limit = task == Task.UNSUPERVISED ? maxProposals : objects;
        if (proposals > limit) {
            String allowed = task == Task.UNSUPERVISED
                    ? "; at most " + limit + " objects may be proposed"
                    : ", but the first frame of the ground truth has objects up to " + limit;
            throw badInput(file, "holds the label " + proposals + allowed);
        }
        // As the official evaluator has it, which does not pass void pixels on in the semi-supervised task.
        LabelMap judged = task == Task.UNSUPERVISED ? FrameScores.outsideVoid(truth, found) : found;
        return new Frame(truth.width(), truth.height(), proposals, FrameScores.compare(truth, objects, judged));
    }
}
