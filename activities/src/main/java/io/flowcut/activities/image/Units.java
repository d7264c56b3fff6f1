package io.flowcut.activities.image;

import java.util.Locale;
import java.util.Map;

/** Units of length and time, as people type them into ImageJ and as OME abbreviates them. */
final class Units {
    static final double INCH = 25_400;

    private static final String METRE = "(m|met(er|re)s?)";
    private static final String SECOND = "(s|se[ck]s?|seconde?s?|sekunden?)";

    private static final Map<String, Double> MICROMETRES = Map.of(
            "(p|pico)" + METRE,
            1e-6,
            "[aå](ngstr(o|oe|ö)ms?)?",
            1e-4,
            "(n|nano)" + METRE,
            1e-3,
            "(u|mi[ck]ro)" + METRE + "|u|mi[ck]rons?",
            1.0,
            "(m|milli)" + METRE,
            1e3,
            "(c|centi)" + METRE,
            1e4,
            "in|inch(es)?",
            INCH,
            "(d|deci)" + METRE,
            1e5,
            METRE,
            1e6,
            "(k|kilo)" + METRE,
            1e9);

    private static final Map<String, Double> SECONDS = Map.of(
            "(n|nano)" + SECOND,
            1e-9,
            "(u|mi[ck]ro)" + SECOND,
            1e-6,
            "(m|milli)" + SECOND,
            1e-3,
            SECOND,
            1.0,
            "mins?|mn|minute[sn]?",
            60.0,
            "h|hrs?|hours?|std|stunden?",
            3600.0,
            "d|days?",
            86_400.0);

    private Units() {}

    /** The micrometres of a unit; 0 for one that is not known. */
    static double micrometres(String unit) {
        return find(MICROMETRES, unit);
    }

    /** The seconds of a unit; 0 for one that is not known. */
    static double seconds(String unit) {
        return find(SECONDS, unit);
    }

    private static double find(Map<String, Double> units, String unit) {
        // The sign for micro comes as one of two characters, escaped, or garbled by a wrong encoding.
        String plain = unit.toLowerCase(Locale.ROOT)
                .replaceAll("[-\\s.]", "")
                .replaceFirst("^\\\\u(00c5|212b)", "å")
                .replaceFirst("^([^\\p{ASCII}å]+(?=[ms])|[µμ]|\\\\u(00b5|03bc))", "u");
        return units.entrySet().stream()
                .filter(known -> plain.matches(known.getKey()))
                .mapToDouble(Map.Entry::getValue)
                .findAny()
                .orElse(0);
    }

    /** The number that a text is, also with a decimal comma; NaN for any other text. */
    static double number(String text) {
        String number = text.strip().replace(',', '.');
        return number.matches("[-+]?(\\d{1,30}\\.?\\d*|\\.\\d+)([eE][-+]?\\d\\d?)?")
                ? Double.parseDouble(number)
                : Double.NaN;
    }
}
