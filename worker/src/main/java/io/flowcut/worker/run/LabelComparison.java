package io.flowcut.worker.run;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.evaluation.LabelChanges;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/** Compares the two label outputs of a self-training, each with its corrections, one video at a time. */
public final class LabelComparison {
    /** Bounds the payload of the result. */
    private static final int MOST_LISTED = 100;

    private final Storage storage;
    private final Location output;
    private final Labels first;
    private final Labels predicted;

    /**
     * A video in comparison.json.
     *
     * @param added numbers of tracks in the model's labels
     * @param dropped numbers of tracks in the first labels
     */
    private record Entry(String videoId, Comparison.Counts counts, List<Integer> added, List<Integer> dropped) {}

    private record Labels(Location root, ArtifactRef found, CheckedTracks checked) {
        static Labels of(FlowCutConfig config, Storage storage, Location folder) {
            CorrectedOutput output = new CorrectedOutput(config, folder.toString(), storage);
            CorrectedOutput.Start start = output.start();
            return new Labels(output.root(), start.found(), output.corrections(start));
        }
    }

    /** @param output the output folder of the self-training */
    public LabelComparison(FlowCutConfig config, Storage storage, Location output) {
        this.storage = storage;
        this.output = output;
        first = Labels.of(config, storage, output.resolve(SelfTrainStage.LABEL.folder()));
        predicted = Labels.of(config, storage, output.resolve(SelfTrainStage.PREDICT.folder()));
    }

    /** Writes comparison.json, and beside both labels what their reviews need. */
    public Comparison write(StepProgress progress) {
        FileSystem files = storage.files();
        Location file = output.resolve(OutputNames.COMPARISON);
        Comparison.Counts total = Comparison.Counts.NONE;
        List<Comparison.Video> listed = new ArrayList<>();
        StepProgress frames = progress.tally("frames compared");
        try (FileSystem.Draft all = files.create(file);
                FileSystem.Draft dropped = files.create(first.root().resolve(OutputNames.COMPARED));
                FileSystem.Draft added = files.create(predicted.root().resolve(OutputNames.COMPARED))) {
            try (JsonGenerator json = Json.COMPACT.createGenerator(all.stream()).useDefaultPrettyPrinter()) {
                json.writeStartObject();
                json.writeArrayFieldStart("videos");
                // Both stages had the same list of videos, and have an outcome for each.
                Outcomes outcomes = new Outcomes(storage.artifacts());
                Iterator<VideoOutcome> ones = outcomes.from(0, first.found()).iterator();
                Iterator<VideoOutcome> others =
                        outcomes.from(0, predicted.found()).iterator();
                while (ones.hasNext() && others.hasNext()) {
                    VideoResult before = ones.next().result().orElse(null);
                    VideoResult after = others.next().result().orElse(null);
                    if (before == null
                            || after == null
                            || !before.info().digest().equals(after.info().digest())) {
                        continue;
                    }
                    LabelChanges changes = compare(before, after, frames);
                    String id = after.videoId();
                    json.writePOJO(new Entry(id, changes.counts(), changes.added(), changes.dropped()));
                    dropped.stream().write(Json.line(ComparedTracks.Line.of(before, "dropped", changes.before())));
                    added.stream().write(Json.line(ComparedTracks.Line.of(after, "added", changes.after())));
                    total = total.plus(changes.counts());
                    if (listed.size() < MOST_LISTED) {
                        listed.add(new Comparison.Video(id, changes.counts()));
                    }
                }
                json.writeEndArray();
                json.writePOJOField("total", total);
                json.writeEndObject();
                json.writeRaw('\n');
            }
            dropped.commit();
            added.commit();
            all.commit();
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be written: " + e.getMessage(), e);
        }
        return new Comparison(total, listed, file.uri());
    }

    private LabelChanges compare(VideoResult before, VideoResult after, StepProgress progress) {
        try (MaskSpill spill = new MaskSpill(storage.artifacts().spills(), () -> {})) {
            List<Track> earlier = tracks(first, before, spill);
            // A person may have drawn in frames that the model did not look at.
            IntStream frames = after.info().labelled().frames();
            return LabelChanges.of(earlier, tracks(predicted, after, spill), frames, progress);
        }
    }

    private List<Track> tracks(Labels labels, VideoResult video, MaskSpill spill) {
        List<Track> found = VideoTracks.read(storage.artifacts(), video, spill).tracks();
        return labels.checked().has(video.info())
                ? labels.checked().of(video.info()).apply(found)
                : found;
    }
}
