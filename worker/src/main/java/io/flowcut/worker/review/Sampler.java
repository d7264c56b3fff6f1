package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.corrections.Sample;
import io.flowcut.activities.corrections.Sample.Item;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.output.Estimate;
import io.flowcut.workflows.error.FlowCutException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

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
            return labels.sample()
                    .map(sample -> new Shown(
                            sample.drawn(),
                            labels.after(0).unread() == 0 && !sample.labels().equals(digest()),
                            sample.estimate().map(Estimate::sentences).orElse(List.of()),
                            part(sample.tracks()),
                            part(sample.frames())));
        }
    }

    private String digest() {
        Sha256 digest = new Sha256();
        labels.after(0).videos().stream().map(VideoCard::revision).sorted().forEach(digest::text);
        return digest.hex();
    }

    private Part part(List<Item> items) {
        int[] judged = IntStream.range(0, items.size())
                .filter(i -> items.get(i).hasVerdict())
                .toArray();
        int last = judged.length == 0 ? -1 : judged[judged.length - 1];
        int next = IntStream.range(last + 1, items.size())
                .filter(i -> isThere(items.get(i)))
                .findFirst()
                .orElse(-1);
        return new Part(
                judged.length, items.size(), next, last, next < 0 ? Optional.empty() : Optional.of(items.get(next)));
    }

    /** A track that was changed before its turn is passed over. */
    private boolean isThere(Item item) {
        return item.look().isEmpty()
                || labels.card(item.video()).tracks().stream()
                        .anyMatch(track ->
                                track.id() == item.number() && track.look().equals(item.look()));
    }

    /** Replaces the sample and its verdicts. */
    void draw(Random random) {
        store(earlier -> {
            OpenLabels.Changes all = labels.after(0);
            if (all.unread() > 0) {
                throw new Conflict("The tracks are still being read. Try again in a moment.");
            }
            List<Item> tracks = draw(all.videos(), video -> video.tracks().size(), TRACKS, random, (video, i) -> {
                VideoCard.TrackCard track = video.tracks().get(i);
                return Item.open(video.id(), track.id(), track.look());
            });
            List<Item> frames = draw(
                    all.videos(),
                    video -> video.info().labelled().count(),
                    FRAMES,
                    random,
                    (video, i) -> Item.open(video.id(), video.info().labelled().frame(i), ""));
            return Optional.of(new Sample(
                    labels.labelling(), digest(), LocalDate.now(ZoneOffset.UTC).toString(), tracks, frames));
        });
    }

    /** Things of all videos in a random order, each with the same chance. */
    private static List<Item> draw(
            List<VideoCard> videos,
            ToIntFunction<VideoCard> size,
            int most,
            Random random,
            BiFunction<VideoCard, Integer, Item> item) {
        long all = videos.stream().mapToLong(size::applyAsInt).sum();
        return all == 0
                ? List.of()
                : random.longs(0, all)
                        .distinct()
                        .limit(Math.min(most, all))
                        .mapToObj(position -> {
                            long left = position;
                            int video = 0;
                            for (; left >= size.applyAsInt(videos.get(video)); video++) {
                                left -= size.applyAsInt(videos.get(video));
                            }
                            return item.apply(videos.get(video), (int) left);
                        })
                        .toList();
    }

    void judge(Verdict verdict) {
        if (verdict.faults() < -1 || verdict.faults() > (verdict.frame() ? 10_000 : 1)) {
            throw FlowCutException.badInput("the verdict", verdict.faults() + " is not a number of faults");
        }
        store(earlier -> earlier.map(sample -> {
            List<Item> items = new ArrayList<>(verdict.frame() ? sample.frames() : sample.tracks());
            int at = verdict.position();
            Part part = part(items);
            boolean back = verdict.faults() < 0;
            if (at < 0
                    || at != (back ? part.last() : part.next())
                    || (!back && items.get(at).number() != verdict.number())) {
                throw new Conflict("Nothing was saved: the sample was changed in another tab.");
            }
            Item item = items.get(at);
            int objects = verdict.frame() && !back ? masks(item) + verdict.faults() : 1;
            items.set(at, back ? item.judged(-1, 0) : item.judged(objects, verdict.faults()));
            return new Sample(
                    sample.labelling(),
                    sample.labels(),
                    sample.drawn(),
                    verdict.frame() ? sample.tracks() : items,
                    verdict.frame() ? items : sample.frames());
        }));
    }

    private int masks(Item frame) {
        return (int) new MasksByFrame<>(labels.video(frame.video()).tracks(), Track::masks)
                .at(frame.number()).stream()
                        .filter(seen -> seen.pixels().area() > 0)
                        .count();
    }

    private void store(UnaryOperator<Optional<Sample>> change) {
        synchronized (labels) {
            try {
                publisher.enter();
                Sample sample = change.apply(labels.sample())
                        .orElseThrow(() -> new Conflict("The videos were labelled again. Draw a new sample."));
                publisher.willJudge();
                labels.save(sample);
            } finally {
                publisher.leave();
            }
        }
    }
}
