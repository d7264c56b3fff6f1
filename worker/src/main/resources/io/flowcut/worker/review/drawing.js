// The tools by which a person draws the scale, zones, lines and regions on the frame, and changes them.
import { element, find } from "../report/dom.js";
import { isSame, numbersOf } from "./arena.js";
import { button } from "./controls.js";
import {
  apart,
  centreOf,
  figureAt,
  handlesOf,
  moved,
  outlineOf,
  repeated,
  reshaped,
  shapeOf,
  through,
} from "./figures.js";
import { choose, fillIn } from "./questions.js";

/** @import { Player } from "../report/player.js" */
/** @import { Point } from "../report/zoom.js" */
/** @import { Arena } from "./arena.js" */
/** @import { Figure, Kind, Shape } from "./figures.js" */

/** @type {Record<Kind, {noun: string, colour: string, use: string}>} */
const KINDS = {
  scale: { noun: "scale", colour: "#ffd60a", use: "Drag along something whose length you know." },
  zones: {
    noun: "zone",
    colour: "#28dcff",
    use: "The tables report the time spent in each zone and the number of visits.",
  },
  lines: { noun: "line", colour: "#ff7ad9", use: "Drag a line. The tables count its crossings in each direction." },
  regions: { noun: "region", colour: "#ffffff", use: "A region is one well, tube or cage; draw the top left one." },
};

/** @type {Record<Shape, string>} */
const GESTURES = {
  line: "",
  rectangle: "Drag from corner to corner.",
  circle: "Drag from the centre to the rim.",
  polygon: "Click on each corner, and then on the first one again.",
};

const SHADOW = "rgba(0,0,0,.7)";

/** Pixels of the page by which the mouse may miss a handle or an outline. */
const REACH = 8;

const NAME = { label: "Name", pattern: "\\p{L}[\\p{L}\\p{N}_\\-]*" };
const NAME_HINT = "A name is one word that begins with a letter.";
const LENGTH = { label: "Length, with its unit", placeholder: "40 cm", pattern: "[\\d.,e\\-]+ ?\\p{L}.*" };
const LENGTH_HINT = "For example 40 cm, 12.5 mm or 100 um.";

export class Drawing {
  #player;
  #arena;
  /** The size of the video's frames. */
  #size = { x: 1, y: 1 };
  /** @type {Kind | undefined} */
  #tool;
  /** @type {Figure | undefined} */
  #selected;
  /**
   * What is shown in place of the selected figure, or as a new one, until it is saved.
   * @type {Figure[]}
   */
  #draft = [];
  /**
   * Of the polygon that is being drawn.
   * @type {Point[]}
   */
  #corners = [];
  /**
   * The grid whose last cell the person is about to click on.
   * @type {Parameters<typeof repeated>[1] | undefined}
   */
  #grid;
  #shape = find("#shape", HTMLSelectElement);
  #scope = find("#scope", HTMLSelectElement);
  #buttons;

