package io.flowcut.activities.image;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of OME's metadata that say where planes lie and when they were taken. Its tags are scanned, and not parsed as a document, since
 * microscopes write XML that is cut off or wrongly encoded.
 */
final class OmeXml {
    private static final Pattern TAG = Pattern.compile(
            "<(?:\\w+:)?(OME|BinaryOnly|Pixels|TiffData|UUID|Plane|ModuloAlongT)(?=[\\s/>])([^>]*+)>?([^<]*+)");
    private static final Pattern ATTRIBUTE = Pattern.compile("(?<!\\w)(\\w++)\\s*=\\s*([\"'])(.*?)\\2");
    private static final Pattern ENTITY =
            Pattern.compile("&(?:#(\\d{1,5})|#x(\\p{XDigit}{1,4})|(amp|lt|gt|quot|apos));");
    private static final Map<String, String> ENTITIES =
            Map.of("amp", "&", "lt", "<", "gt", ">", "quot", "\"", "apos", "'");

    private final List<Series> series = new ArrayList<>();
    private String uuid = "";
    private String metadataFile = "";
    private Map<String, String> modulo = Map.of();

    /** An image of five dimensions, with the attributes of its elements Pixels and Plane. */
    record Series(Map<String, String> pixels, List<Run> runs, List<Map<String, String>> planes) {
        /** @param samples the values of a pixel in a page, which OME counts as channels */
        Axes axes(int samples) {
            String order = pixels.getOrDefault("DimensionOrder", "");
            return new Axes(
                    order.matches("XY[CZT]{3}") ? order.substring(2) : "",
                    axis -> Math.max(1, whole(pixels, "Size" + axis, 1) / (axis == 'C' ? Math.max(1, samples) : 1)));
        }

        /** The seconds at which planes were taken, by their indices. */
        Map<Long, Double> times(Axes axes) {
            Map<Long, Double> times = new HashMap<>();
            Map<String, Double> units = new HashMap<>();
            for (Map<String, String> plane : planes) {
                double unit = units.computeIfAbsent(plane.getOrDefault("DeltaTUnit", "s"), Units::seconds);
                double time = Units.number(plane.getOrDefault("DeltaT", ""));
                if (unit > 0 && !Double.isNaN(time)) {
                    index(plane, "The", axes).ifPresent(index -> times.put(index, time * unit));
                }
            }
            return times;
        }
    }

    /**
     * An element TiffData: planes that lie in the pages of one file, one after the other.
     *
     * @param file empty, like the UUID, for the file that has the metadata
     */
    record Run(Map<String, String> attributes, String file, String uuid) {
        int firstPage() {
            return whole(attributes, "IFD", 0);
        }

        /** Without a number or a first page, it has all pages. */
        int count() {
            int usual = attributes.containsKey("IFD") ? 1 : 0;
            int count = whole(attributes, "PlaneCount", whole(attributes, "NumPlanes", usual));
            return count == 0 ? Integer.MAX_VALUE : count;
        }

        /** Empty where the series has no such plane. */
        Optional<Long> firstPlane(Axes axes) {
            return index(attributes, "First", axes);
        }
    }

    static boolean isOne(String description) {
        return description.startsWith("<") && description.contains("OME");
    }

    /** Like {@link #uuid}, but without reading all of a text that each file of a large set may repeat. */
    static String uuidOf(String text) {
        Matcher root = TAG.matcher(text);
        return root.find() ? attributes(root.group(2)).getOrDefault("UUID", "") : "";
    }

    /** Like {@link #first}, but without the planes, so that it does not read all of the text. */
    static Series firstOf(String text) {
        Map<String, String> pixels = TAG.matcher(text)
                .results()
                .filter(tag -> tag.group(1).equals("Pixels"))
                .findFirst()
                .map(tag -> attributes(tag.group(2)))
                .orElse(Map.of());
        return new Series(pixels, List.of(), List.of());
    }

    OmeXml(String text) {
        Series last = new Series(Map.of(), new ArrayList<>(), new ArrayList<>());
        for (Matcher tag = TAG.matcher(text); tag.find(); ) {
            Map<String, String> attributes = attributes(tag.group(2));
            switch (tag.group(1)) {
                case "OME" -> uuid = attributes.getOrDefault("UUID", "");
                case "BinaryOnly" -> metadataFile = fileName(attributes.getOrDefault("MetadataFile", ""));
                case "Pixels" -> {
                    last = new Series(attributes, new ArrayList<>(), new ArrayList<>());
                    series.add(last);
                }
                case "TiffData" -> last.runs.add(new Run(attributes, "", ""));
                case "UUID" -> {
                    if (!last.runs.isEmpty()) {
                        Run run = last.runs.removeLast();
                        String file = fileName(attributes.getOrDefault("FileName", ""));
                        last.runs.add(new Run(run.attributes, file, tag.group(3).strip()));
                    }
                }
                case "Plane" -> last.planes.add(attributes);
                default -> modulo = attributes;
            }
        }
    }

    private static Map<String, String> attributes(String text) {
        Map<String, String> attributes = new HashMap<>();
        ATTRIBUTE.matcher(text).results().forEach(one -> attributes.put(one.group(1), unescaped(one.group(3))));
        return Map.copyOf(attributes);
    }

    private static String unescaped(String text) {
        return ENTITY.matcher(text).replaceAll(entity -> {
            if (entity.group(3) != null) {
                return ENTITIES.getOrDefault(entity.group(3), "");
            }
            int code =
                    entity.group(1) == null ? Integer.parseInt(entity.group(2), 16) : Integer.parseInt(entity.group(1));
            return Matcher.quoteReplacement(Character.toString(code));
        });
    }

    /** The files of a set are looked for in one folder, so metadata cannot lead anywhere else. */
    private static String fileName(String path) {
        return path.replaceFirst("(?s).*[/\\\\]", "").replaceAll("\\p{Cc}|^\\.+$", "_");
    }

    private static int whole(Map<String, String> attributes, String name, int usual) {
        double number = Units.number(attributes.getOrDefault(name, ""));
        return number >= 0 ? (int) number : usual;
    }

    private static Optional<Long> index(Map<String, String> attributes, String prefix, Axes axes) {
        int channel = whole(attributes, prefix + "C", 0);
        int slice = whole(attributes, prefix + "Z", 0);
        int time = whole(attributes, prefix + "T", 0);
        boolean inside = channel < axes.length('C') && slice < axes.length('Z') && time < axes.length('T');
        return Optional.of(axes.index(channel, slice, time)).filter(index -> inside && index >= 0);
    }

    List<Series> series() {
        return series;
    }

    /** The first series; one without axes where there is none. */
    Series first() {
        return series.isEmpty() ? new Series(Map.of(), List.of(), List.of()) : series.get(0);
    }

    /** That of the file which has this text; may be empty. */
    String uuid() {
        return uuid;
    }

    /** The file that has the metadata in place of this one; mostly empty. */
    String metadataFile() {
        return metadataFile;
    }

    /** The kind of a sixth axis, such as angles or tiles, that is folded into several times; empty where there is none. */
    Optional<String> foldedIntoTime(Axes axes) {
        int length = (whole(modulo, "End", 0) - whole(modulo, "Start", 0)) / Math.max(1, whole(modulo, "Step", 1)) + 1;
        boolean folded = !modulo.isEmpty() && (length > 1 || !modulo.containsKey("End")) && length < axes.length('T');
        return folded ? Optional.of(modulo.getOrDefault("Type", "other")) : Optional.empty();
    }
}
