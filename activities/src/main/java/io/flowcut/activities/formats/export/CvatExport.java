package io.flowcut.activities.formats.export;

import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.DoubtfulTracks.Doubt;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.workflows.config.ClassNames;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/**
 * The tracks of a video as "CVAT for video 1.1": a zip with annotations.xml, which CVAT takes for a task of the same video. CVAT counts
 * tracks anew, but keeps their group: it carries the number of the track, by which {@code flowcut import} knows it again.
 */
public final class CvatExport {
    public static final String FILE = "annotations.xml";

    /** The same labels shall give the same bytes. */
    private static final LocalDateTime TIME = LocalDateTime.of(1980, 1, 1, 0, 0);

    private final LabelledDataset dataset;
    private final int every;
    private final PolygonLoss loss;

    /** @param every frames from one keyframe of a track to the next; CVAT fills in those between */
    private CvatExport(LabelledDataset dataset, int every, PolygonLoss loss) {
        this.dataset = dataset;
        this.every = every;
        this.loss = loss;
    }

    static long write(Export export) {
        CvatExport cvat = new CvatExport(export.dataset(), export.every(), export.loss());
        return export.toFileForEachVideo(".zip", (video, folder, file) -> cvat.write(video, List.of(), folder, file));
    }

    /** Writes all tracks of a video. The doubtful ones have the label {@link ClassNames#CHECK}, and notes.txt says why. */
    public static void writeForReview(
            LabelledDataset dataset, LabelledVideo video, List<Doubt> doubts, OutputFolder output, String file) {
        new CvatExport(dataset, 1, new PolygonLoss()).write(video, doubts, output, file);
    }

    private long write(LabelledVideo video, List<Doubt> doubts, OutputFolder output, String file) {
        List<LabelledTrack> tracks = dataset.tracks(video);
        output.write(file, out -> {
            try (ZipOutputStream zip = new ZipOutputStream(out)) {
                zip.putNextEntry(entry(FILE));
                writeXml(video, tracks, doubts, zip);
                if (!doubts.isEmpty()) {
                    String notes = doubts.stream().map(doubt -> doubt + "\n").collect(Collectors.joining());
                    zip.putNextEntry(entry("notes.txt"));
                    zip.write(notes.getBytes(StandardCharsets.UTF_8));
                }
            } catch (XMLStreamException e) {
                throw new IOException(e.getMessage(), e);
            }
        });
        return tracks.size();
    }

    private static ZipEntry entry(String name) {
        ZipEntry entry = new ZipEntry(name);
        entry.setTimeLocal(TIME);
        return entry;
    }

    private void writeXml(LabelledVideo video, List<LabelledTrack> tracks, List<Doubt> doubts, OutputStream out)
            throws XMLStreamException {
        Stream<String> check = Stream.of(ClassNames.CHECK).filter(label -> !doubts.isEmpty());
        List<String> labels = Stream.concat(dataset.categories().stream().map(VisFile.Category::name), check)
                .toList();
        XMLStreamWriter xml = XMLOutputFactory.newFactory().createXMLStreamWriter(out, "UTF-8");
        xml.writeStartDocument("UTF-8", "1.0");
        xml.writeStartElement("annotations");
        element(xml, "version", "1.1");
        xml.writeStartElement("meta");
        xml.writeStartElement("task");
        element(xml, "name", video.name());
        element(xml, "size", video.frames());
        element(xml, "mode", "interpolation");
        element(xml, "start_frame", 0);
        element(xml, "stop_frame", video.frames() - 1);
        xml.writeStartElement("labels");
        for (String label : labels) {
            xml.writeStartElement("label");
            element(xml, "name", label);
            xml.writeEmptyElement("attributes");
            xml.writeEndElement();
        }
        xml.writeEndElement();
        xml.writeStartElement("original_size");
        element(xml, "width", video.width());
        element(xml, "height", video.height());
        xml.writeEndElement();
        xml.writeEndElement();
        xml.writeEndElement();
        // Import keeps every label of tracks that have classes, so they have to go out with their names.
        Map<Integer, String> classes = dataset.categoryNames();
        for (int i = 0; i < tracks.size(); i++) {
            LabelledTrack track = tracks.get(i);
            boolean doubtful = doubts.stream().anyMatch(doubt -> doubt.track() == track.id());
            String label = doubtful ? ClassNames.CHECK : classes.getOrDefault(track.category(), ClassNames.NONE);
            write(xml, i, track, label, video.frames());
        }
        xml.writeEndElement();
        xml.writeEndDocument();
        xml.flush();
    }

    private static void element(XMLStreamWriter xml, String name, Object text) throws XMLStreamException {
        xml.writeStartElement(name);
        xml.writeCharacters(text.toString());
        xml.writeEndElement();
    }

    private void write(XMLStreamWriter xml, int index, LabelledTrack track, String label, int frames)
            throws XMLStreamException {
        Iterator<TrackMask> masks =
                track.masks().stream().filter(mask -> mask.mask().area() > 0).iterator();
        if (!masks.hasNext()) {
            return;
        }
        xml.writeCharacters("\n  ");
        xml.writeStartElement("track");
        xml.writeAttribute("id", Integer.toString(index));
        xml.writeAttribute("label", label);
        xml.writeAttribute("source", "auto");
        xml.writeAttribute("group_id", Long.toString(track.id()));
        int begun = 0;
        boolean last = true;
        for (TrackMask mask = masks.next(), next; mask != null; mask = next) {
            next = masks.hasNext() ? masks.next() : null;
            boolean first = last;
            last = next == null || next.frame() > mask.frame() + 1;
            begun = first ? mask.frame() : begun;
            if (first || last || (mask.frame() - begun) % every == 0) {
                String points = points(loss.polygon(mask.mask()));
                write(xml, mask.frame(), /* outside= */ false, points);
                if (last && mask.frame() + 1 < frames) {
                    write(xml, mask.frame() + 1, /* outside= */ true, points);
                }
            }
        }
        xml.writeEndElement();
    }

    private static void write(XMLStreamWriter xml, int frame, boolean outside, String points)
            throws XMLStreamException {
        xml.writeCharacters("\n    ");
        xml.writeEmptyElement("polygon");
        xml.writeAttribute("frame", Integer.toString(frame));
        xml.writeAttribute("keyframe", "1");
        xml.writeAttribute("outside", outside ? "1" : "0");
        xml.writeAttribute("occluded", "0");
        xml.writeAttribute("points", points);
        xml.writeAttribute("z_order", "0");
    }

    /** A polygon as CVAT writes it. */
    public static String points(double[] polygon) {
        return IntStream.range(0, polygon.length / 2)
                .mapToObj(i -> String.format(Locale.ROOT, "%.2f,%.2f", polygon[2 * i], polygon[2 * i + 1]))
                .collect(Collectors.joining(";"));
    }
}
