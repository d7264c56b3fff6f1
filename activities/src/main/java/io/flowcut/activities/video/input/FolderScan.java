package io.flowcut.activities.video.input;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.video.input.LeftOutFiles.Reason;
import io.flowcut.activities.video.input.VideoIds.Candidate;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the videos below a folder: the folder itself when it holds frames, and the video files and folders in it, in
 * order. Where a folder holds {@code frames/} or {@code JPEGImages/} (as DAVIS and YouTube-VIS do), the folders of masks
 * beside it are left out, and so are outputs of this program. Links that lead back to a folder above are not followed. Whatever is in no video goes into the account.
 */
final class FolderScan {
    private static final Logger LOG = LoggerFactory.getLogger(FolderScan.class);
    /** Deep enough for DATASET/train/JPEGImages/480p/SEQUENCE/frames. */
    static final int MAX_DEPTH = 8;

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

    private final InputAccount account;

    /** The folders of frames that have further images, by their URIs. */
    private final Map<String, Series> series = new HashMap<>();

    /** @param others the images of the folder that are no part of it */
    record Series(List<String> frames, List<String> others) {
        /** Empty where all images are one series. */
        static Optional<Series> among(List<String> images) {
            Set<String> frames = new LinkedHashSet<>(ImageSeries.main(images));
            return frames.size() == images.size()
                    ? Optional.empty()
                    : Optional.of(new Series(
                            List.copyOf(frames),
                            images.stream()
                                    .filter(name -> !frames.contains(name))
                                    .toList()));
        }
    }

    /** @param identity is the same however the folder is reached */
    private record Listed(String identity, FolderListing listing, FolderImages images, Optional<Series> series) {}

    FolderScan(FileSystem files, Location input, InputAccount account, CountLimit limit, StepProgress progress) {
        this.account = account;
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
            String rest = LeftOutFiles.summary(account.without(List.of()))
                    .map(summary -> "; " + summary)
                    .orElse("");
            throw FlowCutException.badInput(
                    input, "no video in this folder; looked for " + InputKind.LOOKED_FOR + rest);
        }
        return all;
    }

    /** The videos in it, which may be none. */
    List<Candidate> scanForAny() {
        list(input).ifPresent(listed -> visit(input, listed));
        return Stream.concat(found.stream(), later.stream()).toList();
    }

    /** The series of a video that it has found; empty unless that is a folder which has further images. */
    Optional<Series> seriesOf(Candidate video) {
        return Optional.ofNullable(series.get(video.uri()));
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
        if (above.contains(real) || above.size() >= MAX_DEPTH) {
            return Optional.empty();
        }
        return Optional.of(withListing(folder, listing -> {
            FolderImages images = FolderImages.of(
                    files, folder, listing, name -> !isMaskFolder(name) && hasVideos(folder.resolve(name)));
            Optional<Series> series = images == FolderImages.FRAMES || images == FolderImages.FRAMES_AND_VIDEOS
                    ? Series.among(listing.images())
                    : Optional.empty();
            return new Listed(
                    real, images == FolderImages.FRAMES ? listing.withFirstFrameOnly() : listing, images, series);
        }));
    }

    private boolean hasVideos(Location folder) {
        return withListing(
                folder, inner -> !inner.images().isEmpty() || !inner.videos().isEmpty());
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
        account.add(folder, Reason.mask, listing.masks());
        for (String name : listing.passedOver()) {
            Reason reason = name.startsWith(".")
                    ? Reason.hidden
                    : FolderListing.isSystemFolder(name) ? Reason.system : Reason.mask;
            account.add(folder, reason, List.of(name));
        }
        if (listed.images() == FolderImages.FRAMES) {
            found.add(frames(folder, listed.series()));
            account.add(folder, Reason.besideFrames, listing.others());
            listing.folders()
                    .forEach(name -> account.add(
                            folder, isMaskFolder(name) ? Reason.groundTruth : Reason.besideFrames, List.of(name)));
        } else {
            visitImages(folder, listed);
            visitMany(folder, listing);
        }
        above.pop();
    }

    private Candidate frames(Location folder, Optional<Series> main) {
        Candidate video = Candidate.at(folder, nameOf(folder), input);
        main.ifPresent(some -> series.put(video.uri(), some));
        return video;
    }

    private void visitMany(Location folder, FolderListing listing) {
        FolderListing.ByContent others = listing.byContent(files, folder, progress);
        boolean hasFrames = !listing.images().isEmpty()
                || !others.images().isEmpty()
                || listing.folders().stream().anyMatch(FolderScan::isFrameFolder);
        List<String> members = new ArrayList<>(listing.videos());
        for (String name : listing.folders()) {
            // The Cell Tracking Challenge has the labels of 01 in 01_GT.
            String labelled = name.replaceFirst("_(GT|ST|RES|ERR_SEG)$", "");
            if ((hasFrames && isMaskFolder(name))
                    || (!labelled.equals(name) && listing.folders().contains(labelled))) {
                account.add(folder, Reason.groundTruth, List.of(name));
            } else if (!listing.outputs() || !name.equals(OutputNames.CHECKED) || hasVideos(folder.resolve(name))) {
                members.add(name);
            }
        }
        List<String> thumbnails = members.stream()
                .filter(name -> members.size() > 1 && THUMBNAIL_FOLDERS.contains(name.toLowerCase(Locale.ROOT)))
                .toList();
        members.removeAll(thumbnails);
        account.add(folder, Reason.thumbnails, thumbnails);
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
                && listing.images().isEmpty()
                && others.images().size() > others.animations().size()) {
            later.add(frames(folder, Series.among(others.frames())));
        } else {
            others.animations()
                    .forEach(name -> later.add(Candidate.at(folder.resolve(name), Location.stem(name), input)));
            account.add(
                    folder,
                    Reason.besideVideos,
                    others.images().stream()
                            .filter(name -> !sets.has(folder.resolve(name)))
                            .toList());
        }
        rest.removeIf(name -> sets.has(folder.resolve(name)));
        // Among exports lie files that nobody takes for a video.
        account.add(folder, listing.outputs() && videos() == before ? Reason.besideOutputs : Reason.notAVideo, rest);
        account.add(folder, Reason.fragment, others.fragments());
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
            Objects.requireNonNull(ahead.remove(name))
                    .ifPresentOrElse(
                            listed -> visit(member, listed),
                            () -> account.add(
                                    folder, above.size() >= MAX_DEPTH ? Reason.tooDeep : Reason.link, List.of(name)));
        }
    }

    /** Images that are not the folder's only video. */
    private void visitImages(Location folder, Listed listed) {
        if (listed.images() == FolderImages.FRAMES_AND_VIDEOS) {
            LOG.warn("{}: holds numbered images beside videos; the images are labelled as one more video", folder);
            found.add(frames(folder, listed.series()));
            return;
        }
        List<String> rest = new ArrayList<>();
        for (String name : listed.listing().images()) {
            if (listed.images() == FolderImages.ANIMATIONS && InputKind.isAnimatedPng(files, folder.resolve(name))) {
                later.add(Candidate.at(folder.resolve(name), Location.stem(name), input));
            } else {
                rest.add(name);
            }
            searched.finished(0);
        }
        account.add(folder, Reason.besideVideos, rest);
    }

    private static boolean isFrameFolder(String name) {
        return FRAME_FOLDERS.contains(name.toLowerCase(Locale.ROOT));
    }

    static boolean isMaskFolder(String name) {
        return MASK_FOLDERS.contains(name.toLowerCase(Locale.ROOT));
    }
}
