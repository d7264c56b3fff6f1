// The brush, the eraser and the polygon: they turn the mouse and the keyboard into strokes, and show their cursor.
import { clamp, find } from "../report/dom.js";
import { button } from "./controls.js";

/** @import { Player, Video } from "../report/player.js" */
/** @import { Point } from "../report/zoom.js" */
/** @import { Stroke } from "./strokes.js" */

/** @typedef {"brush" | "eraser" | "polygon"} PenTool */

/** The radii of the brush, in pixels of the page, so that zooming in makes it finer. */
const RADII = [1, 2, 3, 5, 8, 12, 18, 27, 40, 60];

/** A brush with this radius, in pixels of the mask, reaches the centre of the pixel under it. */
const FINEST = 0.71;

/** A polygon is closed by a click so near its first corner, or its last one, in pixels of the page. */
const [NEAR_FIRST, NEAR_LAST] = [8, 2];

/** Pixels of the page by which an arrow key moves the cursor; with Shift it moves by one. */
const KEY_STEP = 10;

/** @type {Record<string, number[] | undefined>} */
const ARROWS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

export class Pen {
  #player;
  #onStroke;
  #onChange;
  /** @type {{tool: PenTool, video: Video} | undefined} */
  #held;
  #radius = RADII.indexOf(8);
  /** @type {Point | undefined} */
  #cursor;
  /** Whether the keyboard has moved the cursor last. Space then draws instead of playing the video. */
  #byKeys = false;
  /**
   * The stroke that the keyboard is drawing.
   * @type {Stroke | undefined}
   */
  #lowered;
  /** @type {Stroke | undefined} */
  #polygon;

