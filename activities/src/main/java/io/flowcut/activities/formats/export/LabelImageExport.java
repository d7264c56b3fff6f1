package io.flowcut.activities.formats.export;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.formats.benchmark.CellTracking;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.LabelTiff;
import io.flowcut.activities.output.LayeredMasks;
import io.flowcut.activities.output.LayeredMasks.Layer;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.workflows.error.FlowCutException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** The tracks of a video as TIFF images of 16 bits. Their ids are the labels, unless one is too large; masks overlap as {@link LayeredMasks} has it. */
final class LabelImageExport {
    private final LabelledVideo video;
    private final List<LabelledTrack> tracks;
    private final LayeredMasks masks;
    private final Map<Long, Integer> labels = new HashMap<>();
    private int highest;

    private LabelImageExport(Export export, LabelledVideo video) {
        this.video = video;
        tracks = export.dataset().tracks(video);
        boolean fit = tracks.stream().allMatch(track -> track.id() >= 1 && track.id() <= LayeredMasks.MAX_LABEL);
        if (!fit) {
            export.note(video.name() + ": the tracks are renumbered, since their ids do not fit into 16 bits");
        }
        tracks.forEach(track -> labels.put(track.id(), fit ? (int) track.id() : next()));
        highest = labels.values().stream().reduce(0, Math::max);
        List<Layer> layers = ComputedList.of(tracks, track -> new Layer(label(track.id()), track.masks()));
        masks = new LayeredMasks(video.width(), video.height(), layers);
    }

    private int label(long id) {
        return labels.getOrDefault(id, 0);
    }

    private int next() {
        if (highest == LayeredMasks.MAX_LABEL) {
            throw FlowCutException.badInput(
                    video.name(), "needs more labels than the " + highest + " that 16 bits have room for");
        }
        return ++highest;
    }

    /** A stack for each video, with a page for each of its labelled frames. */
    static long writeStacks(Export export) {
        export.requireOwnNames(".tif");
        noteIgnoredPixels(export);
        long total = export.dataset().videos().stream()
                .mapToLong(video -> export.dataset().labelledFrames(video).length)
                .sum();
        AtomicLong done = new AtomicLong();
        return export.toFileForEachVideo(".tif", (video, folder, file) -> {
            LabelImageExport images = new LabelImageExport(export, video);
            int[] frames = export.dataset().labelledFrames(video);
            if (hasGaps(frames)) {
                export.note(
                        video.name()
                                + ": the stack has pages only for the exported frames, and each page's ImageDescription tag gives its frame");
            }
            List<LabelMap> stack = new ComputedList<>(frames.length, page -> {
                export.progress().at(done.incrementAndGet(), total);
                return images.masks.paint(frames[page]);
            });
            folder.write(file, out -> LabelTiff.write(stack, frames, out));
            return images.tracks.size();
        });
    }

    /** Whether some frames are not all frames from 0 on. */
    private static boolean hasGaps(int[] frames) {
        return frames.length > 0 && frames[frames.length - 1] >= frames.length;
    }

    private static void noteIgnoredPixels(Export export) {
        if (export.hasIgnoredPixels()) {
            export.note("pixels outside the labelled region are 0, like background; davis marks them as void");
        }
    }

    /** A result of the {@linkplain CellTracking Cell Tracking Challenge} for each video. */
    static long writeChallenge(Export export) {
        export.requireOwnNames("_RES");
        noteIgnoredPixels(export);
        return export.inParallel(pipeline -> writeChallenge(export, pipeline));
    }

    private static long writeChallenge(Export export, FramePipeline pipeline) {
        long objects = 0;
        for (LabelledVideo video : export.dataset().videos()) {
            int[] frames = export.dataset().labelledFrames(video);
            if (hasGaps(frames)) {
                export.note(video.name()
                        + ": the labelled frames are numbered from 0, since the format has no room for others");
            }
            objects += new LabelImageExport(export, video).writeResult(frames, pipeline, export.folder());
        }
        return objects;
    }

    private record Piece(int label, int first, int last, int parent) {
        String line() {
            return label + " " + first + " " + last + " " + parent + "\n";
        }
    }

    /** A label must be in every frame from its first to its last. So after a gap, a track goes on under a new one, whose parent is the one before. */
    private int writeResult(int[] frames, FramePipeline pipeline, OutputFolder output) {
        String folder = video.fileName() + "_RES";
        String name = "mask%0" + Math.max(3, String.valueOf(frames.length).length()) + "d.tif";
        Map<Integer, Piece> pieces = new TreeMap<>();
        Map<Integer, Piece> latest = new HashMap<>();
        for (int t = 0; t < frames.length; t++) {
            LabelMap map = masks.paint(frames[t]).copy();
            int[] table = map.areas();
            table[0] = 0;
            for (int own = 1; own < table.length; own++) {
                if (table[own] > 0) {
                    Piece before = latest.getOrDefault(own, new Piece(own, t, t - 1, 0));
                    Piece now = before.last() == t - 1
                            ? new Piece(before.label(), before.first(), t, before.parent())
                            : new Piece(next(), t, t, before.label());
                    latest.put(own, now);
                    pieces.put(now.label(), now);
                    table[own] = now.label();
                }
            }
            String file = folder + "/" + String.format(Locale.ROOT, name, t);
            pipeline.add(video, () -> {
                LabelMap page = LabelMap.deep(map.width(), map.height(), i -> table[map.label(i)]);
                output.write(file, out -> LabelTiff.write(List.of(page), out));
            });
        }
        for (LabelledTrack track : tracks) {
            Piece child = pieces.get(label(track.id()));
            Piece parent = track.parent() == 0 ? null : latest.get(label(track.parent()));
            if (child != null && parent != null && parent.last() < child.first()) {
                pieces.put(child.label(), new Piece(child.label(), child.first(), child.last(), parent.label()));
            }
        }
        String list = pieces.values().stream().map(Piece::line).collect(Collectors.joining());
        output.write(folder + "/" + CellTracking.RESULTS, list);
        return latest.size();
    }
}
