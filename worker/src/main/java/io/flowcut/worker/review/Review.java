package io.flowcut.worker.review;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flowcut.activities.base.storage.Content;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.corrections.TrackEdits;
import io.flowcut.activities.models.objectness.ShippedEncoder;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Estimate;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.ModelsConfig;
import io.flowcut.worker.output.FolderInUse;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.service.IdleTimer;
import io.flowcut.workflows.error.FlowCutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What the page can ask for and do. Thread-safe. */
final class Review implements AutoCloseable {
    /** Examples that tracks are compared with at most. */
    private static final int EXAMPLES = 32;

    /** How long a request waits for another writer. It ends before a proxy gives up on it, and the page then repeats it. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final IdleTimer requests = new IdleTimer();
    private final IdleTimer edits = new IdleTimer();
    private final IdleTimer clicking = new IdleTimer();
    private final AppliedEdits<Long> steps = new AppliedEdits<>();
    private final AppliedEdits<Queued> queued = new AppliedEdits<>();
    private final double minSimilarity;
    private final OpenLabels labels;
    private final ModelRuntime runtime;
    private final Frames frames;
    private final BackgroundTask reader;
    private final Publisher publisher;
    private final Similarity similarity;
    private final ClickTool clicks;
    private final Propagations propagations;
    private final Sampler sampler;
    private final Learner learner;
    private final Measurements measurements;

    record Since(long since) {}

    record Video(String video) {}

    record Frame(String video, int frame) {}

    record Tile(String video, String look, int view) {}

    record Examples(List<Similarity.Example> examples) {}

    record Save(Edit edit, long since) {}

    record Undo(long step, long since) {}

    record Ask(ClickTool.Prompt prompt, boolean quick) {}

    record Paint(String video, int track, ClickTool.Strokes strokes) {}

    record Stop(String id, boolean keep) {}

    /** @param step the number by which it is undone */
    record Queued(String id, long step) {}

    /** @param start false cancels */
    record Learn(boolean start) {}

    record Wanted(Measurements.Table table) {}

    record Nothing() {}

    record Sampled(Optional<Sampler.Shown> sample) {}

    /**
     * @param pending whether the labels lack saved edits
     * @param step the number by which the request's edit is undone; 0 where it made none
     */
    record State(
            String name,
            OpenLabels.Changes changes,
            List<QueuedObject.Status> queue,
            Learner.Status learning,
            boolean pending,
            List<String> problems,
            double minSimilarity,
            long step) {}

    /**
     * @param runs the mask as the player takes it; empty where there is none
     * @param overlaps the track that may show this object already, or 0; a quick answer does not look for one
     * @param replaces whether marking the object in this frame alone replaces a track's mask, and so adds no second object
     */
    record Mask(String id, int[] runs, boolean rough, int overlaps, boolean replaces) {}

    /** @throws FlowCutException of type BadInput when the folder is no output of a labelling, or its artifacts are missing */
    Review(FlowCutConfig config, String out, Storage storage, Learner.Setup learning) {
        labels = new OpenLabels(new Output(config, out, storage), storage);
        minSimilarity = config.pipeline().classes().minSimilarity();
        ModelsConfig models = config.models();
        runtime = new ModelRuntime(models.open(), models.device(), models.threads());
        frames = new Frames(storage);
        publisher = new Publisher(labels, edits);
        similarity = new Similarity(labels, publisher, frames, new ShippedEncoder(runtime), requests);
        SamSessions sessions = new SamSessions(runtime, config.pipeline().outline(), storage.artifacts(), frames);
        clicks = new ClickTool(sessions);
        sampler = new Sampler(labels, publisher);
        propagations = new Propagations(labels, publisher, sessions, clicking, requests);
        learner = new Learner(learning, out, labels, publisher, requests);
        measurements = new Measurements(labels, publisher);
        reader = new BackgroundTask("tracks", "the tracks cannot be read") {
            @Override
            void work() {
                while (labels.readNext()) {
                    checkOpen();
                }
            }
        };
        reader.start();
    }

    State state(Since request) {
        List<String> problems = new ArrayList<>();
        try {
            publisher.refresh();
        } catch (FlowCutException e) {
            if (!learner.isRunning()) {
                problems.add("the folder has changed and cannot be read at the moment: " + e.getMessage());
            }
        }
        return state(request.since(), 0, problems);
    }

    private State state(long since, long step, List<String> problems) {
        List<String> all = new ArrayList<>(problems);
        Stream.of(reader, publisher, similarity, propagations)
                .forEach(task -> task.problem().ifPresent(all::add));
        frames.problem().ifPresent(all::add);
        // An object is saved under this monitor, so the page learns of its track and of its end together.
        synchronized (labels) {
            String name = labels.snapshot().summary().name();
            OpenLabels.Changes changes = labels.after(since);
            List<QueuedObject.Status> queue = propagations.statuses();
            return new State(name, changes, queue, learner.status(), publisher.isPending(), all, minSimilarity, step);
        }
    }

    Content video(Video request) {
        OpenVideo video = labels.video(request.video());
        return out -> {
            try (JsonGenerator json = Json.COMPACT.createGenerator(out)) {
                json.writeStartObject();
                json.writeStringField("revision", video.revision());
                json.writePOJOField("complete", video.checked().complete());
                json.writePOJOField("suspects", Checklist.of(video, labels.storage.artifacts()));
                video.section().writeFacts(json);
                json.writeEndObject();
            }
        };
    }

