package io.flowcut.activities.track;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Ints;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.HungarianAssignment;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.video.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Makes the tracks of a model that has tracked each window by itself. A window begins with the last frames of the one before it, and two identities
 * are one object if their masks agree in these frames. Nothing else is linked, split or filled in. Good for one video.
 *
 * <p>The first record of a window has the number of those repeated frames. One record for each frame follows, by {@link KeyFrameCodec}.
 */
public final class WindowJoining {
    /** The most frames that a window repeats. */
    public static final int LONGEST_OVERLAP = 24;

    /** The IoU, over the frames that have both identities, from which they are one object. A model may need some frames to find an object. */
    private static final double SAME = 0.5;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    private final View view;
    private final TrackingRules rules;
    private final MaskSpill spill;
    private final DetectionTally tally;
    private final List<Track> finished = new ArrayList<>();

    /** The last frames of the previous window. */
    private final Deque<List<FrameObject>> recent = new ArrayDeque<>();

    private Map<Identity, Growing> open = new LinkedHashMap<>();

    WindowJoining(View view, TrackingRules rules, MaskSpill spill, DetectionTally tally) {
        this.view = view;
        this.rules = rules;
        this.spill = spill;
        this.tally = tally;
    }

    /** A track that a further window may continue. */
    private final class Growing {
        final MaskSpill.Builder masks = spill.builder();
        final Multiset<String> classes = HashMultiset.create();
        boolean confident;

        void add(int frame, FrameObject object) {
            masks.add(new TrackMask(frame, object.mask(), object.score()));
            classes.add(Objects.requireNonNull(object.category()));
            confident |= rules.isConfident(object);
        }

        /** A track has one class, which is the one that the model gave most often. */
        void finish() {
            if (confident) {
                String name = Collections.max(
                        classes.elementSet(),
                        Comparator.comparingInt(classes::count).thenComparing(String::valueOf));
                tally.reclassified += classes.size() - classes.count(name);
                double score = masks.scores() / masks.size();
                Track track = new Track(1, score, masks.build(), new TrackClass(name, score));
                view.inWhole(track, 0, spill).ifPresent(finished::add);
            }
        }
    }

    /** The tracks in frames and pixels of the whole video, without numbers of their own. */
    List<Track> process(List<VideoMatching.Chunk> windows, ArtifactStore store, StepProgress progress) {
        for (VideoMatching.Chunk window : windows) {
            try (Records records = Records.open(store, window.key())) {
                List<List<FrameObject>> repeated = new ArrayList<>();
                for (int left = Ints.fromByteArray(records.next()); left > 0; left--) {
                    repeated.add(next(records));
                }
                continueTracks(repeated);
                for (int frame = window.frames().first();
                        frame < window.frames().end();
                        frame++) {
                    add(frame, next(records));
                    progress.finished(frame + 1);
                }
            }
        }
        open.values().forEach(Growing::finish);
        return finished;
    }

    private List<FrameObject> next(Records records) {
        FrameObjects frame = CODEC.decode(records.next()).orElseThrow();
        return view.visible(frame).objects();
    }

    private void add(int frame, List<FrameObject> objects) {
        objects.forEach(object ->
                open.computeIfAbsent(identity(object), _ -> new Growing()).add(frame, object));
        recent.addLast(objects);
        if (recent.size() > LONGEST_OVERLAP) {
            recent.removeFirst();
        }
    }

    private static Identity identity(FrameObject object) {
        return Objects.requireNonNull(object.identity());
    }

    /** Hands each open track on to the identity that continues it, and finishes the others. */
    private void continueTracks(List<List<FrameObject>> repeated) {
        List<List<FrameObject>> own = List.copyOf(recent).subList(recent.size() - repeated.size(), recent.size());
        List<Map.Entry<Identity, Map<Integer, Rle>>> earlier = byIdentity(own);
        List<Map.Entry<Identity, Map<Integer, Rle>>> later = byIdentity(repeated);
        double[][] cost = earlier.stream()
                .map(one -> later.stream()
                        .mapToDouble(other -> -agreement(one.getValue(), other.getValue()))
                        .toArray())
                .toArray(double[][]::new);
        int[] partners = HungarianAssignment.solve(cost);
        Map<Identity, Growing> continued = new LinkedHashMap<>();
        for (int i = 0; i < partners.length; i++) {
            if (partners[i] >= 0 && cost[i][partners[i]] < 0) {
                continued.put(
                        later.get(partners[i]).getKey(),
                        open.remove(earlier.get(i).getKey()));
            }
        }
        open.values().forEach(Growing::finish);
        open = continued;
        recent.clear();
    }

    /** The masks of each identity, by the indexes of their frames. */
    private static List<Map.Entry<Identity, Map<Integer, Rle>>> byIdentity(List<List<FrameObject>> frames) {
        Map<Identity, Map<Integer, Rle>> masks = new LinkedHashMap<>();
        for (int frame = 0; frame < frames.size(); frame++) {
            for (FrameObject object : frames.get(frame)) {
                masks.computeIfAbsent(identity(object), _ -> new HashMap<>()).put(frame, object.mask());
            }
        }
        return List.copyOf(masks.entrySet());
    }

    /** The sum of the IoUs, or 0 for two different objects. */
    private static double agreement(Map<Integer, Rle> one, Map<Integer, Rle> other) {
        double sum = 0;
        int shared = 0;
        for (Map.Entry<Integer, Rle> mask : one.entrySet()) {
            Rle partner = other.get(mask.getKey());
            if (partner != null) {
                sum += partner.mostIou(mask.getValue()) > 0 ? partner.iou(mask.getValue()) : 0;
                shared++;
            }
        }
        return sum >= SAME * shared ? sum : 0;
    }
}
