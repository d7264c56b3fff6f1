package io.flowcut.activities.video.input;

import com.google.common.collect.Lists;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.OwnOutputs;
import io.flowcut.activities.base.storage.Parallel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What lies in a folder, each list in natural order. What this program wrote is in none of them.
 *
 * @param images names of what looks like frames by its ending
 * @param videos names of what looks like video files by its ending
 * @param folders names of the folders, whatever their ending
 * @param others names of all other files, whose content has to say what they are
 * @param masks names of masks and other images that were derived from a frame or a video beside them
 * @param passedOver names that start with a dot, the folders of the system, and the masks that Cellpose puts beside its images
 * @param outputs whether this program wrote something here
 */
public record FolderListing(
        List<String> images,
        List<String> videos,
        List<String> folders,
        List<String> others,
        List<String> masks,
        List<String> passedOver,
        boolean outputs) {
    /** Files with one unusual ending that are looked into; where none of so many is an image or video, no other is. */
    private static final int LOOKED_INTO = 100;
    /** Small copies of images and videos that cameras keep beside them. */
    private static final Set<String> PREVIEWS = Set.of("thm", "lrv", "lrf");

    /** Where Windows, macOS, Linux and the common NAS systems keep deleted files, snapshots and their own data. */
    private static final Pattern SYSTEM = Pattern.compile(
            "(?i)\\$recycle\\.bin|recycler|[#@]recycle|[#~]snapshot|@recently-snapshot|system volume information|network trash folder|lost\\+found|__macosx");

    static boolean isSystemFolder(String name) {
        return SYSTEM.matcher(name).matches();
    }

    public static FolderListing of(FileSystem files, Location folder) {
        List<FileSystem.Entry> entries = new ArrayList<>();
        files.list(folder, entries::add);
        return of(files, folder, entries);
    }

    public static FolderListing of(FileSystem files, Location folder, Collection<FileSystem.Entry> entries) {
        List<String> all =
                entries.stream().map(entry -> entry.location().name()).toList();
        Set<String> own = OwnOutputs.among(files, folder, all);
        List<String> images = new ArrayList<>();
        List<String> videos = new ArrayList<>();
        List<String> folders = new ArrayList<>();
        List<String> others = new ArrayList<>();
        List<String> masks = new ArrayList<>();
        List<String> passedOver = new ArrayList<>();
        Collection<String> derived = MaskNames.noFrames(all);
        Map<InputKind, List<String>> byKind = Map.of(InputKind.IMAGE, images, InputKind.VIDEO, videos);
        for (FileSystem.Entry entry : entries) {
            String name = entry.location().name();
            if (own.contains(name) || name.equals(OutputNames.OWN)) {
                continue;
            }
            if (name.startsWith(".") || name.contains("_cp_masks.") || (entry.folder() && isSystemFolder(name))) {
                passedOver.add(name);
            } else {
                List<String> list = entry.folder()
                        ? folders
                        : derived.contains(name) ? masks : byKind.getOrDefault(InputKind.of(name), others);
                list.add(name);
            }
        }
        List.of(images, videos, folders, others, masks).forEach(names -> names.sort(new NaturalOrder()));
        boolean outputs = !own.isEmpty() || all.stream().anyMatch(OwnOutputs::isMark);
        return new FolderListing(images, videos, folders, others, masks, passedOver, outputs);
    }

    /** This listing as earlier releases saw it, which took masks for frames. */
    public FolderListing withMasks() {
        return new FolderListing(
                withMasks(images, InputKind.IMAGE),
                videos,
                folders,
                withMasks(others, InputKind.OTHER),
                List.of(),
                passedOver,
                outputs);
    }

    private List<String> withMasks(List<String> names, InputKind kind) {
        return Stream.concat(names.stream(), masks.stream().filter(name -> InputKind.of(name) == kind))
                .sorted(new NaturalOrder())
                .toList();
    }

    /** This listing without the names of all frames, for a caller that only asks whether there are any. */
    FolderListing withFirstFrameOnly() {
        return new FolderListing(
                images.stream().limit(1).toList(), videos, folders, others, masks, passedOver, outputs);
    }

    /** The first names of many, for a message. */
    public static String some(List<String> names, int most) {
        String first = String.join(", ", names.subList(0, Math.min(most, names.size())));
        return names.size() > most ? first + " and " + (names.size() - most) + " more" : first;
    }

    /** The frames of a folder that is one video: its JPEG and PNG files, or else all other images. */
    public List<String> frames(FileSystem files, Location folder, StepProgress progress) {
        if (!images.isEmpty()) {
            return images;
        }
        return byContent(files, folder, progress).frames();
    }

    /** Files that their content says to be images or videos, and those that are neither. */
    record ByContent(
            List<String> images,
            List<String> animations,
            List<String> videos,
            List<String> fragments,
            List<String> rest) {
        /** Labels of earlier releases have the first frame of each animation. */
        List<String> frames() {
            return Stream.concat(images.stream(), animations.stream())
                    .sorted(new NaturalOrder())
                    .toList();
        }
    }

    /** Looks into the files whose endings do not say what they are. */
    ByContent byContent(FileSystem files, Location folder, StepProgress progress) {
        Map<String, Integer> strange = new HashMap<>();
        Predicate<String> worthALook = name -> InputKind.of(name) == InputKind.OTHER
                && !PREVIEWS.contains(InputKind.ending(name))
                && strange.getOrDefault(InputKind.ending(name), 0) < LOOKED_INTO;
        ByContent found = new ByContent(
                new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        StepProgress identified = progress.tally("groups of files identified");
        for (List<String> names : Lists.partition(others, Parallel.REQUESTS)) {
            Map<String, InputKind> kinds = new ConcurrentHashMap<>();
            Parallel.forEach(
                    folder,
                    names.stream().filter(worthALook).toList(),
                    name -> kinds.put(name, InputKind.ofContent(files, folder.resolve(name))));
            for (String name : names) {
                switch (worthALook.test(name) ? kinds.getOrDefault(name, InputKind.OTHER) : InputKind.OTHER) {
                    case IMAGE -> found.images.add(name);
                    case ANIMATION -> found.animations.add(name);
                    case VIDEO -> found.videos.add(name);
                    case FRAGMENT -> found.fragments.add(name);
                    default -> {
                        found.rest.add(name);
                        strange.merge(InputKind.ending(name), 1, Integer::sum);
                    }
                }
            }
            identified.finished(0);
        }
        return found;
    }
}
