package io.flowcut.activities.formats.labels;

import io.flowcut.workflows.error.FlowCutException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** An element of a small XML file, such as Pascal VOC and LabelMe have for each image. What is malformed is named with its line. */
record XmlNode(LabelFile file, int line, String name, StringBuilder content, List<XmlNode> children) {
    private static final int DEEPEST = 64;

    /** One that never opens another file. */
    static XMLInputFactory factory() {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        return factory;
    }

    /** The name of the first element of a file of any size. */
    static String rootName(LabelFile file) {
        return parse(file, /* rootAlone= */ true).name;
    }

    static XmlNode read(LabelFile file) {
        return parse(file, /* rootAlone= */ false);
    }

    private static XmlNode parse(LabelFile file, boolean rootAlone) {
        Deque<XmlNode> open = new ArrayDeque<>();
        try (InputStream in = new BufferedInputStream(file.open())) {
            XMLStreamReader xml = factory().createXMLStreamReader(in);
            while (xml.hasNext() && open.size() < DEEPEST) {
                int event = xml.next();
                if (event == XMLStreamConstants.START_ELEMENT) {
                    int line = xml.getLocation().getLineNumber();
                    open.push(new XmlNode(file, line, xml.getLocalName(), new StringBuilder(), new ArrayList<>()));
                } else if (event == XMLStreamConstants.CHARACTERS && !open.isEmpty()) {
                    open.element().content.append(xml.getText());
                }
                if (open.size() == 1 && (rootAlone || event == XMLStreamConstants.END_ELEMENT)) {
                    return open.element();
                }
                if (event == XMLStreamConstants.END_ELEMENT) {
                    XmlNode ended = open.pop();
                    open.element().children.add(ended);
                }
            }
            throw file.broken("not XML of labels: it is empty or nested too deeply");
        } catch (XMLStreamException e) {
            throw file.broken("not XML: " + String.valueOf(e.getMessage()).replaceAll("\\s+", " "));
        } catch (IOException e) {
            throw file.unreadable(e);
        }
    }

    /** The elements at the end of a path of names. */
    List<XmlNode> all(String... path) {
        Stream<XmlNode> nodes = Stream.of(this);
        for (String child : path) {
            nodes = nodes.flatMap(node -> node.children.stream()).filter(node -> node.name.equals(child));
        }
        return nodes.toList();
    }

    Optional<XmlNode> find(String child) {
        return all(child).stream().findFirst();
    }

    XmlNode get(String child) {
        return find(child).orElseThrow(() -> broken("<" + name + "> without <" + child + ">"));
    }

    String text() {
        return content.toString().strip();
    }

    /** That of a child; empty where there is none. */
    String text(String child) {
        return find(child).map(XmlNode::text).orElse("");
    }

    double number() {
        String number = text().replace(',', '.');
        if (!NumberRow.isNumber(number) || !Double.isFinite(Double.parseDouble(number))) {
            throw broken("<" + name + "> is not a number");
        }
        return Double.parseDouble(number);
    }

    /** A side of an image, in the element that has its size; 0 where it is not given. */
    int side(String size, String side) {
        Optional<XmlNode> given = find(size)
                .flatMap(node -> node.find(side))
                .filter(node -> !node.text().isEmpty());
        return (int) Math.max(
                0, Math.min(Label.Image.LARGEST, given.map(XmlNode::number).orElse(0.0)));
    }

    FlowCutException broken(String cause) {
        return FlowCutException.badInput(file + ":" + line, cause);
    }
}
