package io.flowcut.activities.corrections;

import io.flowcut.activities.formats.export.CvatExport;
import io.flowcut.activities.objects.Outline;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;

/** Writes "CVAT for video 1.1" as CVAT exports it. */
final class CvatXml {
    private final StringBuilder meta = new StringBuilder();
    private final StringBuilder tracks = new StringBuilder();

    /** Describes a task that shows {@code size} frames of a video of 64x48 pixels. */
    CvatXml task(String kind, int id, String name, String source, int size, int start, int step) {
        String names = kind.equals("job") ? "" : "<name>" + name + "</name>";
        meta.append("<" + kind + "><id>" + id + "</id>" + names + "<size>" + size + "</size><mode>interpolation</mode>"
                + "<subset>default</subset><start_frame>" + start + "</start_frame><stop_frame>"
                + (start + (size - 1) * step) + "</stop_frame><frame_filter>" + (step == 1 ? "" : "step=" + step)
                + "</frame_filter><owner><username>name</username></owner><labels><label><name>other</name></label>"
                + "</labels>" + (kind.equals("job") ? "</job>" : "")
                + "<original_size><width>64</width><height>48</height></original_size>"
                + (source.isEmpty() ? "" : "<source>" + source + "</source>")
                + (kind.equals("job") ? "" : "</task>"));
        return this;
    }

    /** Adds an untouched track in some frames. */
    CvatXml track(Track track, IntPredicate shown) {
        return track(track, shown, "", 0);
    }

    /** @param offset where CVAT begins to count the frames of the task */
    CvatXml track(Track track, IntPredicate shown, String task, int offset) {
        StringBuilder shapes = new StringBuilder();
        for (TrackMask mask : track.masks()) {
            if (shown.test(mask.frame())) {
                shapes.append(shape(
                        "polygon",
                        mask.frame() + offset,
                        "points=\"" + CvatExport.points(Outline.of(mask.mask())) + "\""));
            }
        }
        return raw("label=\"object\" group_id=\"" + track.id() + "\"" + task, shapes.toString());
    }

    /** Ends the last track from a frame on, as a person does who marks it as outside. */
    CvatXml outside(int frame) {
        String shape = shape("polygon", frame, "points=\"1.50,1.00;2.00,1.50;1.50,2.00\"");
        tracks.insert(tracks.lastIndexOf("</track>"), shape.replace("outside=\"0\"", "outside=\"1\""));
        return this;
    }

    /** Changes the text of the last track. */
    CvatXml edit(UnaryOperator<String> change) {
        int start = tracks.lastIndexOf("<track ");
        tracks.replace(start, tracks.length(), change.apply(tracks.substring(start)));
        return this;
    }

    /** Says of the last track that nobody edited it since it was uploaded. */
    CvatXml uploaded() {
        return edit(track -> track.replace("source=\"manual\"", "source=\"file\""));
    }

    /** Says that the task shows a copy of the video of another size. */
    CvatXml size(int width, int height) {
        String size = "<width>64</width><height>48</height>";
        int start = meta.lastIndexOf(size);
        meta.replace(start, start + size.length(), "<width>" + width + "</width><height>" + height + "</height>");
        return this;
    }

    /** Adds what somebody drew. */
    CvatXml raw(String attributes, String shapes) {
        tracks.append("<track id=\"0\" source=\"manual\" " + attributes + ">\n" + shapes + "</track>\n");
        return this;
    }

    static String shape(String kind, int frame, String attributes) {
        return "<" + kind + " frame=\"" + frame + "\" keyframe=\"1\" outside=\"0\" occluded=\"0\" " + attributes
                + " z_order=\"0\"><attribute name=\"source\">x</attribute></" + kind + ">\n";
    }

    Path write(Path file, boolean project) throws IOException {
        String tasks = project
                ? "<project><id>1</id><name>clip</name><tasks>" + meta + "</tasks><subsets>default</subsets></project>"
                : meta.toString();
        return Files.writeString(
                file,
                "<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<annotations><version>1.1</version><meta>" + tasks
                        + "<dumped>2026-01-01</dumped></meta>\n" + tracks + "</annotations>\n");
    }
}
