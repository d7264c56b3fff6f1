package io.flowcut.activities.formats.export;

import com.google.common.base.Joiner;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.SeenObjects.SeenObject;
import io.flowcut.activities.formats.labels.MotLabels;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.LayeredMasks;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.commons.lang3.StringUtils;
import org.jspecify.annotations.Nullable;

/**
 * The text files of MOTChallenge and MOTS: {@code VIDEO.txt} with a line for each object in each labelled frame. Frames and pixels count
 * from 1. A class is the number of its line in {@link MotClassNames#FILE}.
 *
 * <p>The seventh column of boxes is a score in a tracker's result, and in ground truth a flag that TrackEval cuts to an integer. No number is
 * both, so these are two formats.
 */
final class MotExport {
    private static final String ENDING = ".txt";
    private static final String GROUND_TRUTH = "gt.txt";

    /** Datumaro refuses a file without imDir, imExt and frameRate.  */
    private static final String SEQUENCE =
            "[Sequence]\nname=%s\nimDir=img1\nimExt=%s\nframeRate=%s\nseqLength=%s\nimWidth=%s\nimHeight=%s\n";

    private static final long IGNORE_ID = 10_000;

    private final Export export;
    private final Rows rows;
    private final LabelledDataset dataset;
    private final Map<Integer, String> categories;
    private final MotClassNames classNames;
    private final List<String> names;
    private final SortedSet<Integer> used = new TreeSet<>();
    private boolean belowOne;

    private enum Rows {
        TRACKER_BOXES,
        GROUND_TRUTH_BOXES,
        MASKS
    }

    private MotExport(Export export, Rows rows) {
        this.export = export;
        this.rows = rows;
        dataset = export.dataset();
        classNames = new MotClassNames(export, rows == Rows.MASKS);
        names = classNames.process();
        categories = dataset.categoryNames();
    }

    /** {@code frame,id,left,top,width,height,score,class,-1}; a crowd has the score 0, which marks a row to be ignored. */
    static long writeBoxes(Export export) {
        if (export.target().name().equals(GROUND_TRUTH)) {
            return writeGroundTruth(export);
        }
        MotExport mot = new MotExport(export, Rows.TRACKER_BOXES);
        long objects = mot.write();
        if (mot.belowOne) {
            export.note(
                    "this is a tracker's result: as ground truth, TrackEval ignores rows with a score below 1; --format mot-gt writes ground truth");
        }
        export.noteUnlabelledFrames("mot-gt leaves them out");
        mot.noteLimitsOfBoxes();
        return objects;
    }

    /**
     * {@code frame,id,left,top,width,height,1,class,1} in a sequence folder for each video, or in the one file that was named. A frame without rows counts
     * as empty, so a sequence consists of the labelled frames alone.
     */
    static long writeGroundTruth(Export export) {
        MotExport mot = new MotExport(export, Rows.GROUND_TRUTH_BOXES);
        boolean renumbered = mot.dataset.videos().stream().anyMatch(mot::lacksFrames);
        if (renumbered && export.isFile(ENDING)) {
            throw FlowCutException.config("--out: " + export.target()
                    + " cannot say which frames were labelled; name a folder, which gets a seqinfo.ini");
        }
        long objects = export.isFile(ENDING) ? mot.write() : export.images().with(mot::writeSequences);
        if (renumbered) {
            export.note("only the labelled frames are in the ground truth, numbered from 1; " + MotLabels.SOURCE_FRAMES
                    + " in seqinfo.ini has their numbers in the video");
        }
        mot.noteLimitsOfBoxes();
        return objects;
    }

    private boolean lacksFrames(LabelledVideo video) {
        return dataset.labelledFrames(video).length < video.frames();
    }

    private void noteLimitsOfBoxes() {
        if (used.stream().anyMatch(number -> number > 1)) {
            export.note("TrackEval's MOTChallenge reader takes class 1 alone; --no-classes gives it to all tracks");
        }
        if (export.hasIgnoredPixels()) {
            export.note("objects outside the labelled region have no boxes; mots marks those pixels as ignored");
        }
    }

    /** {@code frame id class height width counts}; crowds, and the pixels and frames that were not labelled, are the ignore region. */
    static long writeMasks(Export export) {
        return new MotExport(export, Rows.MASKS).write();
    }

    private long write() {
        export.requireOwnNames(ENDING);
        long objects = export.toFileForEachVideo(ENDING, this::write);
        writeNames();
        return objects;
    }

