package io.flowcut.activities.base.storage;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.lang3.StringUtils;

/**
 * Knows what this program wrote itself, so that outputs may lie among inputs. The outputs of a run are known by their names
 * in a folder where a run was at work. What was exported is listed in {@code .flowcut/exports} beside it, a name a line.
 */
public final class OwnOutputs {

    private static final Set<String> OF_RUNS = Set.of(
            OutputNames.MASKS,
            "samples",
            OutputNames.PREVIEW,
            OutputNames.ANNOTATIONS,
            OutputNames.SEGMENTS,
            OutputNames.PACKED,
            OutputNames.MASK_TABLE,
            OutputNames.FRAME_TABLE,
            OutputNames.SEGMENT_TABLE,
            OutputNames.REPORT,
            OutputNames.REPORT + ".tmp",
            OutputNames.SUMMARY);
    private static final Pattern IMAGE_OR_VIDEO = Pattern.compile("\\.(png|jpg|mp4)$");
    /** An artifact store that lies in an input folder. */
    private static final Pattern ARTIFACT = Pattern.compile("[0-9a-f]{64}");

    private OwnOutputs() {}

    /** Those of the names in a folder that this program wrote. */
    public static Set<String> among(FileSystem files, Location folder, Collection<String> names) {
        boolean marked = names.contains(OutputNames.OWN);
        Set<String> own = new HashSet<>(marked ? exports(files, folder) : Set.of());
        if (marked) {
            own.add(OutputNames.SET_ASIDE);
        }
        boolean run = names.contains(OutputNames.SUMMARY)
                || (marked && names.stream().anyMatch(OF_RUNS::contains) && !hasOnlyExports(files, folder));
        for (String name : names) {
            if ((run && OF_RUNS.contains(name)) || ARTIFACT.matcher(name).matches()) {
                own.add(name);
            }
        }
        return own;
    }

    /** Whether a name in a folder says that this program was at work there. */
    public static boolean isMark(String name) {
        return name.equals(OutputNames.OWN) || name.equals(OutputNames.SUMMARY);
    }

    /** An export into a folder does not make the user's {@code masks} or {@code samples} beside it the outputs of a run. */
    private static boolean hasOnlyExports(FileSystem files, Location folder) {
        Set<String> paths = new HashSet<>();
        files.list(
                folder.resolve(OutputNames.OWN),
                entry -> paths.add(entry.location().in(folder)));
        return !paths.isEmpty()
                && Set.of(OutputNames.EXPORTS, OutputNames.WRITTEN, OutputNames.DRAFTS, OutputNames.EXPORTED_VIDEOS)
                        .containsAll(paths);
    }

    private static Set<String> exports(FileSystem files, Location folder) {
        return files.read(folder.resolve(OutputNames.EXPORTS)).stream()
                .flatMap(list -> new String(list, StandardCharsets.UTF_8).lines())
                .collect(Collectors.toSet());
    }

    /**
     * Remembers what is exported to a folder, as far as it could be taken for an input: folders, images and videos.
     *
     * @param paths of files in the folder, with {@code /} between their parts
     */
    public static synchronized void exported(FileSystem files, Location folder, Collection<String> paths) {
        List<String> added = paths.stream()
                .filter(path ->
                        path.contains("/") || IMAGE_OR_VIDEO.matcher(path).find())
                .map(path -> StringUtils.substringBefore(path, '/'))
                .toList();
        Set<String> names = new TreeSet<>(added.isEmpty() ? Set.of() : exports(files, folder));
        if (names.addAll(added)) {
            byte[] lines = (String.join("\n", names) + "\n").getBytes(StandardCharsets.UTF_8);
            files.write(folder.resolve(OutputNames.EXPORTS), out -> out.write(lines));
        }
    }
}
