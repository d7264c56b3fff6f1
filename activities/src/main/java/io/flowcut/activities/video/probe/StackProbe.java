package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.Calibration;
import io.flowcut.activities.image.FrameTimes;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.LevelRange;
import io.flowcut.activities.image.OmeSet;
import io.flowcut.activities.image.Tiff;
import io.flowcut.activities.image.TiffStack;
import io.flowcut.activities.image.TiffStack.Page;
import io.flowcut.activities.image.TiffStack.Position;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.decode.VideoBytes;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the frames of one channel and slice of a TIFF stack, and the levels that they use. Each channel and slice is a video with a digest of its own. */
final class StackProbe {
    /** The levels are those of so many frames of the whole stack, whatever range is labelled. */
    private static final int SAMPLED = 64;

    private final Storage storage;
    private final FileSystem.Entry entry;
    private final Clock clock;
    private final StepProgress progress;
    private final StepProgress listed;

    /** The SHA-256 of files, by their names as pages have them. */
    private final Map<String, String> contents = new HashMap<>();

    StackProbe(Storage storage, FileSystem.Entry entry, Clock clock, StepProgress progress) {
        this.storage = storage;
        this.entry = entry;
        this.clock = clock;
        this.progress = progress;
        listed = progress.tally("frames listed");
    }

    /** Whether this is a TIFF file. */
    boolean applies() {
        try (Tiff tiff = Tiff.of(storage.files(), entry)) {
            return !entry.folder() && tiff.isTiff();
        }
    }

    /** Whether a file that is fetched anyway is a TIFF file. This needs no request. */
    boolean applies(VideoBytes bytes) {
        try (Tiff tiff = new Tiff(entry.location().toString(), entry.size(), bytes::open)) {
            return tiff.isTiff();
        }
    }

    /** The file, and those of its OME set that are there. */
    List<FileSystem.Entry> files() {
        List<FileSystem.Entry> files = new ArrayList<>(List.of(entry));
        Stream<String> others = OmeSet.of(storage.files(), entry).stream()
                .flatMap(set -> Stream.concat(set.metadataFile().stream(), set.otherFiles().stream()));
        others.forEach(name -> {
            storage.files().stat(entry.location().parent().resolve(name)).ifPresent(files::add);
            listed.finished(0);
        });
        return files;
    }

    /** @param decodes whether the digest and the levels are wanted */
    VideoProber.Result probe(VideoSource source, boolean decodes) {
        FootageConfig settings = source.settings();
        try (Tiff tiff = Tiff.of(storage.files(), entry)) {
            TiffStack inOrder = TiffStack.inFileOrder(tiff, this::countPage);
            TiffStack stack = source.readsAsEarlier() ? inOrder : inOrder.described(beside(), this::countPage);
            stack.size().check(entry.location().toString());
            int channel = settings.channel();
            boolean colour = channel == 0 && stack.channels() == 1 && (stack.samples() == 3 || stack.samples() == 4);
            channel = colour ? 0 : chosen(entry.location(), channel, channels(stack), "channel", "");
            int slice = chosen(entry.location(), settings.slice(), stack.slices(), "slice", "");
            Map<Position, Page> frames = frames(stack, channel, slice);
            List<Page> pages = List.copyOf(frames.values());
            if (pages.size() < 2) {
                String cause = stack.warnings().isEmpty()
                        ? "give the folder that holds the frames"
                        : stack.warnings().get(0);
                throw FlowCutException.badInput(entry.location(), "a single image; " + cause);
            }
            int[] bands = colour ? new int[] {0, 1, 2} : new int[] {(channel - 1) % stack.samples()};
            LevelRange levels = decodes ? levels(tiff, pages, bands) : new LevelRange();
            FrameTimes times = stack.times(List.copyOf(frames.keySet()));
            Calibration calibration = stack.calibration();
            VideoIndex index = new VideoIndex.Stack(
                    entry.size(),
                    entry.modified().toEpochMilli(),
                    decodes ? content("") : "",
                    pages.stream().mapToLong(Page::place).toArray(),
                    bands,
                    levels.reading(/* upright= */ false),
                    times.interval(),
                    calibration.pixelSize(),
                    times.seconds(),
                    calibration.pixelAspect(),
                    decodes ? parts(pages) : List.of());
            List<String> warnings = new ArrayList<>(stack.warnings());
            stack.guess().ifPresent(warnings::add);
            warnings.addAll(calibration.warnings());
            times.warning().ifPresent(warnings::add);
            levels.warning().ifPresent(warnings::add);
            String digest = decodes ? digest(stack, inOrder, channel, slice) : "";
            return new VideoProber.Result(
                    digest,
                    stack.size(),
                    index,
                    warnings,
                    Optional.empty(),
                    Optional.empty(),
                    calibration.pixelSize(),
                    List.of(),
                    List.of());
        }
    }

    private void countPage() {
        listed.finished(0);
    }

    private OmeSet.Folder beside() {
        return Tiff.beside(storage.files(), entry.location());
    }

