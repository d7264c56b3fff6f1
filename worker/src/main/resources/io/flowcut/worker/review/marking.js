// Marks many objects in a row, each by one box or click. They wait for SAM in their order, and the person waits for none.
import { find } from "../report/dom.js";
import { between } from "../report/zoom.js";
import { post } from "./api.js";
import { LAST_FRAME } from "./clicks.js";
import { button } from "./controls.js";
import { store } from "./store.js";

/** @import { Player, Pointer } from "../report/player.js" */
/** @import { Point } from "../report/zoom.js" */

export class Marking {
  isOn = false;
  /**
   * The objects that have no mask yet.
   * @type {Set<Pointer & {video: string}>}
   */
  waiting = new Set();
  /** @type {string | undefined} */
  #chosen;
  #player;
  #onChange;

  /**
   * @param {Player} player
   * @param {() => void} onChange
   */
  constructor(player, onChange) {
    this.#player = player;
    this.#onChange = onChange;
    store.addEventListener("tracks", () => this.#showClass());
    button("#mark", () => this.turn(!this.isOn));
  }

  /** @param {boolean} on */
  turn(on) {
    this.isOn = on;
    find("#mark").ariaPressed = String(on);
    find("#mark-tools").hidden = !on;
    find("#editor").classList.toggle("marking", on);
    this.#showClass();
    this.#onChange();
  }

  /** The class of new objects, or empty. Until the person chooses, it is the only one that the labels have. */
  get #name() {
    const classes = store.state?.changes.classes ?? [];
    return this.#chosen ?? (classes.length === 1 ? classes[0] : "");
  }

  /** @param {string} name the class of further objects; the same one again takes it back */
  preset(name) {
    this.#chosen = name === this.#chosen ? "" : name;
    this.#showClass();
  }

  #showClass() {
    find("#mark-class").textContent = this.#name ? `Their class is “${this.#name}”.` : "N names the next ones.";
  }

  /**
   * @param {string} video
   * @param {Point[]} points one on the object, or two corners of its box
   */
  async add(video, points) {
    const { frame, range, isCurrent } = this.#player;
    if (!isCurrent) return;
    this.#player.pause();
    const given = points.map((point) => ({ ...point, on: true }));
    const [clicks, box] = given.length === 1 ? [given, []] : [[], given];
    const prompt = { video, frame, track: 0, clicks, box, chosen: "", choice: 0 };
    const frames = find("#mark-propagate", HTMLInputElement).checked
      ? (range ?? { first: 0, end: LAST_FRAME })
      : { first: frame, end: frame + 1 };
    const name = this.#name;
    const pointer = { video, frame, place: between(points[0], points[points.length - 1]), text: "…" };
    this.waiting.add(pointer);
    this.#onChange();
    await store.mark(async () => {
      const { id } = await post("mask", { prompt, quick: false });
      if (!id) throw new Error("SAM sees no object there.");
      return { video, answer: id, kind: "ADD", track: 0, name, ...frames };
    });
    this.waiting.delete(pointer);
    this.#onChange();
  }
}
