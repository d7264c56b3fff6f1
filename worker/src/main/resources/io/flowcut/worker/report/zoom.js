// Which part of a frame the player shows. All places are in shares of the frame, or of the canvas.
import { clamp } from "./dom.js";

/**
 * @typedef {{x: number, y: number}} Point
 * @typedef {Point & {width: number, height: number}} Place
 */

const CLOSEST = 16;

export class Zoom {
  scale = 1;
  /** The top left corner of what is shown. */
  x = 0;
  y = 0;

  /** @param {Point} point of the canvas */
  toFrame({ x, y }) {
    return { x: clamp(this.x + x / this.scale, 0, 0.9999), y: clamp(this.y + y / this.scale, 0, 0.9999) };
  }

  /** @param {Point} point of the frame */
  toCanvas({ x, y }) {
    return { x: (x - this.x) * this.scale, y: (y - this.y) * this.scale };
  }

  /**
   * @param {number} factor
   * @param {Point} fixed the point of the canvas that stays
   */
  by(factor, fixed = { x: 0.5, y: 0.5 }) {
    this.#put(this.toFrame(fixed), fixed, this.scale * factor);
  }

  /** @param {Point} step by which the image moves on the canvas */
  pan(step) {
    this.#put(this, step, this.scale);
  }

  /**
   * Shows a place with its surroundings.
   * @param {Place} place
   */
  focus(place) {
    this.#put(middle(place), { x: 0.5, y: 0.5 }, Math.min(5, 0.45 / Math.max(place.width, place.height)));
  }

  /**
   * Moves no further than it takes to keep the middle of a place away from the border.
   * @param {Place} place
   */
  follow(place) {
    const { x, y } = this.toCanvas(middle(place));
    this.#put(middle(place), { x: clamp(x, 0.3, 0.7), y: clamp(y, 0.3, 0.7) }, this.scale);
  }

  /**
   * @param {Point} point of the frame
   * @param {Point} at where it comes to lie on the canvas, as far as the frame reaches
   * @param {number} scale
   */
  #put({ x, y }, at, scale) {
    this.scale = clamp(scale, 1, CLOSEST);
    this.x = clamp(x - at.x / this.scale, 0, 1 - 1 / this.scale);
    this.y = clamp(y - at.y / this.scale, 0, 1 - 1 / this.scale);
  }
}

/** @param {Place} place */
const middle = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });

/**
 * The rectangle between two corners.
 * @param {Point} one
 * @param {Point} other
 * @returns {Place}
 */
export function between(one, other) {
  const [x, y] = [Math.min(one.x, other.x), Math.min(one.y, other.y)];
  return { x, y, width: Math.max(one.x, other.x) - x, height: Math.max(one.y, other.y) - y };
}