    /** The layout that TrackEval and Datumaro read. Without labels.txt, readers would take all objects for pedestrians. */
    private long writeSequences(DatasetImages images) {
        export.requireOwnNames("");
        OutputFolder folder = export.folder();
        long objects = 0;
        for (LabelledVideo video : dataset.videos()) {
            String name = video.fileName();
            objects += write(video, folder, name + "/gt/" + GROUND_TRUTH);
            folder.write(name + "/" + MotClassNames.OF_A_SEQUENCE, String.join("\n", names) + "\n");
            String ending = "."
                    + StringUtils.substringAfterLast(
                            images.withTrueEndings(video).get(0), ".");
            String rate = BigDecimal.valueOf(new FrameRates(export, images).ofLabelled(video))
                    .stripTrailingZeros()
                    .toPlainString();
            int[] frames = dataset.labelledFrames(video);
            String numbers = IntStream.of(frames)
                    .mapToObj(frame -> String.valueOf(frame + 1))
                    .collect(Collectors.joining(",", MotLabels.SOURCE_FRAMES + "=", "\n"));
            folder.write(
                    name + "/seqinfo.ini",
                    SEQUENCE.formatted(name, ending, rate, frames.length, video.width(), video.height())
                            + (lacksFrames(video) ? numbers : ""));
        }
        return objects;
    }

    private long write(LabelledVideo video, OutputFolder folder, String file) {
        SeenObjects seen = new SeenObjects(dataset, video);
        Rle ignored = dataset.coverage(video).ignored();
        int[] labelled = dataset.labelledFrames(video);
        // A frame without rows counts as empty, and only MOTS can say that a whole frame is to be ignored.
        FrameRange listed = dataset.listed(video);
        int[] frames = rows == Rows.MASKS
                ? IntStream.range(listed.first(), listed.end()).toArray()
                : labelled;
        Rle wholeFrame = Rle.full(video.width(), video.height());
        folder.write(file, out -> {
            int written = 0;
            for (int frame : frames) {
                int number = rows == Rows.GROUND_TRUTH_BOXES ? ++written : frame + 1;
                boolean isLabelled = Arrays.binarySearch(labelled, frame) >= 0;
                List<SeenObject> inFrame = new ArrayList<>(isLabelled ? seen.in(frame) : List.of());
                inFrame.sort(Comparator.comparingLong(object -> object.track().id()));
                String lines = rows == Rows.MASKS
                        ? masks(number, inFrame, isLabelled ? ignored : wholeFrame)
                        : boxes(number, inFrame);
                out.write(lines.getBytes(StandardCharsets.US_ASCII));
            }
        });
        return seen.count();
    }

    private void writeNames() {
        boolean folder = !export.isFile(ENDING);
        boolean named =
                !names.equals(classNames.implied()) || !dataset.classNames().isEmpty();
        if (folder && named) {
            export.folder().write(MotClassNames.FILE, String.join("\n", names) + "\n");
        } else if (named && !used.isEmpty()) {
            export.note(used.stream()
                    .map(number -> number + " is " + names.get(number - 1))
                    .collect(Collectors.joining(", ", "class ", "")));
        }
    }

    private int classOf(SeenObject object) {
        int number = names.indexOf(categories.get(object.track().category())) + 1;
        used.add(number);
        return number;
    }

    private String boxes(int frame, List<SeenObject> objects) {
        boolean truth = rows == Rows.GROUND_TRUTH_BOXES;
        StringBuilder lines = new StringBuilder();
        for (SeenObject object : objects) {
            LabelledTrack track = object.track();
            Box box = object.mask().box();
            double given = truth ? 1 : Math.max(0.0001, object.score());
            double score = track.crowd() ? 0 : given;
            belowOne |= score > 0 && score < 1;
            lines.append(
                    Joiner.on(',').join(frame, track.id(), box.left() + 1, box.top() + 1, box.width(), box.height()));
            lines.append(String.format(Locale.ROOT, truth ? ",%.0f,%d,1\n" : ",%.4f,%d,-1\n", score, classOf(object)));
        }
        return lines.toString();
    }

    private String masks(int frame, List<SeenObject> objects, @Nullable Rle unseen) {
        StringBuilder lines = new StringBuilder();
        List<Rle> visible =
                LayeredMasks.visible(objects.stream().map(SeenObject::mask).toList());
        List<Rle> ignored = new ArrayList<>();
        List<Rle> written = new ArrayList<>();
        long ignoreId = IGNORE_ID;
        for (int i = 0; i < objects.size(); i++) {
            SeenObject object = objects.get(i);
            ignoreId += object.track().id() == ignoreId ? 1 : 0;
            if (object.track().crowd()) {
                ignored.add(visible.get(i));
            } else {
                lines.append(line(frame, object.track().id(), classOf(object), visible.get(i)));
                written.add(visible.get(i));
            }
        }
        if (unseen != null) {
            ignored.add(unseen.without(written));
        }
        return ignored.isEmpty()
                ? lines.toString()
                : lines + line(frame, ignoreId, MotClassNames.IGNORE, Rle.union(ignored));
    }

    private static String line(int frame, long id, int category, Rle mask) {
        String line = Joiner.on(' ').join(frame, id, category, mask.height(), mask.width(), mask.compressed());
        return mask.area() == 0 ? "" : line + "\n";
    }
}
