package io.flowcut.activities.evaluation.davis;

import static io.flowcut.activities.formats.benchmark.MaskFolder.sizeOf;
import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.evaluation.davis.DavisResult.Subject;
import io.flowcut.activities.formats.benchmark.Clip;
import io.flowcut.activities.formats.benchmark.FrameFiles;
import io.flowcut.activities.formats.benchmark.MaskFolder;
import io.flowcut.activities.formats.pairing.Pairing;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.HungarianAssignment;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Scores masks as the official evaluator of DAVIS 2017 does. The true objects of a sequence are those that its first
 * frame's labels count up to. Every frame of the truth needs a file. One
 * pair of images for each core is in memory.
 *
 * @param maxProposals the highest label that a found object of the unsupervised task may have, to 254
 */
public record DavisEvaluator(Task task, int maxProposals) {
    /** The most found objects that the unsupervised challenge takes. */
    public static final int MAX_PROPOSALS = 20;

    /** How found objects are given to true ones, and which frames count. */
    public enum Task {
        /** Found objects are {@linkplain #assigned assigned} to true ones, and all frames count (S. Caelles et al., "The 2019 DAVIS Challenge on VOS", arXiv 1905.00737). */
        UNSUPERVISED,
        /** A found object is the true one of its label; the first and last frame do not count. */
        SEMI_SUPERVISED
    }

    private record Frame(FrameSize size, int proposals, FrameScores scores) {}

    /**
     * @param found folder that holds a folder for each sequence, with an image named as each of its frames
     * @throws FlowCutException of type BadInput when an image is missing, unreadable or of another size than its truth,
     *     or holds a label that is too high
     */
    public DavisResult evaluate(List<Clip> truth, Path found, Pairing pairing) {
        Map<String, Path> paired = FrameFiles.predictionsOf(truth, found, pairing);
        Stream<DavisResult.Sequence> sequences = truth.stream()
                .map(clip -> evaluate(clip, paired.getOrDefault(clip.name(), found.resolve(clip.name())), pairing));
        return new DavisResult(task, sequences.toList());
    }

    private DavisResult.Sequence evaluate(Clip sequence, Path folder, Pairing pairing) {
        if (!Files.isDirectory(folder)) {
            throw badInput(folder, "no such folder; every sequence of the ground truth needs one");
        }
        MaskFolder masks = new MaskFolder(sequence.masks());
        List<String> names = masks.names();
        Function<String, Path> found = FrameFiles.maskOf(folder, names, pairing);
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
        FrameSize size = frames.get(0).size();
        if (frames.stream().anyMatch(frame -> !frame.size().equals(size))) {
            throw badInput(folder, "frames of different sizes");
        }
        int proposals = frames.stream().mapToInt(Frame::proposals).max().orElse(0);
        List<FrameScores> scores = frames.stream().map(Frame::scores).toList();
        List<Subject> given = task == Task.UNSUPERVISED
                ? assigned(scores, objects, proposals)
                : IntStream.range(0, objects)
                        .mapToObj(i -> Subject.of(scores, i, i))
                        .toList();
        return new DavisResult.Sequence(
                sequence.name(), names.size(), counted, size.width(), size.height(), proposals, given);
    }

    /**
     * Gives found objects to true ones so that the sum of (J + F) / 2 is largest. The result is by the label of the found object.
     *
     * @param proposals highest label found; empty masks stand for what is missing to the number of true objects
     */
    static List<Subject> assigned(List<FrameScores> frames, int objects, int proposals) {
        double[][] cost = new double[objects][Math.max(objects, proposals)];
        for (int object = 0; object < objects; object++) {
            for (int found = 0; found < cost[object].length; found++) {
                Subject pair = Subject.of(frames, object, found);
                cost[object][found] = -(pair.region().mean() + pair.contour().mean()) / 2;
            }
        }
        int[] assignment = HungarianAssignment.solve(cost);
        return IntStream.range(0, objects)
                .mapToObj(object -> Subject.of(frames, object, assignment[object]))
                .sorted(Comparator.comparingInt(Subject::found))
                .toList();
    }

    /** Reads a found frame, which must have the size of its truth. */
    static LabelMap readFound(Path file, LabelMap truth) {
        if (!Files.isRegularFile(file)) {
            throw badInput(file, "missing; every frame of the ground truth needs an image");
        }
        LabelMap found = PalettePng.read(file);
        if (!sizeOf(found).equals(sizeOf(truth))) {
            throw badInput(file, sizeOf(found) + ", but its ground truth is " + sizeOf(truth));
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
        return new Frame(sizeOf(truth), proposals, FrameScores.compare(truth, objects, judged));
    }
}
