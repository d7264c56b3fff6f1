package io.flowcut.activities.method;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.flowcut.workflows.config.PipelineConfig;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What made some labels. Outputs of every release say it as the text {@code labelledBy}. This class alone writes and reads that text, and finds
 * the {@link ProposerTraits} of the proposers in it.
 */
public final class Provenance {
    private static final String AND = " and ";
    private static final String MASKS_BY = ", outlines by ";
    private static final String ANNOTATED = "annotated dataset";

    /** That of labels which were read from another tool's dataset. */
    public static final Provenance ANNOTATED_DATASET = of(ANNOTATED);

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

    private final String text;

    private Provenance(String text) {
        this.text = text;
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static Provenance of(String labelledBy) {
        return new Provenance(labelledBy);
    }

    /** That of a run: what finds the objects, and the network that makes their masks, where one is named. */
    public static Provenance of(PipelineConfig config) {
        String found = ProposerTraits.requestedBy(config).stream()
                .map(proposer -> proposer.label(config))
                .collect(Collectors.joining(AND));
        return of(
                config.outline().byNetwork()
                        ? found + MASKS_BY + config.outline().name()
                        : found);
    }

    /** The same for a run in which a list may have given single videos their prompts. */
    public Provenance withPrompts() {
        return has(Source.PROMPTS) ? this : of(PipelineConfig.PROMPTS + AND + text);
    }

    /** That of labels of which some were made in this way, and some in another. */
    public Provenance and(Provenance other) {
        String finders = joined(0, other);
        String masks = joined(1, other);
        return of(masks.isEmpty() ? finders : finders + MASKS_BY + masks);
    }

    private String joined(int side, Provenance other) {
        return Stream.concat(names(side), other.names(side)).distinct().collect(Collectors.joining(AND));
    }

    /** The names before {@link #MASKS_BY}, or after it. */
    private Stream<String> names(int side) {
        return Stream.of(text.split(MASKS_BY, 2))
                .skip(side)
                .limit(1)
                .flatMap(names -> Stream.of(names.split(AND, -1)))
                .filter(name -> !name.isEmpty());
    }

    /** The strongest first. A label that none knows is the name of a network for features, and counts as that of the weakest. */
    public List<ProposerTraits> proposers() {
        List<ProposerTraits> all = ProposerTraits.ALL;
        List<ProposerTraits> named = names(0).filter(label -> !label.equals(ANNOTATED))
                .map(label -> all.stream()
                        .filter(one -> one.isCalled(label))
                        .findFirst()
                        .orElse(all.get(all.size() - 1)))
                .toList();
        return all.stream().filter(named::contains).toList();
    }

    public boolean has(Source source) {
        return (source == Source.ANNOTATED_DATASET && names(0).anyMatch(ANNOTATED::equals))
                || (source == Source.SUPERVISED_NETWORK && names(1).findAny().isPresent())
                || proposers().stream().anyMatch(proposer -> proposer.source() == source);
    }

    /** Whether objects that stand still are labelled as well. A trained model has them only if its own dataset had. */
    public boolean findsEveryInstance() {
        return proposers().stream()
                .anyMatch(proposer -> proposer.finds() == ProposerTraits.Finds.KNOWN_OBJECTS
                        && proposer.source() != Source.TRAINED_MODEL);
    }

    /** Whether a network had a part that learned from human annotation. SAM makes the masks of prompts. */
    public boolean hasSupervisedNetwork() {
        return has(Source.SUPERVISED_NETWORK) || has(Source.PROMPTS);
    }

    @JsonValue
    @Override
    public String toString() {
        return text;
    }
}
