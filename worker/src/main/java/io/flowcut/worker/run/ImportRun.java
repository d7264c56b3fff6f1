package io.flowcut.worker.run;

import io.flowcut.activities.dataset.Outcomes;
import io.flowcut.activities.dataset.correction.CheckedTracks;
import io.flowcut.activities.dataset.correction.Corrections;
import io.flowcut.activities.dataset.correction.CvatImport;
import io.flowcut.activities.matching.VideoTracks;
import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.activities.storage.Storage;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Takes tracks that people corrected into an output folder, and writes its labels anew. */
public final class ImportRun {
    private final FlowCutConfig config;
    private final String out;

    /**
     * @param config says where the artifacts lie
     * @param out output folder of a labelling, or {@code s3://bucket/prefix}
     */
    public ImportRun(FlowCutConfig config, String out) {
        this.config = config;
        this.out = out;
    }

    /** A video of the file, and how it was corrected. */
    public record Imported(String video, CvatImport.Result changes) {}

    /** @param left what of the file was left out, a line for each */
    public record Report(List<Imported> videos, List<String> left) {}

    /**
     * Takes a file in. Nothing is written when it is refused, or when nothing was changed in it. An import that failed half way is finished.
     *
     * @param wanted id of the video that it belongs to; empty: the only one, or those that the file names or shows
     */
    public Report run(CvatImport file, Optional<String> wanted) {
        try (Storage storage = CorrectedOutput.storage(config, out)) {
            return run(file, wanted, storage);
        }
    }

    Report run(CvatImport given, Optional<String> wanted, Storage storage) {
        CorrectedOutput output = new CorrectedOutput(config, out, storage);
        try (CorrectedOutput.Writer writer = output.lock()) {
            storage.check(output.root());
            boolean unfinished = output.isUnfinished();
            CorrectedOutput.Start start = output.start();
            CvatImport file = output.settings(start).pipeline().classes().enabled() ? given.ofNamedTracks() : given;
            CheckedTracks checked = output.corrections();
            ArtifactStore store = storage.artifacts();
            Map<String, VideoResult> videos = new TreeMap<>();
            new Outcomes(store)
                    .labelled(start.found())
                    .forEach(video -> videos.put(video.info().source().videoId(), video));
            TaskVideos taskVideos = new TaskVideos(file, out, videos, (task, video) -> {
                Corrections corrections = checked.of(video.info());
                return file.evidence(task, merged(store, video, corrections), corrections);
            });
            List<Imported> imported = new ArrayList<>();
            Set<String> corrected = new HashSet<>();
            boolean classes = !file.classes().isEmpty() && checked.putClasses(file.classes());
            taskVideos.find(wanted).forEach(one -> {
                VideoResult video = Objects.requireNonNull(videos.get(one.video()));
                Corrections before = checked.of(video.info());
                CvatImport.Result changes =
                        file.compare(one.task(), merged(store, video, before), before, wanted.isPresent());
                imported.add(new Imported(one.video(), changes));
                changes.corrections().ifPresent(corrections -> {
                    checked.put(video.info(), corrections);
                    corrected.add(video.info().digest());
                });
            });
            if (!corrected.isEmpty() || classes || unfinished) {
                output.requireVideos(start);
                writer.begin(start);
                writer.publish(
                        start,
                        checked,
                        video -> unfinished
                                ? checked.has(video.info())
                                : corrected.contains(video.info().digest()));
                writer.end();
            }
            return new Report(
                    imported,
                    Stream.concat(file.unread().stream(), taskVideos.left().stream())
                            .toList());
        }
    }

    private static VideoTracks merged(ArtifactStore store, VideoResult video, Corrections corrections) {
        VideoTracks tracks = VideoTracks.read(store, video);
        return new VideoTracks(
                tracks.videoId(), tracks.frames(), tracks.width(), tracks.height(), corrections.merge(tracks.tracks()));
    }
}
