// Turns the strokes of the brush, the eraser and the polygon into masks, at the size of the player's images.
import { forRuns } from "../report/masks.js";

/** @import { Size } from "../report/masks.js" */
/** @import { Point } from "../report/zoom.js" */

/**
 * @typedef {object} Stroke
 * @property {boolean} erases
 * @property {number} radius of the brush, in pixels of the mask; 0 for a polygon
 * @property {Point[]} points in shares of the frame; those of the latest stroke grow while it is drawn
 */

const [UNTOUCHED, PAINTED, ERASED] = [0, 1, 2];

/** What some strokes do to each pixel of a frame. */
export class Layer {
  #size;
  #pixels;
  /** @type {Stroke[]} */
  #strokes = [];

  /** @param {Size} size */
  constructor({ width, height }) {
    this.#size = { width, height };
    this.#pixels = new Uint8Array(width * height);
  }

  /**
   * Takes other strokes. Those that it has already are not drawn again, except for the latest.
   * @param {Stroke[]} strokes
   */
  with(strokes) {
    const continues = this.#strokes.every((stroke, i) => stroke === strokes[i]);
    if (!continues) this.#pixels.fill(UNTOUCHED);
    for (const stroke of strokes.slice(continues ? Math.max(0, this.#strokes.length - 1) : 0)) this.#draw(stroke);
    this.#strokes = strokes;
    return this;
  }

  /** The painted and the erased pixels, as ClickTool.java takes them. */
  get changes() {
    return { painted: this.#runs(this.#pixels, PAINTED), erased: this.#runs(this.#pixels, ERASED) };
  }

  /** @param {number[]} runs a mask, which the strokes are applied to */
  over(runs) {
    const pixels = this.#pixels.slice();
    forRuns(runs, (first, end) => {
      for (let p = first; p < end; p++) pixels[p] ||= PAINTED;
    });
    return this.#runs(pixels, PAINTED);
  }

  /**
   * @param {Uint8Array} pixels
   * @param {number} value that of the pixels inside the mask
   */
  #runs(pixels, value) {
    const runs = [];
    let written = 0;
    for (let first = pixels.indexOf(value); first >= 0; first = pixels.indexOf(value, written)) {
      let end = first + 1;
      while (end % this.#size.width && pixels[end] === value) end++;
      runs.push(first - written, end - first);
      written = end;
    }
    return [...runs, pixels.length - written];
  }

  /** @param {Stroke} stroke */
  #draw({ erases, radius, points }) {
    const { width, height } = this.#size;
    const value = erases ? ERASED : PAINTED;
    const path = points.map(({ x, y }) => ({ x: x * width, y: y * height }));
    if (!radius) return this.#fillPolygon(path, value);
    path.forEach((point, i) => this.#fillSegment(path[Math.max(0, i - 1)], point, radius, value));
  }

  /**
   * Sets the pixels whose centres are inside a polygon, by the even-odd rule.
   * @param {Point[]} corners in pixels
   * @param {number} value
   */
  #fillPolygon(corners, value) {
    const { width, height } = this.#size;
    for (let row = 0; row < height; row++) {
      const y = row + 0.5;
      const crossings = corners
        .flatMap((a, i) => {
          const b = corners[(i + 1) % corners.length];
          return a.y <= y === b.y <= y ? [] : [Math.round(a.x + ((y - a.y) * (b.x - a.x)) / (b.y - a.y))];
        })
        .sort((a, b) => a - b);
      for (let i = 0; i < crossings.length; i += 2) {
        this.#pixels.fill(value, row * width + crossings[i], row * width + crossings[i + 1]);
      }
    }
  }

  /**
   * Sets the pixels whose centres are near a line.
   * @param {Point} from in pixels
   * @param {Point} to
   * @param {number} radius
   * @param {number} value
   */
  #fillSegment(from, to, radius, value) {
    const { width, height } = this.#size;
    const [dx, dy] = [to.x - from.x, to.y - from.y];
    const squaredLength = dx * dx + dy * dy || 1;
    const left = Math.max(0, Math.floor(Math.min(from.x, to.x) - radius));
    const top = Math.max(0, Math.floor(Math.min(from.y, to.y) - radius));
    const right = Math.min(width, Math.max(from.x, to.x) + radius);
    const bottom = Math.min(height, Math.max(from.y, to.y) + radius);
    for (let row = top; row < bottom; row++) {
      for (let column = left; column < right; column++) {
        const x = column + 0.5 - from.x;
        const y = row + 0.5 - from.y;
        const along = Math.max(0, Math.min(1, (x * dx + y * dy) / squaredLength));
        if ((x - along * dx) ** 2 + (y - along * dy) ** 2 <= radius ** 2) this.#pixels[row * width + column] = value;
      }
    }
  }
}
