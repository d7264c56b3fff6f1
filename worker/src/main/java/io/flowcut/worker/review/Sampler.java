package io.flowcut.worker.review;

import com.google.common.collect.Streams;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Draws the {@link Sample} of an output, and takes the verdicts on it. People edit the labels that are wrong, so skipping the edited items, or judging them
 * as they are now, would flatter the labels. The tracks or the frames therefore take no more verdicts once one of them is edited before it is judged.
 * Thread-safe.
 */
record Sampler(OpenLabels labels, Publisher publisher) {
    /** With so many, the interval of the precision is at most 5 points to each side. */
    private static final int TRACKS = 400;

    private static final int FRAMES = 200;
    private static final int DIGITS = 20;

    /**
     * A sample as the page shows it.
     *
     * @param edited whether the labels were edited since it was drawn
     * @param verdicts how many a new sample would discard
     * @param estimate its sentences
     */
    record Shown(String drawn, boolean edited, long verdicts, List<String> estimate, Part tracks, Part frames) {}

    /**
     * The tracks or the frames, as far as the sample still covers their videos.
     *
     * @param next the position of the next item, or -1
     * @param last that of the last verdict if it can be taken back, or -1
     * @param outdated whether it takes no more verdicts because its labels have changed
     */
    record Part(int judged, int size, int next, int last, boolean outdated, Optional<Item> item) {}

    /**
     * @param position of the item among the tracks or the frames
     * @param number that of the item
     * @param look that of the item; with the number, it tells whether another tab has drawn a new sample
     * @param faults 1 for a wrong track, the missed objects of a frame, or -1 to take a verdict back
     */
    record Verdict(boolean frame, int position, int number, String look, int faults) {
        private boolean isAbout(Item item) {
            return item.number() == number && item.look().equals(look);
        }
    }

    Optional<Shown> shown() {
        synchronized (labels) {
            return labels.sample().map(this::shown);
        }
    }

    Optional<Estimate> estimate() {
        synchronized (labels) {
            return labels.sample().flatMap(sample -> sample.estimate(labels.results()));
        }
    }

    private Shown shown(Sample sample) {
        Set<String> covered = sample.covered(labels.results());
        OpenLabels.Changes all = labels.after(0);
        boolean read = all.unread() == 0;
        boolean same = read && sample.labels().equals(digest(all, covered));
        Predicate<Item> trackStands = item -> same
                || labels.card(item.video()).tracks().stream()
                        .anyMatch(track -> track.id() == item.number()
                                && look(item.video(), track).equals(item.look()));
        Map<String, String> looks = new HashMap<>();
        Predicate<Item> frameStands = item -> same
                || looks.computeIfAbsent(item.video(), id -> look(labels.card(id)))
                        .equals(item.look());
        return new Shown(
                sample.drawn(),
                read && !same,
                Stream.concat(sample.tracks().stream(), sample.frames().stream())
                        .filter(Item::hasVerdict)
                        .count(),
                sample.estimate(labels.results()).map(Estimate::sentences).orElse(List.of()),
                part(sample.tracks(), covered, trackStands),
                part(sample.frames(), covered, frameStands));
    }

    private static String digest(OpenLabels.Changes all, Set<String> videos) {
        Sha256 digest = new Sha256();
        all.videos().stream()
                .filter(video -> videos.contains(video.id()))
                .map(VideoCard::revision)
                .sorted()
                .forEach(digest::text);
        return digest.hex();
    }

    /** What a verdict on a track is about. Accepting the track does not change it. */
    private static String look(String video, TrackCard track) {
        return new Sha256()
                .text(video)
                .text(track.name())
                .text(track.shape())
                .hex()
                .substring(0, DIGITS);
    }

    /** What a verdict on a frame of a video is about. */
    private static String look(VideoCard video) {
        Sha256 digest = new Sha256().text(video.id());
        video.tracks().stream().map(TrackCard::shape).sorted().forEach(digest::text);
        return digest.hex().substring(0, DIGITS);
    }

    /** @param stands whether the labels of an item are as they were drawn */
    private static Part part(List<Item> items, Set<String> covered, Predicate<Item> stands) {
        List<Item> valid =
                items.stream().filter(item -> covered.contains(item.video())).toList();
        List<Item> judged = valid.stream().filter(Item::hasVerdict).toList();
        List<Item> open = valid.stream().filter(item -> !item.hasVerdict()).toList();
        boolean outdated = covered.isEmpty() || !open.stream().allMatch(stands);
        Optional<Item> next = open.stream().findFirst().filter(item -> !outdated);
        Optional<Item> last = Streams.findLast(judged.stream()).filter(item -> !outdated && stands.test(item));
        return new Part(
                judged.size(),
                valid.size(),
                next.map(items::indexOf).orElse(-1),
                last.map(items::indexOf).orElse(-1),
                outdated,
                next);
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
            List<String> videos = labels.results().stream().map(Sample::key).toList();
            Set<String> ids = all.videos().stream().map(VideoCard::id).collect(Collectors.toSet());
            return store(new Sample(videos, digest(all, ids), today, tracks, frames));
        });
    }

    private static List<Item> tracks(VideoCard video) {
        return ComputedList.of(video.tracks(), track -> Item.open(video.id(), track.id(), look(video.id(), track)));
    }

    private static List<Item> frames(VideoCard video) {
        LabelledFrames frames = video.info().labelled();
        String look = look(video);
        return new ComputedList<>(frames.count(), i -> Item.open(video.id(), frames.frame(i), look));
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
            throw FlowCutException.badInput("the verdict", verdict.faults() + " is not a valid number of errors");
        }
        return publisher.locked(() -> {
            Sample sample = labels.sample().orElseThrow(() -> new Conflict("The sample is gone. Draw a new one."));
            List<Item> items = new ArrayList<>(verdict.frame() ? sample.frames() : sample.tracks());
            int at = verdict.position();
            Shown shown = shown(sample);
            Part part = verdict.frame() ? shown.frames() : shown.tracks();
            boolean back = verdict.faults() < 0;
            boolean expected = at >= 0 && at == (back ? part.last() : part.next());
            if (part.outdated()) {
                throw new Conflict(
                        "Nothing was saved: the labels have changed since the sample was drawn. Draw a new one.");
            }
            if (!expected || !(back || verdict.isAbout(items.get(at)))) {
                throw new Conflict("Nothing was saved: the sample was changed in another tab.");
            }
            Item item = items.get(at);
            int objects = verdict.frame() && !back ? masks(item) + verdict.faults() : 1;
            items.set(at, back ? item.judged(-1, 0) : item.judged(objects, verdict.faults()));
            List<Item> tracks = verdict.frame() ? sample.tracks() : items;
            List<Item> frames = verdict.frame() ? items : sample.frames();
            return store(new Sample(sample.videos(), sample.labels(), sample.drawn(), tracks, frames));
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
