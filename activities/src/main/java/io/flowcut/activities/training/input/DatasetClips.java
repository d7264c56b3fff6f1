package io.flowcut.activities.training.input;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.base.Suppliers;
import com.google.common.collect.Lists;
import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.base.random.SeededRandom;
import io.flowcut.activities.base.step.DataWait;
import io.flowcut.activities.base.step.ReadAhead;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.solo.SoloHead;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.ModelRecipe;
import io.flowcut.activities.models.trained.WholeFrame;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.ClipCanvas.ClipPlacement;
import io.flowcut.workflows.config.AugmentationConfig;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clips of an assembled dataset's segments or single frames, augmented: mirrored, resized and cropped, with objects of another segment
 * pasted in (G. Ghiasi et al., "Simple Copy-Paste is a Strong Data Augmentation Method for Instance Segmentation", CVPR
 * 2021) and colours changed, everything alike in all frames of a clip. Several threads make the next clips, each of which depends on its position alone.
 * An example whose video cannot be read gives way to a random other one.
 * Not thread-safe.
 */
public final class DatasetClips implements ClipSource {
    /** To be raised when the same dataset and settings give other clips. */
    private static final int VERSION = 1;

    /** Frames whose objects make the crowds of one image. */
    private static final int DONORS = 6;

    /** They come from so many frames across the dataset, since the first use of each costs a seek in a video. */
    private static final int DONOR_POOL = 512;

    /** The side, in pixels of the input, that three quarters of the objects should reach: two patches. */
    private static final double LEAST_SIDE = 32;

    /** The time of inference grows faster than the number of pixels; this takes four times as long. */
    private static final double LARGEST_ZOOM = 1.75;

    /** The share of the images that get pasted crowds, for each object of an average frame. */
    private static final double PASTED_PER_OBJECT = 0.1;

    /** The share of the images that are rotated. More of them would cost accuracy on upright objects. */
    private static final double ROTATED_SHARE = 1.0 / 3;

    private static final double MOST_DEGREES = 30;

    private static final int SIZE_SAMPLES = 256;
    private static final int SMALL_DATASET = 2000;

    /** Threads that make clips of a dataset in S3, and mostly wait. They take half of a process's connections. */
    private static final int DISTANT_THREADS = 32;

    /** Clips ahead for each thread, so that the others go on while one clip takes long. */
    private static final int AHEAD = 4;

    /** About the bytes of a clip for each of its pixels: the colours, and the masks of a dozen objects. */
    private static final int CLIP_BYTES = 16;

    /** Examples that are drawn for one clip before the training gives up. They suffice while one in a hundred can be read. */
    private static final int MOST_DRAWS = 10_000;

    private static final long ORDER = 1;
    private static final long AUGMENTATION = 2;

    private final AssembledDataset dataset;
    private final DatasetSide examples;
    private final List<String> classes;
    private final String digest;
    private final DatasetFrames frames;
    private final UnreadableVideos unreadable;
    private final NetworkConfig inference;
    private final AugmentationConfig augmentation;

    private final ModelRecipe recipe;

    private final boolean pseudoLabelled;

    private final boolean rotates;

    private final long seed;
    private final int clipFrames;
    private final int height;
    private final int width;
    private final ReadAhead<TrainingClip> ahead;
    private final Supplier<Integer> decodeOnce;
    private final Cache<EpochOrder, int[]> orders =
            Caffeine.newBuilder().maximumSize(4).executor(Runnable::run).build();
    private final Cache<Integer, Example> donors =
            Caffeine.newBuilder().initialCapacity(DONOR_POOL).build();

    /** With a thread for each core, or with more where they would wait for S3. */
    DatasetClips(
            AssembledDataset dataset,
            TrainingConfig config,
            Storage storage,
            ObjectnessNetwork objectness,
            long cacheBytes) {
        this(
                dataset,
                config,
                storage,
                objectness,
                cacheBytes,
                dataset.isDistant() ? DISTANT_THREADS : Runtime.getRuntime().availableProcessors());
    }

