// Plays one video with its masks, in the report and in a review. A page has one player.
import { clamp, find } from "./dom.js";
import { Overlay, areaOf, colour, measure, placeOf } from "./masks.js";
import { Names } from "./names.js";
import { Timeline } from "./timeline.js";
import { Zoom, between } from "./zoom.js";

/** @import { Place, Point } from "./zoom.js" */

/**
 * @typedef {object} Track
 * @property {number} id
 * @property {number} score
 * @property {string} [checked] the class that a person gave it
 * @property {{name: string, score?: number}} [named]
 * @property {number} frames how many it is seen in
 * @property {[number, number, boolean?][]} seen its frames, each with the score of its mask and whether that is filled in; the report of a long video lists a sample
 *
 * @typedef {object} Footage
 * @property {{first: number, end: number, step: number, knots?: Record<string, number>}} labelled
 * @property {boolean} bars
 * @property {object[]} overlays
 * @property {number} stride
 * @property {string} hdr
 * @property {boolean} toneMapped
 *
 * @typedef {object} Video as VideoSection.java writes it
 * @property {string} id
 * @property {number} width of its images and masks
 * @property {number} height
 * @property {number} sourceWidth
 * @property {number} sourceHeight
 * @property {number} totalFrames
 * @property {Footage} footage
 * @property {number[]} shots
 * @property {Track[]} tracks
 * @property {{first: number, end: number}[]} [complete] the frames in which a person says that no object is missing
 *
 * @typedef {object} Frame
 * @property {number} index
 * @property {string} name
 * @property {string} image its URL
 * @property {number[]} [lookedAt]
 * @property {[number, number[]][]} masks each with the position of its track in the video's list
 *
 * @typedef {object} Frames where the frames of a video come from
 * @property {number[]} indices those that can be shown, ascending
 * @property {number} milliseconds for which each is shown in play
 * @property {(index: number) => Promise<Frame | undefined>} load gives nothing after a failure, which it has reported
 *
 * @typedef {object} Draft a mask that is not saved yet
 * @property {number} replaces the track that it mends, or 0
 * @property {number} frame that of the mask and the prompts
 * @property {number[]} runs empty while there is no mask
 * @property {(Point & {on: boolean})[]} clicks
 * @property {Point[]} box two opposite corners, or none
 * @property {(frame: number, replaced: number[]) => number[] | undefined} [drawn] the mask of any frame that was drawn in, given that of the mended track
 *
 * @typedef {object} Pointer a dashed box that shows where to look
 * @property {number} frame
 * @property {Place} place
 * @property {string} text
 */

const PLAYER = `
  <div class="stage"><canvas id="canvas" role="img" aria-label="Frame with its masks"></canvas></div>
  <div class="bar">
    <button id="play" title="Play or pause (space)">Play</button>
    <input id="scrubber" type="range" min="0" value="0" aria-label="Frame">
    <output id="frame"></output>
  </div>
  <div class="bar toggles">
    <label><input type="checkbox" id="fill" checked> fill (f)</label>
    <input id="opacity" type="range" min="5" max="100" value="40" aria-label="Opacity of the masks" title="Opacity of the masks">
    <label><input type="checkbox" id="outline" checked> outline (o)</label>
    <label><input type="checkbox" id="labels" checked> track ids (i)</label>
    <button id="whole" title="Show the whole frame (0). Zoom with Ctrl and the wheel, or + and -. Drag to pan"></button>
    <span id="facts" class="hint"></span>
  </div>
  <div id="tracks" class="tracks" aria-label="Tracks over time"></div>`;

const WHITE = [255, 255, 255];
const DRAFT = [40, 220, 255];

/** In a frame with more masks, only the selected ones show their class; with fewer already where all have the same. */
const CROWD = 8;
const CROWD_OF_ONE_CLASS = 3;

/** Pixels that the mouse may move during a click. */
const SLACK = 5;

/** Pixels of the page by which a click may miss a mask. */
const REACH = 10;

/**
 * The indices of the labelled frames, as LabelledFrames.java computes them.
 * @param {Video["footage"]["labelled"]} labelled
 */
