package io.flowcut.activities.models.python;

import io.flowcut.activities.models.python.PythonDetector.Gives;
import io.flowcut.activities.models.python.PythonDetector.Loaded;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.models.store.PythonSource;
import java.util.List;

/** A model in Python that has been loaded and run on an image, with what that has shown. */
public record TestedModel(PythonSource source, String digest, Loaded loaded, Gives gives) {
    /** The minimum score of a model whose card names none. */
    public static final double MIN_SCORE = 0.5;

    static TestedModel of(PythonSource source, String digest, PythonDetector detector) {
        Gives gives = detector.test();
        return new TestedModel(source, digest, detector.loaded().orElseThrow(), gives);
    }

    /** Tests a model in a process that ends afterwards. One that takes words looks for a person. */
    public static TestedModel of(Interpreter python, PythonSource source) {
        String digest = source.digest();
        try (PythonDetector detector = new PythonDetector(python, source, digest, List.of("person"))) {
            return of(source, digest, detector);
        }
    }

    /** Where it is not known what the model gives, SAM is kept ready for boxes. Masks are used all the same if they come. */
    public DetectorCard card(double minScore) {
        List<String> classes = loaded.takesWords() ? List.of() : loaded.classes();
        return DetectorCard.inPython(classes, gives == Gives.MASKS, minScore, loaded.packages())
                .tracking(loaded.tracks());
    }

    /** One line without the model's name. */
    public String describe() {
        String objects = switch (gives) {
            case MASKS -> loaded.tracks() ? "tracks" : "masks";
            case BOXES -> "boxes";
            case UNKNOWN -> "boxes, as far as a test image shows,";
        };
        String classes = loaded.takesWords()
                ? "the text prompts of --classes"
                : card(MIN_SCORE).summary();
        return "runs with " + loaded.packages() + ", and gives " + objects + " of " + classes;
    }
}
