package io.flowcut.activities.training.input;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment.SegmentObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;

/** The segments of one video, joined into tracks wherever they share a mask. */
final class SegmentTracks {

    /** An object, with its masks by frame. */
    static final class Chain {
        final SegmentObject first;
        final NavigableMap<Integer, Rle> masks = new TreeMap<>();

        Chain(SegmentObject first) {
            this.first = first;
        }
    }

    private final NavigableMap<Integer, List<Chain>> frames = new TreeMap<>();
    private final Set<List<Integer>> segments = new LinkedHashSet<>();

    void add(Example segment) {
        segments.add(segment.frames());
        segment.frames().forEach(frame -> frames.computeIfAbsent(frame, none -> new ArrayList<>()));
        // The objects of one segment are different ones, however much they overlap.
        Set<Chain> taken = new HashSet<>();
        for (SegmentObject object : segment.objects()) {
            Chain chain = chainAt(segment.frames().get(0), object.masks().get(0), object, taken);
            for (int i = 1; i < segment.frames().size(); i++) {
                chain = join(
                        chain, chainAt(segment.frames().get(i), object.masks().get(i), object, taken));
            }
            taken.add(chain);
        }
    }

    /** The chain that has this mask already, or else a new one. */
    private Chain chainAt(int frame, Rle mask, SegmentObject object, Set<Chain> taken) {
        List<Chain> chains = frames.computeIfAbsent(frame, none -> new ArrayList<>());
        ToDoubleFunction<Chain> iou = chain -> mask.iou(Objects.requireNonNull(chain.masks.get(frame)));
        Optional<Chain> known = chains.stream()
                .filter(chain -> Objects.equals(mask, chain.masks.get(frame)))
                .findFirst()
                .or(() -> chains.stream()
                        .filter(chain -> !taken.contains(chain) && iou.applyAsDouble(chain) > DatasetSide.SAME)
                        .max(Comparator.comparingDouble(iou)));
        return known.orElseGet(() -> {
            Chain chain = new Chain(object);
            chain.masks.put(frame, mask);
            chains.add(chain);
            return chain;
        });
    }

    /** Two chains that share a frame stay apart: the matching has mixed up two objects. */
    private Chain join(Chain one, Chain other) {
        if (one.masks.size() < other.masks.size()) {
            return join(other, one);
        }
        if (one.first.className().equals(other.first.className())
                && other.masks.keySet().stream().noneMatch(one.masks::containsKey)) {
            one.masks.putAll(other.masks);
            other.masks.keySet().forEach(frame -> Collections.replaceAll(at(frame), other, one));
        }
        return one;
    }

    List<Chain> at(int frame) {
        return frames.getOrDefault(frame, List.of());
    }

    void leaveOut(int frame) {
        at(frame).forEach(chain -> chain.masks.remove(frame));
        frames.remove(frame);
    }

    List<Integer> frames() {
        return List.copyOf(frames.keySet());
    }

    List<Chain> chains() {
        return frames.values().stream().flatMap(List::stream).distinct().toList();
    }

    /** The segments whose frames all have the same objects. A frame that is in none of these makes one with itself, as a still image does. */
    List<List<Integer>> clips() {
        List<List<Integer>> clips = new ArrayList<>(segments);
        clips.removeIf(clip -> at(clip.get(0)).isEmpty()
                || clip.stream().map(frame -> Set.copyOf(at(frame))).distinct().count() > 1);
        Set<Integer> alone = new TreeSet<>(frames.keySet());
        clips.forEach(clip -> clip.forEach(alone::remove));
        alone.forEach(frame -> clips.add(List.of(frame, frame)));
        return clips;
    }
}
