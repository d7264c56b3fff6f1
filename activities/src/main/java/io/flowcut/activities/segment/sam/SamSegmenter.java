package io.flowcut.activities.segment.sam;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.sam2.ImageEmbedding;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.models.sam2.Sam.Memory;
import io.flowcut.activities.models.store.ModelCard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Puts the questions about a shot to SAM 2.1. Thread-safe. */
final class SamSegmenter implements Segmenter, AutoCloseable {
    /** Bytes of an encoded crop for each of its pixels. */
    private static final long BYTES_PER_PIXEL = 16;

    /** Bounds SAM's memories of masks, which take a byte a pixel each. A crowded shot would otherwise fill the device with them. */
    static final long MEMORIES_BYTES = 100L << 20;

    /** The decoder's arrays for one prompt in an image of 1024 pixels. */
    private static final long BYTES_PER_PROMPT = 128 << 20;

    private static final int LARGEST_BATCH = 32;

    /** The most crops that go through the network together. */
    static final int MOST_CROPS = 8;

    /** The network's arrays for each pixel of such a crop. */
    private static final long WORKING_BYTES_PER_PIXEL = 600;

    /** The share of a GPU's free memory that the crops of a shot may take, where that is more than they get on a CPU. */
    private static final double GPU_SHARE = 0.05;

    private final Model<Sam> model;
    private final BatchSize batch;
    private final BatchSize cropBatch;
    private final SamQuality quality;
    private final IntFunction<RgbImage> frames;
    private final Runnable alive;
    private final int side;
    private final DeviceCache<Crop, ImageEmbedding> seen;
    private final DeviceCache<SamMask, Memory> memories;

    /**
     * @param model stays open
     * @param input the height and width at which it sees crops
     * @param frames is called by several threads at a time
     * @param bytes for the crops that are kept as SAM sees them
     * @param alive run before each question; may throw to end the work
     */
    SamSegmenter(
            Model<Sam> model,
            SamQuality quality,
            Function<Sam, Integer> input,
            IntFunction<RgbImage> frames,
            long bytes,
            Runnable alive) {
        this.model = model;
        this.quality = quality;
        this.frames = frames;
        this.alive = alive;
        side = model.run("loading", input);
        batch = promptBatch(model);
        cropBatch = model.network().gpuBatch("crops", WORKING_BYTES_PER_PIXEL * side * side, MOST_CROPS);
        ComputeDevice device = model.network().device();
        long room = device.isGpu() ? Math.max(bytes, (long) (GPU_SHARE * device.freeMemory())) : bytes;
        seen = new DeviceCache<>(room / (BYTES_PER_PIXEL * side * side), ImageEmbedding::close);
        memories = new DeviceCache<>(MEMORIES_BYTES / side / side, Memory::close);
    }

    static BatchSize promptBatch(Model<Sam> model) {
        return model.network().gpuBatch("prompts", BYTES_PER_PROMPT, LARGEST_BATCH);
    }

    /** @param name of a model in the cache, or its folder */
    static Model<Sam> open(ModelRuntime runtime, String name) {
        return Architectures.open(runtime, name, ModelCard.Kind.OUTLINE, Sam.class);
    }

    @Override
    public SamQuality quality() {
        return quality;
    }

    @Override
    public int logits() {
        return side / 4;
    }

    @Override
    public int batch() {
        return batch.size();
    }

    @Override
    public List<Proposal> propose(Crop crop, Prompt prompt) {
        return proposeAll(crop, List.of(prompt)).get(0);
    }

    @Override
    public List<List<Proposal>> proposeAll(Crop crop, List<Prompt> prompts) {
        return inGroups(
                prompts,
                prompt -> prompt.labels().length,
                alike -> batch.run(
                        alike, slice -> ask(List.of(crop), (sam, images) -> sam.propose(images.get(0), slice))));
    }