  /**
   * @param {Player} player
   * @param {Arena} arena
   */
  constructor(player, arena) {
    this.#player = player;
    this.#arena = arena;
    this.#buttons = {
      edit: button("#edit-figure", () => this.#edit()),
      grid: button("#repeat-figure", () => this.#askGrid()),
      remove: button("#remove-figure", () => this.#save([])),
    };
    for (const kind of /** @type {Kind[]} */ (Object.keys(KINDS))) {
      button(`#draw-${kind}`, () => this.#take(kind === this.#tool ? undefined : kind));
    }
    this.#shape.onchange = () => this.#take(this.#tool);
    this.#scope.onchange = () => this.#changeScope();
    arena.addEventListener("change", () => {
      this.#selected = arena.figures.find((figure) => isSame(figure, this.#selected));
      this.#show();
    });
  }

  /** @param {Point} size of the video's frames */
  begin(size) {
    this.#size = size;
    this.#take(undefined);
  }

  /** @returns {boolean} whether there was a tool or a selection to give up */
  cancel() {
    const busy = Boolean(this.#tool ?? this.#selected);
    this.#take(undefined);
    return busy;
  }

  /** @param {Kind | undefined} tool */
  #take(tool) {
    this.#tool = tool;
    this.#selected = this.#grid = undefined;
    this.#corners = [];
    this.#draft = [];
    this.#show();
  }

  /** @param {Figure | undefined} figure */
  #select(figure) {
    this.#take(undefined);
    this.#selected = figure;
    this.#show();
  }

  /** @returns {Shape} what the tool draws */
  get #drawn() {
    return this.#tool === "scale" || this.#tool === "lines" ? "line" : /** @type {Shape} */ (this.#shape.value);
  }

  /** @param {Point} share of the frame */
  #inPixels({ x, y }) {
    return { x: Math.round(x * this.#size.x), y: Math.round(y * this.#size.y) };
  }

  get #reach() {
    return (REACH * this.#size.x) / this.#player.shownWidth;
  }

  /** @param {Point} share of the frame, where the mouse is */
  hover(share) {
    const point = this.#inPixels(share);
    find("#pointer").textContent = `x ${point.x}, y ${point.y}`;
    if (this.#grid && this.#selected) this.#preview(repeated(this.#selected, this.#grid, point));
    if (this.#tool && this.#corners.length) {
      // A corner twice, since two points alone would be the numbers of a rectangle.
      const pixels = through("polygon", [...this.#corners, point, ...(this.#corners.length > 1 ? [] : [point])]);
      this.#preview([{ kind: this.#tool, name: "", pixels }]);
    }
  }

  /** @param {Point} share of the frame */
  click(share) {
    const point = this.#inPixels(share);
    if (this.#grid && this.#selected) void this.#save(repeated(this.#selected, this.#grid, point));
    else if (!this.#tool) this.#select(figureAt(this.#arena.figures, point, this.#reach));
    else if (this.#drawn !== "polygon") return;
    else if (this.#corners.length > 2 && apart(point, this.#corners[0]) <= this.#reach) {
      void this.#add({ kind: this.#tool, name: "", pixels: through("polygon", this.#corners.splice(0)) });
    } else {
      this.#corners.push(point);
      this.hover(share);
    }
  }

  /** @type {NonNullable<Player["onGrab"]>} */
  grab = (share) => {
    const start = this.#inPixels(share);
    const [kind, shape, selected] = [this.#tool, this.#drawn, this.#selected];
    if (this.#grid || (kind && shape === "polygon")) return undefined;
    if (kind) {
      return this.#dragging(
        (point) => ({ kind, name: "", pixels: through(shape, [start, point]) }),
        (figure) => this.#add(figure),
      );
    }
    if (!selected) return undefined;
    const handle = handlesOf(selected).findIndex((point) => apart(point, start) <= this.#reach);
    if (handle < 0 && !figureAt([selected], start, this.#reach)) return undefined;
    return this.#dragging(
      (to) => (handle < 0 ? moved(selected, { x: to.x - start.x, y: to.y - start.y }) : reshaped(selected, handle, to)),
      (figure) => this.#save([figure]),
    );
  };

  /**
   * @param {(point: Point) => Figure} figureTo
   * @param {(figure: Figure) => unknown} drop
   * @returns {(share: Point, released: boolean) => void}
   */
  #dragging(figureTo, drop) {
    return (share, released) => {
      const figure = figureTo(this.#inPixels(share));
      this.#preview([figure]);
      if (released) drop(figure);
    };
  }

  /** @param {Figure[]} draft */
  #preview(draft) {
    this.#draft = draft;
    this.#player.redraw();
  }

  /** @param {Figure} figure has no name yet */
  async #add(figure) {
    const { kind } = figure;
    const taken = new Set(this.#arena.figures.filter((one) => one.kind === kind).map(({ name }) => name));
    let number = 1;
    while (taken.has(KINDS[kind].noun + number)) number++;
    this.#preview([figure]);
    const [name] =
      (kind === "scale"
        ? await fillIn("How long is this line?", [LENGTH], LENGTH_HINT)
        : await askFreeName(KINDS[kind].noun, KINDS[kind].noun + number, taken)) ?? [];
    // There is one scale, so a new one takes the place of the last.
    if (kind === "scale") this.#selected = this.#arena.figures.find((one) => one.kind === kind);
    if (name) await this.#save([{ ...figure, name }]);
    else this.#take(kind);
  }

  async #edit() {
    const figure = this.#selected;
    if (!figure) return;
    const isScale = figure.kind === "scale";
    const label = {
      line: "X1,Y1,X2,Y2",
      rectangle: "X,Y,WIDTH,HEIGHT",
      circle: "X,Y,RADIUS",
      polygon: "X1,Y1,X2,Y2,…",
    };
    const fields = [
      { ...(isScale ? LENGTH : NAME), value: figure.name },
      { label: label[shapeOf(figure)], value: numbersOf(figure), pattern: "[\\d.,\\- ]+", required: !isScale },
    ];
    const values = await fillIn(`Edit this ${KINDS[figure.kind].noun}`, fields, isScale ? LENGTH_HINT : NAME_HINT);
    if (values)
      await this.#save([{ ...figure, name: values[0], pixels: values[1] ? values[1].split(",").map(Number) : [] }]);
  }

  async #askGrid() {
    const first = this.#selected;
    const count = { type: "number", min: "1" };
    const values = await fillIn(
      "Repeat as a grid",
      [
        { ...count, label: "Rows", max: "26", value: "2" },
        { ...count, label: "Columns", max: "48", value: "3" },
      ],
      "The selected shape is the top left one. Next, you click on the centre of the bottom right one.",
    );
    if (!values || !first) return;
    // The wells of one plate need no name beside their place.
    const alone =
      first.kind === "regions" && this.#arena.figures.filter(({ kind }) => kind === first.kind).length === 1;
    this.#grid = { rows: Number(values[0]), columns: Number(values[1]), prefix: alone ? "" : `${first.name}_` };
    this.#show();
  }

  /** @param {Figure[]} figures take the place of the selected one, or are added */
  async #save(figures) {
    const replaced = this.#selected ?? figures.find(({ kind }) => kind === "scale");
    this.#grid = this.#tool = undefined;
    this.#preview(figures);
    const saved = await this.#arena.change((all) =>
      all.some((one) => isSame(one, replaced))
        ? all.flatMap((one) => (isSame(one, replaced) ? figures : one))
        : [...all, ...figures],
    );
    // The person may have taken the next tool meanwhile.
    if (this.#draft !== figures) return;
    this.#select(this.#arena.figures.find((one) => isSame(one, saved ? figures[0] : replaced)));
  }

  async #changeScope() {
    const own = this.#scope.value === "own";
    const text = "This removes the shapes drawn for this video. Undo restores them.";
    const choices = { "": "Keep it", common: "Use the shared arena" };
    if (own || (await choose("Discard this video's own arena?", text, choices))) await this.#arena.setOwn(own);
    this.#show();
  }

  get #hint() {
    if (this.#grid) return "Click on the centre of the bottom right one.";
    if (this.#tool) return `${KINDS[this.#tool].use} ${GESTURES[this.#drawn]}`;
    return this.#selected
      ? "Drag the shape to move it, or one of its handles to resize it."
      : "Choose what to draw, or click on a shape to change it.";
  }

  #show() {
    const { figures, own, otherSize } = this.#arena;
    const { edit, grid, remove } = this.#buttons;
    for (const kind of Object.keys(KINDS)) find(`#draw-${kind}`).ariaPressed = String(kind === this.#tool);
    find("#editor").classList.toggle("drawing", Boolean(this.#tool ?? this.#grid));
    find("#draw-hint").textContent = this.#hint;
    Object.assign(find("#other-size"), {
      hidden: !otherSize,
      textContent: `The arena was drawn on frames of ${otherSize} pixels. What you draw here applies only to this video.`,
    });
    this.#scope.value = own ? "own" : "all";
    this.#shape.disabled = this.#drawn === "line";
    edit.disabled = remove.disabled = !this.#selected;
    grid.disabled = !this.#selected || this.#selected.kind === "scale";
    const rows = figures.map((figure) => {
      const row = element("button");
      const swatch = element("span", undefined, "swatch");
      swatch.style.background = KINDS[figure.kind].colour;
      row.append(swatch, `${KINDS[figure.kind].noun} ${figure.name}`, element("span", numbersOf(figure), "hint"));
      row.ariaPressed = String(isSame(figure, this.#selected));
      row.onclick = () => this.#select(figure);
      return row;
    });
    find("#figures").replaceChildren(...(rows.length ? rows : [element("p", "Nothing is drawn yet.", "hint")]));
    rows.find((row) => row.ariaPressed === "true")?.scrollIntoView({ block: "nearest" });
    this.#player.redraw();
  }

  /**
   * @param {CanvasRenderingContext2D} pen takes pixels of the video
   * @param {number} dot how many of these a pixel of the page is
   */
  paint(pen, dot) {
    const drafting = this.#draft.length > 0;
    const saved = this.#arena.figures.filter((figure) => !drafting || !isSame(figure, this.#selected));
    const figures = [...saved, ...this.#draft].filter(({ pixels }) => pixels.length);
    Object.assign(pen, { font: `bold ${13 * dot}px system-ui, sans-serif`, lineJoin: "round" });
    for (const figure of figures) {
      const outline = outlineOf(figure);
      Object.assign(pen, { strokeStyle: SHADOW, lineWidth: 4 * dot }).stroke(outline);
      Object.assign(pen, { strokeStyle: KINDS[figure.kind].colour, lineWidth: 2 * dot }).stroke(outline);
    }
    for (const figure of figures) {
      const { x, y, textAlign } = labelPlace(figure, dot);
      Object.assign(pen, { strokeStyle: SHADOW, lineWidth: 4 * dot, fillStyle: KINDS[figure.kind].colour, textAlign });
      pen.strokeText(figure.name, x, y);
      pen.fillText(figure.name, x, y);
    }
    const handles = this.#selected && !drafting && !this.#grid ? handlesOf(this.#selected) : this.#corners;
    Object.assign(pen, { fillStyle: "#fff", strokeStyle: "#000", lineWidth: dot });
    for (const { x, y } of handles) {
      pen.fillRect(x - 4 * dot, y - 4 * dot, 8 * dot, 8 * dot);
      pen.strokeRect(x - 4 * dot, y - 4 * dot, 8 * dot, 8 * dot);
    }
  }
}

/**
 * Away from the centre where that can be, since lines and zones often share it.
 * @param {Figure} figure
 * @param {number} dot
 */
function labelPlace(figure, dot) {
  const centre = centreOf(figure);
  const [first] = handlesOf(figure);
  const places = {
    polygon: { ...centre, textAlign: "center" },
    circle: { x: centre.x, y: centre.y - figure.pixels[2] + 17 * dot, textAlign: "center" },
    rectangle: { x: first.x + 6 * dot, y: first.y + 17 * dot, textAlign: "left" },
    line: { x: (3 * first.x + centre.x) / 4 + 6 * dot, y: (3 * first.y + centre.y) / 4 - 7 * dot, textAlign: "left" },
  };
  return places[shapeOf(figure)];
}

/**
 * Asks until the person gives a name that no other shape has, or cancels.
 * @param {string} noun
 * @param {string} value the name that is offered
 * @param {Set<string>} taken
 */
async function askFreeName(noun, value, taken) {
  let answer = await fillIn(`Name this ${noun}`, [{ ...NAME, value }], NAME_HINT);
  while (answer && taken.has(answer[0])) {
    answer = await fillIn(`Another ${noun} is called ${answer[0]}`, [{ ...NAME, value }], NAME_HINT);
  }
  return answer;
}