export function indicesOf({ first, end, step, knots }) {
  if (!knots) {
    const indices = [];
    for (let i = 0; Math.floor(first + i * step) < end; i++) indices.push(Math.floor(first + i * step));
    return indices;
  }
  const indices = [first];
  for (const [to, frame] of Object.entries(knots)) {
    const from = indices[indices.length - 1];
    const steps = Number(to) - (indices.length - 1);
    for (let i = 1; i <= steps; i++) indices.push(from + Math.floor((i * (frame - from)) / steps));
  }
  return indices;
}

/**
 * What is special about a video, in words.
 * @param {Video} video
 * @param {number} shown
 */
function traits({ sourceWidth, sourceHeight, totalFrames, footage }, shown) {
  const { labelled, bars, overlays, stride, hdr, toneMapped } = footage;
  const frames = indicesOf(labelled).length;
  return [
    `${sourceWidth}×${sourceHeight}`,
    labelled.end - labelled.first < totalFrames && `frames ${labelled.first} to ${labelled.end - 1}`,
    labelled.step > 1 && `one frame in ${Number(labelled.step.toFixed(1))}`,
    bars && "bars cropped",
    overlays.length && "overlays ignored",
    stride > 1 && `slow motion, stride ${stride}`,
    toneMapped && `${hdr} tone-mapped`,
    shown < frames && `${shown} of ${frames} frames shown`,
  ]
    .filter(Boolean)
    .join(", ");
}

export class Player {
  /**
   * Tracks that stand out, by id.
   * @type {Set<number>}
   */
  selected = new Set();
  /** @type {{first: number, end: number} | undefined} */
  range;
  /** @type {Draft | undefined} */
  draft;
  /** @type {(track: Track, event: MouseEvent) => void} */
  onName = (track) => this.play(track);
  /** @type {(track: Track, event: MouseEvent) => void} */
  onStrip = () => {};
  /** @type {() => void} */
  onFrame = () => {};
  /** @type {(point: Point, event: MouseEvent) => void} */
  onClick = () => {};
  /**
   * While it is set, dragging draws a box in place of moving the image.
   * @type {((corners: Point[]) => void) | undefined}
   */
  onBox;
  /**
   * Is asked when the mouse goes down. What it gives follows the drag, in place of moving the image.
   * @type {((start: Point) => ((point: Point, released: boolean) => void) | undefined) | undefined}
   */
  onGrab;
  /** @type {((point: Point) => void) | undefined} */
  onHover;
  /**
   * Paints over the masks, with a pen that takes pixels of the video. It is told how many of these a pixel of the page is.
   * @type {((pen: CanvasRenderingContext2D, dot: number) => void) | undefined}
   */
  onPaint;
  /** @type {Pointer[]} */
  pointers = [];
  /** Whether the wheel zooms without Ctrl, on a page that does not scroll. */
  wheelZooms = false;
  canvas;

  #zoom = new Zoom();
  #overlay = new Overlay(this.#zoom);
  #opacity;
  /**
   * The box that is being dragged.
   * @type {Point[] | undefined}
   */
  #dragged;
  /** Whether the next frame is zoomed to the selected tracks. */
  #focusing = false;
  #painting = 0;

  #scrubber;
  #toggles;
  #timeline;
  /** @type {{video: Video, frames: Frames} | undefined} */
  #source;
  /** @type {{video: Video, frame: Frame, image: HTMLImageElement} | undefined} */
  #shown;
  #at = 0;
  #loading = false;
  /** @type {{timer: number, track?: Track, next: () => number} | undefined} */
  #playing;

