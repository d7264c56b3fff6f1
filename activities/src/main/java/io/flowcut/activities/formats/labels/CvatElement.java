package io.flowcut.activities.formats.labels;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import javax.xml.stream.XMLStreamReader;
import org.apache.commons.lang3.math.NumberUtils;

/** The attributes of the element that a reader of XML stands at. What is malformed is named with its line. */
record CvatElement(Path file, XMLStreamReader xml) {
    String name() {
        return xml.getLocalName();
    }

    Optional<String> find(String attribute) {
        return Optional.ofNullable(xml.getAttributeValue(null, attribute));
    }

    String text(String attribute) {
        return find(attribute).orElseThrow(() -> broken("a " + name() + " without " + attribute));
    }

    boolean flag(String attribute, boolean usual) {
        return find(attribute).map(value -> value.equals("1")).orElse(usual);
    }

    /** A whole number from 0. */
    int whole(String attribute) {
        return whole(attribute, text(attribute));
    }

    /** A whole number from 0 that stands here as text. */
    int whole(String what, String text) {
        int number = NumberUtils.toInt(text.strip(), -1);
        if (number < 0) {
            throw broken(what + ": \"" + text + "\" is not a whole number");
        }
        return number;
    }

    /** The number of the group that a track or a shape is in; 0 for none. */
    int group() {
        return find("group_id").isPresent() ? whole("group_id") : 0;
    }

    double coordinate(String attribute) {
        return coordinates(text(attribute), ";")[0];
    }

    /** Numbers with some characters between them. */
    double[] coordinates(String text, String separators) {
        String[] numbers = text.split("[" + separators + "]", -1);
        return Arrays.stream(numbers).mapToDouble(this::number).toArray();
    }

    private double number(String text) {
        double number = NumberUtils.toDouble(text, Double.NaN);
        if (!Double.isFinite(number)) {
            throw broken("\"" + text + "\" is not a coordinate");
        }
        return number;
    }

    int line() {
        return xml.getLocation().getLineNumber();
    }

    FlowCutException broken(String cause) {
        return badInput(file + ":" + line(), cause);
    }
}
