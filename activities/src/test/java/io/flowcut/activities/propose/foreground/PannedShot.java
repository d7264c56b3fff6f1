package io.flowcut.activities.propose.foreground;

import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowCodec;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.flow.FramePairing;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.shots.TokensStep;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A camera that pans over textured ground, and a textured square on it. Images and flow are exact.
 *
 * @param pan pixels that the camera moves in a frame
 * @param places for each frame where the square lies on the ground
 */
public record PannedShot(int pan, int... places) {
    public static final int WIDTH = 216;
    public static final int HEIGHT = 120;
    public static final int SIDE = 40;
    private static final int TOP = 40;

    private static final int[] GROUND = {70, 110, 120};
    private static final int[] SQUARE = {200, 120, 60};

    public int frames() {
        return places.length;
    }

    /** The share of a cell's frame, from 0 to 1 across and down, lies on the square. */
    public boolean covers(int frame, double across, double down) {
        return covers(frame, (int) (across * WIDTH), (int) (down * HEIGHT));
    }

    private boolean covers(int frame, int x, int y) {
        int left = left(frame);
        return x >= left && x < left + SIDE && y >= TOP && y < TOP + SIDE;
    }

    private int left(int frame) {
        return places[frame] - pan * frame;
    }

    RgbImage image(int frame) {
        byte[] pixels = new byte[3 * WIDTH * HEIGHT];
        for (int i = 0; i < pixels.length; i++) {
            int x = i / 3 % WIDTH;
            int y = i / 3 / WIDTH;
            boolean square = covers(frame, x, y);
            int u = square ? x - left(frame) : x + pan * frame;
            double texture = Math.sin(0.8 * u + 2 * Math.sin(0.5 * y)) * Math.cos(0.7 * y);
            pixels[i] = (byte) ((square ? SQUARE : GROUND)[i % 3] + 30 * texture);
        }
        return new RgbImage(WIDTH, HEIGHT, pixels);
    }

    public VideoInfo info() {
        ArtifactRef index = new ArtifactRef("file:/index", "application/json", "1".repeat(64), 1);
        return new VideoInfo(
                new VideoSource("shot", "file:/shot", Optional.empty()),
                "0".repeat(64),
                frames(),
                WIDTH,
                HEIGHT,
                index,
                List.of());
    }

    public FrameSource source() {
        return new FrameSource() {
            @Override
            public RgbImage read(int frame) {
                return image(frame);
            }

            @Override
            public String name(int frame) {
                return "frame" + frame;
            }

            @Override
            public void close() {}
        };
    }

    FlowPair flow(int frame) {
        return new FlowPair(flow(frame, frame + 1), flow(frame, frame - 1));
    }

    private Optional<FlowField> flow(int from, int to) {
        if (to < 0 || to >= frames()) {
            return Optional.empty();
        }
        float[] vectors = new float[2 * WIDTH * HEIGHT];
        for (int i = 0; i < vectors.length; i += 2) {
            boolean square = covers(from, i / 2 % WIDTH, i / 2 / WIDTH);
            vectors[i] = square ? left(to) - left(from) : pan * (from - to);
        }
        return Optional.of(new FlowField(WIDTH, HEIGHT, vectors));
    }

    /** Flow as it is kept, from frame to frame. */
    public List<byte[]> coarseFlow() {
        return IntStream.range(0, frames())
                .mapToObj(frame -> CoarseFlow.encode(flow(frame)))
                .toList();
    }

    public List<FlowPair> cells() {
        return coarseFlow().stream()
                .map(record -> CoarseFlow.decode(record).flow())
                .toList();
    }

    public List<byte[]> tokenRecords() {
        FrameRange all = new FrameRange(0, frames());
        VideoInfo video = info();
        List<byte[]> flow = IntStream.range(0, frames())
                .mapToObj(frame -> FlowCodec.encode(flow(frame)))
                .toList();
        return StepRecords.of(
                new TokensStep(
                        video,
                        all,
                        new FramePairing(video.frames(), 1, false),
                        source(),
                        StepRecords.open(flow),
                        Optional.empty()),
                all);
    }

    public List<FrameTokens> tokens() {
        return tokenRecords().stream().map(FrameTokens::decode).toList();
    }

    /** A background that has all images. */
    public Background background() {
        Background background = new Background(HEIGHT / Background.FINER, WIDTH / Background.FINER);
        IntStream.range(0, frames()).forEach(frame -> background.add(image(frame)));
        return background;
    }

    /** A grid with 1 on the square and 0 on the ground. */
    public float[] plane(int frame, int rows, int columns) {
        float[] plane = new float[rows * columns];
        for (int i = 0; i < plane.length; i++) {
            plane[i] = covers(frame, (i % columns + 0.5) / columns, (i / columns + 0.5) / rows) ? 1 : 0;
        }
        return plane;
    }

    /** The mean of a grid's values on the square, and on the ground. */
    public double[] means(int frame, float[] values, int rows, int columns) {
        double[] sums = new double[2];
        int[] counts = new int[2];
        for (int i = 0; i < values.length; i++) {
            int which = covers(frame, (i % columns + 0.5) / columns, (i / columns + 0.5) / rows) ? 0 : 1;
            sums[which] += values[i];
            counts[which]++;
        }
        return new double[] {sums[0] / counts[0], sums[1] / counts[1]};
    }
}
