// Paints masks into images. A mask is its run lengths in row order, outside first.
import { clamp } from "./dom.js";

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
function forRuns(runs, visit) {
  let position = 0;
  runs.forEach((length, i) => {
    if (i % 2) visit(position, position + length);
    position += length;
  });
}

/**
 * @param {number[]} runs
 * @param {ImageData} image
 */
function unpack(runs, image) {
  const mask = new Uint8Array(image.width * image.height);
  forRuns(runs, (first, end) => mask.fill(1, first, end));
  return mask;
}

/**
 * The area of a mask if it has a pixel, and otherwise 0.
 * @param {number[]} runs
 * @param {number} pixel
 */
export function areaAt(runs, pixel) {
  let area = 0;
  let has = false;
  forRuns(runs, (first, end) => {
    area += end - first;
    has ||= first <= pixel && pixel < end;
  });
  return has ? area : 0;
}

/**
 * @param {ImageData} image
 * @param {number[]} runs
 * @param {{fill: number[], opacity: number, outline: number[], line: number}} style the line is the outline's width
 * @returns {{x: number, y: number} | undefined} the centre of the mask
 */
export function paintMask(image, runs, { fill, opacity, outline, line }) {
  const { data, width } = image;
  const mask = unpack(runs, image);
  const down = line * width;
  let sumX = 0;
  let sumY = 0;
  let area = 0;
  forRuns(runs, (first, end) => {
    for (let p = first; p < end; p++) {
      const x = p % width;
      const edge =
        line > 0 &&
        (x < line || x >= width - line || !mask[p - line] || !mask[p + line] || !mask[p - down] || !mask[p + down]);
      for (let c = 0; c < 3; c++) {
        data[4 * p + c] = edge ? outline[c] : data[4 * p + c] + opacity * (fill[c] - data[4 * p + c]);
      }
      sumX += x;
      sumY += (p - x) / width;
      area++;
    }
  });
  return area ? { x: sumX / area, y: sumY / area } : undefined;
}

/**
 * Hatches what was not looked at: bars, overlays, and what the user left out.
 * @param {ImageData} image
 * @param {number[]} lookedAt
 */
export function hatchOutside(image, lookedAt) {
  unpack(lookedAt, image).forEach((inside, p) => {
    if (inside) return;
    const line = ((p % image.width) + Math.floor(p / image.width)) % 8 === 0;
    for (let c = 0; c < 3; c++) image.data[4 * p + c] = line ? 140 : image.data[4 * p + c] * 0.45;
  });
}

/**
 * @param {CanvasRenderingContext2D} pen
 * @param {string} text
 * @param {{x: number, y: number}} centre
 * @param {number[]} channels
 */
export function paintLabel(pen, text, centre, channels) {
  pen.font = `bold ${Math.max(13, Math.round(pen.canvas.width / 55))}px system-ui, sans-serif`;
  pen.textAlign = "center";
  pen.lineWidth = 3;
  pen.strokeStyle = "rgba(0,0,0,.75)";
  pen.fillStyle = rgb(channels.map((c) => Math.min(255, c + 60)));
  const half = pen.measureText(text).width / 2;
  const x = clamp(centre.x, half, pen.canvas.width - half);
  const y = Math.min(pen.canvas.height - 4, centre.y + 5);
  pen.strokeText(text, x, y);
  pen.fillText(text, x, y);
}
