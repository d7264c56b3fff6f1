package io.flowcut.activities.method;

import io.flowcut.workflows.config.PipelineConfig;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * What a way to find objects says of itself. Asking loads no model. Each proposer has one line in this interface's file in {@code META-INF/services},
 * which gives their order of strength.
 */
public interface ProposerTraits {
    /** The strongest first. */
    List<ProposerTraits> ALL = ServiceLoader.load(ProposerTraits.class, ProposerTraits.class.getClassLoader()).stream()
            .map(ServiceLoader.Provider::get)
            .toList();

    /** What it takes for an object. */
    enum Finds {
        /** So a video without its tracks is one in which nothing moves, and any change without a mask is suspect. */
        ALL_THAT_MOVES,
        /** What differs most from the rest of the frame, mostly by its motion. */
        WHAT_STANDS_OUT,
        /** Objects that it knows or was shown. It rightly finds a parked car, and rightly finds nothing in an empty street. */
        KNOWN_OBJECTS
    }

    /** Those that the settings ask for, the strongest first. */
    static List<ProposerTraits> requestedBy(PipelineConfig config) {
        return ALL.stream().filter(one -> one.isRequested(config)).toList();
    }

    /** Its name in plans. */
    String name();

    /** Whether the settings ask for it. One that only helps another is not asked for, and outputs do not name it. */
    boolean isRequested(PipelineConfig config);

    /** What {@code labelledBy} calls it in every output. {@link #isCalled} must know the text again in all later releases. */
    default String label(PipelineConfig config) {
        return name();
    }

    /** Whether a part of an output's {@code labelledBy} is its label. */
    default boolean isCalled(String label) {
        return label.equals(name());
    }

    /** What it has learned from, besides the video. */
    Provenance.Source source();

    Finds finds();

    /** What its labels show and lack, as a dataset's card says it after "The labels are the output of an algorithm:". */
    String limit();

    /** Why most frames of a run may have no mask; empty where it has no say in that. */
    Optional<String> whyFewMasks(PipelineConfig config);

    /** Empty where its objects are a person's choice, and so beyond doubt. */
    Optional<Remedies> remedies();
}
