package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.OmeSet;
import io.flowcut.activities.image.Tiff;
import io.flowcut.activities.video.FrameChecksums;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.decode.ToneMap;
import io.flowcut.activities.video.decode.VideoBytes;
import io.flowcut.activities.video.input.Photographs;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the number, size and digest of the frames of a video, the index that they are found by, and its {@code View}. A video
 * that was probed before and did not change since is answered from the store. Thread-safe.
 */
public record VideoProber(Storage storage, Clock clock) {
    private static final Logger LOG = LoggerFactory.getLogger(VideoProber.class);
    /** Attempts after which the probe does without being divided. */
    private static final int MOST_LISTINGS = 3;

    public VideoProber(Storage storage) {
        this(storage, Clock.systemUTC());
    }

    /**
     * What a probe found out, apart from where the indices lie.
     *
     * @param viewDigest stands for its view; null where that is the video as it is
     */
    record Probed(
            String digest,
            int frames,
            int width,
            int height,
            List<String> warnings,
            @Nullable String viewDigest,
            int viewFrames,
            Footage footage) {

        VideoInfo info(VideoSource source, ArtifactRef index, Optional<ArtifactRef> view) {
            var distinct = Optional.ofNullable(viewDigest)
                    .map(name -> new VideoInfo.Distinct(name, viewFrames, view.orElseThrow()));
            return new VideoInfo(
                    source,
                    digest,
                    frames,
                    width,
                    height,
                    index,
                    warnings,
                    distinct,
                    Optional.of(footage),
                    0,
                    List.of(),
                    List.of(),
                    Optional.empty(),
                    Map.of());
        }
    }

    /**
     * The whole video.
     *
     * @param survey has seen all frames, whole; empty where they were not decoded on the way
     * @param pixelSize as in {@link Footage}, like what is left out
     */
    record Result(
            String digest,
            FrameSize size,
            VideoIndex index,
            List<String> warnings,
            Optional<ToneMap> hdr,
            Optional<Survey> survey,
            double pixelSize,
            List<Integer> otherStreams,
            List<String> damagedImages) {}

    /** What would be labelled of a video, and how many of these frames there are in a second. */
    public record Length(LabelledFrames labelled, double rate) {}

    /** Like {@link #probe(VideoSource, StepProgress)} without progress. */
    public VideoInfo probe(VideoSource source) {
        return probe(source, StepProgress.UNSHOWN);
    }

    /**
     * @param progress is told the frames that were read, and the megabytes while a file is fetched or hashed; what it throws ends the probe
     * @throws FlowCutException of type BadInput that names the file: nothing there, no frames, a frame that is empty,
     *     truncated, damaged, too small or too large, a folder with frames of several sizes, a range or region that it does not have
     */
    public VideoInfo probe(VideoSource source, StepProgress progress) {
        FileSystem.Entry entry = entry(source);
        StackProbe stack = new StackProbe(storage, entry, clock, progress);
        FolderLayout.Frames files = entry.folder()
                ? new FolderVideos(storage, entry.location(), clock, progress).frames(source)
                : FolderLayout.Frames.of(stack.files());
        ProbeCache cache = ProbeCache.of(storage.artifacts(), clock, files.files(), source.choice())
                .of(source);
        Optional<VideoInfo> known = cache.find(source);
        if (known.isPresent()) {
            return known.get();
        }
        Selection selection = new Selection(source, storage.artifacts());
        boolean whole = source.probeDecodesAll();
        ViewFinder views = new ViewFinder(storage, selection, cache, progress);
        boolean clip = !(source.settings().start() + source.settings().end()).isEmpty()
                && (entry.folder() || entry.size() >= DividedProbe.SMALLEST_FILE);
        BiFunction<Object, Supplier<Result>, Result> once = (effort, probe) ->
                clip ? cache.ofRecording(files.files(), source, effort.toString(), probe) : probe.get();
        if (entry.folder()) {
            Function<Boolean, Result> read =
                    decodes -> once.apply(decodes, () -> FolderProbe.probe(storage, files, decodes, whole, progress));
            return withView(read.apply(whole), () -> read.apply(true), selection, views);
        }
        if (isImage(source, entry)) {
            return views.process(FolderProbe.ofImage(storage, entry, progress));
        }
        FileProbe file = new FileProbe(storage, entry, selection, cache, progress);
        // What is not named like a stack is hardly ever one, so it is fetched as a video file right away.
        Optional<VideoBytes> fetched = Tiff.isNamedLikeOne(source.uri()) ? Optional.empty() : Optional.of(file.bytes());
        if (fetched.map(stack::applies).orElseGet(stack::applies)) {
            return views.process(once.apply("stack", () -> stack.probe(source, /* decodes= */ true)));
        }
        FileProbe.Effort first = whole ? FileProbe.Effort.DECODE : FileProbe.Effort.LIST;
        return withView(
                once.apply(first, () -> file.probe(first, fetched.orElseGet(file::bytes))),
                () -> once.apply(FileProbe.Effort.DECODE, () -> file.probe(FileProbe.Effort.DECODE)),
                selection,
                views);
    }

