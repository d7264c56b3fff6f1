// Marks many objects in a row, each by one box or click. They wait for SAM in their order, and the person waits for none.
import { counted, find } from "../report/dom.js";
import { areaOf } from "../report/masks.js";
import { between } from "../report/zoom.js";
import { post } from "./api.js";
import { LAST_FRAME } from "./clicks.js";
import { button, caption } from "./controls.js";
import { askName } from "./naming.js";
import { choose } from "./questions.js";
import { keyOf, store } from "./store.js";

/** @import { Player, Pointer } from "../report/player.js" */
/** @import { Point } from "../report/zoom.js" */

/** @typedef {{id: string, runs: number[], overlaps: number, replaces: boolean}} Answer a mask, as Review.java has it */

/** The mask of a click is likely the background if it covers this share of the frame, or so many times the largest object so far. */
const LARGE_SHARE = 0.15;
const LARGE_FACTOR = 8;

export class Marking {
  /**
   * The objects that have no mask yet.
   * @type {Set<Pointer & {video: string}>}
   */
  waiting = new Set();
  /** @type {string | undefined} */
  #chosen;
  #player;
  #onChange;
  #onShow;

  /**
   * @param {Player} player
   * @param {() => void} onChange
   * @param {(video: string, frame: number) => Promise<unknown>} onShow shows a frame that the person may have left
   */
  constructor(player, onChange, onShow) {
    this.#onShow = onShow;
    this.#player = player;
    this.#onChange = onChange;
    store.addEventListener("tracks", () => this.#showClass());
    button("#mark-class", async () => {
      this.#chosen = (await askName(0)) || this.#chosen;
      this.#showClass();
    });
  }

  /**
   * Shows how far the person is, and which step comes next.
   * @param {number} objects those with a mask in the present frame
   * @param {boolean} complete whether that frame is
   */
  showSteps(objects, complete) {
    const { state } = store.state?.learning ?? {};
    const learned = find("#learn-offer").offsetParent !== null;
    const step = learned ? 3 : state === "RUNNING" || complete ? 2 : objects ? 1 : 0;
    [...find("#steps").children].forEach((item, i) => (item.ariaCurrent = i === step ? "step" : null));
    find("#mark-count").textContent = `This frame has ${counted(objects, "object")}.`;
  }

  /** The class of new objects, or empty. Until the person chooses, it is the only one that the labels have. */
  get name() {
    const classes = store.state?.changes.classes ?? [];
    return this.#chosen ?? (classes.length === 1 ? classes[0] : "");
  }

  /** @param {string} name the class of further objects; the same one again takes it back */
  preset(name) {
    this.#chosen = name === this.#chosen ? "" : name;
    this.#showClass();
  }

  #showClass() {
    caption(find("#mark-class"), this.name ? `Class of new objects: ${this.name}` : "Set the class of new objects…");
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
    const name = this.name;
    const pointer = { video, frame, place: between(points[0], points[points.length - 1]), text: "…" };
    this.waiting.add(pointer);
    this.#onChange();
    await store.mark(async () => {
      /** @type {Answer} */
      const answer = await post("mask", { prompt, quick: false });
      if (!answer.id) throw new Error("SAM sees no object there.");
      const single = frames.end - frames.first === 1;
      const choice = await this.#confirm(answer, prompt, single);
      const object = { video, answer: answer.id, name, ...frames };
      if (choice === "replace") return { ...object, kind: "MEND", track: answer.overlaps };
      return choice ? { ...object, kind: "ADD", track: 0 } : undefined;
    });
    this.waiting.delete(pointer);
    this.#onChange();
  }

  /**
   * Asks about a mask that looks like a slip, and shows it meanwhile.
   * @param {Answer} answer
   * @param {{video: string, frame: number, clicks: Point[]}} prompt
   * @param {boolean} single whether it is for this frame alone
   * @returns {Promise<string>} "add", "replace", or nothing where it is discarded
   */
  async #confirm({ runs, overlaps, replaces }, { video, frame, clicks }, single) {
    const pixels = runs.reduce((sum, run) => sum + run, 0);
    const share = areaOf(runs) / pixels;
    const largest = (store.videos.get(video)?.tracks ?? []).reduce((most, { size }) => Math.max(most, size), 0);
    const large = largest
      ? share > LARGE_FACTOR * largest || share > Math.max(LARGE_SHARE, 2 * largest)
      : share > LARGE_SHARE;
    const background = clicks.length > 0 && large;
    const again = store.tracks.has(keyOf(video, overlaps)) && !(replaces && single);
    if (!background && !again) return "add";
    await this.#onShow(video, frame);
    this.#player.draft = { replaces: 0, frame, runs, clicks: [], box: [] };
    this.#player.redraw();
    const choice = await (background
      ? choose(
          "Is this the background?",
          `The mask covers ${Math.ceil(100 * share)}% of the frame. If the click has missed a small object, drag a box around it.`,
          { "": "Discard it", add: "Keep it as an object" },
        )
      : choose(`Is this the same object as track ${overlaps}?`, `The new mask overlaps track ${overlaps}.`, {
          "": "Discard it",
          replace: `Replace the mask of track ${overlaps}`,
          add: "Add another object",
        }));
    this.#player.draft = undefined;
    return choice;
  }
}
