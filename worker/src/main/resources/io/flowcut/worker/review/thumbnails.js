// Loads thumbnails a few at a time. The browser has six connections, and edits must not wait behind a screen of images.
import { address } from "./api.js";

/** @import { Card } from "./store.js" */

const AT_A_TIME = 3;
const BLANK = "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg'/%3E";

/** @type {Map<HTMLImageElement, string>} */
const waiting = new Map();
let loading = 0;

/**
 * @param {HTMLImageElement} image is in the page by the end of the present task, or is not loaded
 * @param {Card} track
 * @param {number} view 0 for the first half of the track, 1 for the second
 */
export function loadThumbnail(image, { video, look }, view = 0) {
  image.src ||= BLANK;
  image.draggable = false;
  waiting.set(image, address("thumbnail", { video, look, view }));
  queueMicrotask(next);
}

function next() {
  for (const [image, url] of waiting) {
    if (loading >= AT_A_TIME) return;
    waiting.delete(image);
    if (!image.isConnected) continue;
    loading++;
    image.src = url;
    // A failure leaves the image's alternative text; the server names the cause with the state.
    void Promise.allSettled([image.decode()]).then(() => {
      loading--;
      next();
    });
  }
}
