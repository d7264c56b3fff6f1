package io.flowcut.activities.evaluation.davis;

import io.flowcut.activities.evaluation.davis.SingleObjectEvaluator.Sequence;
import io.flowcut.activities.formats.benchmark.Clip;
import io.flowcut.activities.formats.benchmark.FrameFiles;
import io.flowcut.activities.formats.benchmark.MaskFolder;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.ContactSheet;
import io.flowcut.activities.output.MaskOverlay;
import io.flowcut.activities.output.PalettePng;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * An image of the frames where the first track has the lowest J, the worst first: one from each half of a sequence, with
 * all tracks in colour and a white line along the true object.
 */
public final class WorstFrames {
    private record Cell(Clip clip, String frame, Path found, double region) {}

    public byte[] process(List<Sequence> sequences) {
        List<Cell> cells = new ArrayList<>();
        for (Sequence sequence : sequences) {
            int frames = sequence.frames().size();
            addWorst(cells, sequence, 0, frames / 2);
            addWorst(cells, sequence, frames / 2, frames);
        }
        cells.sort(Comparator.comparingDouble(Cell::region));
        ContactSheet sheet = new ContactSheet();
        cells.forEach(cell -> draw(sheet, cell));
        return sheet.png();
    }

    private static void addWorst(List<Cell> cells, Sequence sequence, int from, int to) {
        List<Double> region = sequence.first().regionPerFrame();
        IntStream.range(from, to)
                .mapToObj(i -> new Cell(
                        sequence.clip(),
                        sequence.frames().get(i),
                        sequence.found().apply(sequence.frames().get(i)),
                        region.get(i)))
                .min(Comparator.comparingDouble(Cell::region))
                .ifPresent(cells::add);
    }

    private static void draw(ContactSheet sheet, Cell cell) {
        Clip clip = cell.clip();
        LabelMap object = new MaskFolder(clip.masks()).read(cell.frame()).asOneObject();
        // The frame at the size of its masks; grey where there is no image.
        BufferedImage image = new BufferedImage(object.width(), object.height(), BufferedImage.TYPE_INT_RGB);
        Graphics2D graphics = image.createGraphics();
        graphics.setColor(Color.LIGHT_GRAY);
        graphics.fillRect(0, 0, object.width(), object.height());
        Path frame = clip.frames().get(cell.frame());
        if (frame != null) {
            graphics.drawImage(FrameFiles.image(frame), 0, 0, object.width(), object.height(), null);
        }
        graphics.dispose();
        MaskOverlay overlay = new MaskOverlay(image);
        Path tracks = cell.found();
        PalettePng.read(tracks).objects().forEach(overlay::add);
        String caption = String.format(Locale.ROOT, "%s %s, J %.3f", clip.name(), cell.frame(), cell.region());
        sheet.add(overlay.paint(object.labels()), caption);
    }
}
