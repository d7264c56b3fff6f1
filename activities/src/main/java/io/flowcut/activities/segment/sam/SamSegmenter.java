package io.flowcut.activities.segment.sam;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.ExecutionError;
import com.google.common.util.concurrent.UncheckedExecutionException;
import io.flowcut.activities.base.step.Failures;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.sam2.ImageEmbedding;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.models.sam2.Sam.Memory;
import io.flowcut.activities.models.store.ModelCard;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.IntFunction;

/** Puts the questions about a shot to SAM 2.1. Thread-safe. */
final class SamSegmenter implements Segmenter {
    /** Bytes of an encoded crop for each of its pixels. */
    private static final long BYTES_PER_PIXEL = 16;

    /** Bounds SAM's memories of masks, which take a byte a pixel each. A crowded shot would otherwise fill the heap with them. */
    static final long MEMORIES_BYTES = 100L << 20;

    private final Model<Sam> model;
    private final SamQuality quality;
    private final IntFunction<RgbImage> frames;
    private final Runnable alive;
    private final int side;
    private final Cache<Crop, ImageEmbedding> seen;
    private final Cache<SamMask, Memory> memories;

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
        seen = cache(bytes / (BYTES_PER_PIXEL * side * side));
        memories = cache(MEMORIES_BYTES / side / side);
    }

    /** What was used least recently goes first. Caffeine would keep the past frames, which were used often, and drop the new ones. */
    private static <K, V> Cache<K, V> cache(long size) {
        return CacheBuilder.newBuilder().maximumSize(size).concurrencyLevel(1).build();
    }

    private static <K, V> V cached(Cache<K, V> cache, K key, Callable<V> compute) {
        try {
            return cache.get(key, compute);
        } catch (ExecutionException | UncheckedExecutionException | ExecutionError e) {
            throw Failures.causeOf(e);
        }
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
    public List<Proposal> propose(Crop crop, Prompt prompt) {
        alive.run();
        ImageEmbedding image = see(crop);
        return model.run("an image", sam -> sam.propose(image, prompt));
    }

    @Override
    public Proposal follow(Crop crop, SamMask seed, List<SamMask> recent) {
        alive.run();
        Memory shown = memory(seed);
        List<SamMask> others = recent.stream().filter(one -> !one.equals(seed)).toList();
        List<Memory> near =
                others.stream().limit(Sam.REMEMBERED_MASKS).map(this::memory).toList();
        List<float[]> earlier = others.stream()
                .skip(near.size())
                .map(one -> one.proposal().pointer())
                .toList();
        ImageEmbedding image = see(crop);
        List<Proposal> proposals = model.run("an image", sam -> sam.follow(image, shown, near, earlier));
        return Collections.max(proposals, Comparator.comparingDouble(Proposal::score));
    }

    private Memory memory(SamMask mask) {
        return cached(memories, mask, () -> {
            ImageEmbedding image = see(mask.crop());
            return model.run("an image", sam -> sam.remember(image, mask.proposal()));
        });
    }

    private ImageEmbedding see(Crop crop) {
        return cached(seen, crop, () -> see(model, frames.apply(crop.frame()).cut(crop.box()), side));
    }

    /** Encodes an image that is stretched to a square. */
    static ImageEmbedding see(Model<Sam> model, RgbImage image, int side) {
        Tensor stretched = new ImageTensor(model.card().input()).of(List.of(image), side, side);
        return model.run("an image", sam -> sam.see(stretched));
    }
}
