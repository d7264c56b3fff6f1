package io.flowcut.activities.method;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.PipelineConfig;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What made some labels: the methods that found the objects, and the networks that made their masks. Outputs and datasets of every release store it as the
 * text {@code labelledBy}, which this class alone writes and reads.
 */
public final class Provenance {
    private static final String AND = " and ";
    private static final String MASKS_BY = ", outlines by ";
    private static final String ANNOTATED = "annotated dataset";
    private static final String DAVIS_TERMS =
            "Made with networks that were trained on DAVIS, whose terms of use are non-commercial (CC BY-NC 4.0).";

    /** That of labels which were read from another tool's dataset. */
    public static final Provenance ANNOTATED_DATASET = of(ANNOTATED);

    /** That of the exact labels of generated clips. */
    public static final Provenance GROUND_TRUTH = of("truth");

    /** What labels may come from. */
    public enum Source {
        /** A method that needs no annotation. */
        VIDEO_ALONE,
        ANNOTATED_DATASET,
        PROMPTS,
        /** A network that learned from human annotation, such as a detector or SAM. */
        SUPERVISED_NETWORK,
        TRAINED_MODEL
    }

    private final List<String> finders;
    private final List<String> maskNetworks;

    private Provenance(List<String> finders, List<String> maskNetworks) {
        this.finders = finders;
        this.maskNetworks = maskNetworks;
    }

    /** Reads the stored text. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static Provenance of(String labelledBy) {
        String[] sides = labelledBy.split(MASKS_BY, 2);
        return new Provenance(names(sides[0]), names(sides.length > 1 ? sides[1] : ""));
    }

    private static List<String> names(String joined) {
        return Stream.of(joined.split(AND, -1)).filter(name -> !name.isEmpty()).toList();
    }

    /** The provenance of a job's labels: what finds the objects, and the network that makes their masks, where one is named. */
    public static Provenance of(PipelineConfig config) {
        return new Provenance(
                ProposerTraits.requestedBy(config).stream()
                        .map(proposer -> proposer.label(config))
                        .toList(),
                config.outline().byNetwork() ? List.of(config.outline().name()) : List.of());
    }

    /** This provenance for a job in which a list has given single videos their prompts. */
    public Provenance withPrompts() {
        return has(Source.PROMPTS) ? this : new Provenance(List.of(PipelineConfig.PROMPTS), List.of()).and(this);
    }

    /** The provenance of labels of which some were made in this way, and some in another. */
    public Provenance and(Provenance other) {
        return new Provenance(union(finders, other.finders), union(maskNetworks, other.maskNetworks));
    }

    private static List<String> union(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    /** The strongest first. A label that none knows is the name of a network for features, and counts as that of the weakest. */
    public List<ProposerTraits> proposers() {
        List<ProposerTraits> all = ProposerTraits.ALL;
        List<ProposerTraits> named = finders.stream()
                .filter(label -> !label.equals(ANNOTATED))
                .map(label -> all.stream()
                        .filter(one -> one.isCalled(label))
                        .findFirst()
                        .orElse(all.getLast()))
                .toList();
        return all.stream().filter(named::contains).toList();
    }

    /** What restricts the use of the labels, and of all that is made from them. Only the networks from DAVIS do. */
    public Optional<String> terms() {
        return finders.contains(FeaturesConfig.DAVIS) ? Optional.of(DAVIS_TERMS) : Optional.empty();
    }

    /** Whether the objects are found in the same way. Other settings, weights or mask networks only tune a method. */
    public boolean isSameMethod(Provenance other) {
        return method().equals(other.method());
    }

    private Optional<List<Object>> method() {
        return proposers().stream().findFirst().map(strongest -> List.of(strongest.source(), strongest.finds()));
    }

    public boolean isGroundTruth() {
        return finders.equals(GROUND_TRUTH.finders);
    }

    public boolean has(Source source) {
        return (source == Source.ANNOTATED_DATASET && finders.contains(ANNOTATED))
                || (source == Source.SUPERVISED_NETWORK && !maskNetworks.isEmpty())
                || proposers().stream().anyMatch(proposer -> proposer.source() == source);
    }

    /** Whether objects that stand still are labelled as well. A trained model has them only if its own dataset had. */
    public boolean findsEveryInstance() {
        return proposers().stream()
                .anyMatch(proposer -> proposer.finds() == ProposerTraits.Finds.KNOWN_OBJECTS
                        && proposer.source() != Source.TRAINED_MODEL);
    }

    public boolean hasDetector() {
        return proposers().stream().anyMatch(proposer -> proposer.source() == Source.SUPERVISED_NETWORK);
    }

    /** Whether the score of each mask is the confidence of a detector or a trained model. */
    public boolean hasConfidences() {
        return hasDetector() || has(Source.TRAINED_MODEL);
    }

    /** Whether a frame without labels shows no object: a detector has searched it, or the labels are a person's alone. */
    public boolean knowsBackground() {
        return hasDetector() || proposers().stream().allMatch(proposer -> proposer.source() == Source.PROMPTS);
    }

    /** Whether a network had a part that learned from human annotation. SAM makes the masks of prompts. */
    public boolean hasSupervisedNetwork() {
        return has(Source.SUPERVISED_NETWORK) || has(Source.PROMPTS);
    }

    @JsonValue
    @Override
    public String toString() {
        String found = String.join(AND, finders);
        return maskNetworks.isEmpty() ? found : found + MASKS_BY + String.join(AND, maskNetworks);
    }
}
