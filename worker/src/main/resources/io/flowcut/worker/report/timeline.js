// The player's list of tracks, each with a strip that shows in which frames it is seen.
import { counted, element } from "./dom.js";
import { colour, rgb } from "./masks.js";

/** @import { Track, Video } from "./player.js" */
/** @typedef {(pen: CanvasRenderingContext2D, cell: number) => void} Painter */

export class Timeline {
  #root;
  #onFrame;
  #onTrack;
  #labelled = { first: 0, end: 1 };
  #video = "";
  #frame = 0;
  /** @type {{first: number, end: number} | undefined} */
  #range;
  /** @type {Map<Element, Painter>} */
  #painters = new Map();
  /** @type {Map<number, HTMLButtonElement>} */
  #buttons = new Map();
  /**
   * Only these strips are painted: a long video has thousands.
   * @type {Set<HTMLCanvasElement>}
   */
  #visible = new Set();
  #observer = new IntersectionObserver((entries) => {
    for (const { target, isIntersecting } of entries) {
      if (!(target instanceof HTMLCanvasElement)) continue;
      target.width = isIntersecting ? 800 : 0;
      if (isIntersecting) this.#visible.add(target);
      else this.#visible.delete(target);
    }
    this.#paint();
  });

  /**
   * @param {HTMLElement} root
   * @param {(frame: number, track: Track | undefined, event: MouseEvent) => void} onFrame is told a click on a strip
   * @param {(track: Track, event: MouseEvent) => void} onTrack is told a click on a name
   */
  constructor(root, onFrame, onTrack) {
    this.#root = root;
    this.#onFrame = onFrame;
    this.#onTrack = onTrack;
  }

  /** @param {Video} video */
  show(video) {
    const scrolled = video.id === this.#video ? this.#root.scrollTop : 0;
    this.#video = video.id;
    this.#labelled = video.footage.labelled;
    this.#observer.disconnect();
    this.#visible.clear();
    this.#painters.clear();
    this.#buttons.clear();
    const lines = document.createDocumentFragment();
    if (video.shots.length > 1) lines.append(this.#shots(video));
    if (video.complete?.length) lines.append(this.#complete(video.complete));
    for (const track of video.tracks) lines.append(this.#track(track));
    if (!video.tracks.length) lines.append(element("p", "No track in this video.", "hint"));
    this.#root.classList.toggle(
      "named",
      video.tracks.some((track) => track.named),
    );
    this.#root.replaceChildren(lines);
    this.#root.scrollTop = scrolled;
  }

  /**
   * @param {number} frame the one that is shown
   * @param {{first: number, end: number}} [range] marked frames
   */
  mark(frame, range) {
    this.#frame = frame;
    this.#range = range;
    this.#paint();
  }

  /** @param {Set<number>} ids */
  highlight(ids) {
    for (const [id, button] of this.#buttons) button.setAttribute("aria-pressed", String(ids.has(id)));
    const last = this.#buttons.get([...ids].at(-1) ?? 0)?.parentElement;
    if (!last) return;
    // Not scrollIntoView, which would move the whole page as well.
    const above = last.offsetTop - this.#root.scrollTop;
    if (above < 0 || above + last.offsetHeight > this.#root.clientHeight) this.#root.scrollTop = last.offsetTop;
  }

  /** @param {Video} video */
  #shots(video) {
    return this.#line(element("span", `${video.shots.length} shots`), undefined, (pen, cell) => {
      pen.fillStyle = "#8894a6";
      video.shots.forEach((first, i) => {
        pen.globalAlpha = i % 2 ? 0.25 : 0.5;
        pen.fillRect(first * cell, 0, ((video.shots[i + 1] ?? video.totalFrames) - first) * cell, pen.canvas.height);
      });
    });
  }

  /** @param {{first: number, end: number}[]} ranges */
  #complete(ranges) {
    return this.#line(element("span", "complete frames"), undefined, (pen, cell) => {
      pen.fillStyle = "#1a9850";
      for (const { first, end } of ranges) pen.fillRect(first * cell, 4, (end - first) * cell, pen.canvas.height - 8);
    });
  }

  /** @param {Track} track */
  #track(track) {
    const name = element("button");
    name.onclick = (event) => this.#onTrack(track, event);
    this.#buttons.set(track.id, name);
    const swatch = element("span", undefined, "swatch");
    swatch.style.background = rgb(colour(track.id));
    const length = element("span", ` · ${counted(track.frames, "frame")}`, "length");
    name.append(swatch, `track ${track.id} · ${track.score.toFixed(2)}`, length);
    if (track.named?.score !== undefined) {
      const named = name.appendChild(element("b", ` ${track.named.name} ${track.named.score.toFixed(2)}`));
      named.title = "the class and its confidence";
    }
    if (track.checked) {
      const text = track.checked === "object" ? " ✓" : ` ✓ ${track.checked}`;
      name.appendChild(element("span", text, "checked")).title = "checked by a person";
    }
    return this.#line(name, track, (pen, cell) => {
      pen.fillStyle = rgb(colour(track.id));
      for (const [frame, score, filled] of track.seen) {
        const margin = filled ? 5 : 0;
        pen.globalAlpha = 0.35 + 0.65 * score;
        pen.fillRect(frame * cell, margin, Math.max(1, cell - (cell > 4 ? 1 : 0)), pen.canvas.height - 2 * margin);
      }
    });
  }

  /**
   * @param {HTMLElement} name
   * @param {Track | undefined} track
   * @param {Painter} painter
   */
  #line(name, track, painter) {
    const strip = element("canvas", undefined, "strip");
    strip.height = 16;
    strip.title = `Click to go to a frame${track ? ". Thin parts are masks that FlowCut filled in" : ""}`;
    strip.onclick = (event) => {
      const { first, end } = this.#labelled;
      this.#onFrame(first + (event.offsetX / strip.clientWidth) * (end - first) - 0.5, track, event);
    };
    this.#painters.set(strip, painter);
    this.#observer.observe(strip);
    const line = element("div", undefined, "track");
    line.append(name, strip);
    return line;
  }

  #paint() {
    const { first, end } = this.#labelled;
    const ink = getComputedStyle(this.#root).color;
    for (const strip of this.#visible) {
      const pen = strip.getContext("2d");
      if (!pen) continue;
      const cell = strip.width / (end - first);
      pen.reset();
      pen.translate(-first * cell, 0);
      this.#painters.get(strip)?.(pen, cell);
      pen.fillStyle = ink;
      if (this.#range) {
        pen.globalAlpha = 0.3;
        pen.fillRect(this.#range.first * cell, 0, (this.#range.end - this.#range.first) * cell, strip.height);
      }
      pen.globalAlpha = 1;
      pen.fillRect((this.#frame + 0.5) * cell - 1, 0, 2, strip.height);
    }
  }
}
