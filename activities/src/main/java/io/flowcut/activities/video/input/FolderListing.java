package io.flowcut.activities.video.input;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OwnOutputs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What lies in a folder, each list in natural order. Names that start with a dot are left out, and so are what this program
 * wrote and the masks that Cellpose puts beside its images.
 *
 * @param pictures names of what looks like frames by its ending
 * @param videos names of what looks like video files by its ending
 * @param folders names of the folders, whatever their ending
 * @param others names of all other files, whose content has to say what they are
 * @param outputs whether this program wrote something here
 */
public record FolderListing(
        List<String> pictures, List<String> videos, List<String> folders, List<String> others, boolean outputs) {
    /** Files with one unusual ending that are looked into; where none of so many is an image or video, no other is. */
    private static final int LOOKED_INTO = 100;
    /** Small copies of images and videos that cameras keep beside them. */
    private static final Set<String> PREVIEWS = Set.of("thm", "lrv", "lrf");

    public static FolderListing of(FileSystem files, Location folder) {
        List<FileSystem.Entry> entries = new ArrayList<>();
        files.list(folder, entries::add);
        return of(files, folder, entries);
    }

    public static FolderListing of(FileSystem files, Location folder, Collection<FileSystem.Entry> entries) {
        Set<String> own = OwnOutputs.among(
                files, folder, entries.stream().map(FolderListing::name).toList());
        return new FolderListing(
                names(entries, own, entry -> !entry.folder() && InputKind.of(name(entry)) == InputKind.PICTURE),
                names(entries, own, entry -> !entry.folder() && InputKind.of(name(entry)) == InputKind.VIDEO),
                names(entries, own, FileSystem.Entry::folder),
                names(entries, own, entry -> !entry.folder() && isOther(InputKind.of(name(entry)))),
                !own.isEmpty() || entries.stream().anyMatch(entry -> OwnOutputs.isMark(name(entry))));
    }

    private static boolean isOther(InputKind kind) {
        return kind != InputKind.PICTURE && kind != InputKind.VIDEO;
    }

    private static String name(FileSystem.Entry entry) {
        return entry.location().name();
    }

    private static List<String> names(
            Collection<FileSystem.Entry> entries, Set<String> own, Predicate<FileSystem.Entry> wanted) {
        return entries.stream()
                .filter(wanted)
                .map(FolderListing::name)
                .filter(name -> !name.startsWith(".") && !own.contains(name) && !name.contains("_cp_masks."))
                .sorted(new NaturalOrder())
                .toList();
    }

    /** The first names of many, for a message. */
    public static String some(List<String> names, int most) {
        String first = String.join(", ", names.subList(0, Math.min(most, names.size())));
        return names.size() > most ? first + " and " + (names.size() - most) + " more" : first;
    }

    /** The frames of a folder that is one video: its JPEG and PNG files, or else all other images. */
    public List<String> frames(FileSystem files, Location folder) {
        return pictures.isEmpty() ? byContent(files, folder).pictures() : pictures;
    }

    /** Files that their content says to be images or videos, and those that are neither. */
    record ByContent(List<String> pictures, List<String> videos, List<String> rest) {}

    /** Looks into the files whose endings do not say what they are. */
    ByContent byContent(FileSystem files, Location folder) {
        ByContent found = new ByContent(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        Map<String, Integer> strange = new HashMap<>();
        for (String name : others) {
            String ending = InputKind.ending(name);
            boolean looked = InputKind.of(name) == InputKind.OTHER
                    && !PREVIEWS.contains(ending)
                    && strange.getOrDefault(ending, 0) < LOOKED_INTO;
            switch (looked ? FileContent.kind(files, folder.resolve(name)) : InputKind.OTHER) {
                case PICTURE -> found.pictures.add(name);
                case VIDEO -> found.videos.add(name);
                default -> {
                    found.rest.add(name);
                    strange.merge(ending, 1, Integer::sum);
                }
            }
        }
        return found;
    }
}
