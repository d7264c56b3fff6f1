package io.flowcut.activities.formats.labels;

import io.flowcut.activities.formats.labels.CvatTask.CvatTrack;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Collects what a file of CVAT says of its tasks, and the tracks of each. The export of a task has one, that of a job says the same of
 * the job, and that of a project has several, whose tracks name their task.
 */
final class CvatMeta {
    private static final Set<String> TASKS = Set.of("task", "job");
    private static final Pattern STEP = Pattern.compile("step\\s*=\\s*([1-9]\\d{0,5})");

    /** A task while it is read. */
    private static final class Draft {
        private final List<CvatTrack> tracks = new ArrayList<>();
        private String id = "";
        private String name = "";
        private String source = "";
        private String subset = "";
        private String fingerprint = "";
        private int size;
        private int start;
        private int stop;
        private int step = 1;
        private int width;
        private int height;
        private int offset;

        /** A part that begins later ends where it says, also when the length of the whole stands beside it. */
        CvatFrames frames(int offset) {
            int shown = start > 0 && stop >= start ? Math.min(size, (stop - start) / step + 1) : size;
            return new CvatFrames(offset + start, step, shown);
        }

        /** Whether all that is drawn lies in the frames of the task, when it is counted from an offset on. */
        boolean isFrom(int offset) {
            CvatFrames frames = frames(offset);
            return tracks.stream()
                    .flatMap(track -> track.shapes().entrySet().stream())
                    .allMatch(shape -> shape.getValue().outside() || frames.shows(shape.getKey()));
        }

        CvatTask task() {
            List<String> names =
                    Stream.of(source, name).filter(text -> !text.isEmpty()).toList();
            Optional<CvatFrames> shown = size == 0 ? Optional.empty() : Optional.of(frames(0));
            List<CvatTrack> moved = tracks.stream()
                    .map(track -> track.mapped(offset, shape -> shape))
                    .toList();
            return new CvatTask(names, !id.isEmpty() || !source.isEmpty(), fingerprint, shown, width, height, moved);
        }
    }

    private final List<Draft> drafts = new ArrayList<>();
    private final List<String> labels = new ArrayList<>();

    /** Takes an element that begins, by the names of those that are open. */
    void begin(List<String> open) {
        if (TASKS.contains(open.getLast()) && parent(open).matches("meta|tasks")) {
            drafts.add(new Draft());
        }
    }

    /** Of the last element that is open; empty unless that lies in the section meta. */
    private static String parent(List<String> open) {
        return open.size() > 2 && open.get(1).equals("meta") ? open.get(open.size() - 2) : "";
    }

    /** Takes the text of an element that ends. The name of the file and the size of a frame may stand behind their task. */
    void end(List<String> open, String text, CvatElement element) {
        String parent = parent(open);
        if (parent.equals("label") && element.name().equals("name")) {
            labels.add(text);
        } else if (parent.equals("label") && element.name().equals("parent") && !labels.isEmpty()) {
            // A point of a skeleton is no class.
            labels.removeLast();
        }
        if (!TASKS.contains(parent) && !parent.equals("meta") && !parent.equals("original_size")) {
            return;
        }
        Draft task = last();
        switch (element.name()) {
            case "id" -> task.id = text.strip();
            case "name" -> task.name = text.strip();
            case "source" -> task.source = text.strip();
            case "flowcut_export" -> task.fingerprint = text.strip();
            case "subset" -> task.subset = text.strip();
            case "size" -> task.size = element.whole("size", text);
            case "start_frame" -> task.start = element.whole("start_frame", text);
            case "stop_frame" -> task.stop = element.whole("stop_frame", text);
            case "width" -> task.width = element.whole("width", text);
            case "height" -> task.height = element.whole("height", text);
            case "frame_filter" -> {
                Matcher step = STEP.matcher(text);
                task.step = step.find() ? Integer.parseInt(step.group(1)) : 1;
            }
            default -> {}
        }
    }

    private Draft last() {
        if (drafts.isEmpty()) {
            drafts.add(new Draft());
        }
        return drafts.getLast();
    }

    /** The label list of the task or project, in order. */
    List<String> labels() {
        return labels.stream().distinct().toList();
    }

    void add(CvatTrack track, CvatElement element) {
        of(element).tracks.add(track);
    }

    /** The video of a track, with the number of its first frame in the file; {@link #tasks} has been called. */
    Label.Image video(CvatElement track) {
        Draft task = of(track);
        return new Label.Image(task.name + "/" + task.source, task.offset, task.width, task.height);
    }

    private Draft of(CvatElement element) {
        String id = element.find("task_id").orElse("");
        return drafts.size() < 2
                ? last()
                : drafts.stream()
                        .filter(draft -> draft.id.equals(id))
                        .findFirst()
                        .orElseThrow(() -> element.broken("a track of the task \"" + id + "\", which the file lacks"));
    }

    /**
     * The tasks that the file is about. In a project CVAT counts the frames of a task on from the task before it in the same subset, but
     * for the first.
     */
    List<CvatTask> tasks() {

        boolean counted = true;
        int offset = 0;
        String subset = "";
        for (Draft draft : drafts) {
            offset = draft.subset.equals(subset) ? offset : 0;
            subset = draft.subset;
            draft.offset = offset;
            counted &= draft.isFrom(offset);
            offset += draft.start + draft.step * draft.size;
        }
        if (!counted) {
            drafts.forEach(draft -> draft.offset = 0);
        }
        return drafts.stream()
                .filter(draft -> draft.size > 0 || !draft.tracks.isEmpty())
                .map(Draft::task)
                .toList();
    }
}
