package io.flowcut.activities.segment.sam;

import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Prompt.Point;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Suppression;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Chooses among SAM's answers to the clicks in one frame. Not thread-safe. */
final class ClickChoice {
    /** Points of a mask that is fixed which join the clicks: each prompt has so many of them, the deepest first. */
    private static final List<Integer> MASK_POINTS = List.of(0, 1, 2, 4, 7);

    /** Share of a mask that one negative click takes away at most; a larger answer is the whole of it. */
    private static final double MOST_TAKEN = 0.85;

    /** From this IoU on, two answers are no alternatives. */
    private static final double ALIKE = 0.85;

    private static final int ALTERNATIVES = 3;

    private final Segmenter segmenter;
    private final Crops crops;
    private final Box whole;

    /**
     * @param mask at the size of the logits
     * @param missed clicks that it contradicts
     */
    private record Answer(Proposal proposal, Rle mask, long missed) {}

    ClickChoice(Segmenter segmenter, int width, int height) {
        this.segmenter = segmenter;
        crops = new Crops(width, height, segmenter.quality());
        whole = new Box(0, 0, width, height);
    }

    /** Follows the object of a mask that was chosen here. */
    ObjectFollower follower(SamMask seed) {
        return ObjectFollower.ofChosen(segmenter, crops, seed);
    }

    Crops crops() {
        return crops;
    }

    /** Lets SAM encode what the first click will need. */
    void prepare(int frame, Optional<Rle> earlier) {
        segmenter.propose(crop(frame, earlier.map(Rle::box), List.of(), List.of()), Prompt.point(0, 0));
    }

    /**
     * The object that clicks mean.
     *
     * @param box two opposite corners of a box around it, or none
     * @param earlier the mask that they fix, which is not empty
     * @param choice 0 for the likeliest answer, then its alternatives in turn
     */
    Optional<SamMask> first(int frame, List<Click> clicks, List<Click> box, Optional<Rle> earlier, int choice) {
        // A box says how large the object is, so it gets its own crop at once.
        Optional<Box> extent =
                earlier.map(Rle::box).or(() -> box.stream().map(this::pixel).reduce(Box::with));
        Crop crop = crop(frame, extent, clicks, box);
        Optional<Rle> kept = earlier.map(mask -> kept(crop, crop.cut(mask, segmenter.logits()), clicks));
        List<Answer> answers = answers(crop, clicks, box, kept);
        return answers.isEmpty() ? Optional.empty() : mask(crop, answers.get(Math.floorMod(choice, answers.size())));
    }

    /** Whether a mask is small in its crop, or cut off by it. */
    boolean isRough(SamMask mask) {
        return !crops.showsWell(mask.crop(), mask.mask().box());
    }

    /** Segments an object again in a crop of its own if its mask is rough. SAM has to encode that first. */
    SamMask refined(SamMask rough, List<Click> clicks, List<Click> box) {
        if (!isRough(rough)) {
            return rough;
        }
        Crop better = crop(rough.frame(), Optional.of(rough.mask().box()), clicks, box);
        return answers(better, clicks, box, Optional.of(better.cut(rough.mask(), segmenter.logits()))).stream()
                .findFirst()
                .flatMap(answer -> mask(better, answer))
                .orElse(rough);
    }

    /** A mask that is known, as if SAM had predicted it. What the object is as a whole comes from SAM's answer that is most like it. */
    SamMask given(int frame, Rle mask) {
        Crop crop = crops.of(frame, mask.box());
        ToDoubleFunction<Proposal> likeness =
                answer -> crops.mask(crop, answer).mask().iou(mask);
        Proposal alike = Collections.max(inBox(crop, mask.box()), Comparator.comparingDouble(likeness));
        return crops.mask(crop, new Proposal(logits(mask, crop), 1, 1, alike.pointer()));
    }

    /** The object that a box of the frame lies closely around. */
    Optional<SamMask> ofBox(int frame, Box box) {
        Crop crop = crops.of(frame, box);
        return inBox(crop, box).stream()
                .map(answer -> crops.mask(crop, answer))
                .filter(SamMask::isSeen)
                .max(Comparator.comparingDouble(
                        mask -> mask.proposal().score() * mask.mask().box().iou(box)));
    }

    /** What a box of the frame may mean. */
    private List<Proposal> inBox(Crop crop, Box box) {
        return segmenter.propose(crop, Prompt.box(box, crop.box(), 4 * segmenter.logits()));
    }

    /** From the share of each cell that a mask covers. A little less than half is enough, so that thin parts stay. */
    private float[] logits(Rle mask, Crop crop) {
        int side = segmenter.logits();
        byte[] fine = crop.cut(mask, 4 * side).decode().pixels();
        float[] logits = new float[side * side];
        for (int i = 0; i < fine.length; i++) {
            logits[i / (4 * side) / 4 * side + i % (4 * side) / 4] += fine[i] / 16f;
        }
        for (int i = 0; i < logits.length; i++) {
            logits[i] = SamMask.SUREST * (2 * logits[i] - 0.9f);
        }
        return logits;
    }

    private Optional<SamMask> mask(Crop crop, Answer answer) {
        return Optional.of(crops.mask(crop, answer.proposal())).filter(SamMask::isSeen);
    }

