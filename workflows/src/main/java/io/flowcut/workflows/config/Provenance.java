package io.flowcut.workflows.config;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What made some labels. Outputs of every release say it as the text {@code labelledBy}, which is {@link PipelineConfig#labelledBy()}. This
 * class alone reads that text; all other code asks for a {@link Source}.
 */
public final class Provenance {
    static final String AND = " and ";
    static final String MASKS_BY = ", outlines by ";
    private static final String ANNOTATED = "annotated dataset";

    /** That of labels which were read from another tool's dataset. */
    public static final Provenance ANNOTATED_DATASET = of(ANNOTATED);

    /** What labels may come from, besides the methods that need no annotation. */
    public enum Source {
        ANNOTATED_DATASET,
        PROMPTS,
        DETECTOR,
        TRAINED_MODEL,
        /** A network that made the masks of what was found, such as SAM. */
        MASK_NETWORK
    }

    private final String text;
    private final Set<Source> sources = EnumSet.noneOf(Source.class);

    private Provenance(String text) {
        this.text = text;
        String[] parts = text.split(MASKS_BY, 2);
        if (parts.length > 1) {
            sources.add(Source.MASK_NETWORK);
        }
        for (String finder : parts[0].split(AND, -1)) {
            if (finder.equals(ANNOTATED)) {
                sources.add(Source.ANNOTATED_DATASET);
            } else if (finder.equals(PipelineConfig.PROMPTS)) {
                sources.add(Source.PROMPTS);
            } else if (finder.equals(PipelineConfig.MODEL)) {
                sources.add(Source.TRAINED_MODEL);
            } else if (finder.startsWith(PipelineConfig.DETECTOR)) {
                sources.add(Source.DETECTOR);
            }
        }
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static Provenance of(String labelledBy) {
        return new Provenance(labelledBy);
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

    /** The names that both have before {@link #MASKS_BY}, or after it. */
    private String joined(int side, Provenance other) {
        return Stream.of(text, other.text)
                .flatMap(one -> Stream.of(one.split(MASKS_BY, 2)).skip(side).limit(1))
                .flatMap(names -> Stream.of(names.split(AND, -1)))
                .filter(name -> !name.isEmpty())
                .distinct()
                .collect(Collectors.joining(AND));
    }

    public boolean has(Source source) {
        return sources.contains(source);
    }

    /** Whether objects that stand still are labelled as well. */
    public boolean findsEveryInstance() {
        return has(Source.PROMPTS) || has(Source.DETECTOR);
    }

    /** Whether a detector or SAM had a part, which learn from human annotation. SAM makes the masks of prompts. */
    public boolean hasSupervisedNetwork() {
        return findsEveryInstance() || has(Source.MASK_NETWORK);
    }

    @JsonValue
    @Override
    public String toString() {
        return text;
    }
}
