package io.flowcut.activities.select;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.video.FrameChecksums;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.decode.CodecNotAllowed;
import io.flowcut.activities.video.probe.ListedVideo;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A video that is scanned in parts, which the store keeps. The key of a part follows from the content of the frames up to it, so a file that was moved,
 * copied or continued needs no second scan of what it had.
 */
public final class ScannedVideo {
    /** The frames of a part. Scanning them takes about a minute at 1080p. */
    static final int PART = 7500;

    /** A scan reads beyond its part, and packets are not stored in the order of their frames. */
    private static final int MARGIN = 1000;

    /** Damage loses at most so many frames around it. */
    private static final int PIECE = 250;

    private static final String MEDIA_TYPE = "application/vnd.flowcut.scan";

    private final ListedVideo listed;
    private final Supplier<VideoScanner> scanner;
    private final ArtifactStore store;
    private final FrameChecksums checksums;
    private final List<FrameRange> parts;
    private final StepKey method;

    /**
     * The scan of a whole recording.
     *
     * @param parts as the store has them
     * @param lostFrames the frames that were left out since some of them cannot be decoded
     */
    public record Result(Scan scan, List<ArtifactRef> parts, int lostFrames) {
        /** Reads parts from the store. */
        public static Result read(ArtifactStore store, List<ArtifactRef> parts) {
            store.prefetch(parts);
            List<Scan> scans = new ArrayList<>();
            int lost = 0;
            for (ArtifactRef part : parts) {
                byte[] bytes = store.read(part);
                lost += Ints.fromByteArray(bytes);
                scans.add(Scan.decode(Arrays.copyOfRange(bytes, Integer.BYTES, bytes.length)));
            }
            return new Result(Scan.join(scans), parts, lost);
        }
    }

    ScannedVideo(Storage storage, VideoSource video, Supplier<VideoScanner> scanner, StepProgress progress) {
        this.scanner = scanner;
        store = storage.artifacts();
        listed = ListedVideo.of(storage, video, progress);
        checksums = FrameChecksums.of(listed.index());
        LabelledFrames range = listed.labelled();
        // The boundaries do not depend on the range, so other ranges share the parts between their ends.
        parts = divide(new FrameRange(range.first(), range.end()), PART);
        method = VideoScanner.key()
                .input(Json.text(List.of(listed.pixels(), video.settings().toneMap())))
                .input(
                        listed.index() instanceof VideoIndex.TimeLapse images
                                ? Json.text(Optional.ofNullable(images.reading()))
                                : "");
    }

    private static List<FrameRange> divide(FrameRange range, int size) {
        return IntStream.rangeClosed(range.first() / size, (range.end() - 1) / size)
                .mapToObj(i -> new FrameRange(Math.max(range.first(), i * size), Math.min(range.end(), (i + 1) * size)))
                .toList();
    }

    public ListedVideo listed() {
        return listed;
    }

    /** Its path, or its URI in S3. */
    public String path() {
        return Location.of(listed.video().source().uri()).toString();
    }

    public FrameChecksums checksums() {
        return checksums;
    }

    public int parts() {
        return parts.size();
    }

    /** The numbers of the parts that the store lacks, ascending. */
    public int[] missing() {
        return missing(keys());
    }

    /** @param keys those of some result in each part */
    int[] missing(List<String> keys) {
        Map<String, ArtifactRef> found = store.findAll(keys);
        return IntStream.range(0, keys.size())
                .filter(part -> !found.containsKey(keys.get(part)))
                .toArray();
    }

    /**
     * The scan of all parts. Those that the store lacks are scanned now.
     *
     * @throws FlowCutException of type BadInput when none of its frames can be decoded
     */
    public Result scan(StepProgress progress) {
        List<String> keys = keys();
        Map<String, ArtifactRef> found = store.findAll(keys);
        Result all = Result.read(
                store,
                IntStream.range(0, keys.size())
                        .mapToObj(part -> Optional.ofNullable(found.get(keys.get(part)))
                                .orElseGet(() -> scanPart(part, progress)))
                        .toList());
        if (all.lostFrames() > 0 && all.scan().shots().isEmpty()) {
            throw FlowCutException.badInput(path(), "damaged; its frames cannot be decoded");
        }
        return all;
    }

    /** Scans a part, unless the store has it. */
    public ArtifactRef scanPart(int number, StepProgress progress) {
        if (number >= parts.size()) {
            throw FlowCutException.badInput(path(), "the file changed while it was read");
        }
        FrameRange part = parts.get(number);
        String key = key(part, listed.index().seconds());
        return store.find(key).orElseGet(() -> {
            ArtifactRef stored = store.put(MEDIA_TYPE, process(part, progress));
            store.link(key, stored);
            progress.stored();
            return stored;
        });
    }

    /** The number of lost frames, and then the scan. A part with damage is scanned again in pieces. */
    private byte[] process(FrameRange part, StepProgress progress) {
        List<Scan> scans = new ArrayList<>();
        int lost = 0;
        Optional<Scan> whole = tryToScan(part, progress);
        whole.ifPresent(scans::add);
        for (FrameRange piece : whole.isPresent() ? List.<FrameRange>of() : divide(part, PIECE)) {
            Optional<Scan> scan = tryToScan(piece, progress);
            scan.ifPresent(scans::add);
            lost += scan.isPresent() ? 0 : piece.size();
        }
        return Bytes.concat(Ints.toByteArray(lost), Scan.join(scans).encode());
    }

    /** Empty where a frame cannot be decoded. */
    private Optional<Scan> tryToScan(FrameRange range, StepProgress progress) {
        try (FrameSource frames = listed.open(VideoScanner.SIDE)) {
            return Optional.of(scanner.get()
                    .process(
                            frames,
                            listed.index().seconds(),
                            listed.video().frames(),
                            range,
                            progress.counting("frames scanned", range.size())));
        } catch (CodecNotAllowed e) {
            // This is no damage, and another setting allows the scan.
            throw e;
        } catch (FlowCutException e) {
            FileSystem.rethrowUnlessOfFile(e);
            // A file that has changed is not damaged, and nothing may be stored under the key of its earlier content.
            ListedVideo now = ListedVideo.of(listed.storage(), listed.video().source(), progress);
            if (!now.video().index().equals(listed.video().index())) {
                throw e;
            }
            return Optional.empty();
        }
    }

    VideoScanner scanner() {
        return scanner.get();
    }

    List<String> keys() {
        IntToDoubleFunction seconds = listed.index().seconds();
        return parts.stream().map(part -> key(part, seconds)).toList();
    }

    private String key(FrameRange part, IntToDoubleFunction seconds) {
        long[] running = checksums.running();
        int frames = listed.video().frames();
        // Some packets may be no frames of their own.
        int last = Math.min(frames, part.end() + MARGIN) + Math.max(0, running.length - frames);
        String content = running.length == 0
                ? listed.video().digest()
                : Long.toHexString(running[Math.min(running.length, last) - 1]);
        return method.input(content)
                .frames(part)
                .input(Arrays.toString(IntStream.of(part.first(), part.end() - 1)
                        .mapToDouble(seconds)
                        .toArray()))
                .hex();
    }
}
