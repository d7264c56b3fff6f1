package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.track.Blob;
import io.flowcut.activities.track.BlobSeparation;
import io.flowcut.activities.track.BlobSeparation.Sighting;
import io.flowcut.activities.track.ObjectCount;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the objects in some frames of a shot. It needs the shot's {@link Scene}, and nothing of the frames before.
 *
 * @param video its frames have the size {@code frame}
 * @param alive is run for each frame that is read
 */
record FixedPart(
        Scene scene,
        FrameRange shot,
        FrameSize frame,
        ObjectCount count,
        boolean movingOnly,
        FrameSource video,
        Runnable alive) {
    /** The scores of masks: of one at the threshold, and of one that is so many times above it. */
    private static final double FAINTEST = 0.6;

    private static final double CLEAREST = 0.95;
    private static final double CLEAR = 4;

    /** The factor of the score of a mask that touches another. */
    private static final double TOUCHING = 0.85;

    /** What is seen in fewer frames is noise. */
    private static final int FEWEST_FRAMES = 3;

    /** A part's own background comes from at least so many frames before its end. */
    private static final int SAMPLED = 120;

    private record Measured(Candidate candidate, double activity) {}

    List<FrameObjects> process(FrameRange part) {
        Subtraction subtraction = new Subtraction(background(part), scene.levels(), scene.examples());
        PixelActivity activity = new PixelActivity(scene.levels());
        List<List<List<Measured>>> byFrameAndRegion = new ArrayList<>();
        for (int t = part.first(); t < part.end(); t++) {
            Subtraction.Compared compared = subtraction.compare(reduced(t));
            activity.add(compared);
            List<Measured> found = subtraction.objects(compared).stream()
                    .filter(one -> count.each() == 0 || !scene.examples().isIntruder(one, count.each()))
                    .map(one -> new Measured(one, activity.of(one)))
                    .toList();
            byFrameAndRegion.add(count.group(found, one -> mask(one.candidate.blob())));
        }
        List<List<FrameObject>> objects = Stream.<List<FrameObject>>generate(ArrayList::new)
                .limit(part.size())
                .toList();
        for (int region = 0; region < count.groups(); region++) {
            int own = region;
            separate(byFrameAndRegion.stream().map(all -> all.get(own)).toList(), objects);
        }
        return IntStream.range(0, part.size())
                .mapToObj(t -> new FrameObjects(part.first() + t, frame.width(), frame.height(), objects.get(t)))
                .toList();
    }

    /** That of the shot, unless the first frame shows that the ground has changed. */
    private Background background(FrameRange part) {
        Background background = movingOnly ? scene.background() : scene.withoutMotionless();
        if (part.equals(shot) || background.fits(reduced(part.first()), scene.levels(), scene.examples())) {
            return background;
        }
        int first = Math.max(shot.first(), Math.min(part.first(), part.end() - SAMPLED));
        FrameRange sampled = new FrameRange(first, Math.min(shot.end(), Math.max(part.end(), first + SAMPLED)));
        return background.updated(Sample.of(Sample.frames(sampled, this::reduced)), scene.levels(), scene.examples());
    }

    /** Asks the tracker which objects are in each blob, and adds them to those of their frames. */
    private void separate(List<List<Measured>> found, List<List<FrameObject>> objects) {
        List<List<Blob>> blobs = found.stream()
                .map(all -> all.stream().map(one -> one.candidate.blob()).toList())
                .toList();
        for (List<Sighting> sightings : new BlobSeparation(count.each(), usualArea()).process(blobs)) {
            boolean mayGoOn =
                    sightings.get(0).frame() == 0 || sightings.getLast().frame() == found.size() - 1;
            if (mayGoOn || sightings.size() >= FEWEST_FRAMES) {
                sightings.forEach(seen -> objects.get(seen.frame())
                        .add(object(seen, found.get(seen.frame()).get(seen.blob()))));
            }
        }
    }

    /** Objects that always touch would pass for one large one, unless they were counted. */
    private double usualArea() {
        Examples examples = scene.examples();
        double counted = examples.together() / count.each() / count.groups();
        return Math.max(1, count.each() > 0 ? Math.min(examples.area(), counted) : examples.area());
    }

    private PlanarImage reduced(int index) {
        alive.run();
        return PlanarImage.of(
                video, index, scene.size(), scene.background().image().channels() == 1);
    }

    private Rle mask(Blob blob) {
        return blob.mask(scene.size(), frame);
    }

    private FrameObject object(Sighting seen, Measured source) {
        double clarity = Math.clamp(Math.log(source.candidate.margin()) / Math.log(CLEAR), 0, 1);
        double score = (FAINTEST + clarity * (CLEAREST - FAINTEST)) * (seen.alone() ? 1 : TOUCHING);
        return new FrameObject(mask(seen.pixels()), score)
                .with(null, null, seen.pixels().appearance())
                .withActivity(source.activity);
    }
}
