package io.flowcut.activities.formats.export;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.google.common.base.Suppliers;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.benchmark.LabelledDataset.Recording;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.FrameRecords;
import io.flowcut.activities.output.FrameSample;
import io.flowcut.activities.output.FramesOrGrey;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.output.Thumbnails;
import io.flowcut.activities.output.VideoEnds;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.video.FolderFrames;
import io.flowcut.activities.video.FrameChecksums;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.ReleasedReading;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The frames of a dataset: images beside its labels or, of what {@code flowcut label} wrote, the videos that were labelled. */
public final class DatasetImages {
    private static final Logger LOG = LoggerFactory.getLogger(DatasetImages.class);
    private static final int JPEG_QUALITY = 93;

    private final LabelledDataset dataset;
    private final Storage storage;
    private final Location folder;
    private final Map<String, SourceVideo> sources;
    private final boolean severalRegions;
    private final Supplier<Map<String, VideoResult>> recorded = Suppliers.memoize(this::readResults);
    private final Supplier<FrameRecords> frameRecords;
    private final Supplier<Boolean> reachesStore = Suppliers.memoize(this::tryStore);

    /** @param folder where the dataset lies */
    public DatasetImages(LabelledDataset dataset, Location folder, Storage storage) {
        this.dataset = dataset;
        this.folder = folder;
        this.storage = storage;
        boolean ours = Stream.of(
                        new PackedFolder(storage.files(), folder).labelFile(), folder.resolve(OutputNames.SUMMARY))
                .allMatch(storage.files()::isFile);
        Optional<StoredSummary> run = ours
                ? Optional.of(StoredSummary.read(new LabelFiles(storage.files()), folder.uri()))
                : Optional.empty();
        sources = run.map(StoredSummary::byId).orElse(Map.of());
        frameRecords = Suppliers.memoize(() -> new FrameRecords(storage.files(), folder));
        severalRegions = run.filter(one -> areSeveral(one.config().region())).isPresent();
    }

    /** What run.json says of a video. */
    Optional<SourceVideo> source(LabelledVideo video) {
        return Optional.ofNullable(sources.get(video.name())).filter(source -> source.frames() == video.frames());
    }

    /** What the output itself holds about the frames of a video; empty where an earlier release wrote it. */
    Optional<FrameRecords.Frames> frames(SourceVideo source) {
        return frameRecords.get().of(source);
    }

    /** What the probe found when a video was labelled; empty where the artifacts of its labels are gone. */
    Optional<VideoInfo> recorded(SourceVideo source) {
        return Optional.ofNullable(recorded.get().get(source.videoId()))
                .filter(video -> !wasRestored(source))
                .map(VideoResult::info)
                .filter(info -> info.digest().equals(source.digest()));
    }

    /** Whether the store had lost what the probe found, and has only what its labels tell. */
    boolean wasRestored(SourceVideo source) {
        return Optional.ofNullable(recorded.get().get(source.videoId()))
                .flatMap(VideoResult::kept)
                .filter(VideoOrigin.Kept::restored)
                .isPresent();
    }

    /**
     * The labelled videos whose frames cannot be read, since they have expired or changed.
     *
     * @return their names, in the order of the dataset
     * @throws FlowCutException with the cause of the first, where that holds for all videos
     */
    public Set<String> missing() {
        Map<String, FlowCutException> causes = new LinkedHashMap<>();
        for (LabelledVideo video : dataset.videos()) {
            try {
                source(video).ifPresent(this::labelled);
                if (dataset.isAssembled()) {
                    dataset.open(video).ifPresent(FrameSource::close);
                }
            } catch (FlowCutException e) {
                if (!FramesOrGrey.isMissing(e)) {
                    throw e;
                }
                causes.put(video.name(), e);
            }
        }
        if (!causes.isEmpty() && causes.size() == dataset.videos().size()) {
            throw causes.values().iterator().next();
        }
        return causes.keySet();
    }

    /** The names of the files that a video's frames were read from; none unless it is a folder, of which the artifacts or the files are still there. */
    List<String> frameFiles(LabelledVideo video) {
        return source(video)
                .flatMap(this::frames)
                .map(FrameRecords.Frames::files)
                .orElseGet(() -> probedFiles(video));
    }

    private List<String> probedFiles(LabelledVideo video) {
        Optional<SourceVideo> source = source(video).filter(any -> reachesStore());
        Optional<VideoInfo> info = source.flatMap(this::recorded);
        try {
            return info.or(() -> source.filter(this::isFolderOnDisk).map(this::labelled))
                    .map(one -> VideoIndex.fileNames(one, storage.artifacts()))
                    .orElse(List.of());
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            // Other images lie there now, so the labels have the only names that are left.
            return List.of();
        }
    }

