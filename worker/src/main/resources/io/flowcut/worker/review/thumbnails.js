// Loads thumbnails a few at a time. The browser has six connections, and edits must not wait behind a screen of images.
import { address } from "./api.js";

/** @import { Card } from "./store.js" */

const AT_A_TIME = 3;
const BLANK = "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg'/%3E";

/** @type {Map<HTMLImageElement, {url: string, video: string, frame: number}>} */
const waiting = new Map();
/**
 * The videos of which a thumbnail is on its way.
 * @type {Set<string>}
 */
const loading = new Set();
let scheduled = false;

/**
 * @param {HTMLImageElement} image is in the page by the end of the present task, or is not loaded
 * @param {Card} track
 * @param {number} view 0 for the first half of the track, 1 for the second
 */
export function loadThumbnail(image, { video, look, frame }, view = 0) {
  image.src ||= BLANK;
  image.draggable = false;
  waiting.set(image, { url: address("thumbnail", { video, look, view }), video, frame });
  if (!scheduled) queueMicrotask(() => ((scheduled = false), next()));
  scheduled = true;
}

/** Those on the screen come first. Each video is gone through once from its start, since going back costs the server a seek. */
function next() {
  for (const image of waiting.keys()) if (!image.isConnected) waiting.delete(image);
  const wanted = [...waiting]
    .map(([image, tile]) => ({ image, ...tile, hidden: Number(image.getBoundingClientRect().top > innerHeight) }))
    .sort((a, b) => a.hidden - b.hidden || a.frame - b.frame);
  for (const { image, url, video } of wanted) {
    if (loading.size >= AT_A_TIME) return;
    if (loading.has(video)) continue;
    waiting.delete(image);
    loading.add(video);
    image.src = url;
    // A failure leaves the image's alternative text; the server names the cause with the state.
    void Promise.allSettled([image.decode()]).then(() => {
      loading.delete(video);
      next();
    });
  }
}
