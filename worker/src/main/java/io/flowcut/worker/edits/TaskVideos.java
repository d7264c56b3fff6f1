package io.flowcut.worker.edits;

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
import java.util.function.Consumer;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.Collectors;

/**
 * Finds out which videos of an output folder the tasks of a file from CVAT show, by their names and their tracks.
 *
 * @param out what messages call the folder
 * @param videos by id
 * @param evidence as {@link CvatImport#evidence}
 */
record TaskVideos(String out, Map<String, VideoResult> videos, ToDoubleBiFunction<CvatTask, VideoResult> evidence) {
    /** A task and the id of its video. */
    record TaskVideo(CvatTask task, String video) {}

    /** So many ids stand in a message. */
    private static final int LISTED = 20;

    /** Among thousands of videos some have similar tracks by chance. */
    private static final double OF_ANY_NAME = 0.8;

    /** By how much the evidence for a video must exceed that for any other. */
    private static final double LEAD = 0.2;

    /**
     * The tasks whose videos are there.
     *
     * @param wanted the only video that counts
     * @param left is told of each task that is left out
     */
    List<TaskVideo> find(List<CvatTask> tasks, Optional<String> wanted, Consumer<String> left) {
        if (wanted.isPresent() && !videos.containsKey(wanted.get())) {
            throw badInput(out, "has no video " + wanted.get() + "; it has " + listed());
        }
        VideoNames names = new VideoNames(Maps.transformValues(
                videos, video -> Location.of(video.info().source().uri()).name()));
        Optional<String> only = videos.size() == 1 ? videos.keySet().stream().findFirst() : Optional.empty();
        List<TaskVideo> found = new ArrayList<>();
        for (CvatTask task : tasks) {
            Optional<String> id =
                    tasks.size() == 1 ? wanted.or(() -> video(task, names)).or(() -> only) : video(task, names);
            if (id.isPresent() && wanted.orElse(id.get()).equals(id.get())) {
                found.add(new TaskVideo(task, id.get()));
            } else {
                left.accept(
                        "the task " + task + " is left out, because " + out + " has no such video, only " + listed());
            }
        }
        if (found.isEmpty()) {
            String all = tasks.stream().map(CvatTask::toString).collect(Collectors.joining(", "));
            String remedy = "; specify the video with --video: " + listed();
            throw badInput(out, "none of its videos is known as that of " + all + remedy);
        }
        return found;
    }

    /** Tracks say more than a name, which cameras reuse. Videos of other names are read only where those of the name do not fit. */
    private Optional<String> video(CvatTask task, VideoNames names) {
        List<String> named = names.find(task.names());
        return shown(task, named, CvatImport.SAME_VIDEO)
                .or(() -> task.hasNumbers() ? shown(task, videos.keySet(), OF_ANY_NAME) : Optional.empty())
                .or(() -> named.stream().filter(id -> named.size() == 1).findFirst());
    }

    /** The video that the tracks of a task speak for; empty where they speak about as well for one of other content. */
    private Optional<String> shown(CvatTask task, Collection<String> ids, double least) {
        record Candidate(String id, String digest, double evidence) {}
        List<Candidate> all = new ArrayList<>();
        for (String id : ids) {
            VideoResult video = Objects.requireNonNull(videos.get(id));
            all.add(new Candidate(id, video.info().digest(), evidence.applyAsDouble(task, video)));
        }
        return all.stream()
                .max(Comparator.comparingDouble(Candidate::evidence))
                .filter(best -> best.evidence >= least)
                .filter(best -> all.stream()
                        .allMatch(one -> one.digest.equals(best.digest) || one.evidence <= best.evidence - LEAD))
                .map(Candidate::id);
    }

    private String listed() {
        return FolderListing.some(List.copyOf(videos.keySet()), LISTED);
    }
}
