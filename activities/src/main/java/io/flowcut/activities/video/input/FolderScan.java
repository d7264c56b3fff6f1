package io.flowcut.activities.video.input;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the videos below a folder: the folder itself when it holds frames, else the video files and folders in it, in
 * order. Where a folder holds {@code frames/} or {@code JPEGImages/} (as DAVIS and YouTube-VIS do), the folders of masks
 * beside it are left out, and so are outputs of this program. Links that lead back to a folder above are not followed.
 */
final class FolderScan {
    private static final Logger LOG = LoggerFactory.getLogger(FolderScan.class);
    /** Deep enough for DATASET/train/JPEGImages/480p/SEQUENCE/frames. */
    private static final int MAX_DEPTH = 8;

    /** Files that a warning names. */
    private static final int NAMED = 5;

    private static final Set<String> FRAME_FOLDERS = Set.of("frames", "jpegimages");
    private static final Set<String> MASK_FOLDERS = Set.of(
            "masks", "mask", "annotations", "annotations_unsupervised", "imagesets", "groundtruth", "gt", "labels");

    private final FileSystem files;
    private final BiConsumer<Location, String> found;
    private final Deque<String> above = new ArrayDeque<>();
    /**
     * Videos whose names have unusual endings, and folders of unusual images: they come after all others, whose numbers in
     * annotations.json must not depend on them.
     */
    private final List<Runnable> later = new ArrayList<>();

    private int videos;

    /** @param found told of each video's path and the name to derive its id from */
    FolderScan(FileSystem files, BiConsumer<Location, String> found) {
        this.files = files;
        this.found = found;
    }

    /** @throws FlowCutException of type BadInput when there is no video in it, or a folder mixes frames with videos */
    void scan(Location folder) {
        visit(folder);
        later.forEach(Runnable::run);
        if (videos == 0) {
            throw FlowCutException.badInput(folder, "no video in this folder; looked for " + InputKind.LOOKED_FOR);
        }
    }

    /** The name that a video in this folder is called by; a folder called frames takes that of the folder above. */
    static String nameOf(Location folder) {
        List<String> names = folder.names();
        return names.isEmpty() ? "video" : names.get(named(names));
    }

    /** Which of the names in the path of a video it is called by. */
    static int named(List<String> names) {
        int named = names.size() - 1;
        while (named > 0 && isFrameFolder(names.get(named))) {
            named--;
        }
        return named;
    }

    private void visit(Location folder) {
        // On a disk the stamp tells a folder however it is reached.
        String stamp = files.stat(folder).map(FileSystem.Entry::stamp).orElse("");
        String real = stamp.isEmpty() ? folder.uri() : stamp;
        if (above.contains(real)) {
            LOG.warn("{}: leads back to a folder above it and is not followed", folder);
            return;
        }
        if (above.size() >= MAX_DEPTH) {
            LOG.warn("{}: more than {} folders deep, not searched for videos", folder, MAX_DEPTH);
            return;
        }
        above.push(real);
        FolderListing listing = FolderListing.of(files, folder);
        if (!listing.masks().isEmpty()) {
            LOG.warn("{}: taken for masks, and not for frames: {}", folder, FolderListing.some(listing.masks(), NAMED));
        }
        int before = videos;
        if (!listing.pictures().isEmpty()) {
            checkNotMixed(folder, listing);
            videos++;
            found.accept(folder, nameOf(folder));
            warnOfRest(folder, listing.others());
        } else {
            visitMany(folder, listing);
            if (videos == before && above.size() > 1 && !listing.outputs()) {
                LOG.warn("{}: no frames and no video in this folder", folder);
            }
        }
        above.pop();
    }

    private void visitMany(Location folder, FolderListing listing) {
        FolderListing.ByContent others = listing.byContent(files, folder);
        boolean hasFrames =
                !others.pictures().isEmpty() || listing.folders().stream().anyMatch(FolderScan::isFrameFolder);
        List<String> members = new ArrayList<>(listing.videos());
        for (String name : listing.folders()) {
            // The Cell Tracking Challenge has the labels of 01 in 01_GT.
            String labelled = name.replaceFirst("_(GT|ST|RES|ERR_SEG)$", "");
            if ((!hasFrames || !isMaskFolder(name))
                    && (labelled.equals(name) || !listing.folders().contains(labelled))) {
                members.add(name);
            }
        }
        members.sort(new NaturalOrder());
        Set<String> videoFiles = Set.copyOf(listing.videos());
        int before = videos;
        for (String name : members) {
            Location member = folder.resolve(name);
            if (videoFiles.contains(name)) {
                videos++;
                found.accept(member, Location.stem(name));
            } else {
                visit(member);
            }
        }
        List<String> rest = new ArrayList<>(others.rest());
        StackSets sets = new StackSets(files);
        for (String name : others.videos()) {
            if (sets.isNew(folder.resolve(name))) {
                addLater(folder.resolve(name), Location.stem(name));
            }
        }
        if (videos == before && !others.pictures().isEmpty()) {
            addLater(folder, nameOf(folder));
        } else {
            rest.addAll(others.pictures());
        }
        rest.removeIf(name -> sets.has(folder.resolve(name)));
        // Among exports lie files that nobody takes for a video.
        if (!listing.outputs() || videos > before) {
            warnOfRest(folder, rest);
        }
    }

    private void addLater(Location video, String name) {
        videos++;
        later.add(() -> found.accept(video, name));
    }

    private static void warnOfRest(Location folder, List<String> names) {
        if (!names.isEmpty()) {
            LOG.warn("{}: not labelled: {}", folder, FolderListing.some(names, NAMED));
        }
    }

    private void checkNotMixed(Location folder, FolderListing listing) {
        String holds = "holds frames (" + listing.pictures().get(0) + ") and ";
        if (!listing.videos().isEmpty()) {
            String videoFiles = "video files (" + listing.videos().get(0) + ")";
            throw FlowCutException.badInput(folder, holds + videoFiles + "; a folder must hold one or the other");
        }
        for (String name : listing.folders()) {
            if (isMaskFolder(name)) {
                continue;
            }
            FolderListing inner = FolderListing.of(files, folder.resolve(name));
            if (!inner.pictures().isEmpty() || !inner.videos().isEmpty()) {
                String rule = "a folder must hold one video's frames or several videos";
                throw FlowCutException.badInput(folder, holds + "a folder with more (" + name + "); " + rule);
            }
        }
    }

    private static boolean isFrameFolder(String name) {
        return FRAME_FOLDERS.contains(name.toLowerCase(Locale.ROOT));
    }

    private static boolean isMaskFolder(String name) {
        return MASK_FOLDERS.contains(name.toLowerCase(Locale.ROOT));
    }
}
