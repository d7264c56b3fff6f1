package io.flowcut.activities.segment.sam;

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

/** Puts the questions about a shot to SAM 2.1. Thread-safe. */
final class SamSegmenter implements Segmenter, AutoCloseable {
    /** Bytes of an encoded crop for each of its pixels. */
    private static final long BYTES_PER_PIXEL = 16;

    /** Bounds SAM's memories of masks, which take a byte a pixel each. A crowded shot would otherwise fill the device with them. */
    static final long MEMORIES_BYTES = 100L << 20;

    /** The decoder's arrays for one prompt in an image of 1024 pixels. */
    private static final long BYTES_PER_PROMPT = 128 << 20;

    private static final int LARGEST_BATCH = 32;
    /** The share of a GPU's free memory that the crops of a shot may take, where that is more than they get on a CPU. */
    private static final double GPU_SHARE = 0.05;

    private final Model<Sam> model;
    private final BatchSize batch;
    private final SamQuality quality;
    private final IntFunction<RgbImage> frames;
    private final Runnable alive;
    private final int side;
    private final DeviceCache<Crop, ImageEmbedding> seen;
    private final DeviceCache<SamMask, Memory> memories;

    /**
     * @param model stays open
     * @param input the height and width at which it sees crops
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
        Map<Prompt, List<Proposal>> answers = new HashMap<>();
        for (List<Prompt> alike : prompts.stream()
                .collect(Collectors.groupingBy(prompt -> prompt.labels().length))
                .values()) {
            List<List<Proposal>> found =
                    batch.run(alike, slice -> ask(crop, (sam, image) -> sam.propose(image, slice)));
            Streams.forEachPair(alike.stream(), found.stream(), answers::put);
        }
        return prompts.stream().map(answers::get).toList();
    }

    @Override
    public Proposal follow(Crop crop, SamMask seed, List<SamMask> recent) {
        try (var held = memories.use()) {
            Function<SamMask, Memory> memory = mask ->
                    held.get(mask, () -> ask(mask.crop(), (sam, image) -> sam.remember(image, mask.proposal())));
            Memory shown = memory.apply(seed);
            List<SamMask> others =
                    recent.stream().filter(one -> !one.equals(seed)).toList();
            List<Memory> near =
                    others.stream().limit(Sam.REMEMBERED_MASKS).map(memory).toList();
            List<float[]> earlier = others.stream()
                    .skip(near.size())
                    .map(one -> one.proposal().pointer())
                    .toList();
            return ask(crop, (sam, image) -> sam.follow(image, shown, near, earlier));
        }
    }

    private <T> T ask(Crop crop, BiFunction<Sam, ImageEmbedding, T> question) {
        alive.run();
        try (var held = seen.use()) {
            ImageEmbedding image = held.get(crop, () -> {
                RgbImage input = stretched(frames.apply(crop.frame()).cut(crop.box()), side);
                return model.run("an image", sam -> sam.see(input, model.card().input()));
            });
            return model.run("an image", sam -> question.apply(sam, image));
        }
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
