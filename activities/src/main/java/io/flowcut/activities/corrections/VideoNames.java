package io.flowcut.activities.corrections;

import io.flowcut.activities.base.storage.SpelledPath;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Finds videos by what people call them: their id or the name of their file, with its ending or without. */
public final class VideoNames {
    private final Map<String, String> files = new TreeMap<>();

    /** @param files name of the file or folder of each video, by its id */
    public VideoNames(Map<String, String> files) {
        files.forEach((id, file) -> this.files.put(id, SpelledPath.composed(file)));
    }

    /**
     * The ids of the videos that have one of some names: a single one where any name tells it, else all that share the surest.
     *
     * @param names the surest first
     */
    public List<String> find(List<String> names) {
        List<String> shared = List.of();
        for (String one : names) {
            String name = SpelledPath.composed(one);
            // The file cam.mp4 of several folders is not the one among them that has the id cam.
            List<String> found = Stream.<BiPredicate<String, String>>of(
                            (id, file) -> file.equals(name),
                            (id, file) -> id.equals(name),
                            (id, file) -> stem(file).equals(name) || stem(file).equals(stem(name)),
                            (id, file) -> id.equals(stem(name)))
                    .map(this::all)
                    .filter(ids -> !ids.isEmpty())
                    .findFirst()
                    .orElse(List.of());
            if (found.size() == 1) {
                return found;
            }
            shared = shared.isEmpty() ? found : shared;
        }
        return shared;
    }

    private List<String> all(BiPredicate<String, String> test) {
        return files.entrySet().stream()
                .filter(video -> test.test(video.getKey(), video.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static String stem(String name) {
        return name.replaceFirst("\\.[^.]*$", "");
    }
}
