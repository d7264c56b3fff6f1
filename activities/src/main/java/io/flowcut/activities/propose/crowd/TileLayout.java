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
 * @param sample whether key frames lie in the middle of their steps, and none at the ends
 */
record TileLayout(Box window, int rows, int columns, int step, boolean sample) {

    private static final int PATCHES_PER_FRAME = 240;
    private static final double KEY_FRAMES_PER_SECOND = 5;
    private static final int SHORTEST_STEP = 3;
    private static final int LONGEST_STEP = 5;

    /** Frames for each one that is sampled, and its patches. It only has to tell a few objects from many. */
    private static final int SAMPLE_STEP = 48;

    private static final int SAMPLE_PATCHES = 600;

    /** Pixels along a patch below which enlarging shows nothing new. */
    private static final double FINEST = 8;

    /** Share of the frame that is added on each side of where objects have been. */
    private static final double MARGIN = 0.05;

    /** For the masks that motion found in each frame, on any grid; empty where it found nothing. */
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
        int right = (int) Math.ceil(((double) cells.right() / columns + MARGIN) * width);
        int bottom = (int) Math.ceil(((double) cells.bottom() / rows + MARGIN) * height);
        Box window = Box.between(left, top, right, bottom).within(new Box(0, 0, width, height));
        int step = (int)
                Math.max(SHORTEST_STEP, Math.min(LONGEST_STEP, Math.rint(framesPerSecond / KEY_FRAMES_PER_SECOND)));
        return Optional.of(of(window, step * PATCHES_PER_FRAME, step, false));
    }

    /** A few frames of a part of so many, with less detail. */
    TileLayout sampleOf(int frames) {
        return of(window, SAMPLE_PATCHES, frames / Math.max(1, frames / SAMPLE_STEP), true);
    }

    private static TileLayout of(Box window, int mostPatches, int step, boolean sample) {
        double patches =
                Math.max(InstanceNetwork.FEWEST_PATCHES, Math.min(mostPatches, window.area() / FINEST / FINEST));
        int down = (int) Math.max(1, Math.rint(Math.sqrt(patches * window.height() / window.width())));
        return new TileLayout(window, down, (int) Math.ceil(patches / down), step, sample);
    }

    /** @param frame counted from the first of a part of so many frames */
    boolean isKeyFrame(int frame, int frames) {
        return sample ? frame % step == step / 2 : frame % step == 0 || frame == frames - 1;
    }
}