    /** @param cacheBytes limit to the frames that are kept in memory, and to the clips beyond two batches that are made ahead */
    DatasetClips(
            AssembledDataset dataset,
            TrainingConfig config,
            Storage storage,
            ObjectnessNetwork objectness,
            long cacheBytes,
            int threads) {
        this.dataset = dataset;
        DatasetSide train = dataset.train();
        NetworkConfig network = config.network();
        examples = network.exportsGraph() ? train.singleFrames() : train;
        classes = train.classes();
        unreadable = new UnreadableVideos(dataset, Split.TRAIN, storage.files());
        recipe = ModelRecipe.of(config);
        List<Example> samples =
                recipe.sizesInputForObjects() ? dataset.load(Example.spread(examples, SIZE_SAMPLES)) : List.of();
        inference = recipe.sizesInputForObjects() ? sizedForObjects(network, samples) : network;
        AugmentationConfig zoomed = config.augmentation().zoomed((double) inference.width() / network.width());
        augmentation = recipe.pastesByDensity() ? asCrowdedAs(samples, zoomed) : zoomed;
        pseudoLabelled = areMostlyUnchecked(samples);
        rotates = recipe.rotates(pseudoLabelled, augmentation);
        seed = config.loop().seed();
        clipFrames = config.loop().clipFrames();
        height = network.height();
        width = network.width();
        int length = examples.origin(0).frames().size();
        if (clipFrames > length) {
            String range = "1 to " + length + ", the frames of a segment of " + dataset;
            throw Settings.invalid("training.clipFrames", clipFrames, range);
        }
        digest = StepKey.of("clips", VERSION)
                .input(dataset.digest())
                .input(clipFrames + " frames, seed " + seed
                        + (recipe.trustsAnnotation() ? ", annotation is complete" : "") + (rotates ? ", rotated" : ""))
                .config(network)
                .config(augmentation)
                .hex();
        int widest = (int) Math.ceil(width * augmentation.scaleMax());
        int highest = (int) Math.ceil(height * augmentation.scaleMax());
        frames = new DatasetFrames(
                storage, Optional.of(objectness).filter(any -> network.look()), widest, highest, cacheBytes);
        long fitting = cacheBytes / ((long) CLIP_BYTES * clipFrames * height * width);
        int clips = (int) Math.max(2L * config.loop().batch(), Math.min(fitting, (long) AHEAD * threads));
        ahead = new ReadAhead<>("flowcut-clips", this::make, 1, clips, Math.min(threads, clips));
        decodeOnce = Suppliers.memoize(() -> decodeAll(threads));
    }

    /**
     * Opens the training side of a dataset; clips are read ahead on other threads.
     *
     * @param uri what {@code flowcut dataset assemble} wrote: a path, a {@code file:} URI or {@code s3://bucket/prefix}
     * @throws FlowCutException of type BadInput when it is no dataset or has no segments, Config when clips are to be
     *     longer than its segments
     */
    public static DatasetClips open(String uri, TrainingConfig config, Storage storage, ObjectnessNetwork objectness) {
        AssembledDataset dataset = AssembledDataset.open(uri, storage);
        try {
            return new DatasetClips(
                    dataset, config, storage, objectness, Runtime.getRuntime().maxMemory() / 8);
        } catch (RuntimeException e) {
            dataset.close();
            throw e;
        }
    }

    /** The network at its own size, or at a larger one if the objects are small, and with room for as many as there are. */
    private static NetworkConfig sizedForObjects(NetworkConfig network, List<Example> samples) {
        double[] shares = samples.stream()
                .flatMap(example -> example.objects().stream())
                .map(object -> object.masks().get(0))
                .mapToDouble(mask -> (double) mask.area() / mask.width() / mask.height())
                .sorted()
                .toArray();
        if (shares.length == 0) {
            return network;
        }
        double side = Math.sqrt(shares[shares.length / 4] * network.width() * network.height());
        double zoom = Math.max(1, Math.min(LARGEST_ZOOM, LEAST_SIDE / side));
        int rows = (int) Math.round(zoom * network.height() / SoloHead.PATCH);
        int columns = (int) Math.round(zoom * network.width() / SoloHead.PATCH);
        int most = samples.stream()
                .mapToInt(example -> example.objects().size())
                .max()
                .orElse(0);
        // Another number than the default is the user's choice.
        int queries = network.queries() == NetworkConfig.DEFAULT.queries() && most > network.queries()
                ? Math.min(NetworkConfig.MOST_QUERIES, 2 * most)
                : network.queries();
        return Settings.with(
                network.sized(rows * SoloHead.PATCH, columns * SoloHead.PATCH), Map.of("queries", queries));
    }

