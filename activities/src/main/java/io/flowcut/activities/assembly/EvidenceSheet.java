package io.flowcut.activities.assembly;

import io.flowcut.activities.assembly.DatasetVideos.IndexedVideo;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.ContactSheet;
import io.flowcut.activities.output.MaskOverlay;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.awt.image.BufferedImage;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The image on the card of a dataset: a row with samples of each kind of pseudo-label. */
final class EvidenceSheet {

    private static final int COLUMNS = 6;
    private static final int SIDE = 200;

    /** The margin around a mask, in its longer sides. */
    private static final double MARGIN = 0.6;

    /** With their colours in the palette: green, yellow and red. */
    enum Kind {
        CONFIRMED(2),
        DOUBTFUL(3),
        REFUTED(1);

        private final int colour;

        Kind(int colour) {
            this.colour = colour;
        }
    }

    private record Sample(IndexedVideo video, int frame, Rle mask) {}

    /** Those with the smallest hashes, which are a random choice that is the same every time. */
    private final Map<Kind, NavigableMap<String, Sample>> samples = new EnumMap<>(Kind.class);

    private final Set<String> warnings = new LinkedHashSet<>();

    void offer(Kind kind, IndexedVideo video, int frame, Rle mask) {
        NavigableMap<String, Sample> chosen = samples.computeIfAbsent(kind, any -> new TreeMap<>());
        chosen.put(Sha256.of(mask.compressed()), new Sample(video, frame, mask));
        if (chosen.size() > COLUMNS) {
            chosen.pollLastEntry();
        }
    }

    byte[] png(Storage storage) {
        ContactSheet sheet = new ContactSheet(COLUMNS, SIDE, SIDE);
        samples.forEach((kind, chosen) -> {
            for (Sample sample : chosen.values()) {
                read(sample, storage)
                        .ifPresent(image -> sheet.add(
                                around(sample.mask(), kind, image),
                                kind.name().toLowerCase(Locale.ROOT) + ", frame " + sample.frame()));
            }
            sheet.endRow();
        });
        return sheet.png();
    }

    /** Of the videos that could not be read. The dataset does not need them. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    private Optional<RgbImage> read(Sample sample, Storage storage) {
        IndexedVideo video = sample.video();
        VideoProber prober = new VideoProber(storage);
        try {
            VideoSource start = new VideoSource(video.videoId(), video.uri(), Optional.empty())
                    .with(FootageConfig.DEFAULT.forListing());
            VideoInfo info = prober.probe(prober.asLabelled(start, video.digest()));
            if (!info.digest().equals(video.digest())) {
                throw FlowCutException.badInput(video.uri(), "not the video that was labelled");
            }
            try (FrameSource frames = VideoIndex.open(info, storage)) {
                return Optional.of(frames.read(sample.frame()));
            }
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            warnings.add(e.getMessage() + "; the card has no sample of it");
            return Optional.empty();
        }
    }

    private static BufferedImage around(Rle mask, Kind kind, RgbImage image) {
        int margin =
                (int) Math.ceil(MARGIN * Math.max(mask.box().width(), mask.box().height())) + 8;
        Box area = mask.box().grown(margin, margin).within(new Box(0, 0, image.width(), image.height()));
        double scale = (double) SIDE / Math.max(area.width(), area.height());
        int width = (int) Math.ceil(scale * area.width());
        int height = (int) Math.ceil(scale * area.height());
        MaskOverlay overlay =
                new MaskOverlay(image.cut(area).resized(width, height).buffered());
        overlay.add(kind.colour, Rle.encode(mask.decode().cut(area)).resized(width, height));
        return overlay.paint();
    }
}
