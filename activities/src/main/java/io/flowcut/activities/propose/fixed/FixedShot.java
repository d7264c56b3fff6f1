package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Identity;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the objects in the parts of one shot, in their order. Between parts it holds nothing but a {@link Checkpoint}. */
final class FixedShot {
    /** The scores of masks: of an object that is alone, that touches another, and that may have changed places with it. */
    static final double ALONE = 0.95;

    static final double TOUCHING = 0.8;
    static final double DOUBTFUL = FixedProposer.DOUBTFUL;

    /** A part without objects takes its levels from the shot, at this share of its contrast. */
    private static final double LEAST_CONTRAST = 0.6;

    private final FrameRange shot;
    private final FrameSize frame;
    private final Counts counts;
    private final boolean movingOnly;
    private final IntFunction<RgbImage> read;
    private final Scene scene;
    private final FrameSize size;
    private final double usualArea;

    /** For each pixel the index of its region; -1 outside all. */
    private final int[] regions;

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
                return new Checkpoint(
                        new PlanarImage(planes),
                        List.of(Json.COMPACT.readValue(in.readAllBytes(), Individuals.State[].class)));
            });
        }
    }

    /** The objects of each frame of a part. */
    record Found(List<FrameObjects> frames, Checkpoint next) {}

    /** @param read gives a frame of the video, which has this size */
    FixedShot(
            Scene scene,
            FrameRange shot,
            FrameSize frame,
            Counts counts,
            boolean movingOnly,
            IntFunction<RgbImage> read) {
        this.shot = shot;
        this.frame = frame;
        this.counts = counts;
        this.movingOnly = movingOnly;
        this.read = read;
        this.scene = scene;
        size = scene.background().image().size();
        // Objects that always touch would pass for one large one.
        double counted = counts.count() > 0
                ? scene.examples().together()
                        / counts.count()
                        / counts.regions().size()
                : Double.POSITIVE_INFINITY;
        usualArea = Math.max(1, Math.min(scene.examples().area(), counted));
        regions = new int[size.width() * size.height()];
        Arrays.fill(regions, -1);
        for (int i = 0; i < counts.regions().size(); i++) {
            int region = i;
            counts.regions().get(i).resized(size.width(), size.height()).forEachPixel(pixel -> regions[pixel] = region);
        }
    }

    /** The first part begins with the background of the whole shot, which knows the ground below an object that sleeps through that part. */
    Checkpoint start() {
        return new Checkpoint(
                scene.background().image(), Collections.nCopies(counts.regions().size(), Individuals.State.NONE));
    }

    Found process(FrameRange part, Checkpoint before) {
        Background background = scene.background();
        Levels levels = scene.levels();
        if (!part.equals(shot)) {
            Sample sample = Sample.of(part, this::frame);
            Background own = Background.of(sample, LEAST_CONTRAST * levels.contrast());
            background = own.after(before.background(), levels, scene.examples());
            Sample.Change change = sample.change(background.image());
            levels = new Levels(Math.max(change.contrast(), LEAST_CONTRAST * levels.contrast()), change.noise());
        }
        PlanarImage handedOn = background.image();
        if (!movingOnly) {
            background = background.without(RestingObjects.motionless(handedOn, levels, scene.examples()), levels);
        }
        Subtraction subtraction = new Subtraction(background, levels, usualArea);
        List<List<Blob>> blobs = IntStream.range(part.first(), part.end())
                .mapToObj(t -> subtraction.process(frame(t)).blobs())
                .toList();
        List<List<FrameObject>> objects = Stream.<List<FrameObject>>generate(ArrayList::new)
                .limit(part.size())
                .toList();
        List<Individuals.State> states = new ArrayList<>();
        for (int region = 0; region < counts.regions().size(); region++) {
            Individuals individuals =
                    new Individuals(before.individuals().get(region), counts.count(), usualArea, handedOn.green());
            for (Fragment fragment : individuals.process(part, within(region, blobs))) {
                add(fragment, region, objects);
            }
            states.add(individuals.state());
        }
        List<FrameObjects> frames = IntStream.range(0, part.size())
                .mapToObj(t -> new FrameObjects(part.first() + t, frame.width(), frame.height(), objects.get(t)))
                .toList();
        return new Found(frames, new Checkpoint(handedOn, states));
    }

    /** The blobs of each frame whose middle pixel is in a region. */
    private List<List<Blob>> within(int region, List<List<Blob>> blobs) {
        Predicate<Blob> inside =
                blob -> regions[blob.y(blob.area() / 2) * size.width() + blob.x(blob.area() / 2)] == region;
        return blobs.stream().map(some -> some.stream().filter(inside).toList()).toList();
    }

    private PlanarImage frame(int index) {
        return PlanarImage.of(read.apply(index), size);
    }

    private void add(Fragment fragment, int region, List<List<FrameObject>> objects) {
        int number = (fragment.individual() - 1) * counts.regions().size() + region + 1;
        Identity identity = new Identity(shot.first(), number, true);
        fragment.sightings().forEach((t, seen) -> {
            double sure = seen.alone() ? ALONE : TOUCHING;
            double score = fragment.doubtful().contains(t) ? DOUBTFUL : sure;
            objects.get(t).add(new FrameObject(seen.pixels().mask(size, frame), score).with(identity, null, null));
        });
    }
}
