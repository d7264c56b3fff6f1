package io.flowcut.activities.assembly;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.classes.ClassDefinitions.Definition;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.classes.DetectorClasses;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The classes that {@code assembly.classes} chooses for a dataset. A chosen class takes the objects of the classes that its name and its phrases name.
 * Objects of other classes are left out. Those without a class may be of any, so they stay.
 */
public final class ClassChoice {
    /** How the setting begins once it holds the definitions themselves. */
    private static final String READ = "[{";

    private final List<Definition> chosen;
    private final Map<String, Optional<String>> names = new HashMap<>();

    /** @param config as {@link #read} gives it */
    ClassChoice(AssemblyConfig config) {
        chosen = config.classes().isEmpty()
                ? List.of()
                : List.of(Json.own(config.classes().getBytes(StandardCharsets.UTF_8), Definition[].class));
    }

    /** Puts the definitions of the classes in place of their list or file, so that workers need no access to it, and the id of a job follows its content. */
    public static AssemblyConfig read(AssemblyConfig config, FileSystem files) {
        return config.classes().isEmpty() || config.classes().startsWith(READ)
                ? config
                : Settings.with(config, Map.of("classes", Json.text(ClassFile.of(files, config.classes()))));
    }

    /** The file that is still to be read, if the setting names one. */
    public static Optional<String> file(AssemblyConfig config) {
        return Optional.of(config.classes()).filter(text -> !text.startsWith(READ) && ClassesConfig.isFile(text));
    }

    boolean isGiven() {
        return !chosen.isEmpty();
    }

    /** The name of a class in the dataset; empty if it is left out. */
    private Optional<String> name(String original) {
        return names.computeIfAbsent(
                original,
                key -> Optional.ofNullable(
                                DetectorClasses.match(chosen, List.of(key)).get(key))
                        .or(() -> Optional.of(key).filter(any -> !isGiven() || key.equals(ClassNames.NONE))));
    }

    List<String> names(List<String> originals) {
        return originals.stream()
                .flatMap(original -> name(original).stream())
                .distinct()
                .toList();
    }

    /** Those of some classes that a class of the dataset takes, in one spelling. */
    List<String> members(String joined, List<String> originals) {
        return originals.stream()
                .filter(original -> name(original).equals(Optional.of(joined)))
                .map(DetectorClasses::plain)
                .toList();
    }

    /**
     * The classes of the dataset in the order of their numbers.
     *
     * @throws FlowCutException of type Config when the labels lack a chosen class
     */
    List<String> numbered(List<String> ofLabels) {
        DetectorClasses.unknown(chosen, ofLabels, "the dataset").ifPresent(cause -> {
            throw FlowCutException.config("assembly.classes: " + cause);
        });
        return Stream.concat(Definition.names(chosen).stream(), names(ofLabels).stream())
                .distinct()
                .toList();
    }

    /** Empty if the segment loses all of its objects. */
    Optional<Segment> apply(Segment segment) {
        List<SegmentObject> objects = segment.objects().stream()
                .flatMap(
                        object -> name(object.className())
                                .map(name -> new SegmentObject(object.score(), object.masks(), name))
                                .stream())
                .toList();
        return Optional.of(new Segment(segment.frames(), objects))
                .filter(any -> !objects.isEmpty() || segment.objects().isEmpty());
    }

    /** A model is judged without regard to classes, so the held-back tracks that stay keep their names. */
    VideoEvidence apply(VideoEvidence evidence) {
        List<VideoEvidence.Window> windows = evidence.heldBack().stream()
                .map(window -> new VideoEvidence.Window(
                        window.frames(),
                        window.tracks().stream()
                                .filter(track -> name(track.className()).isPresent())
                                .toList()))
                .toList();
        return new VideoEvidence(evidence.video(), evidence.counts(), evidence.frames(), windows);
    }
}
