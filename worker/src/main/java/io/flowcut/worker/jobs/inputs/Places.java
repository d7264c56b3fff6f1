package io.flowcut.worker.jobs.inputs;

import io.flowcut.activities.assembly.ClassChoice;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Names the files and folders of a request so that every worker finds the same ones. */
public final class Places {
    private Places() {}

    /** The settings of a request, which names places as every worker finds them. */
    public static Map<String, Object> forAllWorkers(Map<String, Object> settings, FlowCutConfig config) {
        for (String key : List.of("footage.region", "footage.ignore")) {
            settings.computeIfPresent(
                    key,
                    (any, shapes) -> FootageConfig.shapes(shapes.toString()).stream()
                            .map(shape -> FootageConfig.isRectangle(shape) ? shape : absolute(shape))
                            .collect(Collectors.joining(";")));
        }
        for (String key : List.of("classes.examples", "prompts.path", "assembly.copy")) {
            settings.computeIfPresent(key, (any, path) -> absolute(path.toString()));
        }
        config.pipeline().classes().file().ifPresent(file -> settings.put("classes.names", absolute(file)));
        ClassChoice.file(config.assembly()).ifPresent(file -> settings.put("assembly.classes", absolute(file)));
        return settings;
    }

    /** A path as an absolute one; a URI stays as it is. */
    public static String absolute(String place) {
        return Location.of(place).path().isPresent() ? Output.root(place).toString() : place;
    }

    /** The URI of a place that a command names. A path is looked at here, so that a typing error is refused before the job starts. */
    public static String checkedUri(String given, Predicate<Path> usable, String otherwise) {
        if (Location.of(given).path().isEmpty() || given.startsWith("file:")) {
            return given;
        }
        Path place = Path.of(given).toAbsolutePath().normalize();
        if (!usable.test(place)) {
            throw FlowCutException.badInput(given, otherwise);
        }
        return place.toUri().toString();
    }

    /** What a path or URI of a request names. A relative path would be another one for each worker. */
    public static Location requireShared(String given) {
        Location place = Location.of(given);
        if (place.path().filter(path -> !path.isAbsolute()).isPresent()) {
            throw FlowCutException.badInput(given, "a relative path; workers need an absolute one, or s3://bucket/key");
        }
        return place;
    }
}