    private LevelRange levels(Tiff own, List<Page> pages, int[] bands) {
        LevelRange levels = new LevelRange();
        int sampled = Math.min(SAMPLED, pages.size());
        StepProgress read = progress.counting("frames sampled", sampled);
        for (int i = 0; i < sampled; i++) {
            Page page = pages.get((int) ((long) i * (pages.size() - 1) / (sampled - 1)));
            try (Tiff other = page.file().isEmpty() ? null : Tiff.of(storage.files(), file(page.file()))) {
                new ImageDecoder()
                        .look((other == null ? own : other).read(page.place(), /* shown= */ true), bands, levels);
            }
            read.finished(i + 1);
        }
        return levels;
    }

    private List<VideoIndex.Part> parts(List<Page> pages) {
        Map<String, List<Integer>> frames = new LinkedHashMap<>();
        for (int frame = 0; frame < pages.size(); frame++) {
            frames.computeIfAbsent(pages.get(frame).file(), none -> new ArrayList<>())
                    .add(frame);
        }
        frames.remove("");
        List<VideoIndex.Part> parts = new ArrayList<>();
        frames.forEach((name, own) -> {
            FileSystem.Entry file = file(name);
            parts.add(new VideoIndex.Part(name, file.size(), file.modified().toEpochMilli(), content(name), own));
        });
        return parts;
    }

    private static int channels(TiffStack stack) {
        return stack.channels() * stack.samples();
    }

    /** @param channel from 1, like the slice; 0 for colours */
    private static Map<Position, Page> frames(TiffStack stack, int channel, int slice) {
        return stack.frames(Math.max(0, channel - 1) / stack.samples(), slice - 1);
    }

    /**
     * The channel or slice that an option chooses, from 1.
     *
     * @param listed what a refusal says of them after their number
     */
    static int chosen(Location video, int number, int count, String what, String listed) {
        if (number > count || (number == 0 && count > 1)) {
            String several =
                    "has " + count + " " + what + "s" + listed + "; choose one with --" + what + " 1 to " + count;
            String single = "has one " + what + " only; leave out --" + what;
            throw FlowCutException.badInput(video, count == 1 ? single : several);
        }
        return Math.max(1, number);
    }

    /** Where the metadata give other frames than the order of the file does, it is another video than earlier releases read. */
    private String digest(TiffStack stack, TiffStack inOrder, int channel, int slice) {
        List<Page> pages = List.copyOf(frames(stack, channel, slice).values());
        String plane = "channel " + channel + ", slice " + slice;
        Sha256 digest = new Sha256();
        if (pages.equals(List.copyOf(frames(inOrder, channel, slice).values()))) {
            return digest.text(content("")).text(plane).hex();
        }
        pages.forEach(page -> digest.text(content(page.file())).text(Long.toString(page.place())));
        return digest.text(plane).hex();
    }

    private FileSystem.Entry file(String name) {
        if (name.isEmpty()) {
            return entry;
        }
        Location place = entry.location().parent().resolve(name);
        return storage.files().stat(place).orElseThrow(() -> FlowCutException.badInput(place, "no such file"));
    }

    private String content(String name) {
        return contents.computeIfAbsent(name, any -> {
            FileSystem.Entry file = file(name);
            ProbeCache cache = ProbeCache.of(storage.artifacts(), clock, List.of(file), Optional.empty());
            return cache.digest(storage.files(), file, progress);
        });
    }

    /** The source with the channel, the slice and the reading that give a digest; with the first ones where none does. */
    VideoSource giving(String digest, VideoSource source) {
        try (Tiff tiff = Tiff.of(storage.files(), entry)) {
            TiffStack inOrder = TiffStack.inFileOrder(tiff, this::countPage);
            TiffStack stack;
            try {
                stack = inOrder.described(beside(), this::countPage);
            } catch (FlowCutException e) {
                // An earlier release may have read what is refused now.
                e.rethrowUnless(ErrorType.BAD_INPUT);
                return giving(digest, source.asEarlier(), inOrder, inOrder).orElseThrow(() -> e);
            }
            if (channels(stack) * stack.slices() == 1 && frames(stack, 1, 1).equals(frames(inOrder, 1, 1))) {
                return source;
            }
            return giving(digest, source, stack, inOrder)
                    .or(() -> giving(digest, source.asEarlier(), inOrder, inOrder))
                    .orElse(source.with(source.settings().inPlane(1, 1)));
        }
    }

    private Optional<VideoSource> giving(String digest, VideoSource source, TiffStack stack, TiffStack inOrder) {
        for (int channel = 0; channel <= channels(stack); channel++) {
            for (int slice = 1; slice <= stack.slices(); slice++) {
                if (digest(stack, inOrder, channel, slice).equals(digest)) {
                    return Optional.of(
                            source.with(source.settings().inPlane(channel, stack.slices() == 1 ? 0 : slice)));
                }
            }
        }
        return Optional.empty();
    }
}
