package io.flowcut.activities.video.input;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.video.input.VideoIds.Candidate;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the videos below a folder: the folder itself when it holds frames, and the video files and folders in it, in
 * order. Where a folder holds {@code frames/} or {@code JPEGImages/} (as DAVIS and YouTube-VIS do), the folders of masks
 * beside it are left out, and so are outputs of this program. Links that lead back to a folder above are not followed.
 */
final class FolderScan {
    private static final Logger LOG = LoggerFactory.getLogger(FolderScan.class);
    /** Deep enough for DATASET/train/JPEGImages/480p/SEQUENCE/frames. */
    private static final int MAX_DEPTH = 8;

    /** Files that a warning names. */
    private static final int NAMED = 5;

    /** Of the folders with more entries than this, only one is listed at a time, since each may fill much of the heap. */
    private static final int LARGE_FOLDER = 5000;

    private static final Set<String> FRAME_FOLDERS = Set.of("frames", "jpegimages");
    private static final Set<String> THUMBNAIL_FOLDERS = Set.of("thumbnails", "thumbs", "thmbnl", "@eadir");
    private static final Set<String> MASK_FOLDERS = Set.of(
            "masks", "mask", "annotations", "annotations_unsupervised", "imagesets", "groundtruth", "gt", "labels");

    private final FileSystem files;
    private final Location input;
    private final CountLimit limit;
    private final StepProgress progress;
    private final StepProgress searched;
    private final ReentrantLock largeFolder = new ReentrantLock();
    private final List<Candidate> found = new ArrayList<>();
    private final Deque<String> above = new ArrayDeque<>();
    /**
     * Videos whose names have unusual endings, and folders of unusual images: they come after all others, whose numbers in
     * annotations.json must not depend on them.
     */
    private final List<Candidate> later = new ArrayList<>();

    /** The other files in folders of frames. */
    private final Map<Location, List<String>> besideFrames = new LinkedHashMap<>();

    /** @param identity is the same however the folder is reached */
    private record Listed(String identity, FolderListing listing, FolderImages images) {}

    FolderScan(FileSystem files, Location input, CountLimit limit, StepProgress progress) {
        this.limit = limit;
        this.files = files;
        this.input = input;
        this.progress = progress;
        searched = progress.tally("files and folders searched");
    }

    /** @throws FlowCutException of type BadInput when there is no video in it */
    List<Candidate> scan() {
        List<Candidate> all = scanForAny();
        if (videos() == 0) {
            throw FlowCutException.badInput(input, "no video in this folder; looked for " + InputKind.LOOKED_FOR);
        }
        return all;
    }

    /** The videos in it, which may be none. */
    List<Candidate> scanForAny() {
        list(input).ifPresent(listed -> visit(input, listed));
        return Stream.concat(found.stream(), later.stream()).toList();
    }

    /** Names the files beside frames that are not among the videos, as they are where those frames turn out to be photographs. */
    void warnOfUnused(List<Candidate> videos) {
        Set<String> used = videos.stream().map(Candidate::uri).collect(Collectors.toSet());
        besideFrames.forEach((folder, names) -> warnOfRest(
                folder,
                names.stream()
                        .filter(name -> !used.contains(folder.resolve(name).uri()))
                        .toList()));
    }