  /**
   * @param {Player} player
   * @param {(stroke: Stroke) => void} onStroke is given a stroke of the brush when it begins, and a polygon when it is closed
   * @param {() => void} onChange is told that the corners of the open polygon have changed
   */
  constructor(player, onStroke, onChange) {
    this.#player = player;
    this.#onStroke = onStroke;
    this.#onChange = onChange;
    button("#thinner", () => this.#resize(-1));
    button("#thicker", () => this.#resize(1));
    button("#close-polygon", () => this.closePolygon());
    button("#drop-polygon", () => this.#setCorners([]));
  }

  get tool() {
    return this.#held?.tool;
  }

  get hasCorners() {
    return this.#polygon !== undefined;
  }

  /**
   * @param {PenTool} tool
   * @param {Video} video
   */
  take(tool, video) {
    if (tool !== "polygon") this.closePolygon();
    this.lift();
    this.#held = { tool, video };
    this.#player.onGrab = (start) => this.#grab(start);
    this.#player.onHover = (point) => {
      this.#cursor = point;
      this.#byKeys = false;
      this.lift();
      this.#player.redraw();
    };
    this.#player.onPaint = (context, dot) => this.#paint(context, dot);
  }

  putAway() {
    if (!this.#held) return;
    this.#held = this.#lowered = this.#cursor = undefined;
    this.#byKeys = false;
    this.#player.onGrab = this.#player.onHover = this.#player.onPaint = undefined;
    this.#setCorners([]);
  }

  /** Ends the stroke that the keyboard is drawing. */
  lift() {
    this.#lowered = undefined;
  }

  /**
   * Adds a corner to the polygon, or closes it.
   * @param {Point} point
   * @param {boolean} erases whether a polygon that begins here is cut out of the mask
   */
  click(point, erases) {
    if (this.tool !== "polygon") return;
    const corners = this.#polygon?.points ?? [];
    const { x: width, y: height } = this.#pageSize;
    /** @param {Point} corner */
    const distance = (corner) => Math.hypot((corner.x - point.x) * width, (corner.y - point.y) * height);
    const closes =
      corners.length >= 3 && (distance(corners[0]) <= NEAR_FIRST || distance(corners[corners.length - 1]) <= NEAR_LAST);
    if (closes) this.closePolygon();
    else this.#setCorners([...corners, point], this.#polygon?.erases ?? erases);
  }

  /** Makes a stroke of the open polygon, if it has an area. */
  closePolygon() {
    const polygon = this.#polygon;
    if (!polygon) return;
    if (polygon.points.length >= 3) this.#onStroke(polygon);
    this.#setCorners([]);
  }

  /** @returns {boolean} whether there was a corner to take back */
  takeBack() {
    const polygon = this.#polygon;
    this.lift();
    if (polygon) this.#setCorners(polygon.points.slice(0, -1), polygon.erases);
    return polygon !== undefined;
  }

  /**
   * Obeys a key. Ctrl and an arrow move the cursor, and Space then lowers or lifts the brush, or places a corner.
   * @param {KeyboardEvent} event
   * @returns {boolean} whether it is one of the pen's
   */
  key({ key, ctrlKey, metaKey, shiftKey }) {
    if (!this.#held) return false;
    const from = this.#cursor ?? this.#player.middle;
    const arrow = ctrlKey || metaKey ? ARROWS[key] : undefined;
    if (arrow) {
      const [page, step] = [this.#pageSize, shiftKey ? 1 : KEY_STEP];
      const x = clamp(from.x + (arrow[0] * step) / page.x, 0, 1);
      this.#cursor = { x, y: clamp(from.y + (arrow[1] * step) / page.y, 0, 1) };
      this.#byKeys = true;
      this.#lowered?.points.push(this.#cursor);
      this.#player.keepInSight(this.#cursor);
    } else if (key === " " && this.#byKeys) {
      if (this.tool === "polygon") this.click(from, shiftKey);
      else this.#lowered = this.#lowered ? undefined : this.#begin(from);
      this.#player.redraw();
    } else return false;
    return true;
  }

  /** The size of the whole frame at the present zoom, in pixels of the page. */
  get #pageSize() {
    const { width, height } = this.#held?.video ?? { width: 1, height: 1 };
    return { x: this.#player.shownWidth, y: (this.#player.shownWidth * height) / width };
  }

  /** In pixels of the mask. */
  get #maskRadius() {
    return Math.max(FINEST, (RADII[this.#radius] * (this.#held?.video.width ?? 0)) / this.#player.shownWidth);
  }

  /** @param {number} steps */
  #resize(steps) {
    this.#radius = clamp(this.#radius + steps, 0, RADII.length - 1);
    this.#cursor ??= this.#player.middle;
    this.#player.redraw();
  }

  /** @param {Point} start */
  #begin(start) {
    const stroke = { erases: this.tool === "eraser", radius: this.#maskRadius, points: [start] };
    this.#onStroke(stroke);
    return stroke;
  }

  /**
   * With the polygon, dragging moves the image.
   * @param {Point} start
   */
  #grab(start) {
    if (this.tool === "polygon") return undefined;
    const { points } = this.#begin(start);
    return (/** @type {Point} */ point) => void points.push(point);
  }

  /** @param {Point[]} points */
  #setCorners(points, erases = false) {
    this.#polygon = points.length ? { erases, radius: 0, points } : undefined;
    find("#open-polygon").hidden = !points.length;
    this.#onChange();
  }

  /**
   * @param {CanvasRenderingContext2D} context in pixels of the video
   * @param {number} dot a pixel of the page
   */
  #paint(context, dot) {
    if (!this.#held) return;
    const { tool, video } = this.#held;
    /** @param {Point} point */
    const inVideo = ({ x, y }) => ({ x: x * video.sourceWidth, y: y * video.sourceHeight });
    const corners = (this.#polygon?.points ?? []).map(inVideo);
    const cursor = this.#cursor ? [inVideo(this.#cursor)] : [];
    const radius = tool === "polygon" ? 3 * dot : (this.#maskRadius * video.sourceWidth) / video.width;
    context.beginPath();
    for (const { x, y } of [...corners, ...cursor]) context.lineTo(x, y);
    for (const { x, y } of [...corners, ...cursor]) {
      context.moveTo(x + radius, y);
      context.arc(x, y, radius, 0, 2 * Math.PI);
    }
    // The dark rim keeps the line visible on any image.
    Object.assign(context, { strokeStyle: "#000", lineWidth: 3.5 * dot }).stroke();
    const colour = tool === "eraser" || this.#polygon?.erases ? "#ff6b6b" : "#28dcff";
    Object.assign(context, { strokeStyle: colour, lineWidth: (this.#lowered ? 3 : 1.5) * dot }).stroke();
  }
}
