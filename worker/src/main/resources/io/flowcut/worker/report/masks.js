// Paints masks. A mask is its run lengths in row order, outside first; a run inside the mask ends with its row.
import { clamp } from "./dom.js";

/** @import { Place, Zoom } from "./zoom.js" */
/** @typedef {{width: number, height: number}} Size */

/**
 * A track's colour. Neighbouring numbers are far apart in hue.
 * @param {number} id
 */
export function colour(id) {
  const hue = ((id - 1) * 137.508 + 10) % 360;
  return [0, 8, 4].map((n) => {
    const k = (n + hue / 30) % 12;
    return Math.round(255 * (0.55 - 0.45 * clamp(Math.min(k - 3, 9 - k), -1, 1)));
  });
}

/** @param {number[]} channels */
export const rgb = (channels) => `rgb(${channels.join(",")})`;

/**
 * @param {number[]} runs
 * @param {(first: number, end: number) => void} visit is given each run inside the mask
 */
export function forRuns(runs, visit) {
  let position = 0;
  runs.forEach((length, i) => {
    if (i % 2) visit(position, position + length);
    position += length;
  });
}

/**
 * The box around a mask.
 * @param {number[]} runs
 * @param {Size} frame
 * @returns {Place | undefined}
 */
export function placeOf(runs, { width, height }) {
  let [left, top, right, bottom] = [width, height, 0, 0];
  forRuns(runs, (first, end) => {
    const y = Math.floor(first / width);
    left = Math.min(left, first - y * width);
    right = Math.max(right, end - y * width);
    top = Math.min(top, y);
    bottom = y + 1;
  });
  if (!bottom) return undefined;
  return { x: left / width, y: top / height, width: (right - left) / width, height: (bottom - top) / height };
}

/** @param {number[]} runs */
export const areaOf = (runs) => runs.reduce((area, length, i) => area + (i % 2) * length, 0);

/**
 * The area of a mask, and how far it is from a pixel.
 * @param {number[]} runs
 * @param {number} width of the frame
 * @param {number} x
 * @param {number} y
 */
export function measure(runs, width, x, y) {
  let distance = Infinity;
  forRuns(runs, (first, end) => {
    const row = Math.floor(first / width);
    distance = Math.min(distance, Math.hypot(x - clamp(x, first - row * width, end - 1 - row * width), y - row));
  });
  return { area: areaOf(runs), distance };
}

/**
 * A colour as the four bytes of a pixel.
 * @param {number[]} channels
 * @param {number} opacity
 */
const packed = (channels, opacity) => new Uint32Array(Uint8ClampedArray.of(...channels, 255 * opacity).buffer)[0];

/**
 * The masks over a frame, in pixels of the screen: an outline stays thin at any zoom, and a mask costs no more than the pixels that it covers.
 */
export class Overlay {
  #canvas = document.createElement("canvas");
  #image = new ImageData(1, 1);
  #pixels = new Uint32Array(1);
  /** For each pixel, the number of the last mask that has it. */
  #owners = new Uint16Array(1);
  #masks = 0;
  #frame = { width: 1, height: 1 };
  #zoom;

  /** @param {Zoom} zoom */
  constructor(zoom) {
    this.#zoom = zoom;
  }

  /**
   * @param {Size} screen
   * @param {Size} frame the size of the masks
   */
  clear({ width, height }, frame) {
    if (width !== this.#image.width || height !== this.#image.height) {
      Object.assign(this.#canvas, { width, height });
      this.#image = new ImageData(width, height);
      this.#pixels = new Uint32Array(this.#image.data.buffer);
      this.#owners = new Uint16Array(width * height);
    }
    this.#pixels.fill(0);
    this.#owners.fill(0);
    this.#masks = 0;
    this.#frame = frame;
  }

  /**
   * @param {number[]} runs
   * @param {{fill: number[], opacity: number, outline: number[], line: number}} style the line is the outline's width
   */
  paint(runs, { fill, opacity, outline, line }) {
    const [pixels, owners, own] = [this.#pixels, this.#owners, ++this.#masks];
    const [inner, outer, down] = [packed(fill, opacity), packed(outline, 1), line * this.#image.width];
    const spans = this.#spans(runs);
    for (const [first, end] of spans) owners.fill(own, first, end);
    for (const [first, end] of spans) {
      if (opacity) pixels.fill(inner, first, end);
      for (let p = first; line && p < end; p++) {
        if (p < first + line || p >= end - line || owners[p - down] !== own || owners[p + down] !== own) {
          pixels[p] = outer;
        }
      }
    }
  }

  /**
   * Hatches what was not looked at: bars, overlays, and what the user left out. It comes before the masks.
   * @param {number[]} lookedAt
   */
  hatchOutside(lookedAt) {
    const { width, height } = this.#image;
    const stripe = packed([140, 140, 140], 1);
    this.#pixels.fill(packed([0, 0, 0], 0.55));
    for (let y = 0; y < height; y++) {
      for (let x = 9 - (y % 10); x < width; x += 10) this.#pixels[y * width + x] = stripe;
    }
    for (const [first, end] of this.#spans(lookedAt)) this.#pixels.fill(0, first, end);
  }

  /** @param {CanvasRenderingContext2D} pen */
  drawTo(pen) {
    this.#canvas.getContext("2d")?.putImageData(this.#image, 0, 0);
    pen.drawImage(this.#canvas, 0, 0);
  }

  /**
   * The pixels of the screen that a mask covers, a run within one row each.
   * @param {number[]} runs
   */
  #spans(runs) {
    const { width, height } = this.#image;
    const [frame, zoom] = [this.#frame, this.#zoom];
    /** @param {number} x */
    const column = (x) => clamp(Math.round((x / frame.width - zoom.x) * zoom.scale * width), 0, width);
    /** @param {number} y */
    const row = (y) => clamp(Math.round((y / frame.height - zoom.y) * zoom.scale * height), 0, height);
    /** @type {[number, number][]} */
    const spans = [];
    forRuns(runs, (first, end) => {
      const y = Math.floor(first / frame.width);
      const left = column(first - y * frame.width);
      const right = column(end - y * frame.width);
      for (let at = row(y), below = row(y + 1); at < below && left < right; at++) {
        spans.push([at * width + left, at * width + right]);
      }
    });
    return spans;
  }
}