    private int videos() {
        return found.size() + later.size();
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

    /** Empty for a folder that is not searched. Several threads may call it at a time. */
    private Optional<Listed> list(Location folder) {
        // On a disk the stamp tells a folder however it is reached.
        String stamp = folder.path()
                .flatMap(path -> files.stat(folder))
                .map(FileSystem.Entry::stamp)
                .orElse("");
        String real = stamp.isEmpty() ? folder.uri() : stamp;
        if (above.contains(real)) {
            LOG.warn("{}: leads back to a folder above it and is not followed", folder);
            return Optional.empty();
        }
        if (above.size() >= MAX_DEPTH) {
            LOG.warn("{}: more than {} folders deep, not searched for videos", folder, MAX_DEPTH);
            return Optional.empty();
        }
        return Optional.of(withListing(folder, listing -> {
            FolderImages images = FolderImages.of(
                    files, folder, listing, name -> !isMaskFolder(name) && hasVideos(folder.resolve(name)));
            return new Listed(real, images == FolderImages.FRAMES ? listing.withFirstFrameOnly() : listing, images);
        }));
    }

    private boolean hasVideos(Location folder) {
        return withListing(
                folder, inner -> !inner.pictures().isEmpty() || !inner.videos().isEmpty());
    }

    private <T> T withListing(Location folder, Function<FolderListing, T> reader) {
        List<FileSystem.Entry> entries = new ArrayList<>();
        try {
            files.list(folder, entry -> {
                entries.add(entry);
                if (entries.size() == LARGE_FOLDER) {
                    largeFolder.lock();
                }
            });
            return reader.apply(FolderListing.of(files, folder, entries));
        } finally {
            if (entries.size() >= LARGE_FOLDER) {
                largeFolder.unlock();
            }
        }
    }

    private void visit(Location folder, Listed listed) {
        above.push(listed.identity());
        FolderListing listing = listed.listing();
        if (!listing.masks().isEmpty()) {
            LOG.warn("{}: taken for masks, and not for frames: {}", folder, FolderListing.some(listing.masks(), NAMED));
        }
        int before = videos();
        if (listed.images() == FolderImages.FRAMES) {
            found.add(Candidate.at(folder, nameOf(folder), input));
            if (!listing.others().isEmpty()) {
                besideFrames.put(folder, listing.others());
            }
        } else {
            visitImages(folder, listed);
            visitMany(folder, listing);
            if (videos() == before && above.size() > 1 && !listing.outputs()) {
                LOG.warn("{}: no frames and no video in this folder", folder);
            }
        }
        above.pop();
    }

    private void visitMany(Location folder, FolderListing listing) {
        FolderListing.ByContent others = listing.byContent(files, folder, progress);
        boolean hasFrames = !listing.pictures().isEmpty()
                || !others.pictures().isEmpty()
                || listing.folders().stream().anyMatch(FolderScan::isFrameFolder);
        List<String> members = new ArrayList<>(listing.videos());
        for (String name : listing.folders()) {
            // The Cell Tracking Challenge has the labels of 01 in 01_GT.
            String labelled = name.replaceFirst("_(GT|ST|RES|ERR_SEG)$", "");
            if ((!hasFrames || !isMaskFolder(name))
                    && (labelled.equals(name) || !listing.folders().contains(labelled))) {
                members.add(name);
            }
        }
        List<String> thumbnails = members.stream()
                .filter(name -> members.size() > 1 && THUMBNAIL_FOLDERS.contains(name.toLowerCase(Locale.ROOT)))
                .toList();
        members.removeAll(thumbnails);
        warnOfRest(folder, thumbnails);
        members.sort(new NaturalOrder());

        int before = videos();
        limit.check(input.toString(), before + listing.videos().size());
        visitMembers(folder, members, Set.copyOf(listing.videos()));
        List<String> rest = new ArrayList<>(others.rest());
        StackSets sets = new StackSets(files);
        for (String name : others.videos()) {
            if (sets.isNew(folder.resolve(name))) {
                later.add(Candidate.at(folder.resolve(name), Location.stem(name), input));
            }
            searched.finished(0);
        }
        if (videos() == before
                && listing.pictures().isEmpty()
                && others.pictures().size() > others.animations().size()) {
            later.add(Candidate.at(folder, nameOf(folder), input));
        } else {
            others.animations()
                    .forEach(name -> later.add(Candidate.at(folder.resolve(name), Location.stem(name), input)));
            rest.addAll(others.pictures());
        }
        rest.removeIf(name -> sets.has(folder.resolve(name)));
        // Among exports lie files that nobody takes for a video.
        if (!listing.outputs() || videos() > before) {
            warnOfRest(folder, rest);
        }
    }

    /** In S3 each folder takes a request, so the next ones are listed together. */
    private void visitMembers(Location folder, List<String> members, Set<String> videoFiles) {
        Map<String, Optional<Listed>> ahead = new ConcurrentHashMap<>();
        for (int i = 0; i < members.size(); i++) {
            searched.finished(0);
            String name = members.get(i);
            Location member = folder.resolve(name);
            if (videoFiles.contains(name)) {
                found.add(Candidate.at(member, Location.stem(name), input));
                continue;
            }
            if (!ahead.containsKey(name)) {
                List<String> next = members.subList(i, members.size()).stream()
                        .filter(one -> !videoFiles.contains(one))
                        .limit(Parallel.REQUESTS)
                        .toList();
                Parallel.forEach(folder, next, one -> ahead.put(one, list(folder.resolve(one))));
            }
            Objects.requireNonNull(ahead.remove(name)).ifPresent(listed -> visit(member, listed));
        }
    }

    private static void warnOfRest(Location folder, List<String> names) {
        if (!names.isEmpty()) {
            LOG.warn("{}: not labelled: {}", folder, FolderListing.some(names, NAMED));
        }
    }

    /** Images that are not the folder's only video. */
    private void visitImages(Location folder, Listed listed) {
        if (listed.images() == FolderImages.FRAMES_AND_VIDEOS) {
            LOG.warn("{}: holds numbered images beside videos; the images are labelled as one more video", folder);
            found.add(Candidate.at(folder, nameOf(folder), input));
            return;
        }
        List<String> rest = new ArrayList<>();
        for (String name : listed.listing().pictures()) {
            if (listed.images() == FolderImages.ANIMATIONS && InputKind.isAnimatedPng(files, folder.resolve(name))) {
                later.add(Candidate.at(folder.resolve(name), Location.stem(name), input));
            } else {
                rest.add(name);
            }
            searched.finished(0);
        }
        warnOfRest(folder, rest);
    }

    private static boolean isFrameFolder(String name) {
        return FRAME_FOLDERS.contains(name.toLowerCase(Locale.ROOT));
    }

    static boolean isMaskFolder(String name) {
        return MASK_FOLDERS.contains(name.toLowerCase(Locale.ROOT));
    }
}
