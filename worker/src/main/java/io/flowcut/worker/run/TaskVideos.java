package io.flowcut.worker.run;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.corrections.CvatImport;
import io.flowcut.activities.corrections.VideoNames;
import io.flowcut.activities.formats.labels.CvatTask;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.Collectors;

/** Finds out which videos of an output folder the tasks of a file from CVAT show, by their names and their tracks. */
final class TaskVideos {
    /** A task and the id of its video. */
    record TaskVideo(CvatTask task, String video) {}

    /** So many ids stand in a message. */
    private static final int LISTED = 20;

    /** Among thousands of videos some have similar tracks by chance. */
    private static final double OF_ANY_NAME = 0.8;

    /** By how much the evidence for a video must exceed that for any other. */
    private static final double LEAD = 0.2;

    private final CvatImport file;
    private final String out;
    private final Map<String, VideoResult> videos;
    private final ToDoubleBiFunction<CvatTask, VideoResult> evidence;
    private final VideoNames names;
    private final List<String> left = new ArrayList<>();

    /**
     * @param out what messages call the folder
     * @param videos by id
     * @param evidence as {@link CvatImport#evidence}
     */
    TaskVideos(
            CvatImport file,
            String out,
            Map<String, VideoResult> videos,
            ToDoubleBiFunction<CvatTask, VideoResult> evidence) {
        this.file = file;
        this.out = out;
        this.videos = videos;
        this.evidence = evidence;
        names = new VideoNames(Maps.transformValues(
                videos, video -> Location.of(video.info().source().uri()).name()));
    }

    /**
     * The tasks whose videos are there.
     *
     * @param wanted the only video that counts
     */
    List<TaskVideo> find(Optional<String> wanted) {
        wanted.filter(id -> !videos.containsKey(id)).ifPresent(id -> {
            throw badInput(out, "has no video " + id + "; it has " + listed());
        });
        List<CvatTask> tasks = file.tasks();
        List<TaskVideo> found = new ArrayList<>();
        for (CvatTask task : tasks) {
            Optional<String> id = tasks.size() == 1 ? wanted.or(() -> only(task)) : video(task);
            if (id.isPresent() && wanted.orElse(id.get()).equals(id.get())) {
                found.add(new TaskVideo(task, id.get()));
            } else {
                left.add("the task " + task + " is left out, because " + out + " has no such video, only " + listed());
            }
        }
        if (found.isEmpty()) {
            throw badInput(
                    out,
                    "none of its videos is known as that of "
                            + tasks.stream().map(CvatTask::toString).collect(Collectors.joining(", "))
                            + "; say by --video which one it is: " + listed());
        }
        return found;
    }

    private Optional<String> only(CvatTask task) {
        return video(task)
                .or(() -> videos.size() == 1 ? videos.keySet().stream().findFirst() : Optional.empty());
    }

    /** Tracks say more than a name, which cameras reuse. Videos of other names are read only where those of the name do not fit. */
    private Optional<String> video(CvatTask task) {
        List<String> named = names.find(task.names());
        return shown(task, named, CvatImport.SAME_VIDEO)
                .or(() -> task.hasNumbers() ? shown(task, videos.keySet(), OF_ANY_NAME) : Optional.empty())
                .or(() -> named.stream().filter(id -> named.size() == 1).findFirst());
    }

    /** The video that the tracks of a task speak for; empty where they speak about as well for one of other content. */
    private Optional<String> shown(CvatTask task, Collection<String> ids, double least) {
        record Candidate(String id, String digest, double evidence) {}
        List<Candidate> ranked = ids.stream()
                .map(id -> {
                    VideoResult video = Objects.requireNonNull(videos.get(id));
                    return new Candidate(id, video.info().digest(), evidence.applyAsDouble(task, video));
                })
                .sorted(Comparator.comparingDouble(Candidate::evidence).reversed())
                .toList();
        return ranked.stream()
                .findFirst()
                .filter(best -> best.evidence() >= least)
                .filter(best -> ranked.stream()
                        .allMatch(other ->
                                other.digest().equals(best.digest()) || other.evidence() <= best.evidence() - LEAD))
                .map(Candidate::id);
    }

    private String listed() {
        return FolderListing.some(List.copyOf(videos.keySet()), LISTED);
    }

    /** The tasks that were left out, a line for each. */
    List<String> left() {
        return left;
    }
}
