package io.flowcut.activities.models.store;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/**
 * What is known of a detector without loading it: the key "detector" of its {@link ModelCard}.
 *
 * @param classes names in the order of the network's class indices; {@link #UNUSED} where an index stands for no class
 * @param masks whether it gives masks, or boxes only
 * @param minScore the score from which a detection is probably right and may begin a track
 * @param side pixels that a side of an image is resized to where the network takes any size: the long side for YOLO, else the short one
 * @param packages for a detector in Python, the versions of Python and of its packages when it was tested. Such a one has no classes if it takes words
 * @param tracks whether it is a model in Python that tracks by itself
 */
public record DetectorCard(
        @JsonProperty(required = true) List<String> classes,
        boolean masks,
        @JsonProperty(required = true) double minScore,
        @JsonProperty(required = true) int side,
        Optional<String> packages,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean tracks) {
    /** What transformers calls the gaps in COCO's category ids. */
    public static final String UNUSED = "N/A";

    private static final int NAMED_IN_SUMMARY = 5;
    private static final int SMALLEST_SIDE = 32;
    private static final int LARGEST_SIDE = 4096;

    public DetectorCard {
        classes = List.copyOf(classes);
        boolean named =
                !classes.stream().allMatch(UNUSED::equals) && classes.stream().noneMatch(String::isBlank);
        checkArgument(
                named || (classes.isEmpty() && packages.isPresent()),
                "detector.classes: there must be a class, and each needs a name");
        checkArgument(minScore >= 0 && minScore <= 1, "detector.minScore must be from 0 to 1: %s", minScore);
        boolean fits = side >= SMALLEST_SIDE && side <= LARGEST_SIDE;
        checkArgument(fits, "detector.side must be from %s to %s: %s", SMALLEST_SIDE, LARGEST_SIDE, side);
    }

    public DetectorCard(List<String> classes, boolean masks, double minScore, int side) {
        this(classes, masks, minScore, side, Optional.empty(), /* tracks= */ false);
    }

    /** Such a detector resizes the images itself, so the side is not used. */
    public static DetectorCard inPython(List<String> classes, boolean masks, double minScore, String packages) {
        return new DetectorCard(classes, masks, minScore, SMALLEST_SIDE, Optional.of(packages), /* tracks= */ false);
    }

    public DetectorCard tracking(boolean tracking) {
        return new DetectorCard(classes, masks || tracking, minScore, side, packages, tracking);
    }

    /** Whether it finds what a job's words describe, and has no classes of its own. */
    public boolean takesWords() {
        return classes.isEmpty();
    }

    /** The number of its classes, and the first of them. */
    public String summary() {
        List<String> names = names();
        String first = String.join(", ", names.subList(0, Math.min(NAMED_IN_SUMMARY, names.size())));
        return names.size()
                + (names.size() == 1 ? " class: " : " classes: ")
                + first
                + (names.size() > NAMED_IN_SUMMARY ? ", ..." : "");
    }

    /** The classes that its detections can have, each once. */
    public List<String> names() {
        return classes.stream().filter(name -> !name.equals(UNUSED)).distinct().toList();
    }

    /** All of it that changes detections. The minimum score does not: it is applied to them later. */
    public String identity() {
        return classes + " " + masks + " " + side;
    }
}