  /** @param {HTMLElement} root is filled with the player */
  constructor(root) {
    root.innerHTML = PLAYER;
    this.canvas = find("#canvas", HTMLCanvasElement);
    this.#scrubber = find("#scrubber", HTMLInputElement);
    this.#scrubber.oninput = () => this.#go(this.#scrubber.valueAsNumber);
    find("#play").onclick = () => this.play();
    this.#toggles = {
      f: find("#fill", HTMLInputElement),
      o: find("#outline", HTMLInputElement),
      i: find("#labels", HTMLInputElement),
    };
    this.#opacity = find("#opacity", HTMLInputElement);
    for (const input of [this.#opacity, ...Object.values(this.#toggles)]) input.oninput = () => this.#paintSoon();
    find("#whole").onclick = () => this.focus();
    this.canvas.onpointerdown = (event) => this.#drag(event);
    this.canvas.onmousemove = (event) => this.onHover?.(this.#zoom.toFrame(this.#onCanvas(event)));
    this.canvas.onwheel = (event) => {
      if (!this.wheelZooms && !event.ctrlKey) return;
      event.preventDefault();
      // A pinch on a touchpad comes with Ctrl, in smaller steps.
      const step = clamp(event.deltaY * (event.deltaMode ? 30 : event.ctrlKey ? 4 : 1), -120, 120);
      this.#zoom.by(Math.exp(-step / 400), this.#onCanvas(event));
      this.#paintSoon();
    };
    new ResizeObserver(() => this.#paintSoon()).observe(this.canvas);
    this.#timeline = new Timeline(
      find("#tracks"),
      (frame, track, event) => {
        this.goTo(frame);
        if (track) this.onStrip(track, event);
      },
      (track, event) => this.onName(track, event),
    );
  }

  /**
   * @param {Video} video
   * @param {Frames} frames
   * @param {number} frame the one to begin with
   */
  show(video, frames, frame = 0) {
    this.pause();
    if (video.id !== this.#source?.video.id) this.#zoom.by(0);
    this.#source = { video, frames };
    this.#scrubber.max = String(frames.indices.length - 1);
    find("#facts").textContent = traits(video, frames.indices.length);
    this.#timeline.show(video);
    this.#timeline.highlight(this.selected);
    this.goTo(frame);
  }

  /** The index in the video of the present frame. */
  get frame() {
    return this.#source?.frames.indices[this.#at] ?? 0;
  }

  /** Whether the image of the present frame is there yet. Its masks may still be those before an edit. */
  get isCurrent() {
    return this.#shown?.video.id === this.#source?.video.id && this.#shown?.frame.index === this.frame;
  }

  /** The width of the whole frame at the present zoom, in pixels of the page. */
  get shownWidth() {
    return this.canvas.clientWidth * this.#zoom.scale;
  }

  /** The point of the frame that is in the middle of the canvas. */
  get middle() {
    return this.#zoom.toFrame({ x: 0.5, y: 0.5 });
  }

  /** @param {Point} point of the frame */
  keepInSight(point) {
    this.#zoom.follow({ ...point, width: 0, height: 0 });
    this.#paintSoon();
  }

  get #isLoaded() {
    return this.#shown?.video === this.#source?.video && this.#shown?.frame.index === this.frame;
  }

  /**
   * Shows the frame that is nearest to one.
   * @param {number} frame
   */
  goTo(frame) {
    const indices = this.#source?.frames.indices ?? [];
    this.#go(
      indices.reduce((best, index, k) => (Math.abs(index - frame) < Math.abs(indices[best] - frame) ? k : best), 0),
    );
  }

  /** Shows a change of the selection, the range or the draft. */
  redraw() {
    this.#timeline.highlight(this.selected);
    this.#timeline.mark(this.frame, this.range);
    this.#paintSoon();
  }

  /** @param {Place} [place] the one to zoom to; without it, the whole frame is shown */
  focus(place) {
    this.#focusing = false;
    if (place) this.#zoom.focus(place);
    else this.#zoom.by(0);
    this.#paintSoon();
  }

  /** Zooms to the selected tracks, as soon as the present frame is there. */
  focusSelected() {
    this.#focusing = true;
    this.#paintSoon();
  }

  /**
   * The smallest track at a place of the frame, or else the nearest one just beside it.
   * @param {number} x share of the width
   * @param {number} y share of the height
   */
  trackAt(x, y) {
    if (!this.#shown) return undefined;
    const { video, frame } = this.#shown;
    const [column, row] = [Math.floor(x * video.width), Math.floor(y * video.height)];
    const reach = (REACH * video.width) / this.shownWidth;
    return frame.masks
      .map(([track, runs]) => ({ track: video.tracks[track], ...measure(runs, video.width, column, row) }))
      .filter(({ distance }) => distance <= reach)
      .sort((a, b) => a.distance - b.distance || a.area - b.area)[0]?.track;
  }

  /**
   * Plays all frames, or those of one track; a second call stops.
   * @param {Track} [track]
   */
  play(track) {
    const stops = this.#playing && (!track || this.#playing.track === track);
    this.pause();
    if (stops || !this.#source) return;
    const { indices, milliseconds } = this.#source.frames;
    const seen = new Set(track?.seen.map(([frame]) => frame));
    const places = [...indices.keys()].filter((at) => !track || seen.has(indices[at]));
    if (!places.length) return;
    if (track) this.#go(places[0]);
    const next = () => places.find((at) => at > this.#at) ?? places[0];
    const timer = setInterval(() => this.#loading || this.#go(next()), milliseconds);
    this.#playing = { timer, track, next };
    find("#play").textContent = "Pause";
    if (track) this.#timeline.highlight(new Set([track.id]));
  }

  /** Plays the frames of the first selected track. */
  playSelected() {
    this.play(this.#source?.video.tracks.find((track) => this.selected.has(track.id)));
  }

  /** Waits until the present frame is painted, or has failed. */
  async arrived() {
    while (this.#loading || this.#painting) await new Promise(requestAnimationFrame);
  }

  pause() {
    clearInterval(this.#playing?.timer);
    this.#playing = undefined;
    find("#play").textContent = "Play";
    this.#timeline.highlight(this.selected);
  }

  /**
   * Obeys a key.
   * @param {KeyboardEvent} event
   * @returns {boolean} whether it is one of the player's
   */
  key({ key, shiftKey }) {
    const far = shiftKey ? 10 : 1;
    if (key === "ArrowLeft") this.#go(this.#at - far);
    else if (key === "ArrowRight") this.#go(this.#at + far);
    else if (key === " ") this.play();
    else if (key === "f" || key === "o" || key === "i") this.#toggles[key].click();
    else if (key === "0") this.focus();
    else if (key === "+" || key === "=" || key === "-") {
      this.#zoom.by(key === "-" ? 1 / 1.5 : 1.5);
      this.#follow();
      this.#paintSoon();
    } else return false;
    return true;
  }

  /** @param {MouseEvent} event */
  #onCanvas({ clientX, clientY }) {
    const { left, top, width, height } = this.canvas.getBoundingClientRect();
    return { x: (clientX - left) / width, y: (clientY - top) / height };
  }

  /**
   * Follows the mouse until its button is released, which ends a click, a box or a move of the image.
   * @param {PointerEvent} down
   */
  #drag(down) {
    const { canvas } = this;
    const start = this.#zoom.toFrame(this.#onCanvas(down));
    const drawing = down.button === 0 && !down.altKey;
    const boxing = drawing && this.onBox;
    const follow = drawing ? this.onGrab?.(start) : undefined;
    let last = this.#onCanvas(down);
    let moved = false;
    canvas.setPointerCapture(down.pointerId);
    canvas.onpointermove = (event) => {
      moved ||= Math.hypot(event.clientX - down.clientX, event.clientY - down.clientY) > SLACK;
      if (!moved) return;
      const now = this.#onCanvas(event);
      if (boxing) this.#dragged = [start, this.#zoom.toFrame(now)];
      else if (follow) follow(this.#zoom.toFrame(now), false);
      else this.#zoom.pan({ x: now.x - last.x, y: now.y - last.y });
      last = now;
      this.#paintSoon();
    };
    canvas.onpointerup = canvas.onpointercancel = (event) => {
      const corners = this.#dragged;
      canvas.onpointermove = canvas.onpointerup = canvas.onpointercancel = null;
      this.#dragged = undefined;
      this.#paintSoon();
      if (event.type === "pointercancel") return;
      if (corners) this.onBox?.(corners);
      else if (moved) follow?.(this.#zoom.toFrame(last), true);
      else if (down.button !== 1) this.onClick(start, down);
    };
  }

  /** @param {number} at */
  #go(at) {
    this.#at = clamp(at, 0, (this.#source?.frames.indices.length ?? 1) - 1);
    this.#scrubber.valueAsNumber = this.#at;
    this.#timeline.mark(this.frame, this.range);
    void this.#load();
    this.onFrame();
  }

  /** One frame is loaded at a time, and those that were passed meanwhile are skipped. */
  async #load() {
    if (this.#loading) return;
    this.#loading = true;
    this.canvas.classList.toggle("loading", !this.isCurrent);
    try {
      while (this.#source && !this.#isLoaded) {
        const source = this.#source;
        const frame = await source.frames.load(this.frame);
        if (frame) {
          // The server prepares the next frame while this one is decoded and painted.
          if (this.#playing) void source.frames.load(source.frames.indices[this.#playing.next()]);
          const image = new Image();
          image.src = frame.image;
          await image.decode();
          const stepped = this.#shown?.frame.index !== frame.index;
          this.#shown = { video: source.video, frame, image };
          if (stepped && this.isCurrent) this.#follow();
          this.#paint();
        } else if (source === this.#source) {
          this.pause();
          return;
        }
      }
    } finally {
      this.#loading = false;
      this.canvas.classList.remove("loading");
    }
  }

  /** The box around the selected masks of the frame that is shown. */
  #selectedPlace() {
    if (!this.#shown) return undefined;
    const { video, frame } = this.#shown;
    const places = frame.masks
      .filter(([position]) => this.selected.has(video.tracks[position].id))
      .flatMap(([, runs]) => placeOf(runs, video) ?? []);
    if (!places.length) return undefined;
    return between(
      { x: Math.min(...places.map(({ x }) => x)), y: Math.min(...places.map(({ y }) => y)) },
      { x: Math.max(...places.map((p) => p.x + p.width)), y: Math.max(...places.map((p) => p.y + p.height)) },
    );
  }

  /** Keeps the selected tracks in sight, except while the person aims at another object. */
  #follow() {
    const place = this.#selectedPlace();
    if (place && !this.draft) this.#zoom.follow(place);
  }

  /** Many events may come between two refreshes of the screen. */
  #paintSoon() {
    this.#painting ||= requestAnimationFrame(() => this.#paint());
  }

  #paint() {
    cancelAnimationFrame(this.#painting);
    this.#painting = 0;
    const pen = this.canvas.getContext("2d");
    if (!this.#shown || !pen) return;
    const { video, frame, image } = this.#shown;
    const [canvas, zoom, overlay] = [this.canvas, this.#zoom, this.#overlay];
    if (this.#focusing && this.#isLoaded) {
      const place = this.#selectedPlace();
      if (place) zoom.focus(place);
      this.#focusing = false;
    }
    canvas.parentElement?.style.setProperty("--ratio", String(video.width / video.height));
    const density = Math.min(devicePixelRatio, 1.5);
    const width = Math.max(1, Math.round(canvas.clientWidth * density));
    const height = Math.max(1, Math.round((width * video.height) / video.width));
    if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
    // Frames count from 0, as in the tables and for --start. A folder may give its frames other names.
    const alias = Number(frame.name) === frame.index ? "" : ` (${frame.name})`;
    find("#frame").textContent = `frame ${frame.index} of 0–${video.totalFrames - 1}${alias}`;
    find("#whole").textContent = `zoom ${zoom.scale.toFixed(1)}×`;
    const corner = this.#pixel({ x: 0, y: 0 });
    pen.drawImage(image, corner.x, corner.y, width * zoom.scale, height * zoom.scale);

    const draft = this.draft?.frame === frame.index ? this.draft : undefined;
    const replaces = this.draft?.replaces;
    const replaced = frame.masks.find(([position]) => video.tracks[position].id === replaces)?.[1] ?? [];
    const drafted = this.draft?.drawn?.(frame.index, replaced) ?? draft?.runs ?? [];
    const masks = frame.masks
      .map(([position, runs]) => ({
        track: video.tracks[position],
        runs,
        area: areaOf(runs),
        selected: this.selected.has(video.tracks[position].id),
      }))
      .filter(({ track }) => !drafted.length || track.id !== replaces)
      .sort((a, b) => Number(a.selected) - Number(b.selected));
    const line = Math.round(density);
    const opacity = this.#toggles.f.checked ? this.#opacity.valueAsNumber / 100 : 0;
    const others = this.selected.size || this.draft ? opacity / 2 : opacity;
    overlay.clear(canvas, video);
    if (frame.lookedAt) overlay.hatchOutside(frame.lookedAt);
    // A mask inside another one stays visible, also while the larger one is selected.
    for (const { track, runs, selected } of [...masks].sort((a, b) => b.area - a.area)) {
      overlay.paint(runs, {
        fill: colour(track.id),
        opacity: selected ? opacity : others,
        outline: selected ? WHITE : colour(track.id),
        line: this.#toggles.o.checked ? line + Number(selected) : 0,
      });
    }
    overlay.paint(drafted, { fill: DRAFT, opacity, outline: WHITE, line: line + 1 });
    overlay.drawTo(pen);
    pen.save();
    pen.translate(corner.x, corner.y);
    pen.scale((width * zoom.scale) / video.sourceWidth, (height * zoom.scale) / video.sourceHeight);
    this.onPaint?.(pen, video.sourceWidth / this.shownWidth);
    pen.restore();

    const crowd = new Set(masks.map(({ track }) => track.named?.name)).size > 1 ? CROWD : CROWD_OF_ONE_CLASS;
    const objects = (this.#toggles.i.checked ? [...masks].reverse() : []).flatMap(({ track, runs, selected }) => {
      const place = placeOf(runs, video);
      return place ? [{ track, selected, box: this.#box(place) }] : [];
    });
    const boxes = objects.map(({ box }) => box);
    const names = new Names(pen, 13 * density, boxes);
    for (const { place, text } of this.pointers.filter((one) => one.frame === frame.index)) {
      const around = this.#rectangle(pen, place, "#ffd60a", density, place.width ? 18 : 12);
      names.write(text, around, [255, 214, 10], { always: true });
    }
    for (const { track, selected, box } of objects) {
      const name = selected || masks.length <= crowd ? track.named?.name : undefined;
      if (name && names.write(`${track.id} ${name}`, box, colour(track.id), { always: selected })) continue;
      names.write(String(track.id), box, colour(track.id), { always: selected });
    }
    const box = this.#dragged ?? draft?.box;
    if (box?.length) this.#rectangle(pen, between(box[0], box[1]), "#28dcff", density, 0);
    for (const click of draft?.clicks ?? []) {
      const { x, y } = this.#pixel(click);
      pen.beginPath();
      pen.arc(x, y, 5 * density, 0, 2 * Math.PI);
      Object.assign(pen, { fillStyle: click.on ? "#16c060" : "#f03838", strokeStyle: "#fff", lineWidth: 2 });
      pen.fill();
      pen.stroke();
    }
  }

  /** @param {Point} point of the frame */
  #pixel(point) {
    const { x, y } = this.#zoom.toCanvas(point);
    return { x: x * this.canvas.width, y: y * this.canvas.height };
  }

  /**
   * @param {Place} place of the frame
   * @param {number} margin in pixels of the canvas
   * @returns {Place} in pixels of the canvas
   */
  #box(place, margin = 0) {
    const from = this.#pixel(place);
    const to = this.#pixel({ x: place.x + place.width, y: place.y + place.height });
    const [width, height] = [to.x - from.x + 2 * margin, to.y - from.y + 2 * margin];
    return { x: from.x - margin, y: from.y - margin, width, height };
  }

  /**
   * @param {CanvasRenderingContext2D} pen
   * @param {Place} place
   * @param {string} stroke
   * @param {number} density
   * @param {number} margin in pixels of the page
   * @returns {Place} what was drawn, in pixels of the canvas
   */
  #rectangle(pen, place, stroke, density, margin) {
    const around = this.#box(place, margin * density);
    Object.assign(pen, { strokeStyle: stroke, lineWidth: 2 * density });
    pen.setLineDash([6 * density, 4 * density]);
    pen.strokeRect(around.x, around.y, around.width, around.height);
    pen.setLineDash([]);
    return around;
  }
}
