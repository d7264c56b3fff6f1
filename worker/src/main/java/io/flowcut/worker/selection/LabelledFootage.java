package io.flowcut.worker.selection;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.Tiff;
import io.flowcut.activities.output.KeptScans;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.select.ClipChooser;
import io.flowcut.activities.select.Scan;
import io.flowcut.activities.select.ScannedVideo;
import io.flowcut.activities.select.VideoScanner;
import io.flowcut.activities.video.FrameChecksums;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The videos of the output that a selection is to be unlike. Each is recognised by its content: in the inputs, else in its own file, else among the scans
 * that the store has kept of files that have since expired.
 */
public final class LabelledFootage {
    private final ListMultimap<String, SourceVideo> byContent = ArrayListMultimap.create();

    /** The videos whose scans have not been found yet, by their ids. */
    private final Map<String, SourceVideo> unseen = new LinkedHashMap<>();

    /** @throws FlowCutException of type BadInput when the folder is not the output of a labelling job */
    public LabelledFootage(FileSystem files, Optional<String> output) {
        for (SourceVideo video :
                output.map(Location::of).map(folder -> videosOf(files, folder)).orElse(List.of())) {
            byContent.put(content(video.footage().fingerprint(), video.uri()), video);
            unseen.put(video.videoId(), video);
        }
    }

    private static List<SourceVideo> videosOf(FileSystem files, Location folder) {
        return StoredSummary.find(files, folder)
                .orElseThrow(() -> FlowCutException.badInput(
                        folder, "no run.json there; unlike takes the output folder of flowcut label"))
                .videos();
    }

    /** A TIFF stack, and a video that an earlier release has labelled, is known only by its place. */
    private static String content(String fingerprint, String uri) {
        return fingerprint.isEmpty() ? Location.of(uri).uri() : FrameChecksums.start(fingerprint);
    }

    /** The labelled ranges that need a scan of their own, since no input has all frames of their files. */
    public List<VideoSource> besides(List<VideoSource> inputs, Storage storage) {
        Set<Location> given = inputs.stream()
                .filter(video -> video.settings().start().isEmpty()
                        && video.settings().end().isEmpty())
                .map(video -> Location.of(video.uri()))
                .collect(Collectors.toSet());
        return unseen.values().stream()
                .filter(video -> !given.contains(Location.of(video.uri())))
                .map(video -> source(video, storage))
                .toList();
    }

    private static VideoSource source(SourceVideo video, Storage storage) {
        FootageConfig settings = FootageConfig.DEFAULT.between(
                frames(video).first(), frames(video).end());
        if (video.ignored() != null) {
            Box box = video.footage().region();
            settings = Settings.with(
                    settings, Map.of("region", box.left() + "," + box.top() + "," + box.width() + "," + box.height()));
        }
        // The digest keeps its id apart from those of the inputs.
        String id = video.videoId() + ".labelled-" + Sha256.of(video.uri()).substring(0, 8);
        VideoSource source = new VideoSource(id, video.uri(), Optional.empty()).with(settings);
        boolean images = video.uri().endsWith("/") || Tiff.isNamedLikeOne(video.uri());
        // Only the digest tells which channel and slice were labelled.
        return images && storage.files().stat(Location.of(video.uri())).isPresent()
                ? new VideoProber(storage).asLabelled(source, video.digest())
                : source;
    }

    private static FrameRange frames(SourceVideo video) {
        return video.coverage().span();
    }

    /** Tells the chooser the labelled ranges of a video. It is called before an input is added, so that no clip overlaps these. */
    void avoidIn(ScanReader.Read read, ClipChooser chooser) {
        FrameChecksums checksums = read.video().checksums();
        List<SourceVideo> same =
                new ArrayList<>(byContent.get(content("", read.source().uri())));
        if (checksums.running().length > 0) {
            byContent.get(FrameChecksums.start(checksums.fingerprint())).stream()
                    .filter(video -> checksums.match(video.footage().fingerprint()) != FrameChecksums.Match.OTHER)
                    .forEach(same::add);
        }
        for (SourceVideo video : same) {
            ScanReader.Avoided footage = read.footage(frames(video));
            if (read.scan().shots().stream()
                    .anyMatch(shot -> shot.start() < footage.end() && footage.start() < shot.end())) {
                footage.in(read.video().path(), chooser);
                unseen.remove(video.videoId());
            }
        }
    }

    /** Does the same for the videos that are left, where the store has kept a scan of them. Those scans stay. */
    void avoidExpired(ArtifactStore store, KeptScans kept, ClipChooser chooser) {
        if (unseen.isEmpty()) {
            return;
        }
        KeptScans.forEach(store, entry -> {
            List<SourceVideo> same = byContent.get(content(entry.fingerprint(), entry.uri())).stream()
                    .filter(video -> unseen.containsKey(video.videoId())
                            && video.footage().fingerprint().equals(entry.fingerprint()))
                    .toList();
            // The appearances that another network computed cannot be compared.
            if (!same.isEmpty()
                    && VideoScanner.isComparable(entry.method())
                    && entry.parts().stream()
                            .allMatch(part -> store.present(part).isPresent())) {
                Scan scan = ScannedVideo.Result.read(store, entry.parts()).scan();
                for (SourceVideo video : same) {
                    List<Scan.Sample> samples = ScanReader.samples(scan, frames(video));
                    if (!samples.isEmpty()) {
                        chooser.avoid(entry.uri(), 0, 0, samples);
                        unseen.remove(video.videoId());
                    }
                }
                kept.add(entry);
            }
        });
    }

    /** Names the videos that the clips were not compared with. */
    Optional<String> warning() {
        return unseen.values().stream()
                .findFirst()
                .map(first -> "the clips were not compared with "
                        + Markdown.count(unseen.size(), "labelled video")
                        + ", since neither the footage nor a scan of it was found; the first: "
                        + Location.of(first.uri()));
    }
}
