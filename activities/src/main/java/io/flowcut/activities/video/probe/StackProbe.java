package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.LevelRange;
import io.flowcut.activities.image.Tiff;
import io.flowcut.activities.image.TiffStack;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/** Finds the frames of one channel and slice of a TIFF stack, and the levels that they use. Each channel and slice is a video with a digest of its own. */
record StackProbe(Storage storage, FileSystem.Entry entry, Clock clock, StepProgress progress) {
    /** The levels are those of so many frames of the whole stack, whatever range is labelled. */
    private static final int SAMPLED = 64;

    /** Whether this is a TIFF file. */
    boolean applies() {
        try (Tiff tiff = Tiff.of(storage.files(), entry)) {
            return !entry.folder() && tiff.isTiff();
        }
    }

    /** @param decodes whether the digest and the levels are wanted */
    VideoProber.Result probe(FootageConfig settings, boolean decodes) {
        try (Tiff tiff = Tiff.of(storage.files(), entry)) {
            TiffStack stack = open(tiff);
            stack.size().check(entry.location().toString());
            int channel = settings.channel();
            boolean colour = channel == 0 && stack.channels() == 1 && (stack.samples() == 3 || stack.samples() == 4);
            channel = colour ? 0 : chosen(channel, channels(stack), "channel");
            int slice = chosen(settings.slice(), stack.slices(), "slice");
            long[] pages = stack.frames(Math.max(0, channel - 1) / stack.samples(), slice - 1);
            if (pages.length < 2) {
                throw FlowCutException.badInput(
                        entry.location(), "a single image; give the folder that holds the frames");
            }
            int[] bands = colour ? new int[] {0, 1, 2} : new int[] {(channel - 1) % stack.samples()};
            LevelRange levels = new LevelRange();
            int sampled = decodes ? Math.min(SAMPLED, pages.length) : 0;
            StepProgress read = progress.counting("frames sampled", sampled);
            for (int i = 0; i < sampled; i++) {
                long page = pages[(int) ((long) i * (pages.length - 1) / (sampled - 1))];
                new ImageDecoder().look(tiff.read(page, /* shown= */ true), bands, levels);
                read.finished(i + 1);
            }
            String content = decodes ? content() : "";
            long modified = entry.modified().toEpochMilli();
            ImageReading reading = levels.reading(/* upright= */ false);
            VideoIndex index = new VideoIndex.Stack(
                    entry.size(), modified, content, pages, bands, reading, stack.interval(), stack.pixelSize());
            String digest = digest(content, channel, slice);
            return new VideoProber.Result(
                    digest, stack.size(), index, stack.warnings(), Optional.empty(), Optional.empty());
        }
    }

    private TiffStack open(Tiff tiff) {
        StepProgress listed = progress.tally("frames listed");
        return new TiffStack(tiff, () -> listed.finished(0));
    }

    private static int channels(TiffStack stack) {
        return stack.channels() * stack.samples();
    }

    /** From 1. */
    private int chosen(int number, int count, String what) {
        if (number > count || (number == 0 && count > 1)) {
            String several = "has " + count + " " + what + "s; choose one with --" + what + " 1 to " + count;
            String single = "has one " + what + " only; leave out --" + what;
            throw FlowCutException.badInput(entry.location(), count == 1 ? single : several);
        }
        return Math.max(1, number);
    }

    /** @param channel 0 for colours */
    private static String digest(String content, int channel, int slice) {
        String plane = "channel " + channel + ", slice " + slice;
        return new Sha256().text(content).text(plane).hex();
    }

    private String content() {
        return ProbeCache.of(storage.artifacts(), clock, List.of(entry), Optional.empty())
                .digest(() ->
                        Sha256.of(storage.files(), entry.location(), progress.countingBytes("hashed", entry.size())));
    }

    /** The settings with the channel and slice that give a digest; the first ones where none does. */
    FootageConfig giving(String digest, FootageConfig settings) {
        try (Tiff tiff = Tiff.of(storage.files(), entry)) {
            TiffStack stack = open(tiff);
            if (channels(stack) == 1 && stack.slices() == 1) {
                return settings;
            }
            String content = content();
            for (int channel = 0; channel <= channels(stack); channel++) {
                for (int slice = 1; slice <= stack.slices(); slice++) {
                    if (digest(content, channel, slice).equals(digest)) {
                        return settings.inPlane(channel, stack.slices() == 1 ? 0 : slice);
                    }
                }
            }
            return settings.inPlane(1, 1);
        }
    }
}
