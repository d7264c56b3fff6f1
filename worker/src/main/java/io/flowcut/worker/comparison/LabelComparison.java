package io.flowcut.worker.comparison;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.evaluation.LabelChanges;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.run.ModelPublisher;
import io.flowcut.activities.training.sampling.CollectionSample;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares the two label outputs of a self-training, each with its corrections, one video at a time. */
public final class LabelComparison {
    /** Bounds the payload of the result. */
    private static final int MOST_LISTED = 100;

    private final Storage storage;
    private final Location output;
    private final Labels first;
    private final Labels predicted;
    private final ModelPublisher.Summary training;

    /** Empty where all videos have first labels. */
    private final CollectionSample sample;

    /** The first labels of the parts of the sample, by their ids. */
    private final Map<String, VideoResult> parts;

    private final ComparisonSheet sheet;

    /**
     * A video in comparison.json.
     *
     * @param added numbers of tracks in the model's labels
     * @param dropped numbers of tracks in the first labels
     */
    private record Entry(
            String videoId,
            Comparison.Counts counts,
            List<Integer> added,
            List<Integer> dropped,
            Comparison.Advice advice) {}

    private record Labels(Location root, ArtifactRef found, CheckedTracks checked) {
        static Labels of(FlowCutConfig config, Storage storage, Location folder) {
            Output output = new Output(config, folder.toString(), storage);
            OutputSnapshot labels = output.snapshot();
            return new Labels(output.root(), labels.found(), labels.corrections());
        }
    }

    /** @param output the output folder of the self-training */
    public LabelComparison(FlowCutConfig config, Storage storage, Location output) {
        this.storage = storage;
        this.output = output;
        first = Labels.of(config, storage, output.resolve(SelfTrainStage.LABEL.folder()));
        predicted = Labels.of(config, storage, output.resolve(SelfTrainStage.PREDICT.folder()));
        training = ModelPublisher.Summary.read(storage.files(), output.resolve(SelfTrainStage.TRAIN.folder()));
        boolean sampled = training.config().rounds().sample() > 0;
        sample = sampled ? CollectionSample.read(storage.files(), output) : new CollectionSample(List.of(), List.of());
        parts = sampled ? new Outcomes(storage.artifacts()).byId(first.found()) : Map.of();
        sheet = new ComparisonSheet(storage);
    }

    /** Writes comparison.json and its image, and beside both labels what their reviews need. */
    public Comparison write(StepProgress progress) {
        List<String> places = new ArrayList<>(List.of(OutputNames.COMPARISON, OutputNames.COMPARISON_SHEET));
        if (sample.parts().isEmpty()) {
            places.add(OutputNames.SAMPLE);
        }
        return OverwriteGuard.publish(
                storage.files(),
                output,
                OutputNames.COMPARISON,
                places,
                OutputNames.COMPARISON,
                draft -> write(draft, progress));
    }

    private Comparison write(OutputFolder draft, StepProgress progress) {
        FileSystem files = storage.files();
        Location file = output.resolve(OutputNames.COMPARISON);
        try (AssembledDataset dataset = AssembledDataset.open(
                        output.resolve(SelfTrainStage.ASSEMBLE.folder()).uri(), storage);
                FileSystem.Draft all = draft.stage(OutputNames.COMPARISON);
                FileSystem.Draft dropped = files.create(first.root().resolve(OutputNames.COMPARED));
                FileSystem.Draft added = files.create(predicted.root().resolve(OutputNames.COMPARED))) {
            ModelJudge judge = new ModelJudge(storage, dataset, training, sample, parts);
            Pass pass = new Pass(judge, dropped.stream(), added.stream(), progress.tally("frames compared"));
            Comparison comparison;
            try (JsonGenerator json = Json.COMPACT.createGenerator(all.stream()).useDefaultPrettyPrinter()) {
                comparison = write(json, file, pass);
            }
            draft.write(OutputNames.COMPARISON_SHEET, sheet.png());
            List.of(dropped, added, all).forEach(FileSystem.Draft::commit);
            return comparison;
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be written: " + e.getMessage(), e);
        }
    }