    /** Pasted crowds teach a model to part neighbours. In footage of a few objects, they only hide those that it should learn. */
    private static AugmentationConfig asCrowdedAs(List<Example> samples, AugmentationConfig most) {
        double objects = samples.stream()
                .mapToInt(example -> example.objects().size())
                .average()
                .orElse(0);
        return Settings.with(most, Map.of("copyPaste", Math.min(most.copyPaste(), PASTED_PER_OBJECT * objects)));
    }

    private static boolean areMostlyUnchecked(List<Example> samples) {
        List<SegmentObject> objects =
                samples.stream().flatMap(example -> example.objects().stream()).toList();
        return 2 * objects.stream().filter(object -> !object.isTrue()).count() > objects.size();
    }

    @Override
    public boolean isPseudoLabelled() {
        return pseudoLabelled;
    }

    @Override
    public int size() {
        return examples.size();
    }

    @Override
    public String digest() {
        return digest;
    }

    @Override
    public List<String> classes() {
        return classes;
    }

    @Override
    public Optional<String> terms() {
        return dataset.terms();
    }

    @Override
    public boolean hasEvidence() {
        return dataset.hasEvidence();
    }

    @Override
    public NetworkConfig inference(NetworkConfig network) {
        return inference;
    }

    @Override
    public TrainingClip clip(long position) {
        return ahead.get(position);
    }

    @Override
    public List<WholeFrame> labelledFrames(int most) {
        return DataWait.during(() -> new WholeFrameChoice(dataset, examples, frames, unreadable).labelled(most));
    }

    @Override
    public List<WholeFrame> unlabelledFrames(int most) {
        return DataWait.during(() -> new WholeFrameChoice(dataset, examples, frames, unreadable).unlabelled(most));
    }

    @Override
    public Set<String> unreadableVideos() {
        return unreadable.names();
    }

    /** An example with its frames. */
    private record Decoded(Example example, ClipCanvas.Images images) {}

    /** A part of the example at an index, or else of a random one. */
    private Decoded decoded(int index, SeededRandom random) {
        for (int draw = 0; draw < MOST_DRAWS; draw++) {
            int drawn = draw == 0 ? index : random.integer(size());
            if (!unreadable.contains(examples.origin(drawn).videoId())) {
                Example part = randomPart(examples.get(drawn), random).flattened();
                Optional<ClipCanvas.Images> images = unreadable.tryReading(part.video(), () -> frames.images(part));
                if (images.isPresent()) {
                    return new Decoded(part, images.get());
                }
            }
        }
        throw unreadable.nothingLeft(dataset);
    }

    private TrainingClip make(long position) {
        if (recipe.readsMostFrames() && size() <= SMALL_DATASET) {
            // Before the first clip: most frames will be read, and decoding in order is much faster than seeking.
            var _ = decodeOnce.get();
        }
        SeededRandom random = new SeededRandom(seed(AUGMENTATION, position));
        Decoded decoded = decoded(index(position), random);
        Example host = decoded.example();
        ClipCanvas canvas = new ClipCanvas(clipFrames, height, width);
        ClipPlacement placement = ClipPlacement.random(random, augmentation);
        canvas.place(decoded.images(), host.objects(), placement);
        List<VideoEvidence.Frame> evidence = dataset.evidence(host);
        canvas.mark(Lists.transform(evidence, VideoEvidence.Frame::doubtful), TrainingClip.DOUBTFUL, placement);
        canvas.mark(Lists.transform(evidence, VideoEvidence.Frame::refuted), TrainingClip.REFUTED, placement);
        if (random.uniform() < augmentation.copyPaste()) {
            if (recipe.pastesCrowds()) {
                List<CrowdPaste.Donor> chosen = Stream.generate(() -> donor(random))
                        .limit(DONORS)
                        .flatMap(Optional::stream)
                        .toList();
                new CrowdPaste(chosen, random).paste(canvas, width, height);
            } else {
                paste(canvas, random);
            }
        }
        if (augmentation.colour() > 0) {
            canvas.recolour(random, augmentation.colour());
        }
        if (rotates && random.uniform() < ROTATED_SHARE) {
            canvas.rotate(random.uniform(-MOST_DEGREES, MOST_DEGREES));
        }
        return canvas.clip(host.complete()
                || (recipe.trustsAnnotation() && host.video().annotated())
                || evidence.stream().allMatch(VideoEvidence.Frame::exhaustive));
    }

