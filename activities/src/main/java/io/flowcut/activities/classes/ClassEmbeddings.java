package io.flowcut.activities.classes;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.classes.ClassDefinitions.Definition;
import io.flowcut.activities.classes.ClassDefinitions.Example;
import io.flowcut.activities.classes.Classifier.Prototype;
import io.flowcut.activities.models.encoder.Encoder;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.models.encoder.TextEncoder;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** The embeddings of the phrases or examples that tracks are compared with. They are stored once for all videos of a job. */
public final class ClassEmbeddings {

    /** To be raised when the same phrases or examples give other embeddings. */
    private static final int VERSION = 1;

    private final ArtifactStore store;
    private final ClassesConfig config;
    private final Encoder encoder;
    private final List<Group> groups = new ArrayList<>();

    /** What a group is stored as. */
    private record Embedded(List<Embedding> embeddings, double logitScale) {}

    /**
     * What is embedded and stored together. The background is a group of its own, which other classes reuse.
     *
     * @param names what each of its embeddings stands for
     * @param wanted whether a name is that of a class
     */
    private record Group(
            StepKey key, List<String> names, Predicate<String> wanted, Function<StepProgress, Embedded> compute) {}

    public ClassEmbeddings(ArtifactStore store, ClassesConfig config, Encoder encoder) {
        this.store = store;
        this.config = config;
        this.encoder = encoder;
        ClassDefinitions definitions = ClassDefinitions.read(store, definitions());
        if (encoder instanceof TextEncoder text) {
            addPhrases(text, definitions.classes(), true);
            List<String> background = new ArrayList<>(ClassNames.split(config.background()));
            background.removeIf(String::isEmpty);
            addPhrases(text, Definition.all(background), /* wanted= */ false);
        } else if (!definitions.examples().isEmpty()) {
            addExamples(definitions.examples(), Set.copyOf(definitions.names()));
        }
    }

    ArtifactRef definitions() {
        return config.definitions()
                .orElseThrow(() -> FlowCutException.config("classes: they were not read when the job was submitted"));
    }

    private void addPhrases(TextEncoder text, List<Definition> classes, boolean wanted) {
        List<String> phrases = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (Definition one : classes) {
            phrases.addAll(one.phrases());
            names.addAll(Collections.nCopies(one.phrases().size(), one.name()));
        }
        Function<StepProgress, Embedded> compute =
                progress -> new Embedded(text.embedPhrases(phrases), text.logitScale());
        groups.add(new Group(key("phrases", phrases), names, name -> wanted, compute));
    }

    private void addExamples(List<Example> examples, Set<String> classes) {
        List<String> crops = examples.stream().map(one -> one.crop().sha256()).toList();
        List<String> names = examples.stream().map(Example::name).toList();
        groups.add(new Group(key("examples", crops), names, classes::contains, progress -> {
            List<Embedding> embeddings = new ArrayList<>();
            for (Example example : examples) {
                ObjectCrop crop = CropFiles.decode(example.crop().uri(), store.read(example.crop()));
                embeddings.add(encoder.embed(List.of(crop)));
                progress.finished(0);
            }
            return new Embedded(embeddings, 0);
        }));
    }

    private StepKey key(String kind, List<String> inputs) {
        Sha256 digest = new Sha256();
        inputs.forEach(digest::text);
        return StepKey.of(kind, VERSION).input(encoder.identity()).input(digest.hex());
    }

    public boolean areStored() {
        return groups.stream().allMatch(group -> store.has(group.key().hex()));
    }

    /** Computes and stores those that are missing. */
    public void compute(StepProgress progress) {
        for (Group group : groups) {
            if (!store.has(group.key().hex())) {
                StoredJson.keep(store, group.key().hex(), group.compute().apply(progress));
                progress.finished(0);
            }
        }
    }

    List<ArtifactRef> stored() {
        return groups.stream()
                .map(group -> StoredJson.require(store, group.key()))
                .toList();
    }

    /** What names tracks by them; with neither phrases nor examples, it names none. */
    Classifier classifier() {
        List<Prototype> prototypes = new ArrayList<>();
        double scale = 0;
        for (Group group : groups) {
            Embedded embedded = StoredJson.read(store, StoredJson.require(store, group.key()), Embedded.class);
            scale = embedded.logitScale();
            for (int i = 0; i < group.names().size(); i++) {
                String name = group.names().get(i);
                Prototype next = new Prototype(
                        name, group.wanted().test(name), embedded.embeddings().get(i));
                if (next.wanted() || prototypes.stream().noneMatch(known -> known.wanted() && isSame(known, next))) {
                    prototypes.add(next);
                }
            }
        }
        return new Classifier(prototypes, scale, config.byText() ? -1 : config.minSimilarity());
    }

    /** A background phrase that a class has as well does not compete with it. Their embeddings may differ by rounding. */
    private static boolean isSame(Prototype one, Prototype other) {
        return one.embedding().similarity(other.embedding()) > 0.9999;
    }
}
