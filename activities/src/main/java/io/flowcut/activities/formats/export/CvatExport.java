package io.flowcut.activities.formats.export;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.DoubtfulTracks.Doubt;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.workflows.config.ClassNames;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The tracks of a video as "CVAT for video 1.1": a zip with annotations.xml, which CVAT takes for a task of the same video. CVAT counts
 * tracks again, but keeps their group: it carries the number of the track, by which {@code flowcut import} knows it again.
 *
 * @param every frames from one keyframe of a track to the next; CVAT fills in those between
 */
public record CvatExport(LabelledDataset dataset, int every, PolygonLoss loss) {
    private static final String FILE = "annotations.xml";

    /** The same labels shall give the same bytes. */
    private static final LocalDateTime TIME = LocalDateTime.of(1980, 1, 1, 0, 0);

    private static final String HEAD = """
            <?xml version="1.0" encoding="UTF-8"?><annotations><version>1.1</version><meta><task><name>%s</name>\
            <size>%s</size><mode>interpolation</mode><start_frame>0</start_frame><stop_frame>%s</stop_frame>\
            <labels>%s</labels><original_size><width>%s</width><height>%s</height></original_size>\
            <flowcut_export>%s</flowcut_export></task></meta>""";
    private static final String TRACK = "\n  <track id=\"%s\" label=\"%s\" source=\"auto\" group_id=\"%s\">";
    private static final String POLYGON =
            "\n    <polygon frame=\"%s\" keyframe=\"1\" outside=\"%s\" occluded=\"0\" points=\"%s\" z_order=\"0\"/>";

    static long write(Export export) {
        export.noteUnlabelledFrames("coco, yolo and davis leave them out");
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
                writeXml(video, tracks, doubts, new OutputStreamWriter(zip, StandardCharsets.UTF_8));
                if (!doubts.isEmpty()) {
                    String notes = doubts.stream().map(doubt -> doubt + "\n").collect(Collectors.joining());
                    zip.putNextEntry(entry("notes.txt"));
                    zip.write(notes.getBytes(StandardCharsets.UTF_8));
                }
            }
        });
        return tracks.size();
    }

    private static ZipEntry entry(String name) {
        ZipEntry entry = new ZipEntry(name);
        entry.setTimeLocal(TIME);
        return entry;
    }

    private void writeXml(LabelledVideo video, List<LabelledTrack> tracks, List<Doubt> doubts, Writer xml)
            throws IOException {
        Stream<String> check = Stream.of(ClassNames.CHECK).filter(label -> !doubts.isEmpty());
        String labels = Stream.concat(dataset.categories().stream().map(VisFile.Category::name), check)
                .map(label -> "<label><name>" + escaped(label) + "</name><attributes/></label>")
                .collect(Collectors.joining());
        int frames = video.frames();
        // Import keeps every label of tracks that have classes, so they have to go out with their names.
        Map<Integer, String> classes = dataset.categoryNames();
        xml.write(HEAD.formatted(
                escaped(video.name()),
                frames,
                frames - 1,
                labels,
                video.width(),
                video.height(),
                fingerprint(tracks, classes)));
        for (int i = 0; i < tracks.size(); i++) {
            LabelledTrack track = tracks.get(i);
            boolean doubtful = doubts.stream().anyMatch(doubt -> doubt.track() == track.id());
            String label = doubtful ? ClassNames.CHECK : classes.getOrDefault(track.category(), ClassNames.NONE);
            writeTrack(xml, i, track, label, frames);
        }
        xml.write("</annotations>");
        xml.flush();
    }

    /** Identifies the state of a video's tracks, so that an import can find what a file was exported from. */
    public static String fingerprint(List<LabelledTrack> tracks, Map<Integer, String> classes) {
        Sha256 digest = new Sha256();
        for (LabelledTrack track : tracks) {
            digest.text(track.id() + " " + classes.get(track.category()));
            track.masks()
                    .forEach(
                            mask -> digest.text(mask.frame() + " " + mask.mask().compressed()));
        }
        return digest.hex();
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    private void writeTrack(Writer xml, int index, LabelledTrack track, String label, int frames) throws IOException {
        Iterator<TrackMask> masks =
                track.masks().stream().filter(mask -> mask.mask().area() > 0).iterator();
        if (!masks.hasNext()) {
            return;
        }
        xml.write(TRACK.formatted(index, escaped(label).replace("\"", "&quot;"), track.id()));
        int begun = 0;
        boolean last = true;
        for (TrackMask mask = masks.next(), next; mask != null; mask = next) {
            next = masks.hasNext() ? masks.next() : null;
            boolean first = last;
            last = next == null || next.frame() > mask.frame() + 1;
            begun = first ? mask.frame() : begun;
            if (first || last || (mask.frame() - begun) % every == 0) {
                String points = points(loss.polygon(mask.mask()));
                xml.write(POLYGON.formatted(mask.frame(), /* outside */ 0, points));
                if (last && mask.frame() + 1 < frames) {
                    xml.write(POLYGON.formatted(mask.frame() + 1, /* outside */ 1, points));
                }
            }
        }
        xml.write("</track>");
    }

    /** A polygon as CVAT writes it. */
    public static String points(double[] polygon) {
        StringBuilder points = new StringBuilder();
        for (int i = 0; i < polygon.length; i++) {
            if (i > 0) {
                points.append(i % 2 == 0 ? ';' : ',');
            }
            // String.format would take longer than finding the polygon.
            points.append(BigDecimal.valueOf(Math.round(100 * polygon[i]), 2));
        }
        return points.toString();
    }
}
