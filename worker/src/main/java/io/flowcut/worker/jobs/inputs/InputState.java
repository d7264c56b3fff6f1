package io.flowcut.worker.jobs.inputs;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.workflows.Memos;
import io.flowcut.workflows.api.SelfTrainRequest;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.select.OpenedSelection;
import io.flowcut.workflows.training.TrainingRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a job's id does not say: digests of the state of its input files and models, and of the name that a model is registered under. The
 * id names places, and other content may lie there by the time the job is submitted again. Files are looked at, not read.
 */
public final class InputState {
    /** Places that are looked at together; each may be a call to an object store. */
    private static final int AT_A_TIME = 32;

    private final Storage storage;
    private final Sha256 digest = new Sha256();
    private final List<CompletableFuture<String>> pending = new ArrayList<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(AT_A_TIME);

    private InputState(Storage storage) {
        this.storage = storage;
    }

    /** The digests for the request of a selection, a labelling, an assembly or a training, by the names of their memos. */
    public static Map<String, String> of(Object opened, Storage storage) {
        Object request = opened instanceof OpenedLabels labels ? labels.request() : opened;
        InputState state = new InputState(storage);
        try {
            return Map.of(
                    Memos.INPUTS,
                    state.ofInputs(request),
                    Memos.MODELS,
                    state.ofModels(request),
                    Memos.SOURCES,
                    state.ofSources(request));
        } finally {
            state.threads.shutdownNow();
        }
    }

    /** A digest of all files below a folder. */
    public static String ofFolder(Location folder, Storage storage) {
        InputState state = new InputState(storage);
        state.threads.shutdown();
        state.addAllBelow(folder);
        return state.digest.hex();
    }

    /** The workers find the videos of a self-training, so only the places that it names are looked at. */
    private String ofSources(Object request) {
        if (request instanceof SelfTrainRequest asked) {
            Stream.concat(
                            asked.inputs().stream(),
                            Stream.ofNullable(asked.settings().get("prompts.path"))
                                    .map(Object::toString))
                    .map(Location::of)
                    .filter(place -> !place.equals(Location.of(asked.output())))
                    .forEach(this::add);
        }
        collect();
        return digest.hex();
    }

    private String ofModels(Object request) {
        List<String> models = List.of();
        if (request instanceof DatasetRequest labelling) {
            PipelineConfig config = labelling.config();
            models = List.of(
                    config.prediction().model(),
                    config.detector().model(),
                    config.outline().model(),
                    config.classes().model(),
                    config.features().model(),
                    config.flow().model());
        } else if (request instanceof TrainingRequest training) {
            models = List.of(training.config().network().weights());
        }
        // A name without a slash is one in the model cache of the workers, which cannot be seen from here.
        models.stream().filter(name -> name.contains("/")).map(Location::of).forEach(this::add);
        collect();
        return digest.hex();
    }

    private String ofInputs(Object request) {
        if (request instanceof DatasetRequest labelling) {
            Preparation.forEachVideo(storage, labelling, video -> add(Location.of(video.uri())));
        } else if (request instanceof OpenedSelection selection) {
            Preparation.forEachVideo(storage, selection.manifest(), video -> add(Location.of(video.uri())));
        } else if (request instanceof AssemblyRequest assembly) {
            assembly.labels().forEach(this::addLabels);
        } else if (request instanceof TrainingRequest training) {
            digest.text(training.registerAs().orElse(""));
            add(Location.of(training.dataset()).resolve("dataset.json"));
        } else if (request instanceof SelfTrainRequest selfTraining) {
            digest.text(selfTraining.registerAs().orElse(""));
        }
        collect();
        return digest.hex();
    }

    /** Adds the state of an output of a labelling, or of an annotated dataset. */
    private void addLabels(String uri) {
        Location place = Location.of(uri);
        if (place.name().matches("(?is).*\\.json")) {
            add(place);
        } else if (!StoredSummary.mayBeIn(uri)) {
            addAllBelow(place.parent());
        } else if (state(place.resolve(OutputNames.SEGMENTS)).isEmpty()) {
            Location manifest = place.resolve(OutputNames.PACKED);
            if (state(manifest).isEmpty()) {
                addAllBelow(place);
            } else {
                add(manifest);
            }
        } else {
            add(place.resolve(OutputNames.ANNOTATIONS));
            add(place.resolve(OutputNames.SEGMENTS));
        }
    }

    private void addAllBelow(Location folder) {
        SortedMap<String, String> files = new TreeMap<>();
        storage.files().walk(folder, file -> files.put("/" + file.location().in(folder), state(file)));
        files.keySet().removeIf(name -> name.contains("/."));
        files.forEach((name, state) -> digest.text(name).text(state));
    }

    private void add(Location place) {
        pending.add(CompletableFuture.supplyAsync(() -> state(place), threads));
        if (pending.size() == AT_A_TIME) {
            collect();
        }
    }

    private void collect() {
        pending.forEach(state -> digest.text(state.join()));
        pending.clear();
    }

    /** The state of a file, or of the files that lie directly in a folder. */
    private String state(Location place) {
        List<FileSystem.Entry> files = new ArrayList<>();
        try {
            storage.files().stat(place).ifPresent(files::add);
            if (files.stream().anyMatch(FileSystem.Entry::folder)) {
                storage.files().list(place, files::add);
            }
        } catch (FlowCutException e) {
            // The workers report it, and one such video does not stop the others.
            return "unreadable";
        }
        return files.stream()
                .filter(file -> !file.folder() && !file.location().name().startsWith("."))
                .map(InputState::state)
                .sorted()
                .collect(Collectors.joining("\n"));
    }

    /** The stamp of a file on a disk differs from machine to machine; that of an object follows its content. */
    private static String state(FileSystem.Entry file) {
        Object version = file.location().path().isPresent() ? file.modified() : file.stamp();
        return file.location().name() + " " + file.size() + " " + version;
    }
}
