package io.flowcut.activities.select;

import com.google.common.collect.Iterables;
import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Bisection;
import io.flowcut.workflows.video.FrameRange;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * What {@link VideoScanner} saw in a video, or in a part of it. The few frames among which a cut was found belong to no shot.
 *
 * @param shots in the order of time
 */
public record Scan(List<Shot> shots) {
    /** Marks a blank sample in the byte that counts its objects. */
    private static final int BLANK = 0x40;

    /** @param activity how surely it is an object, from 0 to 1 */
    public record MovingObject(float activity, Signature signature) {
        boolean isActive() {
            return activity >= Sample.ACTIVE;
        }
    }

    /**
     * What is known of about one second.
     *
     * @param frame the frame that was looked at
     * @param seconds the time of that frame
     * @param objects what moves in it, the most active one first
     * @param scene the appearance of the whole frame
     * @param blank whether it has a {@link FrameFault} and no moving object
     */
    public record Sample(int frame, double seconds, List<MovingObject> objects, Signature scene, boolean blank) {
        /** The activity below which a sample counts as empty. */
        static final float ACTIVE = 0.2f;

        /** How surely an object moves in it, from 0 to 1. */
        public float activity() {
            return objects.isEmpty() ? 0 : objects.getFirst().activity();
        }

        public boolean isActive() {
            return activity() >= ACTIVE;
        }

        List<MovingObject> activeObjects() {
            return objects.stream().filter(MovingObject::isActive).toList();
        }
    }

    /**
     * Frames without a cut.
     *
     * @param start the time of its first frame, in seconds
     * @param end the time at which its last frame ends
     * @param continues whether the frame after it belongs to the same shot, and to the next part of the video
     * @param samples at least one, in the order of time
     */
    public record Shot(FrameRange frames, double start, double end, boolean continues, List<Sample> samples) {

        /** The samples from a time to before a later one. */
        public List<Sample> between(double from, double to) {
            return samples.subList(before(from), before(to));
        }

        private int before(double time) {
            return Bisection.count(samples.size(), i -> samples.get(i).seconds() < time);
        }

        /** The frame at a time. It is interpolated between samples, which is exact at a constant frame rate. */
        int frameAt(double time) {
            int next = before(time);
            int first = next == 0 ? frames.first() : samples.get(next - 1).frame();
            int last = next == samples.size() ? frames.end() : samples.get(next).frame();
            double from = next == 0 ? start : samples.get(next - 1).seconds();
            double to = next == samples.size() ? end : samples.get(next).seconds();
            return to > from ? first + (int) Math.round((last - first) * (time - from) / (to - from)) : first;
        }
    }

    /** The scan of a video from those of its parts, in their order. A part may be missing. */
    public static Scan join(List<Scan> parts) {
        List<Shot> shots = new ArrayList<>();
        List<Shot> pieces = new ArrayList<>();
        for (Scan part : parts) {
            for (Shot shot : part.shots) {
                Shot last = Iterables.getLast(pieces, null);
                if (last != null && !(last.continues && last.frames.end() == shot.frames.first())) {
                    shots.add(merge(pieces));
                    pieces.clear();
                }
                pieces.add(shot);
            }
        }
        if (!pieces.isEmpty()) {
            shots.add(merge(pieces));
        }
        return new Scan(shots);
    }

    private static Shot merge(List<Shot> pieces) {
        Shot first = pieces.get(0);
        Shot last = pieces.getLast();
        return new Shot(
                new FrameRange(first.frames.first(), last.frames.end()),
                first.start,
                last.end,
                last.continues,
                pieces.stream().flatMap(piece -> piece.samples.stream()).toList());
    }

    /** The samples from a time to before a later one, in seconds. */
    public List<Sample> between(double start, double end) {
        return shots.stream().flatMap(shot -> shot.between(start, end).stream()).toList();
    }

    public List<Sample> samples() {
        return between(Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);
    }

    /** The binary form, which belongs to {@link VideoScanner#VERSION}. Those of versions 3 and 4 are the same, the former with at most one object in a sample. */
    public byte[] encode() {
        return Deflated.encode(Deflated.FAST, out -> {
            out.writeInt(shots.size());
            for (Shot shot : shots) {
                write(shot, out);
            }
        });
    }

    private static void write(Shot shot, DataOutput out) throws IOException {
        out.writeInt(shot.frames.first());
        out.writeInt(shot.frames.end());
        out.writeDouble(shot.start);
        out.writeDouble(shot.end);
        out.writeBoolean(shot.continues);
        out.writeInt(shot.samples.size());
        Signature scene = null;
        for (Sample sample : shot.samples) {
            out.writeInt(sample.frame);
            out.writeDouble(sample.seconds);
            out.writeFloat(sample.activity());
            out.writeByte(sample.objects.size() | (sample.blank ? BLANK : 0));
            for (int i = 0; i < sample.objects.size(); i++) {
                if (i > 0) {
                    out.writeFloat(sample.objects.get(i).activity);
                }
                sample.objects.get(i).signature.write(out);
            }
            out.writeBoolean(sample.scene.equals(scene));
            if (!sample.scene.equals(scene)) {
                scene = sample.scene;
                scene.write(out);
            }
        }
    }

    /** @throws FlowCutException of type Storage when the bytes are not a scan */
    public static Scan decode(byte[] bytes) {
        return Deflated.decode("scan of a video", bytes, in -> {
            List<Shot> shots = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                FrameRange frames = new FrameRange(in.readInt(), in.readInt());
                shots.add(new Shot(frames, in.readDouble(), in.readDouble(), in.readBoolean(), readSamples(in)));
            }
            return new Scan(shots);
        });
    }

    private static List<Sample> readSamples(DataInput in) throws IOException {
        List<Sample> samples = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            int frame = in.readInt();
            double seconds = in.readDouble();
            float activity = in.readFloat();
            int count = in.readByte();
            List<MovingObject> objects = new ArrayList<>();
            for (int i = 0; i < (count & ~BLANK); i++) {
                objects.add(new MovingObject(i == 0 ? activity : in.readFloat(), Signature.read(in)));
            }
            Signature scene = in.readBoolean() ? samples.getLast().scene : Signature.read(in);
            samples.add(new Sample(frame, seconds, List.copyOf(objects), scene, (count & BLANK) != 0));
        }
        return samples;
    }
}