    private boolean isFolderOnDisk(SourceVideo source) {
        Location place = Location.of(source.uri());
        return place.path().isPresent() && storage.files().isFolder(place);
    }

    /** Formats without images need the store only for details, so they go on where it is out of reach. */
    boolean reachesStore() {
        return reachesStore.get();
    }

    private boolean tryStore() {
        try {
            var _ = recorded.get();
            return true;
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.STORAGE);
            LOG.warn(
                    "the frame rates and the file extensions of frames are not known without the store: {}",
                    e.getMessage());
            return false;
        }
    }

    /** The names that the labels give the frames of a video, with the endings of their files. */
    List<String> withTrueEndings(LabelledVideo video) {
        List<String> names = dataset.frameNames(video);
        List<String> files = frameFiles(video);
        return files.isEmpty()
                ? names
                : new ComputedList<>(
                        names.size(),
                        frame -> StringUtils.substringBeforeLast(names.get(frame), "/") + "/" + files.get(frame));
    }

    ArtifactStore artifacts() {
        return storage.artifacts();
    }

    /** The regions of a video that was labelled in several; else none. Empty where the run had several, and the artifacts that tell are gone. */
    Optional<List<Rle>> regions(LabelledVideo video) {
        Optional<SourceVideo> source = source(video);
        return source.flatMap(this::frames)
                .map(FrameRecords.Frames::regions)
                .or(() -> source.flatMap(this::recorded).map(info -> FrameRecords.regionsOf(info, storage.artifacts())))
                .or(() -> source.isPresent() && severalRegions ? Optional.empty() : Optional.of(List.of()));
    }

    private static boolean areSeveral(String regions) {
        return FootageConfig.shapes(regions).size() > 1;
    }

    private Map<String, VideoResult> readResults() {
        try {
            Optional<OutputManifest> run = OutputManifest.beside(storage.files(), folder);
            Outcomes outcomes = new Outcomes(storage.artifacts());
            return run.map(one -> outcomes.byId(one.found())).orElse(Map.of());
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            return Map.of();
        }
    }

    static final class Frames implements AutoCloseable {
        private final IntFunction<Supplier<RgbImage>> reader;
        private final DoubleSupplier pixelAspect;
        private final Runnable closer;

        /** @param pixelAspect width over height of a pixel */
        Frames(IntFunction<Supplier<RgbImage>> reader, DoubleSupplier pixelAspect, Runnable closer) {
            this.reader = reader;
            this.pixelAspect = pixelAspect;
            this.closer = closer;
        }

        /** As {@link FrameSource#readDeferred}. */
        Supplier<RgbImage> read(int frame) {
            return reader.apply(frame);
        }

        /** Begins a video of these frames. */
        Mp4Writer mp4(Path file, LabelledVideo video, double rate) {
            return new Mp4Writer(file, video.width(), video.height(), rate, pixelAspect.getAsDouble());
        }

        @Override
        public void close() {
            closer.run();
        }
    }

    /** @throws FlowCutException of type BadInput when there are none, or others than were labelled */
    Frames open(LabelledVideo video) {
        Optional<FrameSource> own = dataset.open(video);
        if (own.isPresent()) {
            return new Frames(own.get()::readDeferred, () -> 1, own.get()::close);
        }
        SourceVideo source = sources.get(video.name());
        if (source == null) {
            IntFunction<Supplier<RgbImage>> reader = frame -> {
                Path file = file(video, frame);
                return () -> decoded(file);
            };
            return new Frames(reader, () -> 1, () -> {});
        }
        VideoInfo info = labelled(source);
        FrameSource frames = VideoIndex.open(info, storage);
        return new Frames(frames::readDeferred, () -> VideoIndex.pixelAspect(info, storage.artifacts()), frames::close);
    }

    /** One frame of a video; empty where the video has expired or changed. */
    public Optional<RgbImage> image(LabelledVideo video, int frame) {
        try (Frames frames = open(video)) {
            return Optional.of(frames.read(frame).get());
        } catch (FlowCutException e) {
            if (!FramesOrGrey.isUnreadable(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Empty for images beside a dataset's labels. */
    Optional<Recording> recording(LabelledVideo video) {
        return source(video)
                .map(source -> new Recording(
                        source.uri(), source.digest(), source.footage().fingerprint()))
                .or(() -> dataset.recording(video));
    }

    Optional<FrameSample> sample(LabelledVideo video) {
        return recording(video)
                .map(source -> FrameSample.of(
                        storage, source.uri(), source.digest(), source.fingerprint(), StepProgress.UNSHOWN))
                .orElseGet(() -> dataset.image(video, 0)
                        .map(any -> FrameSample.of(video.frames(), frame -> decoded(file(video, frame)))));
    }

    Optional<VideoEnds> ends(LabelledVideo video) {
        return recording(video)
                .flatMap(source -> VideoEnds.of(
                        storage, source.uri(), source.digest(), source.fingerprint(), StepProgress.UNSHOWN));
    }

    Optional<Thumbnails> thumbnails(LabelledVideo video, FrameRange range) {
        Thumbnails.Format format =
                new Thumbnails.Format(new FrameSize(video.width(), video.height()), VideoIndex.USUAL_RATE);
        return recording(video)
                .map(source -> Thumbnails.of(
                        storage, source.uri(), source.digest(), source.fingerprint(), range, StepProgress.UNSHOWN))
                .orElseGet(() -> dataset.image(video, 0)
                        .map(any -> Thumbnails.of(
                                new FrameRange(0, video.frames()), format, frame -> decoded(file(video, frame)))));
    }

    private RgbImage decoded(Path file) {
        return new ImageDecoder()
                .decode(
                        file.toString(),
                        FolderFrames.read(storage, Location.of(file)),
                        ImageReading.AS_STORED,
                        Integer.MAX_VALUE);
    }

    private Path file(LabelledVideo video, int frame) {
        String missing = "the dataset has no images of its frames, which this format needs";
        return dataset.image(video, frame).orElseThrow(() -> badInput(video.name(), missing));
    }

    /** The video as it was read when it was labelled. */
    VideoInfo labelled(SourceVideo source) {
        return recorded(source).filter(info -> isUntouchedFile(source, info)).orElseGet(() -> probed(source));
    }

    /** Such a video needs no probe, which may decode all of it. */
    private boolean isUntouchedFile(SourceVideo source, VideoInfo info) {
        return info.source().uri().equals(source.uri())
                && storage.artifacts().present(info.index()).isPresent()
                && VideoIndex.of(info, storage.artifacts()) instanceof VideoIndex.File index
                && storage.files()
                        .statFile(Location.of(source.uri()))
                        .filter(index::describes)
                        .isPresent();
    }

    private VideoInfo probed(SourceVideo source) {
        VideoProber prober = new VideoProber(storage);
        VideoInfo now = prober.probe(prober.asLabelled(
                new VideoSource(source.videoId(), source.uri(), Optional.empty()).with(settings(source)),
                source.digest()));
        return ReleasedReading.of(now, source.digest(), source.width(), source.height(), storage.artifacts())
                .or(() -> Optional.of(now)
                        .filter(file ->
                                FrameChecksums.areIn(source.footage().fingerprint(), file, storage.artifacts())))
                .orElseThrow(
                        () -> badInput(source.uri(), "not the video that was labelled: its content changed since"));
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

    /** Says where the image of a frame goes. */
    interface Places {
        /**
         * @param name the one that the dataset gives the frame
         * @return its path in the export; empty to leave it out
         */
        Optional<String> of(LabelledVideo video, int frame, String name);
    }

    /** Writes each labelled frame to its place, as JPEG or PNG. Returns the number of objects. */
    long write(FramePipeline pipeline, OutputFolder output, Places places) {
        long objects = 0;
        for (LabelledVideo video : dataset.videos()) {
            List<String> names = dataset.frameNames(video);
            SeenObjects seen = new SeenObjects(dataset, video);
            boolean written = false;
            try (Frames frames = open(video)) {
                for (int frame : dataset.labelledFrames(video)) {
                    Optional<String> file = places.of(video, frame, names.get(frame));
                    if (file.isEmpty()) {
                        pipeline.skip();
                        continue;
                    }
                    Supplier<RgbImage> image = frames.read(frame);
                    pipeline.add(video, () -> write(output, file.get(), seen.painted(image.get(), frame)));
                    written = true;
                }
            }
            objects += written ? seen.count() : 0;
        }
        return objects;
    }

    /** Writes an image as PNG or JPEG, by the ending of the file. */
    static void write(OutputFolder output, String file, RgbImage image) {
        boolean png = file.toLowerCase(Locale.ROOT).endsWith(".png");
        output.write(file, png ? ImageEncoder.png(image) : ImageEncoder.jpeg(image, JPEG_QUALITY));
    }
}