    private Crop crop(int frame, Optional<Box> object, List<Click> clicks, List<Click> box) {
        Stream<Box> clicked = Stream.concat(clicks.stream(), box.stream()).map(this::pixel);
        return object.isEmpty() ? crops.whole(frame) : crops.of(frame, clicked.reduce(object.get(), Box::with));
    }

    private Box pixel(Click click) {
        return new Box((int) (click.x() * (whole.width() - 1)), (int) (click.y() * (whole.height() - 1)), 1, 1);
    }

    /** SAM is often surest of a part, such as a shirt, but people click on whole objects. */
    private static double wholeness(Answer answer) {
        return answer.mask().area() * Math.pow(answer.proposal().score(), 10);
    }

    /** A mask without the objects that negative clicks are on. Both are at the size of the logits. */
    private Rle kept(Crop crop, Rle mask, List<Click> clicks) {
        Rle rest = mask;
        for (Click negative : clicks.stream().filter(click -> !click.on()).toList()) {
            // SAM is asked for the unwanted object, so the clicks change their meaning.
            List<Point> unwanted = Stream.concat(clicks.stream().filter(Click::on), Stream.of(negative))
                    .map(click -> point(crop, click, !click.on()))
                    .toList();
            Rle before = rest;
            rest = ask(crop, Prompt.of(unwanted), unwanted)
                    .filter(answer -> answer.missed() == 0)
                    .filter(answer -> Rle.intersection(answer.mask(), before) < MOST_TAKEN * before.area())
                    .max(Comparator.comparingDouble(ClickChoice::wholeness))
                    .map(answer -> before.without(answer.mask()))
                    .orElse(before);
        }
        return rest;
    }

    /**
     * Answers that differ from each other, those that obey the clicks first.
     *
     * @param like what the object looks like so far, at the size of the logits
     */
    private List<Answer> answers(Crop crop, List<Click> clicks, List<Click> box, Optional<Rle> like) {
        List<Point> corners =
                box.stream().map(corner -> point(crop, corner, true)).toList();
        List<Point> points =
                clicks.stream().map(click -> point(crop, click, click.on())).toList();
        List<Point> maskPoints =
                like.map(mask -> MaskPrompts.points(mask.decode())).orElse(List.of());
        Comparator<Answer> byWeight = Comparator.comparingDouble(answer -> weight(answer, corners, like));
        List<Answer> bestFirst = MASK_POINTS.stream()
                .map(count -> Stream.concat(maskPoints.stream().limit(count), points.stream())
                        .toList())
                .filter(prompt -> !corners.isEmpty() || prompt.stream().anyMatch(Point::on))
                .distinct()
                .flatMap(prompt -> ask(crop, within(Prompt.of(prompt), corners), points))
                .sorted(Comparator.comparingLong(Answer::missed).thenComparing(byWeight.reversed()))
                .toList();
        return Suppression.greedy(bestFirst, (better, one) -> better.mask().iou(one.mask()) >= ALIKE)
                .limit(ALTERNATIVES)
                .toList();
    }

    private static double weight(Answer answer, List<Point> corners, Optional<Rle> like) {
        if (like.isPresent()) {
            return answer.mask().iou(like.get()) * answer.proposal().score();
        }
        // People draw a box closely around the object.
        return corners.stream()
                .map(corner -> new Box(cell(corner.x()), cell(corner.y()), 1, 1))
                .reduce(Box::with)
                .map(box -> answer.mask().box().iou(box) * answer.proposal().score())
                .orElse(wholeness(answer));
    }

    /** @param clicks what the answers are held against */
    private Stream<Answer> ask(Crop crop, Prompt prompt, List<Point> clicks) {
        List<Answer> answers = new ArrayList<>();
        for (Proposal proposal : segmenter.propose(crop, prompt)) {
            Predicate<Point> covered =
                    click -> proposal.logits()[cell(click.y()) * proposal.side() + cell(click.x())] > 0;
            long missed = clicks.stream()
                    .filter(click -> covered.test(click) != click.on())
                    .count();
            answers.add(new Answer(proposal, proposal.above(0), missed));
        }
        return answers.stream().filter(one -> one.proposal.presence() > 0 && one.mask.area() > 0);
    }

    /** A click in pixels of the image that SAM sees. */
    private Point point(Crop crop, Click click, boolean on) {
        Box at = pixel(click);
        Box box = crop.box();
        int side = 4 * segmenter.logits();
        float x = side * (at.left() + 0.5f - box.left()) / box.width();
        return new Point(x, side * (at.top() + 0.5f - box.top()) / box.height(), on);
    }

    private static Prompt within(Prompt prompt, List<Point> corners) {
        if (corners.isEmpty()) {
            return prompt;
        }
        Point a = corners.get(0);
        Point b = corners.get(1);
        return prompt.within(
                Math.min(a.x(), b.x()), Math.min(a.y(), b.y()), Math.max(a.x(), b.x()), Math.max(a.y(), b.y()));
    }

    /** The row or column of the logits that has a place. */
    private static int cell(float place) {
        return (int) (place / 4);
    }
}
