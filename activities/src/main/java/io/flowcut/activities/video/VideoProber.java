package io.flowcut.activities.video;

import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.activities.storage.FileSystem;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.Sha256;
import io.flowcut.activities.storage.Storage;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Reads a video once from end to end: number, size and digest of its frames, and the index that they are found by. A video
 * that was probed before and did not change since is answered from the store. Thread-safe.
 */
public final class VideoProber {
    /** Cameras make frames of 8192 pixels, some of 12288. */
    private static final int LONGEST = 16384;

    static final long MOST_PIXELS = 1L << 27;
    private static final int SMALLEST = 16;
    private static final int SMALLEST_USEFUL = 64;

    private final Storage storage;
    private final ArtifactStore store;
    private final ProbeCache cache;

    /** @param storage where the videos lie; takes the index */
    public VideoProber(Storage storage) {
        this(storage, Clock.systemUTC());
    }

    VideoProber(Storage storage, Clock clock) {
        this.storage = storage;
        this.store = storage.artifacts();
        this.cache = new ProbeCache(store, clock);
    }

    /**
     * What a probe found out, apart from where the index lies.
     *
     * @param digest SHA-256 over the video
     * @param distinct number of frames that do not repeat the one before
     * @param warnings oddities that the user should know of
     */
    record Probed(String digest, int frames, int distinct, int width, int height, List<String> warnings) {
        /** @param distinctIndex where there are repeats, which frames are none */
        VideoInfo info(VideoSource source, ArtifactRef index, Optional<ArtifactRef> distinctIndex) {
            return new VideoInfo(
                    source,
                    digest,
                    frames,
                    width,
                    height,
                    index,
                    warnings,
                    distinctIndex.map(found -> new VideoInfo.Distinct(
                            new Sha256()
                                    .text("distinct " + RepeatFinder.VERSION)
                                    .text(digest)
                                    .hex(),
                            distinct,
                            found)));
        }
    }

    /**
     * What was found out, and the index.
     *
     * @param distinct indices of the frames that do not repeat the one before
     */
    record Result(Probed probed, VideoIndex index, int[] distinct) {}

    /** Like {@link #probe(VideoSource, IntConsumer)} without progress. */
    public VideoInfo probe(VideoSource source) {
        return probe(source, frames -> {});
    }

    /**
     * Probes a video.
     *
     * @param framesSeen told of the number of frames seen so far, after each frame, and with no new one while a file is
     *     fetched or hashed; what it throws ends the probe
     * @throws FlowCutException of type BadInput that names the file: nothing there, no frames, a frame that is empty,
     *     truncated, damaged, too small, too large, or of another size than those before
     */
    public VideoInfo probe(VideoSource source, IntConsumer framesSeen) {
        Location place = Location.of(source.uri());
        FileSystem.Entry entry = storage.files()
                .stat(place)
                .orElseThrow(() -> FlowCutException.badInput(place.toString(), "no such file or folder"));
        if (!entry.folder() && source.frameList().isPresent()) {
            throw FlowCutException.badInput(place.toString(), "a list of frames needs a folder, and this is a file");
        }
        List<FileSystem.Entry> files = entry.folder() ? frames(source, place) : List.of(entry);
        ProbeCache.State state = cache.state(files);
        Optional<VideoInfo> known = cache.find(state, source);
        if (known.isPresent()) {
            return known.get();
        }
        Result result = entry.folder()
                ? new FolderProbe(storage).probe(files, framesSeen)
                : new FileProbe(storage, entry).probe(framesSeen);
        Probed probed = result.probed();
        ArtifactRef index = VideoIndex.writeJson(store, result.index());
        Optional<ArtifactRef> distinct = probed.distinct() == probed.frames()
                ? Optional.empty()
                : Optional.of(VideoIndex.writeJson(
                        store, new VideoIndex.Distinct(probed.digest(), index, probed.frames(), result.distinct())));
        cache.remember(state, probed, index, distinct);
        return probed.info(source, index, distinct);
    }

    private List<FileSystem.Entry> frames(VideoSource source, Location folder) {
        Map<String, FileSystem.Entry> found = new HashMap<>();
        storage.files().list(folder, entry -> found.put(entry.location().name(), entry));
        List<String> names = source.frameList()
                .map(list -> List.of(VideoIndex.readJson(store, list, String[].class)))
                .orElseGet(() -> FolderListing.of(storage.files(), folder, found.values())
                        .frames(storage.files(), folder));
        if (names.isEmpty()) {
            throw FlowCutException.badInput(
                    folder.toString(), "no frames in this folder; looked for jpg, png, tif, bmp and webp");
        }
        List<FileSystem.Entry> frames = new ArrayList<>(names.size());
        Map<String, String> byStem = new HashMap<>();
        for (String name : names) {
            Location file = folder.resolve(name);
            // Masks are named by the frame without its ending, so that two such names would write the same file.
            String other = byStem.putIfAbsent(InputKind.stem(name), name);
            if (other != null) {
                throw FlowCutException.badInput(
                        file.toString(), "has the same name as " + other + " but for the ending");
            }
            FileSystem.Entry frame = found.get(name);
            if (frame == null) {
                throw FlowCutException.badInput(file.toString(), "the frame is missing");
            }
            frames.add(frame);
        }
        return frames;
    }

    /** Refuses frames that cannot be labelled. */
    static void checkSize(String file, int width, int height) {
        if (Math.min(width, height) < SMALLEST) {
            throw FlowCutException.badInput(
                    file, width + "x" + height + " is too small; at least " + SMALLEST + " pixels are needed each way");
        }
        if (Math.max(width, height) > LONGEST || (long) width * height > MOST_PIXELS) {
            throw FlowCutException.badInput(
                    file,
                    width + "x" + height + " is too large; at most " + LONGEST + " pixels are allowed each way, and "
                            + (MOST_PIXELS >> 20) + " megapixels");
        }
    }

    /**
     * What the user should know of a number of frames and their size.
     *
     * @param distinct number of frames that do not repeat the one before
     */
    static List<String> warnings(int frames, int distinct, int width, int height) {
        List<String> warnings = new ArrayList<>();
        if (distinct == 1) {
            warnings.add((frames == 1 ? "one frame only" : "nothing moves in all " + frames + " frames")
                    + ": there is no flow, masks follow the image alone");
        }
        if (Math.min(width, height) < SMALLEST_USEFUL) {
            warnings.add(width + "x" + height + " is small; masks will be coarse");
        }
        return warnings;
    }
}
