// The geometry of what a person draws. A figure has the numbers of the command line, in pixels of the video.

/** @import { Point } from "../report/zoom.js" */

/**
 * @typedef {"scale" | "zones" | "lines" | "regions"} Kind
 * @typedef {"line" | "rectangle" | "circle" | "polygon"} Shape
 *
 * @typedef {object} Figure
 * @property {Kind} kind
 * @property {string} name of a scale, its length
 * @property {number[]} pixels none of a scale that was written without a line
 */

/**
 * @param {Figure} figure
 * @returns {Shape}
 */
export function shapeOf({ kind, pixels }) {
  if (kind === "scale" || kind === "lines") return "line";
  return pixels.length === 3 ? "circle" : pixels.length === 4 ? "rectangle" : "polygon";
}

/**
 * @param {Point} one
 * @param {Point} other
 */
export const apart = (one, other) => Math.hypot(one.x - other.x, one.y - other.y);

/**
 * The numbers of a shape through some points: two opposite corners, the centre and a point of the rim, or all corners.
 * @param {Shape} shape
 * @param {Point[]} points
 */
export function through(shape, points) {
  const [a, b] = points;
  if (shape === "circle") return [a.x, a.y, Math.round(apart(a, b))];
  if (shape !== "rectangle") return points.flatMap(({ x, y }) => [x, y]);
  return [Math.min(a.x, b.x), Math.min(a.y, b.y), Math.abs(a.x - b.x), Math.abs(a.y - b.y)];
}

/**
 * The points by which a figure is reshaped.
 * @param {Figure} figure
 * @returns {Point[]}
 */
export function handlesOf(figure) {
  const [x, y, width, height] = figure.pixels;
  const shape = shapeOf(figure);
  if (shape === "circle") return [{ x: x + width, y }];
  const numbers = shape === "rectangle" ? [x, y, x + width, y, x + width, y + height, x, y + height] : figure.pixels;
  return numbers.flatMap((across, i) => (i % 2 ? [] : [{ x: across, y: numbers[i + 1] }]));
}

/** @param {Figure} figure */
export function centreOf(figure) {
  if (shapeOf(figure) === "circle") return { x: figure.pixels[0], y: figure.pixels[1] };
  const corners = handlesOf(figure);
  /** @param {"x" | "y"} axis */
  const mean = (axis) => corners.reduce((sum, corner) => sum + corner[axis], 0) / corners.length;
  return { x: mean("x"), y: mean("y") };
}

/**
 * @param {Figure} figure
 * @param {number} handle its place among {@link handlesOf}
 * @param {Point} to
 * @returns {Figure}
 */
export function reshaped(figure, handle, to) {
  const shape = shapeOf(figure);
  const handles = handlesOf(figure);
  const fixed = shape === "circle" ? centreOf(figure) : shape === "rectangle" ? handles[(handle + 2) % 4] : undefined;
  const points = fixed ? [fixed, to] : handles.map((point, i) => (i === handle ? to : point));
  return { ...figure, pixels: through(shape, points) };
}

/**
 * @param {Figure} figure
 * @param {Point} step
 * @returns {Figure}
 */
export function moved(figure, { x, y }) {
  const hasSize = ["circle", "rectangle"].includes(shapeOf(figure));
  const pixels = figure.pixels.map((value, i) => (hasSize && i > 1 ? value : value + Math.round(i % 2 ? y : x)));
  return { ...figure, pixels };
}

/**
 * Copies of a figure in rows and columns, row by row. They are named as the wells of a plate are: A1, A2, and so on.
 * @param {Figure} first the top left one
 * @param {{rows: number, columns: number, prefix: string}} grid
 * @param {Point} last the centre of the bottom right one
 */
export function repeated(first, { rows, columns, prefix }, last) {
  const centre = centreOf(first);
  const across = columns > 1 ? (last.x - centre.x) / (columns - 1) : 0;
  const down = rows > 1 ? (last.y - centre.y) / (rows - 1) : 0;
  return Array.from({ length: rows * columns }, (_, i) => {
    const [row, column] = [Math.floor(i / columns), i % columns];
    const name = `${prefix}${String.fromCharCode(65 + row)}${column + 1}`;
    return { ...moved(first, { x: column * across, y: row * down }), name };
  });
}

/** @param {Figure} figure */
export function outlineOf(figure) {
  const path = new Path2D();
  const [x, y, radius] = figure.pixels;
  if (shapeOf(figure) === "circle") path.arc(x, y, Math.abs(radius), 0, 2 * Math.PI);
  else for (const corner of handlesOf(figure)) path.lineTo(corner.x, corner.y);
  if (shapeOf(figure) !== "line") path.closePath();
  return path;
}

/**
 * The figure at a point: one whose outline is within reach, or else the smallest one around it.
 * @param {Figure[]} figures
 * @param {Point} point
 * @param {number} reach
 */
export function figureAt(figures, { x, y }, reach) {
  const pen = new OffscreenCanvas(1, 1).getContext("2d");
  if (!pen) return undefined;
  pen.lineWidth = 2 * reach;
  /** @param {Figure} figure */
  const size = (figure) => apart(centreOf(figure), handlesOf(figure)[0]);
  return (
    figures.find((figure) => pen.isPointInStroke(outlineOf(figure), x, y)) ??
    figures.filter((figure) => pen.isPointInPath(outlineOf(figure), x, y)).sort((a, b) => size(a) - size(b))[0]
  );
}
