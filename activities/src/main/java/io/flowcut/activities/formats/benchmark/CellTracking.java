package io.flowcut.activities.formats.benchmark;

import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of the Cell Tracking Challenge. The frames {@code 01/t000.tif} have the label images {@code 01_GT/TRA/man_track000.tif}, {@code 01_GT/SEG/man_seg000.tif}
 * and {@code 01_RES/mask000.tif}. A list beside them has a line for each track: its label, its first and last frame, and its parent.
 */
public final class CellTracking {
    public static final String RESULTS = "res_track.txt";
    public static final List<String> LISTS = List.of("man_track.txt", RESULTS);

    private static final Pattern FOLDER = Pattern.compile("(?s)(?:.*/)?([^/]+)_(?:(?:GT|ST)/(?:TRA|SEG)|RES|ERR_SEG)");

    private CellTracking() {}

    /** The name of the video that a folder has the labels of; empty for a folder of another layout. */
    public static Optional<String> video(String folder) {
        return Optional.of(FOLDER.matcher(folder)).filter(Matcher::matches).map(found -> found.group(1));
    }

    /** The frame that a TIFF file labels, both without endings; any other name stays. */
    public static String frame(String name) {
        return name.replaceFirst("^(?:man_track|man_seg|mask)(\\d{3,5})$", "t$1");
    }

    /** A frame under the name that it has in a stack or a video file, so that labels of either can be compared. */
    public static String numbered(String frame) {
        return frame.matches("t\\d{3,5}") ? FrameSource.numbered(Integer.parseInt(frame.substring(1))) : frame;
    }

    /**
     * The parents of those tracks of a list that have one.
     *
     * @throws FlowCutException of type BadInput when a line is malformed
     */
    public static Map<Long, Long> parents(String file, String text) {
        Map<Long, Long> parents = new TreeMap<>();
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).matches("|(\\d{1,9}\\s+){3}\\d{1,9}")) {
                throw FlowCutException.badInput(
                        file + " line " + (i + 1), "expected a label, its first and last frame, and its parent");
            }
            List<String> cells = List.of(lines.get(i).split("\\s+"));
            if (cells.size() == 4 && Long.parseLong(cells.get(3)) > 0) {
                parents.put(Long.valueOf(cells.get(0)), Long.valueOf(cells.get(3)));
            }
        }
        return parents;
    }
}