    /** What is told of each video: the judge, and the files for the reviews of both labels. */
    private record Pass(ModelJudge judge, OutputStream dropped, OutputStream added, StepProgress progress) {}

    private Comparison write(JsonGenerator json, Location file, Pass pass) throws IOException {
        Comparison.Counts total = Comparison.Counts.NONE;
        List<Comparison.Video> listed = new ArrayList<>();
        json.writeStartObject();
        json.writeArrayFieldStart("videos");
        // Without a sample, both stages had the same list of videos, and have an outcome for each.
        Outcomes outcomes = new Outcomes(storage.artifacts());
        Iterator<VideoOutcome> ones = outcomes.from(0, first.found()).iterator();
        Iterator<VideoOutcome> others = outcomes.from(0, predicted.found()).iterator();
        while (others.hasNext()) {
            Optional<VideoResult> whole =
                    sample.parts().isEmpty() && ones.hasNext() ? ones.next().result() : Optional.empty();
            VideoResult after = others.next().result().orElse(null);
            if (after == null) {
                continue;
            }
            List<VideoResult> before = Stream.concat(
                            whole.stream(),
                            pass.judge().partsOf(after.videoId()).stream()
                                    .flatMap(id -> Stream.ofNullable(parts.get(id))))
                    .filter(labelled ->
                            labelled.info().digest().equals(after.info().digest()))
                    .toList();
            Entry entry = compare(before, after, pass);
            json.writePOJO(entry);
            total = total.plus(entry.counts());
            if (listed.size() < MOST_LISTED) {
                listed.add(new Comparison.Video(entry.videoId(), entry.counts(), Optional.of(entry.advice())));
            }
        }
        json.writeEndArray();
        json.writePOJOField("total", total);
        json.writePOJOField("verdict", pass.judge().verdict());
        json.writeEndObject();
        json.writeRaw('\n');
        return new Comparison(
                total, listed, file.uri(), Optional.of(pass.judge().verdict()));
    }

    /** @param before the first labels of the whole video, or of any number of its parts */
    private Entry compare(List<VideoResult> before, VideoResult after, Pass pass) throws IOException {
        try (MaskSpill spill = MaskSpill.beside(storage.artifacts(), pass.progress())) {
            String id = after.videoId();
            List<Track> later = tracks(predicted, after, spill);
            Comparison.Counts counts = Comparison.Counts.NONE;
            for (VideoResult part : before) {
                List<Track> earlier = tracks(first, part, spill);
                // A person may have drawn in frames that the model did not look at.
                IntStream frames =
                        part.info().labelled().frames().filter(after.info().labelled()::contains);
                LabelChanges changes = LabelChanges.of(earlier, later, frames, pass.progress());
                pass.dropped().write(Json.line(ComparedTracks.Line.of(part, "dropped", changes.before())));
                sheet.offer(part.info(), earlier, later);
                counts = counts.plus(changes.counts());
                if (part.videoId().equals(id)) {
                    pass.added().write(Json.line(ComparedTracks.Line.of(after, "added", changes.after())));
                    boolean byAPerson = first.checked().has(part.info())
                            || part.info().source().prompts().isPresent();
                    return new Entry(
                            id,
                            counts,
                            changes.added(),
                            changes.dropped(),
                            pass.judge().ofLabelled(after, later, earlier, byAPerson));
                }
            }
            pass.progress().finished(0);
            return new Entry(id, counts, List.of(), List.of(), pass.judge().ofUnlabelled(after, later));
        }
    }

    private List<Track> tracks(Labels labels, VideoResult video, MaskSpill spill) {
        List<Track> found = VideoTracks.read(storage.artifacts(), video, spill).tracks();
        return labels.checked().has(video.info())
                ? labels.checked().of(video.info()).apply(found)
                : found;
    }
}
