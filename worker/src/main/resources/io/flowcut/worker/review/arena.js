// The arena of one video as the server has it, and the changes that save it.
import { Refusal, get, post, report } from "./api.js";
import { askToSkip } from "./questions.js";
import { store } from "./store.js";

/** @import { Figure, Kind } from "./figures.js" */

/**
 * @typedef {{name: string, pixels: number[]}[]} Shapes
 * @typedef {{revision: string, own: boolean, otherSize: string, frameRate: string, scale: string, zones: Shapes, lines: Shapes, regions: Shapes}} Drawn as Measurements.java has it
 * @typedef {{own: boolean, frameRate: string, figures: Figure[]}} State
 * @typedef {{before: State, after: State}} Step
 */

/** @type {("zones" | "lines" | "regions")[]} */
const NAMED = ["zones", "lines", "regions"];

/** @param {Figure} figure */
export const numbersOf = ({ pixels }) => pixels.map((value) => Number(value.toFixed(2))).join(",");

/**
 * @param {Figure} one
 * @param {Figure} [other]
 */
export const isSame = (one, other) => one.kind === other?.kind && (one.kind === "scale" || one.name === other.name);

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
  /** @type {Step[]} */
  done = [];
  /** @type {Step[]} */
  undone = [];
  #video = { id: "", size: "" };
  #revision = "";

  /**
   * @param {string} id of the video
   * @param {string} size of its frames
   */
  open(id, size) {
    const read = async () => {
      if (id !== this.#video.id) Object.assign(this, { done: [], undone: [], figures: [] });
      this.#video = { id, size };
      this.#take(await this.#read());
    };
    return store.inTurn(read).catch(report);
  }

  /** Shows what another tab, another machine or an editor has changed. */
  refresh() {
    return store.inTurn(async () => void (await this.#follow())).catch(report);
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
    return store.save("Undo", () => this.#revert(this.done, this.undone), { repeatable: false });
  }

  redo() {
    return store.save("Redo", () => this.#revert(this.undone, this.done), { repeatable: false });
  }

  get #state() {
    return { own: this.own, frameRate: this.frameRate, figures: this.figures };
  }

  /** @param {() => Partial<State>} next */
  #step(next) {
    let id = "";
    return store.save("Changed the arena", async () => {
      id ||= this.#video.id;
      if (id !== this.#video.id) throw new Error(`It was drawn on ${id}, which is no longer shown.`);
      this.done.push(
        await this.#write(() => ({ ...this.#state, own: this.own || Boolean(this.otherSize), ...next() })),
      );
      this.undone = [];
    });
  }

  /**
   * @param {Step[]} from
   * @param {Step[]} to
   */
  async #revert(from, to) {
    const step = from.at(-1);
    if (!step) return;
    await this.#follow();
    if (reversed(step, this.#state)) {
      to.push(await this.#write(() => reversed(step, this.#state) ?? this.#state));
      from.pop();
    } else if (await askToSkip("This change cannot be undone", "A later edit has changed the same shapes.")) {
      from.pop();
    }
  }

  /**
   * Saves a change, and makes it again on the present arena if somebody else has saved first.
   * @param {() => State} next
   * @returns {Promise<Step>}
   */
  async #write(next) {
    const before = this.#state;
    const { own, frameRate, figures } = next();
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
      if (error instanceof Refusal && error.status === 409 && (await this.#follow())) return this.#write(next);
      throw error;
    }
    return { before, after: this.#state };
  }

  /** @returns {Promise<Drawn>} */
  #read() {
    return get("arena", { video: this.#video.id });
  }

  /** @returns {Promise<boolean>} whether the file has changed */
  async #follow() {
    const drawn = await this.#read();
    const changed = drawn.revision !== this.#revision;
    if (changed) this.#take(drawn);
    return changed;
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
 * An arena without one step, and with all that others have changed since.
 * @param {Step} step
 * @param {State} now
 * @returns {State | undefined} nothing if they have changed the same things
 */
function reversed({ before, after }, now) {
  if (isEqual(now, after)) return before;
  if (before.own !== after.own || now.own !== after.own) return undefined;
  const [earlier, later] = [before, after].map(({ figures }) => figures);
  const added = later.filter((figure) => !earlier.some((one) => isEqual(one, figure)));
  const taken = earlier.filter((figure) => !later.some((one) => isEqual(one, figure)));
  const rest = now.figures.filter((figure) => !added.some((one) => isEqual(one, figure)));
  if (rest.length + added.length !== now.figures.length) return undefined;
  if (taken.some((figure) => rest.some((one) => isSame(one, figure)))) return undefined;
  const keepsRate = before.frameRate === after.frameRate;
  if (!keepsRate && now.frameRate !== after.frameRate) return undefined;
  return { own: now.own, frameRate: (keepsRate ? now : before).frameRate, figures: [...rest, ...taken] };
}

/**
 * @param {object} one
 * @param {object} other
 */
const isEqual = (one, other) => JSON.stringify(one) === JSON.stringify(other);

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
