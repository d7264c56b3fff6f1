// Writes the numbers and classes of objects beside them, where they hide nothing.
import { clamp } from "./dom.js";
import { rgb } from "./masks.js";

/** @import { Place } from "./zoom.js" */

/** The share of its own object's box that a name may cover. */
const MOST_HIDDEN = 0.1;

/** A box that has this share of its area in another one is inside that one. */
const INSIDE = 0.8;

/**
 * @param {Place} a
 * @param {Place} b
 */
const sharedArea = (a, b) =>
  Math.max(0, Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x)) *
  Math.max(0, Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y));

/** The names of one frame. All places and sizes are in pixels of the canvas. */
export class Names {
  #pen;
  #size;
  #objects;
  /** @type {Place[]} */
  #taken = [];

  /**
   * @param {CanvasRenderingContext2D} pen
   * @param {number} size of the letters
   * @param {Place[]} objects the boxes of all objects
   */
  constructor(pen, size, objects) {
    this.#pen = pen;
    this.#size = size;
    this.#objects = objects;
  }

  /**
   * Writes a text beside a box that is in sight, if there is room.
   * @param {string} text
   * @param {Place} box
   * @param {number[]} channels
   * @param {{always?: boolean}} [options] whether it is written even where there is no room
   * @returns {boolean} whether it was written
   */
  write(text, box, channels, { always = false } = {}) {
    const [pen, size] = [this.#pen, this.#size];
    if (!sharedArea(box, this.#whole())) return false;
    pen.font = `bold ${size}px system-ui, sans-serif`;
    const places = this.#around(box, pen.measureText(text).width + size / 4);
    // Every place around a mask inside another one is on that one.
    const beside = this.#objects.filter((other) => sharedArea(box, other) < INSIDE * box.width * box.height);
    const place =
      places.find((one) => this.#isFree(one, box, this.#objects)) ??
      places.find((one) => this.#isFree(one, box, beside)) ??
      (always ? this.#leastHiding(places, box) : undefined);
    if (!place) return false;
    this.#taken.push(place);
    Object.assign(pen, { textAlign: "center", lineJoin: "round", lineWidth: size / 4, strokeStyle: "rgba(0,0,0,.8)" });
    pen.fillStyle = rgb(channels.map((c) => Math.min(255, c + 60)));
    const [x, y] = [place.x + place.width / 2, place.y + 0.85 * size];
    pen.strokeText(text, x, y);
    pen.fillText(text, x, y);
    return true;
  }

  #whole() {
    return { x: 0, y: 0, width: this.#pen.canvas.width, height: this.#pen.canvas.height };
  }

  /**
   * The places above, below, right and left of a box, each moved into the canvas.
   * @param {Place} box
   * @param {number} width of the text
   */
  #around(box, width) {
    const [height, whole] = [this.#size, this.#whole()];
    const [x, y] = [box.x + (box.width - width) / 2, box.y + (box.height - height) / 2];
    return [
      [x, box.y - height],
      [x, box.y + box.height],
      [box.x + box.width, y],
      [box.x - width, y],
    ].map(([left, top]) => ({
      x: clamp(left, 0, whole.width - width),
      y: clamp(top, 0, whole.height - height),
      width,
      height,
    }));
  }

  /**
   * A name on another object would seem to be that one's.
   * @param {Place} place
   * @param {Place} own
   */
  #onOthers(place, own, objects = this.#objects) {
    return objects.reduce((sum, box) => sum + (box === own ? 0 : sharedArea(place, box)), 0);
  }

  /**
   * @param {Place[]} places
   * @param {Place} own
   */
  #leastHiding(places, own) {
    return places.reduce((best, one) => (this.#onOthers(one, own) < this.#onOthers(best, own) ? one : best));
  }

  /**
   * @param {Place} place
   * @param {Place} own
   * @param {Place[]} objects those that it must not cover
   */
  #isFree(place, own, objects) {
    return (
      this.#taken.every((other) => !sharedArea(place, other)) &&
      !this.#onOthers(place, own, objects) &&
      sharedArea(place, own) <= MOST_HIDDEN * own.width * own.height
    );
  }
}
