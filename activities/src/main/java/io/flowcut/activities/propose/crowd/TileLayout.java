package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.List;
import java.util.Optional;

/**
 * Where and how finely the instance network looks at a part of a video. The cost of a frame is bounded, so a smaller window or a higher frame
 * rate buys more detail.
 *
 * @param window the pixels of the frames that it sees
 * @param rows patches that the window is divided into
 * @param step frames from one key frame to the next
 */
record TileLayout(Box window, int rows, int columns, int step) {

    private static final int PATCHES_PER_FRAME = 240;
    private static final double KEY_FRAMES_PER_SECOND = 5;
    private static final int SHORTEST_STEP = 3;
    private static final int LONGEST_STEP = 5;

    /** Pixels along a patch below which enlarging shows nothing new. */
    private static final double FINEST = 8;

    /** Share of the frame that is added on each side of where objects have been. */
    private static final double MARGIN = 0.05;

    /**
     * @param masks what motion found in each frame, on any grid
     * @return empty where it found nothing
     */
    static Optional<TileLayout> of(List<List<FrameObject>> masks, int width, int height, double framesPerSecond) {
        List<Rle> all =
                masks.stream().flatMap(List::stream).map(FrameObject::mask).toList();
        if (all.isEmpty()) {
            return Optional.empty();
        }
        int columns = all.get(0).width();
        int rows = all.get(0).height();

        Box cells = all.stream().map(Rle::box).reduce(Box::with).orElseThrow();
        int left = (int) (((double) cells.left() / columns - MARGIN) * width);
        int top = (int) (((double) cells.top() / rows - MARGIN) * height);
        Box window = new Box(
                        left,
                        top,
                        (int) Math.ceil(((double) cells.right() / columns + MARGIN) * width) - left,
                        (int) Math.ceil(((double) cells.bottom() / rows + MARGIN) * height) - top)
                .within(new Box(0, 0, width, height));
        int step = (int)
                Math.max(SHORTEST_STEP, Math.min(LONGEST_STEP, Math.rint(framesPerSecond / KEY_FRAMES_PER_SECOND)));
        return Optional.of(of(window, step));
    }

    static TileLayout of(Box window, int step) {
        double patches = Math.max(
                InstanceNetwork.FEWEST_PATCHES, Math.min(step * PATCHES_PER_FRAME, window.area() / FINEST / FINEST));
        int down = (int) Math.max(1, Math.rint(Math.sqrt(patches * window.height() / window.width())));
        return new TileLayout(window, down, (int) Math.ceil(patches / down), step);
    }

    /** @param frame counted from the first of a part of so many frames */
    boolean isKeyFrame(int frame, int frames) {
        return frame % step == 0 || frame == frames - 1;
    }
}