    /** @param listed decoded if the whole video is surveyed, and otherwise only listed */
    private static VideoInfo withView(Result listed, Supplier<Result> decoded, Selection selection, ViewFinder views) {
        if (selection.source().probeDecodesAll()) {
            return views.process(listed);
        }
        // A wrong choice is refused here, and not taken for damage below.
        selection.layout(selection.frames(listed.index()), listed.size());
        try {
            return views.process(listed);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            LOG.info("{}; all frames are decoded to find those that are whole", e.getMessage());
        }
        return views.process(decoded.get());
    }

    /** The number of parts that several workers can do ahead of {@link #probe}, as {@link DividedProbe} describes; 0 where there are none. */
    public int divide(VideoSource source, StepProgress progress) {
        // Where workers do not live long enough to list the packets, the probe does without, since it resumes.
        return progress.attempt() > MOST_LISTINGS
                ? 0
                : divisible(source, progress).map(DividedProbe::divide).orElse(0);
    }

    public void probePart(VideoSource source, int part, StepProgress progress) {
        divisible(source, progress).ifPresent(probe -> probe.process(part));
    }

    private Optional<DividedProbe> divisible(VideoSource source, StepProgress progress) {
        FileSystem.Entry entry = entry(source);
        if (entry.folder()
                || entry.size() < DividedProbe.SMALLEST_FILE
                || !source.probeDecodesAll()
                || isImage(source, entry)
                || new StackProbe(storage, entry, clock, progress).applies()) {
            return Optional.empty();
        }
        ProbeCache cache = ProbeCache.of(storage.artifacts(), clock, List.of(entry), source.choice());
        if (!cache.settled() || cache.store().has(cache.key())) {
            return Optional.empty();
        }
        return Optional.of(new DividedProbe(
                new FileProbe(storage, entry, new Selection(source, storage.artifacts()), cache, progress)));
    }

    /** Counts the frames to label, as a rule without decoding them. It fails as {@link #probe} does. */
    public Length length(VideoSource source) {
        FileSystem.Entry entry = entry(source);
        Selection selection = new Selection(source, storage.artifacts());
        StackProbe stack = new StackProbe(storage, entry, clock, StepProgress.UNSHOWN);
        VideoIndex index;
        if (entry.folder()) {
            index = new FolderVideos(storage, entry.location(), clock, StepProgress.UNSHOWN).unread(source);
        } else if (isImage(source, entry)) {
            index = FolderProbe.ofImage(storage, entry, StepProgress.UNSHOWN).index();
        } else if (stack.applies()) {
            index = stack.probe(source, /* decodes= */ false).index();
        } else {
            index = new FileProbe(
                            storage, entry, selection, ProbeCache.unused(storage.artifacts()), StepProgress.UNSHOWN)
                    .probe(FileProbe.Effort.COUNT)
                    .index();
        }
        LabelledFrames labelled = selection.frames(index);
        return new Length(labelled, Selection.rate(labelled, index.seconds()));
    }

