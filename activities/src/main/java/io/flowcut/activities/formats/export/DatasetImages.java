package io.flowcut.activities.formats.export;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.FrameFiles;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.LabelRun;
import io.flowcut.activities.output.LabelRun.SourceVideo;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.video.EarlierReading;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageWriteParam;
import javax.imageio.ImageWriter;
import javax.imageio.stream.MemoryCacheImageOutputStream;

/** The frames of a dataset: images beside its labels or, of what {@code flowcut label} wrote, the videos that were labelled. */
public final class DatasetImages {
    /** Frames a second of a video that is a folder of images. */
    static final double PER_SECOND = VideoIndex.USUAL_RATE;

    private static final float QUALITY = 0.93f;

    private final LabelledDataset dataset;
    private final Storage storage;
    private final Map<String, SourceVideo> sources = new HashMap<>();

    /** @param folder where the dataset lies */
    public DatasetImages(LabelledDataset dataset, Path folder, Storage storage) {
        this.dataset = dataset;
        this.storage = storage;
        if (DatasetFinder.isLabels(folder)) {

            String uri = Location.of(folder).uri();
            LabelRun.read(new LabelFiles(storage.files()), uri)
                    .videos()
                    .forEach(video -> sources.put(video.videoId(), video));
        }
    }

    interface Frames extends AutoCloseable {
        BufferedImage read(int frame);

        default double perSecond() {
            return PER_SECOND;
        }

        /** Width over height of a pixel. */
        default double pixelAspect() {
            return 1;
        }

        @Override
        default void close() {}
    }

    /** @throws FlowCutException of type BadInput when there are none, or others than were labelled */
    Frames open(LabelledVideo video) {
        SourceVideo source = sources.get(video.name());
        if (source == null) {
            return frame -> opaque(FrameFiles.image(dataset.image(video, frame)
                    .orElseThrow(() -> FlowCutException.badInput(
                            video.name(), "the dataset has no images of its frames, which this format needs"))));
        }
        VideoInfo info = labelled(source);
        FrameSource frames = VideoIndex.open(info, storage);
        return new Frames() {
            @Override
            public BufferedImage read(int frame) {
                return frames.read(frame).buffered();
            }

            @Override
            public double perSecond() {
                return VideoIndex.framesPerSecond(info, storage.artifacts()).orElse(PER_SECOND);
            }

            @Override
            public double pixelAspect() {
                return VideoIndex.pixelAspect(info, storage.artifacts());
            }

            @Override
            public void close() {
                frames.close();
            }
        };
    }

    /** The video as it was read when it was labelled. */
    private VideoInfo labelled(SourceVideo source) {
        VideoProber prober = new VideoProber(storage);
        VideoInfo now = prober.probe(prober.asLabelled(
                new VideoSource(source.videoId(), source.uri(), Optional.empty()).with(settings(source)),
                source.digest()));
        return EarlierReading.of(now, source.digest(), source.width(), source.height(), storage.artifacts())
                .orElseThrow(() -> FlowCutException.badInput(
                        source.uri(), "not the video that was labelled: its content changed since"));
    }

    /** Settings under which the probe decodes no more than the range that was labelled, and colours are the same. */
    private FootageConfig settings(SourceVideo source) {
        Footage known = source.footage();
        if (known == null) {
            return FootageConfig.DEFAULT;
        }
        FootageConfig settings = known.toneMapped() || known.hdr().equals(Footage.SDR)
                ? FootageConfig.DEFAULT
                : FootageConfig.DEFAULT.withoutToneMap();
        LabelledFrames labelled = known.labelled();
        return labelled.count() == source.frames() ? settings : settings.between(labelled.first(), labelled.end());
    }

    /** Writes the labelled frames under their names, as JPEG or PNG. */
    void write(OutputFolder output, String folder) {
        for (LabelledVideo video : dataset.videos()) {
            List<String> names = dataset.frameNames(video);
            SeenObjects seen = new SeenObjects(dataset, video);
            try (Frames frames = open(video)) {
                for (int frame : dataset.labelledFrames(video)) {
                    BufferedImage image = seen.painted(frames.read(frame), frame);
                    boolean png = names.get(frame).toLowerCase(Locale.ROOT).endsWith(".png");
                    output.write(folder + names.get(frame), png ? ImageEncoder.png(image) : jpeg(image));
                }
            }
        }
    }

    /** A copy without transparency. */
    static BufferedImage opaque(BufferedImage image) {
        BufferedImage copy = new BufferedImage(image.getWidth(), image.getHeight(), BufferedImage.TYPE_INT_RGB);
        Graphics2D graphics = copy.createGraphics();
        graphics.drawImage(image, 0, 0, null);
        graphics.dispose();
        return copy;
    }

    static byte[] jpeg(BufferedImage image) {
        ImageWriter writer = ImageIO.getImageWritersByFormatName("jpeg").next();
        ByteArrayOutputStream jpeg = new ByteArrayOutputStream();
        try (MemoryCacheImageOutputStream out = new MemoryCacheImageOutputStream(jpeg)) {
            ImageWriteParam quality = writer.getDefaultWriteParam();
            quality.setCompressionMode(ImageWriteParam.MODE_EXPLICIT);
            quality.setCompressionQuality(QUALITY);
            writer.setOutput(out);
            writer.write(null, new IIOImage(image, null, null), quality);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            writer.dispose();
        }
        return jpeg.toByteArray();
    }
}