    /** Reads the frames of each video in their order, several videos at a time. Returns their number. */
    private int decodeAll(int threads) {
        List<List<VisFile.Origin>> videos = List.copyOf(IntStream.range(0, size())
                .mapToObj(examples::origin)
                .collect(Collectors.groupingBy(VisFile.Origin::videoId))
                .values());
        LongFunction<Integer> decode = video -> video < videos.size() ? decode(videos.get((int) video)) : 0;
        try (ReadAhead<Integer> decoded = new ReadAhead<>("flowcut-frames", decode, 1, AHEAD * threads, threads)) {
            return IntStream.range(0, videos.size()).map(decoded::get).sum();
        }
    }

    private int decode(List<VisFile.Origin> ofVideo) {
        DatasetVideo video =
                Objects.requireNonNull(dataset.videos().get(ofVideo.get(0).videoId()));
        ofVideo.forEach(example -> unreadable.tryReading(
                video, () -> frames.prepare(video, example.frames().get(0))));
        return ofVideo.size();
    }

    private int index(long position) {
        int place = (int) (position % size());
        int within = place % EpochOrder.WINDOW;
        EpochOrder window = new EpochOrder(seed(ORDER, position / size()), size(), place - within);
        return orders.get(window, EpochOrder::process)[within];
    }

    /** That of an epoch's order or of a clip's augmentation, a function of the training's seed and its number. */
    private long seed(long purpose, long number) {
        return mixed(mixed(mixed(seed) + purpose) + number);
    }

    /** Stafford's variant 13 of the finalizer of MurmurHash3. */
    private static long mixed(long value) {
        long bits = (value ^ value >>> 30) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ bits >>> 27) * 0x94d049bb133111ebL;
        return bits ^ bits >>> 31;
    }

    /** Of a segment that is longer than a clip, a random part. */
    private Example randomPart(Example segment, SeededRandom random) {
        int length = segment.frames().size();
        if (length < clipFrames) {
            throw badInput(dataset, "a segment of " + length + " frames among longer ones; assemble it again");
        }
        return segment.part(random.integer(length - clipFrames + 1), clipFrames);
    }

    private Optional<CrowdPaste.Donor> donor(SeededRandom random) {
        List<Example> pool = Example.spread(examples, DONOR_POOL);
        Example donor = donors.get(random.integer(pool.size()), i -> pool.get(i).flattened());
        return unreadable
                .tryReading(
                        donor.video(),
                        () -> frames.read(donor.video(), donor.frames().get(0)))
                .map(image -> new CrowdPaste.Donor(
                        image, donor.objects(), (double) width / image.width() * image.height() / height));
    }

    private void paste(ClipCanvas canvas, SeededRandom random) {
        Decoded donor = decoded(random.integer(size()), random);
        List<Segment.SegmentObject> all = donor.example().objects();
        if (all.isEmpty()) {
            return;
        }
        int sure = random.integer(all.size());
        List<Segment.SegmentObject> chosen = new ArrayList<>();
        for (int k = 0; k < all.size(); k++) {
            if (random.uniform() < 0.5 || k == sure) {
                chosen.add(all.get(k));
            }
        }
        canvas.paste(donor.images(), chosen, ClipPlacement.random(random, augmentation));
    }

    @Override
    public void close() {
        ahead.close();
        frames.close();
        dataset.close();
    }
}
