package io.flowcut.activities.video.input;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What the JPEG and PNG files of a folder are. */
enum FolderImages {
    /** The frames of the folder's only video. */
    FRAMES,
    /** The frames of one video, beside other videos. */
    FRAMES_AND_VIDEOS,
    /** Animated PNG files, each a video. */
    ANIMATIONS,
    /** Thumbnails, covers and photos beside videos, or no images at all. */
    NO_FRAMES;

    private static final Pattern NUMBERED = Pattern.compile("(?s)(.*?)(\\d{1,18})(\\D*)");

    /** A download has a thumbnail and perhaps a poster. Frames are more. */
    private static final int IMAGES_OF_A_VIDEO = 3;

    /** @param hasVideos whether the subfolder of a name holds frames or videos */
    static FolderImages of(FileSystem files, Location folder, FolderListing listing, Predicate<String> hasVideos) {
        List<String> images = listing.images();
        if (images.isEmpty()) {
            return NO_FRAMES;
        }
        if (InputKind.isAnimatedPng(files, folder.resolve(images.get(0)))
                && InputKind.isAnimatedPng(files, folder.resolve(images.get(images.size() / 2)))) {
            return ANIMATIONS;
        }
        if (images.size() == 1 && listing.folders().stream().anyMatch(name -> !FolderScan.isMaskFolder(name))) {
            // It is the cover of a collection, however deep its videos lie.
            return NO_FRAMES;
        }
        if (listing.videos().isEmpty() && listing.folders().stream().noneMatch(hasVideos)) {
            return illustrateOtherVideos(files, folder, listing) ? NO_FRAMES : FRAMES;
        }
        boolean many = images.size()
                > IMAGES_OF_A_VIDEO
                        * (listing.videos().size() + listing.folders().size());
        return many && areSequence(images, listing.videos()) ? FRAMES_AND_VIDEOS : NO_FRAMES;
    }

    /** Whether there are about as many videos with an unusual ending. One file of each ending is looked into. */
    private static boolean illustrateOtherVideos(FileSystem files, Location folder, FolderListing listing) {
        return listing.others().stream().collect(Collectors.groupingBy(InputKind::ending)).values().stream()
                .filter(names -> listing.images().size() <= IMAGES_OF_A_VIDEO * names.size())
                .map(names -> InputKind.ofContent(files, folder.resolve(names.get(0))))
                .anyMatch(kind -> kind == InputKind.VIDEO || kind == InputKind.ANIMATION);
    }

    /** Whether most names count up by one step. A camera numbers its photos so too, but its videos with them. */
    private static boolean areSequence(List<String> images, List<String> videos) {
        Set<String> ofVideos = videos.stream().map(FolderImages::pattern).collect(Collectors.toSet());
        Multiset<Long> steps = HashMultiset.create();
        for (int i = 1; i < images.size(); i++) {
            Matcher before = NUMBERED.matcher(images.get(i - 1));
            Matcher after = NUMBERED.matcher(images.get(i));
            if (before.matches()
                    && after.matches()
                    && before.group(1).equals(after.group(1))
                    && !ofVideos.contains(pattern(images.get(i)))) {
                steps.add(Long.parseLong(after.group(2)) - Long.parseLong(before.group(2)));
            }
        }
        return steps.elementSet().stream().anyMatch(step -> step > 0 && 2 * steps.count(step) > images.size());
    }

    private static String pattern(String name) {
        return Location.stem(name).replaceAll("\\d", "0");
    }
}
