package io.flowcut.activities.training.sampling;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.training.sampling.Candidates.Candidate;
import io.flowcut.activities.training.sampling.CollectionSample.Nearest;
import io.flowcut.activities.training.sampling.CollectionSample.Part;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses parts that cover a collection, by the greedy k-centre method (Sener and Savarese, Active Learning for Convolutional Neural Networks: A Core-Set
 * Approach, ICLR 2018). The first is the most usual one, and each further one is the farthest from all before it. Good for one round.
 */
public final class CollectionSampler {

    /** A video offers so many parts, or more where the sample is large. */
    private static final int PARTS_OF_A_VIDEO = 32;

    /** What is added to the distance of two videos, or of the two ends of one. So a sample of one scene is spread over its videos and their time. */
    private static final double APART = 0.1;

    private static final Logger LOG = LoggerFactory.getLogger(CollectionSampler.class);

    private final int count;
    private final List<Candidate> candidates = new ArrayList<>();
    private final BitSet chosen = new BitSet();
    private final List<Part> parts = new ArrayList<>();
    private final StepProgress progress;

    /** For each candidate, how little the sample covers it. */
    private final double[] gaps;

    /** For each candidate, the chosen one that looks most like it. */
    private final int[] nearest;

    /**
     * @param count the parts that a round adds
     * @throws FlowCutException of type BadInput when no video can be read
     */
    public CollectionSampler(Storage storage, List<VideoSource> videos, int count, StepProgress progress) {
        this.count = count;
        this.progress = progress.tally("parts looked at");
        int most = Math.max(PARTS_OF_A_VIDEO, 4 * count / videos.size());
        for (VideoSource video : videos) {
            try {
                candidates.addAll(new Candidates(storage, this.progress).of(video, most));
            } catch (FlowCutException e) {
                e.rethrowUnless(ErrorType.BAD_INPUT);
                if (candidates.isEmpty() && video.equals(Iterables.getLast(videos))) {
                    throw e;
                }
                // The prediction lists it among the videos that it skips.
                LOG.warn("{}; it is left out of the sample", e.getMessage());
            }
            this.progress.finished(0);
        }
        gaps = new double[candidates.size()];
        nearest = new int[gaps.length];
        Arrays.fill(gaps, Double.POSITIVE_INFINITY);
    }

    /**
     * @param earlier the parts of the rounds before, which stay
     * @param unlike the ids of videos that get a part before the others do
     */
    public CollectionSample process(List<Part> earlier, int round, Collection<String> unlike) {
        List<String> ids = Lists.transform(candidates, Candidate::id);
        earlier.stream()
                .filter(part -> ids.contains(part.id()))
                .forEach(part -> choose(ids.indexOf(part.id()), part.round()));
        Set<String> waiting = new HashSet<>(unlike);
        for (int i = 0; i < count && parts.size() < candidates.size(); i++) {
            int next = parts.isEmpty() ? mostUsual() : farthest(waiting);
            waiting.remove(candidates.get(next).videoId());
            choose(next, round);
        }
        return new CollectionSample(List.copyOf(parts), distances());
    }

    private int mostUsual() {
        List<Embedding> all = Lists.transform(candidates, Candidate::descriptor);
        return Embedding.mean(all).nearest(all);
    }

    private int farthest(Set<String> preferred) {
        return IntStream.range(0, gaps.length)
                .filter(i -> !chosen.get(i))
                .boxed()
                .max(Comparator.<Integer, Boolean>comparing(
                                i -> preferred.contains(candidates.get(i).videoId()))
                        .thenComparingDouble(i -> gaps[i]))
                .orElseThrow();
    }

    private void choose(int index, int round) {
        Candidate one = candidates.get(index);
        for (int i = 0; i < gaps.length; i++) {
            Candidate other = candidates.get(i);
            double apart = other.videoId().equals(one.videoId()) ? Math.abs(other.time() - one.time()) : 1;
            gaps[i] = Math.min(gaps[i], distance(i, index) + APART * apart);
            if (parts.isEmpty() || distance(i, index) < distance(i, nearest[i])) {
                nearest[i] = index;
            }
        }
        chosen.set(index);
        parts.add(new Part(one.id(), one.videoId(), one.frames(), round));
        progress.finished(0);
    }

    private double distance(int one, int other) {
        return FrameDescriptor.distance(
                candidates.get(one).descriptor(), candidates.get(other).descriptor());
    }

    private List<Nearest> distances() {
        List<Nearest> videos = new ArrayList<>();
        IntStream.range(0, gaps.length)
                .boxed()
                .collect(Collectors.groupingBy(
                        i -> candidates.get(i).videoId(), LinkedHashMap::new, Collectors.toList()))
                .forEach((video, own) -> {
                    int farthest = Collections.max(own, Comparator.comparingDouble(i -> distance(i, nearest[i])));
                    double distance = Math.round(1000 * distance(farthest, nearest[farthest])) / 1000.0;
                    videos.add(new Nearest(
                            video,
                            distance,
                            candidates.get(nearest[farthest]).id(),
                            own.stream().allMatch(chosen::get)));
                });
        return videos;
    }
}
