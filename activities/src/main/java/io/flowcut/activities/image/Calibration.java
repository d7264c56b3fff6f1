package io.flowcut.activities.image;

import com.twelvemonkeys.imageio.metadata.tiff.TIFF;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;

/** The size of a pixel and the time from frame to frame that a TIFF file states. */
public final class Calibration {
    /** Dots per inch that programs write which know no size. Converters carry them into ImageJ's and OME's metadata. */
    private static final List<Integer> DEFAULT_DPI = List.of(72, 96, 300);

    /** Those and the other resolutions of screens and printers. */
    private static final List<Integer> PRINT_DPI = List.of(1, 72, 96, 100, 120, 144, 150, 180, 200, 240, 300, 350, 600);

    /** Dots per centimetre that are rounded resolutions for print, or that kept their number when the unit changed. */
    private static final Set<Double> PRINT_PER_CM = Set.of(1.0, 28.0, 37.0, 38.0, 59.0, 72.0, 96.0, 118.0, 300.0);

    /** By the value of the tag ResolutionUnit. Inches are left out, since every program writes them. tifffile adds the last two. */
    private static final Map<Long, String> TAG_UNITS = Map.of(3L, "cm", 4L, "mm", 5L, "um");

    /** Of a file that states nothing. */
    public static final Calibration NONE = new Calibration();

    private final List<String> warnings = new ArrayList<>();
    private double interval;
    private double width;
    private double height;

    private Calibration() {}

    /** Of a file that has nothing but its resolution tags. */
    static Calibration ofTags(Tiff.Tags tags) {
        Calibration found = new Calibration();
        String unit = TAG_UNITS.getOrDefault(tags.whole(TIFF.TAG_RESOLUTION_UNIT, 2), "");
        if (!(unit.equals("cm") && PRINT_PER_CM.contains(tags.number(TIFF.TAG_X_RESOLUTION, 0)))) {
            found.setResolution(tags, unit, unit, PRINT_DPI);
        }
        return found;
    }

    /** @param entries those of ImageJ's description, which names the unit of the resolution tags */
    static Calibration ofImageJ(Tiff.Tags tags, Map<String, String> entries) {
        String unit = entries.get("unit");
        Calibration found = unit == null ? ofTags(tags) : new Calibration();
        // A program that saves the file again may keep the description, and put its own dots per inch into the tags.
        boolean savedAgain = tags.whole(TIFF.TAG_RESOLUTION_UNIT, 0) == 2
                && isAmong(tags.number(TIFF.TAG_X_RESOLUTION, 0), DEFAULT_DPI);
        if (unit != null && !savedAgain) {
            List<Integer> meaningless = Units.micrometres(unit) == Units.INCH ? PRINT_DPI : DEFAULT_DPI;
            found.setResolution(tags, unit, entries.getOrDefault("yunit", unit), meaningless);
        }
        found.interval = found.convert(
                Units.number(entries.getOrDefault("finterval", "")),
                entries.getOrDefault("tunit", "s"),
                Units::seconds);
        return found;
    }

    /** @param pixels the attributes of OME's element of that name */
    static Calibration ofOme(Map<String, String> pixels) {
        Calibration found = new Calibration();
        found.interval = found.attribute(pixels, "TimeIncrement", "s", Units::seconds);
        double x = found.attribute(pixels, "PhysicalSizeX", "um", Units::micrometres);
        double y = found.attribute(pixels, "PhysicalSizeY", "um", Units::micrometres);
        found.setPixel(x, y > 0 ? y : x, DEFAULT_DPI);
        return found;
    }

    private double attribute(Map<String, String> all, String name, String usual, ToDoubleFunction<String> units) {
        return convert(Units.number(all.getOrDefault(name, "")), all.getOrDefault(name + "Unit", usual), units);
    }

    private void setResolution(Tiff.Tags tags, String unitX, String unitY, List<Integer> meaningless) {
        double x = tags.number(TIFF.TAG_X_RESOLUTION, 0);
        double y = tags.number(TIFF.TAG_Y_RESOLUTION, x);
        setPixel(convert(1 / x, unitX, Units::micrometres), convert(1 / y, unitY, Units::micrometres), meaningless);
    }

    private void setPixel(double x, double y, List<Integer> meaningless) {
        if (x > 0 && y > 0 && !isAmong(Units.INCH / x, meaningless)) {
            width = x;
            height = Math.abs(x - y) < 0.01 * x ? x : y;
        }
    }

    private static boolean isAmong(double dpi, List<Integer> some) {
        return some.stream().anyMatch(one -> Math.abs(dpi - one) < 0.002 * one);
    }

    /** 0 where there is no number, or its unit is not known. */
    private double convert(double number, String unit, ToDoubleFunction<String> units) {
        if (!(number > 0) || Double.isInfinite(number)) {
            return 0;
        }
        double factor = units.applyAsDouble(unit);
        String warning = "its calibration in \"" + FlowCutException.oneLine(unit)
                + "\" is not used, since FlowCut does not know that unit";
        if (factor == 0
                && !unit.matches("(?i)\\s*|pixels?|px|frames?|reference frame")
                && !warnings.contains(warning)) {
            warnings.add(warning);
        }
        return number * factor;
    }

    /** Seconds from one frame to the next; 0 where the file does not say. */
    public double interval() {
        return interval;
    }

    /** The height of a pixel in micrometres; 0 where the file does not say. */
    public double pixelSize() {
        return height;
    }

    /** Width over height of a pixel that is not square; else 0. */
    public double pixelAspect() {
        return width == height ? 0 : width / height;
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }
}
