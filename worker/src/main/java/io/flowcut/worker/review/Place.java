package io.flowcut.worker.review;

import io.flowcut.workflows.video.Box;

/** A rectangle in shares of the frame, as the page draws it. */
record Place(float x, float y, float width, float height) {
    static Place of(Box box, float width, float height) {
        return new Place(box.left() / width, box.top() / height, box.width() / width, box.height() / height);
    }
}