    /** The numbers of the video streams of a file that would not be labelled. It reads little more than the header, and fails as {@link #probe} does. */
    public List<Integer> otherStreams(VideoSource source) {
        FileSystem.Entry entry = entry(source);
        if (entry.folder()
                || isImage(source, entry)
                || new StackProbe(storage, entry, clock, StepProgress.UNSHOWN).applies()) {
            return List.of();
        }
        return new FileProbe(
                        storage,
                        entry,
                        new Selection(source, storage.artifacts()),
                        ProbeCache.unused(storage.artifacts()),
                        StepProgress.UNSHOWN)
                .otherStreams();
    }

    /**
     * A video that was labelled under a digest. Of a stack or a folder, that tells the channel, the slice and whether an earlier release read it
     * otherwise, so that outputs and datasets need not.
     */
    public VideoSource asLabelled(VideoSource source, String digest) {
        FileSystem.Entry entry = entry(source);
        if (entry.folder()) {
            return new FolderVideos(storage, entry.location(), clock, StepProgress.UNSHOWN).giving(digest, source);
        }
        StackProbe stack = new StackProbe(storage, entry, clock, StepProgress.UNSHOWN);
        return stack.applies() && !isImage(source, entry)
                ? stack.giving(digest, source).asStack()
                : source;
    }

    /**
     * A labelled video with an index that its frames can be read by. The video is listed again where the store had lost that index, or where its file may have
     * been remuxed or has grown.
     *
     * @throws FlowCutException of type BadInput when it is then gone or has other frames
     */
    public VideoInfo readable(VideoInfo labelled) {
        VideoIndex index = VideoIndex.of(labelled, storage.artifacts());
        String fingerprint = labelled.footage().fingerprint();
        boolean lost = index instanceof VideoIndex.Folder folder && folder.hasNamesAlone();
        boolean rewritten = !fingerprint.isEmpty()
                && index instanceof VideoIndex.File file
                && !file.describes(entry(labelled.source()));
        if (!lost && !rewritten) {
            return labelled;
        }
        FootageConfig start = Settings.with(
                FootageConfig.DEFAULT.forListing(),
                Map.of("toneMap", labelled.source().settings().toneMap()));
        VideoSource source =
                new VideoSource(labelled.source().videoId(), labelled.source().uri(), Optional.empty()).with(start);
        VideoInfo now = probe(asLabelled(source, labelled.digest()));
        if (!now.digest().equals(labelled.digest()) && !FrameChecksums.areIn(fingerprint, now, storage.artifacts())) {
            throw FlowCutException.badInput(source.uri(), "not the video that was labelled: its content changed since");
        }
        return lost || !now.digest().equals(labelled.digest()) ? now : labelled;
    }

    boolean isImage(VideoSource source, FileSystem.Entry entry) {
        // A TIFF file of one page may also be a stack that was cut short, or the first file of a set.
        return !source.choice().orElse(VideoSource.Choice.DEFAULT).stack()
                && Photographs.isImage(storage.files(), entry.location())
                && OmeSet.of(storage.files(), entry).isEmpty();
    }

    FileSystem.Entry entry(VideoSource source) {
        source.choice()
                .map(VideoSource.Choice::fault)
                .filter(fault -> !fault.isEmpty())
                .ifPresent(fault -> {
                    throw new FlowCutException(ErrorType.BAD_INPUT, fault);
                });
        Location place = Location.of(source.uri());
        FileSystem.Entry entry = storage.files()
                .stat(place)
                .orElseThrow(() -> FlowCutException.badInput(place, "no such file or folder"));
        if (!entry.folder() && source.frameList().isPresent()) {
            throw FlowCutException.badInput(place, "a list of frames needs a folder, and this is a file");
        }
        return entry;
    }
}
