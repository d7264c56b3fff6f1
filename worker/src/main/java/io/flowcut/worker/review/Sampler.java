package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.corrections.Sample;
import io.flowcut.activities.corrections.Sample.Item;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Estimate;
import io.flowcut.worker.review.VideoCard.TrackCard;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.LabelledFrames;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/** Draws the {@link Sample} of an output, and takes the verdicts on it. Thread-safe. */
record Sampler(OpenLabels labels, Publisher publisher) {
    /** With so many, the interval of the precision is at most 5 points to each side. */
    private static final int TRACKS = 400;

    private static final int FRAMES = 200;

    /**
     * A sample as the page shows it.
     *
     * @param edited whether the labels were edited since it was drawn
     * @param estimate its sentences
     */
    record Shown(String drawn, boolean edited, List<String> estimate, Part tracks, Part frames) {}

    /**
     * @param next the position of the next item, or -1
     * @param last that of the last verdict, or -1
     */
    record Part(int judged, int size, int next, int last, Optional<Item> item) {}

    /**
     * @param position of the item among the tracks or the frames
     * @param number that of the item, by which a new sample is noticed
     * @param faults 1 for a wrong track, the missed objects of a frame, or -1 to take a verdict back
     */
    record Verdict(boolean frame, int position, int number, int faults) {}

    Optional<Shown> shown() {
        synchronized (labels) {
            return labels.sample().map(this::shown);
        }
    }

    private Shown shown(Sample sample) {
        boolean edited = labels.after(0).unread() == 0 && !sample.labels().equals(digest());
        List<String> estimate = sample.estimate().map(Estimate::sentences).orElse(List.of());
        return new Shown(sample.drawn(), edited, estimate, part(sample.tracks()), part(sample.frames()));
    }

    private String digest() {
        Sha256 digest = new Sha256();
        labels.after(0).videos().stream().map(VideoCard::revision).sorted().forEach(digest::text);
        return digest.hex();
    }

    private Part part(List<Item> items) {
        int judged = (int) items.stream().filter(Item::hasVerdict).count();
        int last = ComputedList.of(items, Item::hasVerdict).lastIndexOf(true);
        for (int next = last + 1; next < items.size(); next++) {
            if (isThere(items.get(next))) {
                return new Part(judged, items.size(), next, last, Optional.of(items.get(next)));
            }
        }
        return new Part(judged, items.size(), -1, last, Optional.empty());
    }

    /** A track that was changed before its turn is passed over. */
    private boolean isThere(Item item) {
        Predicate<TrackCard> same =
                track -> track.id() == item.number() && track.look().equals(item.look());
        return item.look().isEmpty()
                || labels.card(item.video()).tracks().stream().anyMatch(same);
    }

    /** Replaces the sample and its verdicts. */
    Shown draw() {
        return publisher.locked(() -> {
            OpenLabels.Changes all = labels.after(0);
            if (all.unread() > 0) {
                throw new Conflict("The tracks are still being read. Try again in a moment.");
            }
            List<Item> tracks = draw(all.videos().stream().map(Sampler::tracks).toList(), TRACKS);
            List<Item> frames = draw(all.videos().stream().map(Sampler::frames).toList(), FRAMES);
            String today = LocalDate.now(ZoneOffset.UTC).toString();
            return store(new Sample(labels.labelling(), digest(), today, tracks, frames));
        });
    }

    private static List<Item> tracks(VideoCard video) {
        return ComputedList.of(video.tracks(), track -> Item.open(video.id(), track.id(), track.look()));
    }

    private static List<Item> frames(VideoCard video) {
        LabelledFrames frames = video.info().labelled();
        return new ComputedList<>(frames.count(), i -> Item.open(video.id(), frames.frame(i), ""));
    }

    /** Items of all videos in a random order, each with the same chance. */
    private static List<Item> draw(List<List<Item>> videos, int most) {
        long all = videos.stream().mapToLong(List::size).sum();
        Set<Long> drawn = new HashSet<>();
        List<Item> items = new ArrayList<>();
        while (items.size() < Math.min(most, all)) {
            long position = ThreadLocalRandom.current().nextLong(all);
            if (drawn.add(position)) {
                int video = 0;
                for (; position >= videos.get(video).size(); video++) {
                    position -= videos.get(video).size();
                }
                items.add(videos.get(video).get((int) position));
            }
        }
        return items;
    }

    Shown judge(Verdict verdict) {
        if (verdict.faults() < -1 || verdict.faults() > (verdict.frame() ? 10_000 : 1)) {
            throw FlowCutException.badInput("the verdict", verdict.faults() + " is not a number of faults");
        }
        return publisher.locked(() -> {
            Sample sample = labels.sample()
                    .orElseThrow(() -> new Conflict("The videos were labelled again. Draw a new sample."));
            List<Item> items = new ArrayList<>(verdict.frame() ? sample.frames() : sample.tracks());
            int at = verdict.position();
            Part part = part(items);
            boolean back = verdict.faults() < 0;
            boolean expected = at >= 0 && at == (back ? part.last() : part.next());
            if (!expected || (!back && items.get(at).number() != verdict.number())) {
                throw new Conflict("Nothing was saved: the sample was changed in another tab.");
            }
            Item item = items.get(at);
            int objects = verdict.frame() && !back ? masks(item) + verdict.faults() : 1;
            items.set(at, back ? item.judged(-1, 0) : item.judged(objects, verdict.faults()));
            List<Item> tracks = verdict.frame() ? sample.tracks() : items;
            List<Item> frames = verdict.frame() ? items : sample.frames();
            return store(new Sample(sample.labelling(), sample.labels(), sample.drawn(), tracks, frames));
        });
    }

    private int masks(Item frame) {
        return (int) labels.video(frame.video()).tracks().stream()
                .flatMap(track -> TrackMask.at(track.masks(), frame.number()).stream())
                .filter(mask -> mask.mask().area() > 0)
                .count();
    }

    private Shown store(Sample sample) {
        publisher.willChange();
        labels.save(sample);
        return shown(sample);
    }
}
