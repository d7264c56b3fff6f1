// The arena of one video as the server has it, and the changes that save it.
import { get, post } from "./api.js";
import { store } from "./store.js";

/** @import { Figure, Kind } from "./figures.js" */

/**
 * @typedef {{name: string, pixels: number[]}[]} Shapes
 * @typedef {{revision: string, own: boolean, otherSize: string, frameRate: string, scale: string, zones: Shapes, lines: Shapes, regions: Shapes}} Drawn as Measurements.java has it
 * @typedef {{own: boolean, frameRate: string, figures: Figure[]}} State
 */

/** @type {("zones" | "lines" | "regions")[]} */
const NAMED = ["zones", "lines", "regions"];

/** @param {Figure} figure */
export const numbersOf = ({ pixels }) => pixels.map((value) => Number(value.toFixed(2))).join(",");

/** Fires "change" when it was read or saved. */
export class Arena extends EventTarget {
  /** Whether it is this video's alone. */
  own = false;
  /** @type {Figure[]} */
  figures = [];
  /** Empty where the video's own times count. */
  frameRate = "";
  /** The size of the frames that the common arena was drawn on, if this video has another. */
  otherSize = "";
  /** @type {State[]} */
  done = [];
  /** @type {State[]} */
  undone = [];
  #video = { id: "", size: "" };
  #revision = "";

  /**
   * @param {string} id of the video
   * @param {string} size of its frames
   */
  open(id, size) {
    return store.save(async () => {
      if (id !== this.#video.id) Object.assign(this, { done: [], undone: [], figures: [] });
      this.#video = { id, size };
      await this.#read();
    });
  }

  /**
   * Saves other figures, or reports why not.
   * @param {(figures: Figure[]) => Figure[]} change is given those of the moment at which it has its turn
   */
  change(change) {
    return this.#step(() => ({ figures: change(this.figures) }));
  }

  /** @param {boolean} own whether the video gets a copy of the common arena for itself, or gives its own up */
  setOwn(own) {
    return this.#step(() => ({ own }));
  }

  /** @param {string} frameRate */
  setFrameRate(frameRate) {
    return this.#step(() => ({ frameRate }));
  }

  undo() {
    return store.save(() => this.#revert(this.done, this.undone));
  }

  redo() {
    return store.save(() => this.#revert(this.undone, this.done));
  }

  get #state() {
    return { own: this.own, frameRate: this.frameRate, figures: this.figures };
  }

  /** @param {() => Partial<State>} next */
  #step(next) {
    return store.save(async () => {
      const before = await this.#write({ ...this.#state, own: this.own || Boolean(this.otherSize), ...next() });
      this.done.push(before);
      this.undone = [];
    });
  }

  /**
   * @param {State[]} from
   * @param {State[]} to
   */
  async #revert(from, to) {
    const state = from.at(-1);
    if (!state) return;
    to.push(await this.#write(state));
    from.pop();
  }

  /**
   * @param {State} state
   * @returns {Promise<State>} the one before
   */
  async #write({ own, frameRate, figures }) {
    const before = this.#state;
    const scale = figures.find(({ kind }) => kind === "scale");
    const arena = {
      size: this.#video.size,
      frameRate,
      scale: scale ? [scale.name, numbersOf(scale)].filter(Boolean).join("=") : "",
      ...Object.fromEntries(NAMED.map((kind) => [kind, byName(figures, kind)])),
    };
    try {
      this.#take(await post("arena", { video: this.#video.id, revision: this.#revision, own, arena }));
    } catch (error) {
      await this.#read();
      throw error;
    }
    return before;
  }

  async #read() {
    /** @type {Drawn} */
    const drawn = await get("arena", { video: this.#video.id });
    // Undoing would take back what somebody else has drawn since.
    if (drawn.revision !== this.#revision) Object.assign(this, { done: [], undone: [] });
    this.#take(drawn);
  }

  /** @param {Drawn} drawn */
  #take(drawn) {
    const [length, ends] = drawn.scale.split("=");
    /** @type {Figure[]} */
    const scale = length ? [{ kind: "scale", name: length, pixels: ends?.split(",").map(Number) ?? [] }] : [];
    this.figures = [...scale, ...NAMED.flatMap((kind) => drawn[kind].map((shape) => ({ kind, ...shape })))];
    this.own = drawn.own;
    this.frameRate = drawn.frameRate;
    this.otherSize = drawn.otherSize;
    this.#revision = drawn.revision;
    this.dispatchEvent(new Event("change"));
  }
}

/**
 * @param {Figure[]} figures
 * @param {Kind} kind
 */
function byName(figures, kind) {
  /** @type {Map<string, string>} */
  const numbers = new Map();
  for (const figure of figures.filter((one) => one.kind === kind)) {
    if (numbers.has(figure.name)) throw new Error(`Nothing was saved: two ${kind} would be called ${figure.name}.`);
    numbers.set(figure.name, numbersOf(figure));
  }
  return Object.fromEntries(numbers);
}
