package io.flowcut.activities.video.survey;

import io.flowcut.activities.video.survey.FixedParts.Part;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.Footage.Overlay;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds clocks, logos and subtitles: {@link FixedParts} that stay in their place while the scene moves. They are followed from window
 * to window, also while the camera rests, and each is ignored only for the time that it is seen.
 */
public final class Overlays {
    private static final int SIDE = 640;

    /** Frames of a window, and of the shortest one that says something. */
    private static final int WINDOW = 12;

    private static final int SHORTEST = 6;

    /** Windows in which a part may be missed, as lettering is before a background of its own brightness. */
    private static final int MISSED = 2;

    /** Windows with a moving scene in which a part that is not sure has to be seen. */
    private static final int ENOUGH = 2;

    /** A resting scene is no evidence. While there is none, only one in so many of its windows is searched, and stands for the next ones. */
    private static final int AT_REST = 8;

    private static final double SAME_IOU = 0.6;

    private final List<Grey> window = new ArrayList<>();

    /** The first frame of each window. */
    private final List<Integer> starts = new ArrayList<>();

    private final List<Candidate> open = new ArrayList<>();
    private final List<Candidate> found = new ArrayList<>();

    /** The last window that was searched, and what it had. */
    private int searched = -1;

    private List<Part> parts = List.of();
    private int width;
    private int height;

    private static final class Candidate {
        private final int firstWindow;
        private int lastWindow = -1;
        private Box area;
        private int evidence;

        Candidate(Box area, int window) {
            this.area = area;
            firstWindow = window;
        }
    }

    /** Overlays in frames of a size, which may be a reduced one. */
    public record Detected(int width, int height, List<Overlay> overlays) {
        /** @param area where the frames lie in the video */
        public List<Overlay> in(Box area) {
            return overlays.stream()
                    .map(one -> new Overlay(
                            one.area()
                                    .scaled((double) area.width() / width, (double) area.height() / height)
                                    .moved(area.left(), area.top()),
                            one.first(),
                            one.end()))
                    .toList();
        }
    }

    /** Takes a frame in which something has moved since the one that it took before. */
    public void add(int number, Grey frame) {
        if (window.isEmpty()) {
            starts.add(number);
        }
        Grey small = frame.within(SIDE);
        width = small.width();
        height = small.height();
        window.add(small);
        if (window.size() == WINDOW) {
            endWindow();
        }
    }

    private void endWindow() {
        int now = starts.size() - 1;
        FixedParts fixed = new FixedParts(window);
        // A new part may have come in any window since the last search.
        int earliest = searched + 1;
        if (now % AT_REST == 0 || open.stream().anyMatch(one -> one.evidence > 0) || !fixed.sceneRests()) {
            parts = fixed.parts();
            searched = now;
        }
        boolean moves = !parts.isEmpty() && fixed.sceneMoves(parts);
        for (Part part : parts) {
            Candidate same = open.stream()
                    .filter(one -> one.area.within(part.area()).area()
                            > SAME_IOU * one.area.with(part.area()).area())
                    .findFirst()
                    .orElse(null);
            if (same == null) {
                same = new Candidate(part.area(), earliest);
                open.add(same);
            }
            boolean known = same.evidence >= ENOUGH;
            if (moves && (part.sure() || same.lastWindow < now)) {
                same.evidence += part.sure() ? ENOUGH : 1;
            }
            if (!known && same.evidence >= ENOUGH) {
                found.add(same);
            }
            same.area = same.area.with(part.area());
            same.lastWindow = now;
        }
        open.removeIf(one -> now - one.lastWindow > MISSED);
        window.clear();
    }

    /**
     * The overlays of a video. Each lasts a window longer at both ends, since it came and went within these.
     *
     * @param frames the number after that of the last frame
     */
    public Detected finish(int frames) {
        if (window.size() >= SHORTEST) {
            endWindow();
        } else if (!window.isEmpty() && starts.size() > 1) {
            starts.removeLast();
        }
        List<Overlay> overlays = found.stream()
                .map(one -> new Overlay(
                        one.area,
                        starts.get(Math.max(0, one.firstWindow - 1)),
                        one.lastWindow + 2 < starts.size() ? starts.get(one.lastWindow + 2) : frames))
                .toList();
        return new Detected(width, height, overlays);
    }
}
