package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.track.Blob;
import io.flowcut.activities.track.BlobSeparation.Sighting;
import io.flowcut.activities.track.ObjectCount;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Finds the objects in the parts of one shot, in their order. Between parts it holds nothing but a {@link Checkpoint}.
 *
 * @param read gives a frame of the video, which has the size {@code frame}
 */
record FixedShot(
        Scene scene,
        FrameRange shot,
        FrameSize frame,
        ObjectCount count,
        boolean movingOnly,
        IntFunction<RgbImage> read) {
    /** The scores of masks: of an object that is alone, and of one that touches another. */
    private static final double ALONE = 0.95;

    private static final double TOUCHING = 0.8;
    /** A part without objects takes its levels from the shot, at this share of its contrast. */
    private static final double LEAST_CONTRAST = 0.6;

    /** What a part hands on to the next one: the background, and the objects of its last frame. */
    record Checkpoint(PlanarImage background, List<Blob> objects) {
        byte[] encode() {
            return Deflated.encode(Deflated.FAST, out -> {
                out.writeInt(background.size().width());
                out.writeInt(background.size().height());
                for (Plane plane : background.planes()) {
                    out.write(plane.values());
                }
                out.write(Json.bytes(objects));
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
                Blob[] objects = Json.COMPACT.readValue(in.readAllBytes(), Blob[].class);
                return new Checkpoint(new PlanarImage(planes), List.of(objects));
            });
        }
    }

    /** The objects of each frame of a part. */
    record Found(List<FrameObjects> frames, Checkpoint next) {}

    /** The first part begins with the background of the whole shot, which knows the ground below an object that sleeps through that part. */
    Checkpoint start() {
        return new Checkpoint(scene.background().image(), List.of());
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
        List<List<Blob>> blobs = new ArrayList<>(List.of(before.objects()));
        for (int t = part.first(); t < part.end(); t++) {
            blobs.add(subtraction.process(reduced(t)).blobs());
        }
        List<List<Sighting>> seen = new BlobObjects(count, usualArea(), this::mask).process(blobs);
        List<FrameObjects> frames = new ArrayList<>();
        for (int t = 0; t < part.size(); t++) {
            List<FrameObject> objects = seen.get(t).stream().map(this::object).toList();
            frames.add(new FrameObjects(part.first() + t, frame.width(), frame.height(), objects));
        }
        List<Blob> last =
                seen.get(part.size() - 1).stream().map(Sighting::pixels).toList();
        return new Found(frames, new Checkpoint(handedOn, last));
    }

    /** Objects that always touch would pass for one large one, unless they were counted. */
    private double usualArea() {
        Examples examples = scene.examples();
        double counted = examples.together() / count.each() / count.groups();
        return Math.max(1, count.each() > 0 ? Math.min(examples.area(), counted) : examples.area());
    }

    private PlanarImage reduced(int index) {
        return PlanarImage.of(read.apply(index), scene.size());
    }

    private Rle mask(Blob blob) {
        return blob.mask(scene.size(), frame);
    }

    private FrameObject object(Sighting seen) {
        return new FrameObject(mask(seen.pixels()), seen.alone() ? ALONE : TOUCHING)
                .with(null, null, seen.pixels().appearance());
    }
}
