package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds the objects in the parts of one shot, in their order. Between parts it holds nothing but a {@link Checkpoint}.
 *
 * @param read gives a frame of the video, which has the size {@code frame}
 */
record FixedShot(
        Scene scene, FrameRange shot, FrameSize frame, Counts counts, boolean movingOnly, IntFunction<RgbImage> read) {
    /** The scores of masks: of an object that is alone, and of one that touches another. */
    private static final double ALONE = 0.95;

    private static final double TOUCHING = 0.8;
    /** A part without objects takes its levels from the shot, at this share of its contrast. */
    private static final double LEAST_CONTRAST = 0.6;

    /**
     * How many individuals the user has counted.
     *
     * @param count in each region; 0 if it is not known
     * @param regions at least one; disjoint masks of the view's size, which no individual leaves
     */
    record Counts(int count, List<Rle> regions) {}

    /** What a part hands on to the next one: the background, and the individuals of each region. */
    record Checkpoint(PlanarImage background, List<Individuals.State> individuals) {
        byte[] encode() {
            return Deflated.encode(Deflated.FAST, out -> {
                out.writeInt(background.size().width());
                out.writeInt(background.size().height());
                for (Plane plane : background.planes()) {
                    out.write(plane.values());
                }
                out.write(Json.bytes(individuals));
            });
        }

        static Checkpoint decode(byte[] record) {
            return Deflated.decode("the background of a shot", record, in -> {
                int width = in.readInt();
                int height = in.readInt();
                List<Plane> planes = new ArrayList<>();
                while (planes.size() < PlanarImage.CHANNELS) {
                    planes.add(new Plane(width, height, in.readNBytes(width * height)));
                }
                Individuals.State[] states = Json.COMPACT.readValue(in.readAllBytes(), Individuals.State[].class);
                return new Checkpoint(new PlanarImage(planes), List.of(states));
            });
        }
    }

    /** The objects of each frame of a part. */
    record Found(List<FrameObjects> frames, Checkpoint next) {}

    /** The first part begins with the background of the whole shot, which knows the ground below an object that sleeps through that part. */
    Checkpoint start() {
        return new Checkpoint(
                scene.background().image(), Collections.nCopies(counts.regions().size(), Individuals.State.NONE));
    }

    Found process(FrameRange part, Checkpoint before) {
        Background background = scene.background();
        Levels levels = scene.levels();
        if (!part.equals(shot)) {
            Sample sample = Sample.of(part, this::reduced);
            double leastContrast = LEAST_CONTRAST * levels.contrast();
            background = Background.of(sample, leastContrast).after(before.background(), levels, scene.examples());
            levels = sample.change(background.image(), leastContrast).levels();
        }
        PlanarImage handedOn = background.image();
        if (!movingOnly) {
            background = background.without(RestingObjects.motionless(handedOn, levels, scene.examples()), levels);
        }
        Subtraction subtraction = new Subtraction(background, levels, usualArea());
        List<List<Blob>> blobs = new ArrayList<>();
        List<List<FrameObject>> objects = new ArrayList<>();
        for (int t = part.first(); t < part.end(); t++) {
            blobs.add(subtraction.process(reduced(t)).blobs());
            objects.add(new ArrayList<>());
        }
        List<Individuals.State> states = new ArrayList<>();
        for (int region = 0; region < counts.regions().size(); region++) {
            Individuals individuals =
                    new Individuals(before.individuals().get(region), counts.count(), usualArea(), handedOn.green());
            for (Fragment fragment :
                    individuals.process(part, within(counts.regions().get(region), blobs))) {
                add(fragment, region, objects);
            }
            states.add(individuals.state());
        }
        List<FrameObjects> frames = IntStream.range(0, part.size())
                .mapToObj(t -> new FrameObjects(part.first() + t, frame.width(), frame.height(), objects.get(t)))
                .toList();
        return new Found(frames, new Checkpoint(handedOn, states));
    }

    /** Objects that always touch would pass for one large one, unless they were counted. */
    private double usualArea() {
        Examples examples = scene.examples();
        double counted = examples.together() / counts.count() / counts.regions().size();
        return Math.max(1, counts.count() > 0 ? Math.min(examples.area(), counted) : examples.area());
    }

    /** The blobs of each frame whose middle pixel is in a region. */
    private List<List<Blob>> within(Rle region, List<List<Blob>> blobs) {
        int width = scene.size().width();
        byte[] pixels = region.resized(width, scene.size().height()).decode().pixels();
        Predicate<Blob> inside = blob -> pixels[blob.y(blob.area() / 2) * width + blob.x(blob.area() / 2)] != 0;
        return blobs.stream().map(some -> some.stream().filter(inside).toList()).toList();
    }

    private PlanarImage reduced(int index) {
        return PlanarImage.of(read.apply(index), scene.size());
    }

    private void add(Fragment fragment, int region, List<List<FrameObject>> objects) {
        int number = (fragment.individual - 1) * counts.regions().size() + region + 1;
        Identity identity = new Identity(shot.first(), number, true);
        fragment.sightings.forEach((t, seen) -> {
            double sure = seen.alone() ? ALONE : TOUCHING;
            double score = fragment.doubtful.contains(t) ? FixedProposer.DOUBTFUL : sure;
            Rle mask = seen.pixels().mask(scene.size(), frame);
            objects.get(t).add(new FrameObject(mask, score).with(identity, null, null));
        });
    }
}
