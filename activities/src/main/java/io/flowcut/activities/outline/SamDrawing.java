package io.flowcut.activities.outline;

import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.sam2.ImageEmbedding;
import io.flowcut.activities.models.sam2.Memory;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.video.PlaneFilter;
import io.flowcut.activities.video.RgbImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;

/** Puts the questions about a shot to SAM 2.1. Not thread-safe. */
final class SamDrawing implements Drawing, AutoCloseable {
    /** Height and width that a view is stretched to: whole windows of SAM's attention, and a sixth of the time of its usual 1024. */
    static final int SIDE = 448;

    /** Views that are kept as SAM sees them, 3 MB each. */
    private static final int KEPT = 36;

    private final ModelRuntime.Model model;
    private final List<RgbImage> frames;
    private final Runnable alive;
    private final ImageTensor tensors;
    private final PlaneFilter filter = new PlaneFilter();
    private final Map<View, ImageEmbedding> seen = new LinkedHashMap<>(KEPT, 0.75f, true);
    private final Map<Drawn, Memory> memories = new WeakHashMap<>();

    /**
     * @param model stays open
     * @param alive run before each question; may throw to end the work
     */
    SamDrawing(ModelRuntime.Model model, List<RgbImage> frames, Runnable alive) {
        this.model = model;
        this.frames = frames;
        this.alive = alive;
        tensors = new ImageTensor(model.card().input());
    }

    @Override
    public Optional<Drawn> ask(View view, Rle mask) {
        alive.run();
        Hints hints = new Hints(Rle.encode(mask.decode().cut(view.box())).resized(Hints.SIDE, Hints.SIDE));
        ImageEmbedding picture = see(view);
        List<Proposal> proposals = new ArrayList<>();
        for (Prompt prompt : hints.prompts(filter)) {
            proposals.addAll(model.draw(sam -> sam.propose(picture, prompt)));
        }
        return hints.answer(proposals).map(answer -> drawn(view, answer));
    }

    @Override
    public Drawn follow(View view, Drawn seed, List<Drawn> recent) {
        alive.run();
        Memory shown = memory(seed);
        List<Memory> others = recent.stream()
                .filter(one -> !one.equals(seed))
                .map(this::memory)
                .toList();
        ImageEmbedding picture = see(view);
        List<Proposal> proposals = model.draw(sam -> sam.follow(picture, shown, others));
        return drawn(view, Collections.max(proposals, Comparator.comparingDouble(Proposal::score)));
    }

    private Drawn drawn(View view, Proposal answer) {
        return new Drawn(view, answer, frames.get(0).width(), frames.get(0).height());
    }

    private Memory memory(Drawn drawn) {
        return memories.computeIfAbsent(drawn, key -> {
            ImageEmbedding picture = see(drawn.view());
            return model.draw(sam -> sam.remember(picture, drawn.proposal()));
        });
    }

    private ImageEmbedding see(View view) {
        ImageEmbedding picture = seen.computeIfAbsent(view, key -> {
            RgbImage frame = frames.get(view.frame());
            Box box = view.box();
            RgbImage part = new RgbImage(box.width(), box.height(), box.cut(frame.pixels(), frame.width(), 3));
            Tensor stretched = tensors.of(List.of(part), SIDE, SIDE);
            return model.draw(sam -> sam.see(stretched));
        });
        if (seen.size() > KEPT) {
            seen.remove(seen.keySet().iterator().next());
        }
        return picture;
    }

    @Override
    public void close() {
        filter.close();
    }
}