    /** The image and masks of a frame, with the revision that the masks are of. */
    Content frame(Frame request) {
        OpenVideo video = labels.video(request.video());
        int frame = video.labelled(request.frame());
        return out -> {
            try (JsonGenerator json = Json.COMPACT.createGenerator(out);
                    FrameSource source = frames.shown(
                            video.info(), () -> requests.during(() -> frames.openAt(video.info(), frame)))) {
                json.writeStartObject();
                json.writeStringField("revision", video.revision());
                json.writeFieldName("frame");
                video.section().writeFrame(json, source, frame);
                json.writeEndObject();
            }
        };
    }

    byte[] thumbnail(Tile request) {
        VideoCard video = labels.card(request.video());
        List<TrackMask> views = video.track(request.look()).views();
        TrackMask view = views.get(Math.floorMod(request.view(), views.size()));
        return requests.during(() -> {
            try (FrameSource source = frames.shown(video.info(), () -> frames.open(video.info()))) {
                return Thumbnail.jpeg(source.read(view.frame()), view.mask());
            }
        });
    }

    Similarity.Scores similar(Examples request) {
        return similarity.to(request.examples().stream().limit(EXAMPLES).toList());
    }

    State save(Save request, Optional<String> key) {
        long step = editing(() -> steps.once(key, () -> propagations.editor.apply(request.edit(), clicks)));
        return state(request.since(), step, List.of());
    }

    State undo(Undo request, Optional<String> key) {
        long step = editing(() -> steps.once(key, () -> propagations.undo(request.step())));
        return state(request.since(), step, List.of());
    }

    Mask mask(Ask request) {
        OpenVideo video = labels.video(request.prompt().video());
        return clicking.during(() -> urgently(() -> clicks.mask(video, request.prompt(), request.quick())))
                .map(answer -> shown(video, answer, request.quick()))
                .orElse(new Mask("", new int[0], /* rough= */ false, 0, /* replaces= */ false));
    }

    Mask paint(Paint request) {
        OpenVideo video = labels.video(request.video());
        return shown(video, clicks.keep(video, request.track(), request.strokes()), /* quick= */ true);
    }

    private static Mask shown(OpenVideo video, ClickTool.Answer answer, boolean quick) {
        int[] runs = video.section().runs(answer.mask());
        if (quick) {
            return new Mask(answer.id(), runs, answer.rough(), 0, /* replaces= */ false);
        }
        TrackEdits edits = video.edits();
        Optional<Integer> again = edits.withExactly(Map.of(answer.frame(), answer.mask()))
                .or(() -> edits.markedAgain(answer.frame(), answer.mask()));
        int overlaps =
                again.or(() -> edits.overlapped(answer.frame(), answer.mask())).orElse(0);
        return new Mask(answer.id(), runs, answer.rough(), overlaps, again.isPresent());
    }

    Queued propagate(Marked.Request request, Optional<String> key) {
        return editing(() -> queued.once(key, () -> {
            OpenVideo video = labels.video(request.video());
            ClickTool.Answer answer = clicks.find(request.answer(), video.info());
            QueuedObject object = propagations.add(Marked.of(request, video, answer.frame(), labels.classes()), answer);
            return new Queued(object.id, object.step);
        }));
    }

    Nothing stop(Stop request) {
        return editing(() -> {
            propagations.stop(request.id(), request.keep());
            return new Nothing();
        });
    }

    Nothing learn(Learn request) {
        if (!request.start()) {
            learner.cancel();
        } else if (unfinished() > 0) {
            throw new Conflict("Marked objects wait in the queue. Learn once they are saved, or cancel them.");
        } else {
            learner.begin();
        }
        return new Nothing();
    }

    Sampled sample(Nothing request) {
        return new Sampled(sampler.shown());
    }

    Sampled draw(Nothing request) {
        return new Sampled(Optional.of(editing(sampler::draw)));
    }

    Sampled judge(Sampler.Verdict verdict) {
        return new Sampled(Optional.of(editing(() -> sampler.judge(verdict))));
    }

    Measurements.Drawn arena(Video request) {
        return measurements.drawn(request.video());
    }

    Measurements.Drawn saveArena(Measurements.Change change) {
        return editing(() -> publisher.locked(() -> measurements.save(change)));
    }

    List<Trail> trails(Video request) {
        return Trail.of(labels.video(request.video()));
    }

    Measurements.Summary measure(Video request) {
        return requests.during(() -> measurements.summary(request.video()));
    }

    Download download(Wanted request) {
        return requests.during(() -> measurements.download(request.table()));
    }

    long unfinished() {
        return propagations.unfinished();
    }

    Optional<Estimate> estimate() {
        return sampler.estimate();
    }

    /** Keeps both the embeddings and the writing of the labels waiting. */
    private <T> T urgently(Supplier<T> work) {
        return requests.during(() -> edits.during(work));
    }

    /** @throws FolderInUse when another writer is still at work at the end of the patience; nothing has changed then */
    private <T> T editing(Supplier<T> edit) {
        return FolderInUse.waitingFor(PATIENCE, () -> urgently(edit));
    }

    /** Writes the edits that the labels still lack. */
    @Override
    public void close() {
        try (runtime;
                frames;
                clicks;
                publisher) {
            learner.close();
            reader.close();
            propagations.close();
            similarity.close();
        }
    }
}
