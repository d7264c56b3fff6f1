package io.flowcut.activities.formats.labels;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.formats.labels.CvatTask.CvatTrack;
import io.flowcut.workflows.error.FlowCutException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Annotations as "CVAT for video 1.1", the XML file or the zip around it, of a task, a job or a project.
 *
 * @param labels the label list of the task or project, in order
 * @param unread tracks whose shapes cover no area, a line of text for each
 */
public record CvatFile(List<CvatTask> tasks, List<String> labels, List<String> unread) {
    private static final Set<String> UPLOADED = Set.of("auto", "file");
    private static final String EXPORT = "export the task from CVAT as \"CVAT for video 1.1\"";

    /** @throws FlowCutException of type BadInput that names the place when it is no such file */
    public static CvatFile read(Path file) {
        CvatMeta meta = new CvatMeta();
        Deque<CvatTrack> tracks = new ArrayDeque<>();
        Map<Integer, String> unread = new TreeMap<>();
        walk(file, meta, (open, element) -> {
            String section = open.size() > 1 ? open.get(1) : "";
            if (section.equals("image")) {
                throw element.broken("\"CVAT for images\", which cuts tracks into single frames; " + EXPORT);
            } else if (section.equals("track") && open.size() == 2) {
                boolean uploaded = UPLOADED.contains(element.find("source").orElse(""));
                tracks.add(new CvatTrack(element.text("label"), element.group(), uploaded, new TreeMap<>()));
                meta.add(tracks.getLast(), element);
            } else if (section.equals("track") && open.size() == 3) {
                CvatTrack track = tracks.getLast();
                if (!track.add(element)) {
                    String shape = "line " + element.line() + ": a " + element.name() + " with the label \"";
                    unread.putIfAbsent(tracks.size(), shape + track.label() + "\" covers no area, and is left out");
                }
            }
        });
        List<CvatTask> tasks = meta.tasks();
        if (tasks.isEmpty()) {
            throw badInput(file, "no tracks; " + EXPORT);
        }
        return new CvatFile(tasks, meta.labels(), List.copyOf(unread.values()));
    }

    /** Shows each element as it begins, with the names of those that are open, itself last. What describes the tasks goes to {@code meta}. */
    static void walk(Path file, CvatMeta meta, BiConsumer<List<String>, CvatElement> visitor) {
        List<String> open = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            in.mark(2);
            boolean zipped = in.read() == 'P' && in.read() == 'K';
            in.reset();
            XMLStreamReader xml = XmlNode.factory().createXMLStreamReader(zipped ? annotations(file, in) : in);
            CvatElement element = new CvatElement(file, xml);
            while (xml.hasNext()) {
                switch (xml.next()) {
                    case XMLStreamConstants.START_ELEMENT -> {
                        open.add(xml.getLocalName());
                        text.setLength(0);
                        meta.begin(open);
                        visitor.accept(open, element);
                    }
                    case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA -> text.append(xml.getText());
                    case XMLStreamConstants.END_ELEMENT -> {
                        meta.end(open, text.toString(), element);
                        open.removeLast();
                    }
                    default -> {}
                }
            }
        } catch (XMLStreamException e) {
            String cause = String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
            throw badInput(file, "not XML that CVAT writes: " + cause);
        } catch (IOException e) {
            throw badInput(file, "cannot be read: " + e.getMessage());
        }
    }

    private static InputStream annotations(Path file, InputStream in) throws IOException {
        ZipInputStream zip = new ZipInputStream(in);
        for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
            String name = entry.getName().substring(entry.getName().lastIndexOf('/') + 1);
            // macOS puts a file of its own beside each, with "._" before the name.
            if (name.endsWith(".xml") && !name.startsWith(".")) {
                return zip;
            }
        }
        throw badInput(file, "holds no XML file; " + EXPORT);
    }
}
