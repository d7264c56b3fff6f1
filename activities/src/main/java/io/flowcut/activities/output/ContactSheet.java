package io.flowcut.activities.output;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.video.Box;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.RenderingHints;
import java.awt.image.BufferedImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Images with captions in a grid, as one PNG image. Each is reduced when it is added. */
public final class ContactSheet {
    private static final int CAPTION = 22;
    private static final int LETTERS = 9;
    private static final int GAP = 8;
    private static final Color BACKGROUND = new Color(0xf4f4f2);
    private static final int LONGEST_CAPTION = 38;

    private final int mostColumns;
    private final int cellWidth;
    private final int cellHeight;
    private final List<BufferedImage> cells = new ArrayList<>();

    /** Four small images in a row. */
    public ContactSheet() {
        this(4, 320, 180);
    }

    public ContactSheet(int columns, int cellWidth, int cellHeight) {
        mostColumns = columns;
        this.cellWidth = cellWidth;
        this.cellHeight = cellHeight;
    }

    /** Adds an image of any size, which keeps its aspect; of a long caption the end is shown. */
    public void add(BufferedImage image, String caption) {
        add(image, caption, Map.of());
    }

    /** @param objects their boxes in the image, each with its name, which is written after the image is reduced */
    public void add(BufferedImage image, String caption, Map<Box, String> objects) {
        BufferedImage cell = new BufferedImage(cellWidth, cellHeight + CAPTION, BufferedImage.TYPE_INT_RGB);
        Graphics2D graphics = begin(cell);
        double scale = Math.min((double) cellWidth / image.getWidth(), (double) cellHeight / image.getHeight());
        int width = Math.max(1, (int) (scale * image.getWidth()));
        int height = Math.max(1, (int) (scale * image.getHeight()));
        int left = (cellWidth - width) / 2;
        int top = (cellHeight - height) / 2;
        graphics.drawImage(image, left, top, width, height, null);
        Map<Box, String> reduced = new LinkedHashMap<>();
        objects.forEach((box, name) -> reduced.put(box.scaled(scale, scale).moved(left, top), name));
        Lettering lettering = new Lettering(LETTERS);
        lettering.labelApart(cell.getSubimage(0, 0, cellWidth, cellHeight), reduced);
        String shown = caption.length() <= LONGEST_CAPTION
                ? caption
                : "..." + caption.substring(caption.length() - LONGEST_CAPTION);
        lettering.draw(graphics, shown, 0, cellHeight + CAPTION - 7, 0x404040, 1);
        graphics.dispose();
        cells.add(cell);
    }

    /** Leaves the rest of a row empty. */
    public void endRow() {
        while (cells.size() % mostColumns != 0) {
            cells.add(new BufferedImage(1, 1, BufferedImage.TYPE_INT_ARGB));
        }
    }

    public byte[] png() {
        int columns = Math.max(1, Math.min(mostColumns, cells.size()));
        int rows = Math.max(1, (cells.size() + columns - 1) / columns);
        int across = cellWidth + GAP;
        int down = cellHeight + CAPTION + GAP;
        BufferedImage sheet =
                new BufferedImage(columns * across + GAP, rows * down + GAP, BufferedImage.TYPE_3BYTE_BGR);
        Graphics2D graphics = begin(sheet);
        for (int i = 0; i < cells.size(); i++) {
            graphics.drawImage(cells.get(i), GAP + i % columns * across, GAP + i / columns * down, null);
        }
        graphics.dispose();
        // The raster returns red, green and blue in this order. OpenCV encodes them several times as fast as the JDK.
        byte[] pixels = (byte[]) sheet.getRaster().getDataElements(0, 0, sheet.getWidth(), sheet.getHeight(), null);
        NativeLibraries.load();
        return ImageEncoder.png(new RgbImage(sheet.getWidth(), sheet.getHeight(), pixels));
    }

    private static Graphics2D begin(BufferedImage image) {
        Graphics2D graphics = image.createGraphics();
        graphics.setRenderingHint(RenderingHints.KEY_INTERPOLATION, RenderingHints.VALUE_INTERPOLATION_BILINEAR);
        graphics.setColor(BACKGROUND);
        graphics.fillRect(0, 0, image.getWidth(), image.getHeight());
        return graphics;
    }
}
