// The view that measures: the arena on the frame, the paths of the tracks, and the tables that the export writes.
import { counted, element, find } from "../report/dom.js";
import { colour, rgb } from "../report/masks.js";
import { download, get, report } from "./api.js";
import { Arena } from "./arena.js";
import { button, caption } from "./controls.js";
import { Drawing } from "./drawing.js";
import { fillIn } from "./questions.js";
import { store } from "./store.js";

/** @import { Player, Video } from "../report/player.js" */
/** @import { Point } from "../report/zoom.js" */

/** @typedef {{track: number, pieces: Point[][]}} Trail as Trail.java has it */

/** The columns of tracks.csv that the page shows. */
const SHOWN = /^(track|region_name|duration|distance|mean_speed|(time_in|entries|crossings)_.+)$/;

/** Rows that the page shows; the files have all. */
const MOST_ROWS = 500;

export class Measuring {
  arena = new Arena();
  drawing;
  #player;
  /** @type {Video | undefined} */
  #video;
  /** @type {Trail[]} */
  #trails = [];
  #paths = find("#show-paths", HTMLInputElement);
  #table = find("#measurements");
  /** Whether the server is measuring, and whether something has changed since it began. */
  #busy = false;
  #outdated = false;

  /** @param {Player} player */
  constructor(player) {
    this.#player = player;
    this.drawing = new Drawing(player, this.arena);
    find("#player").append(this.#table);
    this.#paths.onchange = () => player.redraw();
    const rate = button("#frame-rate", async () => {
      const field = { label: "Frames per second", value: this.arena.frameRate, required: false };
      const hint =
        "For example 30, 29.97, or 1/60 for one frame per minute. Leave it empty to use the video's timestamps.";
      const values = await fillIn("At which rate was this recorded?", [field], hint);
      if (values) await this.arena.setFrameRate(values[0]);
    });
    this.arena.addEventListener("change", () => {
      caption(rate, `Frame rate: ${this.arena.frameRate || "from the video"}`);
      void this.#measure();
    });
    store.addEventListener("polled", () => this.isOn && this.arena.refresh());
    for (const table of ["tracks", "positions"]) {
      const node = button(`#download-${table}`, async () => {
        node.disabled = true;
        // The file must have the waiting edits, and the page must show what the file has.
        await store.refresh();
        await download("table", { table: table.toUpperCase() }, `${table}.csv`).catch(report);
        node.disabled = false;
      });
    }
  }

  get isOn() {
    return this.#video !== undefined;
  }

  /** @param {Video | undefined} video the one to measure, as it is now; none ends this view */
  async show(video) {
    if (video === this.#video) return;
    const [player, before] = [this.#player, this.#video];
    this.#video = video;
    player.onGrab = video && this.drawing.grab;
    player.onHover = video && ((point) => this.drawing.hover(point));
    player.onPaint = video && ((pen, dot) => this.#paint(pen, dot));
    if (!video) return void this.drawing.cancel();
    if (video.id !== before?.id) {
      this.#trails = [];
      player.focus();
      this.#table.replaceChildren();
      this.drawing.begin({ x: video.sourceWidth, y: video.sourceHeight });
    }
    void this.arena.open(video.id, `${video.sourceWidth}x${video.sourceHeight}`);
    const trails = await get("trails", { video: video.id }).catch(report);
    if (video === this.#video) this.#trails = trails ?? [];
    player.redraw();
  }

  /** Asks until the table is that of the latest arena. */
  async #measure() {
    this.#outdated = true;
    if (this.#busy) return;
    this.#busy = true;
    this.#table.ariaBusy = "true";
    while (this.#outdated && this.#video) {
      this.#outdated = false;
      const { id } = this.#video;
      const parts = await get("measurements", { video: id }).then(
        (summary) => this.#parts(summary),
        (error) => [element("p", error.message, "warning")],
      );
      if (id === this.#video?.id) this.#table.replaceChildren(...parts);
    }
    this.#busy = false;
    this.#table.ariaBusy = "false";
  }

  /** @param {{rows: string[][], notes: string[]}} summary as Measurements.java has it */
  #parts({ rows: [heading, ...rows], notes }) {
    if (!rows.length) return [element("p", "This video has no tracks to measure yet.", "hint")];
    const columns = [...heading.keys()].filter((i) => SHOWN.test(heading[i]));
    const unit = rows[0][heading.indexOf("unit")];
    const table = element("table");
    table
      .createTHead()
      .insertRow()
      .append(...columns.map((i) => header(withUnit(heading[i], unit))));
    const body = table.createTBody();
    for (const cells of rows.slice(0, MOST_ROWS)) {
      const track = Number(cells[heading.indexOf("track")]);
      const row = body.insertRow();
      row.append(...columns.map((i) => element("td", rounded(cells[i]))));
      row.cells[0].style.borderLeftColor = rgb(colour(track));
      row.title = "Click to show only this track's path";
      row.ariaSelected = String(this.#player.selected.has(track));
      row.onclick = () => {
        const alone = !this.#player.selected.has(track);
        this.#player.selected = new Set(alone ? [track] : []);
        for (const other of body.rows) other.ariaSelected = String(alone && other === row);
        this.#player.redraw();
      };
    }
    const more = rows.length > MOST_ROWS ? [`The download has all ${counted(rows.length, "track")}.`] : [];
    return [table, ...[...more, ...notes].map((note) => element("p", note, "warning"))];
  }

  /**
   * @param {CanvasRenderingContext2D} pen takes pixels of the video
   * @param {number} dot how many of these a pixel of the page is
   */
  #paint(pen, dot) {
    const { selected } = this.#player;
    const trails = this.#trails.filter(({ track }) => this.#paths.checked && (!selected.size || selected.has(track)));
    for (const { track, pieces } of trails) {
      Object.assign(pen, { strokeStyle: rgb(colour(track)), lineWidth: 1.5 * dot, lineJoin: "round" });
      for (const piece of pieces) {
        pen.beginPath();
        for (const { x, y } of piece) pen.lineTo(x, y);
        pen.stroke();
      }
    }
    this.drawing.paint(pen, dot);
  }
}

/**
 * @param {string} column
 * @param {string} unit of lengths
 */
function withUnit(column, unit) {
  if (column === "duration" || column.startsWith("time_in_")) return `${column} (s)`;
  return column === "distance" ? `${column} (${unit})` : column === "mean_speed" ? `${column} (${unit}/s)` : column;
}

/** @param {string} text may break after its underscores */
function header(text) {
  const cell = element("th");
  for (const word of text.split(/(?<=_)/)) cell.append(word, element("wbr"));
  return cell;
}

/** @param {string} cell */
const rounded = (cell) =>
  /^\d+\.\d+/.test(cell) ? Number(cell).toFixed(Number(cell) && Number(cell) < 0.1 ? 4 : 2) : cell;
