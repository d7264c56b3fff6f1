package io.flowcut.activities.instances.sam;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.sam2.ImageEmbedding;
import io.flowcut.activities.models.sam2.Memory;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.video.PlaneFilter;
import io.flowcut.activities.video.RgbImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;

/** Puts the questions about a shot to SAM 2.1. Not thread-safe. */
final class SamSegmenter implements Segmenter, AutoCloseable {
    /** Height and width that a crop is stretched to: whole windows of SAM's attention, and a sixth of the time of its usual 1024. */
    static final int SIDE = 448;

    /** Views that are kept as SAM sees them, 3 MB each. */
    private static final int KEPT = 36;

    private final Model<Sam> model;
    private final List<RgbImage> frames;
    private final Runnable alive;
    private final ImageTensor tensors;
    private final PlaneFilter filter = new PlaneFilter();
    private final Cache<Crop, ImageEmbedding> seen =
            Caffeine.newBuilder().maximumSize(KEPT).executor(Runnable::run).build();
    private final Map<SamMask, Memory> memories = new WeakHashMap<>();

    /**
     * @param model stays open
     * @param alive run before each question; may throw to end the work
     */
    SamSegmenter(Model<Sam> model, List<RgbImage> frames, Runnable alive) {
        this.model = model;
        this.frames = frames;
        this.alive = alive;
        tensors = new ImageTensor(model.card().input());
    }

    @Override
    public Optional<SamMask> ask(Crop crop, Rle mask) {
        alive.run();
        MaskPrompts prompts =
                new MaskPrompts(Rle.encode(mask.decode().cut(crop.box())).resized(MaskPrompts.SIDE, MaskPrompts.SIDE));
        ImageEmbedding picture = see(crop);
        List<Proposal> proposals = new ArrayList<>();
        for (Prompt prompt : prompts.prompts(filter)) {
            proposals.addAll(model.run("an image", sam -> sam.propose(picture, prompt)));
        }
        return prompts.answer(proposals).map(answer -> drawn(crop, answer));
    }

    @Override
    public SamMask follow(Crop crop, SamMask seed, List<SamMask> recent) {
        alive.run();
        Memory shown = memory(seed);
        List<Memory> others = recent.stream()
                .filter(one -> !one.equals(seed))
                .map(this::memory)
                .toList();
        ImageEmbedding picture = see(crop);
        List<Proposal> proposals = model.run("an image", sam -> sam.follow(picture, shown, others));
        return drawn(crop, Collections.max(proposals, Comparator.comparingDouble(Proposal::score)));
    }

    private SamMask drawn(Crop crop, Proposal answer) {
        return new SamMask(crop, answer, frames.get(0).width(), frames.get(0).height());
    }

    private Memory memory(SamMask drawn) {
        return memories.computeIfAbsent(drawn, key -> {
            ImageEmbedding picture = see(drawn.crop());
            return model.run("an image", sam -> sam.remember(picture, drawn.proposal()));
        });
    }

    private ImageEmbedding see(Crop crop) {
        return seen.get(crop, key -> {
            RgbImage frame = frames.get(crop.frame());
            Box box = crop.box();
            RgbImage part = new RgbImage(box.width(), box.height(), box.cut(frame.pixels(), frame.width(), 3));
            Tensor stretched = tensors.of(List.of(part), SIDE, SIDE);
            return model.run("an image", sam -> sam.see(stretched));
        });
    }

    @Override
    public void close() {
        filter.close();
    }
}
