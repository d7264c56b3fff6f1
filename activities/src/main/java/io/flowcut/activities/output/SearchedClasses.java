package io.flowcut.activities.output;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The classes that some videos were searched for. An object of any other class has no label there, so a trainer would learn it as background. Videos that
 * were labelled without classes, by clusters or from a person's prompts alone have no such record.
 *
 * @param videos their ids
 * @param uncertain whether an earlier release has left open which of the classes these videos were searched for
 */
public record SearchedClasses(
        List<String> classes,
        List<String> videos,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean uncertain) {
    /** The remedy for a gap in FlowCut's own labels. */
    public static final String LABEL_AGAIN = "label these videos again with all classes";

    private static final int NAMED = 3;

    public SearchedClasses {
        classes = classes.stream()
                .filter(name -> !name.equals(ClassNames.NONE))
                .distinct()
                .toList();
        videos = List.copyOf(videos);
    }

    /** Whether a method labels only the objects of its classes, if it has any. */
    public static boolean applyTo(String labelledBy, Map<String, Object> settings) {
        Provenance method = Provenance.of(labelledBy);
        return !settings.containsKey("classes.clusters")
                && (method.hasDetector()
                        || method.has(Provenance.Source.TRAINED_MODEL)
                        || !method.has(Provenance.Source.PROMPTS));
    }

    /** This record for only some of its videos. */
    public SearchedClasses among(Predicate<String> wanted) {
        return new SearchedClasses(classes, videos.stream().filter(wanted).toList(), uncertain);
    }

    /** A clause that names its videos and the classes that only the videos of other groups were searched for; empty if there are none. */
    public Optional<String> gap(List<SearchedClasses> all) {
        boolean sure = !uncertain || classes.size() == 1;
        List<String> lacking = all.stream()
                .filter(other -> !other.equals(this) && !other.videos.isEmpty())
                .flatMap(other -> other.classes.stream())
                .distinct()
                .filter(name -> !(sure && classes.contains(name)))
                .toList();
        if (lacking.isEmpty() || videos.isEmpty()) {
            return Optional.empty();
        }
        String names = FolderListing.some(videos, NAMED) + (videos.size() == 1 ? " was" : " were");
        return Optional.of(
                sure
                        ? names + " searched for " + FolderListing.some(classes, NAMED) + " but not for "
                                + FolderListing.some(lacking, NAMED)
                        : names + " labelled by an earlier release and perhaps not searched for all of "
                                + FolderListing.some(lacking, NAMED));
    }

    /** The refusal to train on videos with a {@link #gap}. */
    public static FlowCutException refusal(Object labels, String gap, String remedy) {
        return FlowCutException.badInput(
                labels,
                gap
                        + ", so a model would learn such objects as background; " + remedy + ", or"
                        + " choose or join classes with flowcut dataset assemble --classes, which takes names or a YAML"
                        + " file with lines such as \"NAME: [CLASS, OTHER CLASS]\"");
    }
}