    @Override
    public void prepare(List<Crop> crops) {
        if (cropBatch.size() > 1) {
            try (var held = seen.use()) {
                cropBatch.run(crops, slice -> held.getAll(slice, this::encode));
            }
        }
    }

    @Override
    public List<Proposal> follow(List<FollowQuery> queries) {
        if (cropBatch.size() == 1) {
            return Concurrently.map(
                    queries, query -> followAlike(List.of(query)).get(0));
        }
        prepare(queries.stream().map(FollowQuery::crop).toList());
        return inGroups(queries, query -> query.recent().size(), alike -> cropBatch.run(alike, this::followAlike));
    }

    /** @param queries with the same number of recent masks */
    private List<Proposal> followAlike(List<FollowQuery> queries) {
        try (var held = memories.use()) {
            List<SamMask> masks = queries.stream()
                    .flatMap(query -> Stream.concat(
                            Stream.of(query.seed()), query.recent().stream().limit(Sam.REMEMBERED_MASKS)))
                    .toList();
            List<List<Memory>> remembered = Lists.partition(
                    cropBatch.run(masks, slice -> held.getAll(slice, this::remember)), masks.size() / queries.size());
            return ask(
                    queries.stream().map(FollowQuery::crop).toList(),
                    (sam, images) -> sam.follow(IntStream.range(0, queries.size())
                            .mapToObj(i -> toSam(queries.get(i), images.get(i), remembered.get(i)))
                            .toList()));
        }
    }

    /** @param remembered the seed, and then the first of the recent masks. Of the others, SAM gets only the pointers */
    private static Sam.Query toSam(FollowQuery query, ImageEmbedding image, List<Memory> remembered) {
        List<Memory> near = remembered.subList(1, remembered.size());
        List<float[]> earlier = query.recent().stream()
                .skip(near.size())
                .map(mask -> mask.proposal().pointer())
                .toList();
        return new Sam.Query(image, remembered.get(0), near, earlier);
    }

    private List<Memory> remember(List<SamMask> masks) {
        return ask(
                masks.stream().map(SamMask::crop).toList(),
                (sam, images) -> sam.remember(
                        images, masks.stream().map(SamMask::proposal).toList()));
    }

    private <T> T ask(List<Crop> crops, BiFunction<Sam, List<ImageEmbedding>, T> question) {
        alive.run();
        try (var held = seen.use()) {
            List<ImageEmbedding> images = held.getAll(crops, this::encode);
            return model.run("an image", sam -> question.apply(sam, images));
        }
    }

    private List<ImageEmbedding> encode(List<Crop> crops) {
        List<RgbImage> inputs = crops.stream()
                .map(crop -> stretched(frames.apply(crop.frame()).cut(crop.box()), side))
                .toList();
        return model.run("an image", sam -> sam.see(inputs, model.card().input()));
    }

    /** Makes frames that only one thread may read at a time fit for the constructor. */
    static IntFunction<RgbImage> oneAtATime(IntFunction<RgbImage> frames) {
        Object lock = new Object();
        return number -> {
            synchronized (lock) {
                return frames.apply(number);
            }
        };
    }

    /** The answers to questions in their order, of which only those with the same shape can be asked together. */
    private static <Q, A> List<A> inGroups(
            List<Q> questions, Function<Q, Integer> shape, Function<List<Q>, List<A>> ask) {
        Map<Q, A> answers = new HashMap<>();
        for (List<Q> alike :
                questions.stream().collect(Collectors.groupingBy(shape)).values()) {
            Streams.forEachPair(alike.stream(), ask.apply(alike).stream(), answers::put);
        }
        return questions.stream().map(answers::get).toList();
    }

    /** An image as SAM takes it, stretched to a square. */
    static RgbImage stretched(RgbImage image, int side) {
        return new RgbImage(side, side, ImageTensor.resized(image.pixels(), image.height(), image.width(), side, side));
    }

    /** Frees what it keeps on the device. */
    @Override
    public void close() {
        seen.close();
        memories.close();
    }
}
