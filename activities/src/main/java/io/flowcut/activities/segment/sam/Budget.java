package io.flowcut.activities.segment.sam;

import com.google.common.math.IntMath;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts SAM's work on a shot. It counts questions and not seconds, so that every machine makes the same choices. Thread-safe. */
final class Budget implements Segmenter {
    /** What the questions cost on a CPU, relative to each other. */
    private static final int ENCODING = 12;

    private static final int FOLLOWING = 7;
    private static final int PROPOSING = 1;

    /** What a frame may cost on average: about two CPU-seconds. */
    private static final int PER_FRAME = 26;

    /** A shorter shot gets as much, since choosing its objects costs the same. */
    private static final int FEWEST_FRAMES = 24;

    private final Segmenter segmenter;
    private final int allowed;
    private final Set<Crop> encoded = ConcurrentHashMap.newKeySet();
    private final AtomicInteger spent = new AtomicInteger();

    Budget(Segmenter segmenter, int frames) {
        this.segmenter = segmenter;
        allowed = PER_FRAME * Math.max(FEWEST_FRAMES, frames);
    }

    /** Full quality has no limit. */
    boolean isSpent() {
        return isSpent(1);
    }

    boolean isSpent(double share) {
        return quality() == SamQuality.FAST && spent.get() >= share * allowed;
    }

    /** How many objects may be followed into new crops until it is spent. */
    int queriesLeft() {
        return quality() == SamQuality.FULL
                ? Integer.MAX_VALUE
                : IntMath.divide(Math.max(0, allowed - spent.get()), ENCODING + FOLLOWING, RoundingMode.UP);
    }

    private void count(Crop crop, int cost) {
        spent.addAndGet(cost + (encoded.add(crop) ? ENCODING : 0));
    }

    @Override
    public int logits() {
        return segmenter.logits();
    }

    @Override
    public SamQuality quality() {
        return segmenter.quality();
    }

    @Override
    public List<Proposal> propose(Crop crop, Prompt prompt) {
        count(crop, PROPOSING);
        return segmenter.propose(crop, prompt);
    }

    @Override
    public List<List<Proposal>> proposeAll(Crop crop, List<Prompt> prompts) {
        prompts.forEach(prompt -> count(crop, PROPOSING));
        return segmenter.proposeAll(crop, prompts);
    }

    @Override
    public int batch() {
        return segmenter.batch();
    }

    @Override
    public void prepare(List<Crop> crops) {
        segmenter.prepare(crops);
    }

    @Override
    public List<Proposal> follow(List<FollowQuery> queries) {
        queries.forEach(query -> count(query.crop(), FOLLOWING));
        return segmenter.follow(queries);
    }
}
