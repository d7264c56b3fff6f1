// Marks an object by clicks and a box, and hands its mask to the queue of propagations.
import { find } from "../report/dom.js";
import { Refusal, post, report } from "./api.js";
import { button, caption } from "./controls.js";
import { store } from "./store.js";

/** @import { Draft, Player } from "../report/player.js" */
/** @import { Point } from "../report/zoom.js" */
/** @import { Card, Job } from "./store.js" */

/**
 * @typedef {object} Prompt as ClickTool.java has it
 * @property {string} video
 * @property {number} frame
 * @property {number} track
 * @property {Draft["clicks"]} clicks
 * @property {Point[]} box
 * @property {string} chosen
 * @property {number} choice
 *
 * @typedef {object} Work
 * @property {Job["kind"]} kind
 * @property {Card} [card] the track that is mended or taken from
 * @property {Prompt} prompt is replaced, never changed
 * @property {Prompt[]} earlier one for each click and box that can be taken back
 * @property {{prompt?: Prompt, id: string, runs: number[], rough: boolean}} answer the latest one
 * @property {Promise<void>} [asking] while SAM is at work
 * @property {boolean} cancelled
 */

const NO_MODEL = 501;
export const LAST_FRAME = 2 ** 31 - 1;

/** @param {Prompt} prompt */
const isEmpty = ({ clicks, box }) => !clicks.length && !box.length;

export class ClickTool {
  #player;
  #onChange;
  /** @type {Work | undefined} */
  #work;
  #buttons;
  #warm = false;
  /** The class of new objects, or empty. */
  #name = "";

  /**
   * @param {Player} player
   * @param {() => void} onChange
   */
  constructor(player, onChange) {
    this.#player = player;
    this.#onChange = onChange;
    this.#buttons = {
      another: button("#another", () => this.#change(({ prompt }) => ({ ...prompt, choice: prompt.choice + 1 }))),
      back: button("#back", () => this.takeBack()),
      single: button("#this-frame", () => this.#queue((frame) => ({ first: frame, end: frame + 1 }))),
      both: button("#both-ways", () => this.#queue(() => ({ first: 0, end: LAST_FRAME }))),
      propagate: button("#propagate", () =>
        this.#queue((frame, kind) => player.range ?? { first: kind === "MEND" ? frame : 0, end: LAST_FRAME }),
      ),
    };
    button("#cancel", () => this.end());
  }

  get isActive() {
    return this.#work !== undefined;
  }

  /** Whether the object becomes a new track. */
  get isAdding() {
    return this.isActive && this.#work?.kind !== "MEND";
  }

  /** @param {string} name the class of this and further new objects; the same one again takes it back */
  preset(name) {
    this.#name = name === this.#name ? "" : name;
    this.#show();
  }

  /**
   * Lets the server load SAM while the person looks at the first video, or say that it is missing.
   * @param {string} video
   */
  warmUp(video) {
    if (this.#warm) return;
    this.#warm = true;
    post("mask", { prompt: this.#empty(video, 0), quick: true }).then(
      () => (find("#no-sam").hidden = true),
      (error) => {
        this.#warm = false;
        this.#fail(error);
      },
    );
  }

  /**
   * @param {string} video
   * @param {number} track
   * @returns {Prompt}
   */
  #empty(video, track) {
    return { video, frame: this.#player.frame, track, clicks: [], box: [], chosen: "", choice: 0 };
  }

  /**
   * @param {string} video
   * @param {Job["kind"]} kind
   * @param {Card} [card] the track to mend or to take from
   */
  begin(video, kind, card) {
    const track = card?.id ?? 0;
    this.#player.pause();
    if (!card) this.#player.selected.clear();
    const prompt = this.#empty(video, kind === "MEND" ? track : 0);
    this.#work = { kind, card, prompt, earlier: [], answer: { id: "", runs: [], rough: false }, cancelled: false };
    const titles = {
      ADD: "Add an object",
      MEND: `Fix the mask of track ${track}`,
      TAKE: `Separate an object from track ${track}`,
    };
    find("#click-title").textContent = titles[kind];
    this.#change(() => prompt);
  }

  end() {
    if (this.#work) this.#work.cancelled = true;
    this.#work = undefined;
    this.#show();
  }

  /** Until the first click, SAM encodes whichever frame the person stops at. */
  moved() {
    const work = this.#work;
    const { frame } = this.#player;
    setTimeout(() => {
      if (work && work === this.#work && frame === this.#player.frame && isEmpty(work.prompt)) {
        this.#change(({ prompt }) => ({ ...prompt, frame }));
      }
    }, 250);
  }

  /** @param {Point & {on: boolean}} click */
  click(click) {
    this.#add((prompt, { answer }) => {
      // The answer that was chosen with Tab is the one that the click refines.
      const chosen = prompt.choice && answer.id ? answer.id : prompt.chosen;
      return { ...prompt, clicks: [...prompt.clicks, click], chosen, choice: 0 };
    });
  }

  /** Takes the last click or box back. */
  takeBack() {
    this.#change((work) => work.earlier.pop() ?? work.prompt);
  }

  /** @param {(prompt: Prompt, work: Work) => Prompt} add */
  #add(add) {
    if (!this.#player.isCurrent) return;
    this.#player.pause();
    this.#change((work) => {
      const { prompt } = work;
      work.earlier.push(prompt);
      // A prompt belongs to one frame, so a click in another frame starts afresh.
      return add(prompt.frame === this.#player.frame ? prompt : this.#empty(prompt.video, prompt.track), work);
    });
  }

  /** @param {(work: Work) => Prompt} change */
  #change(change) {
    const work = this.#work;
    if (!work) return;
    work.prompt = change(work);
    work.asking ??= this.#ask(work).finally(() => {
      work.asking = undefined;
      this.#show();
    });
    this.#show();
  }

  /**
   * Asks until the answer is that of the latest prompt.
   * @param {Work} work
   */
  async #ask(work) {
    try {
      while (!work.cancelled) {
        const { prompt, answer } = work;
        // A new prompt gets a quick answer first, and a closer look if no further click comes.
        const quick = prompt !== answer.prompt;
        if (!quick && !answer.rough) break;
        const box = prompt.box.map((corner) => ({ ...corner, on: true }));
        work.answer = { prompt, ...(await post("mask", { prompt: { ...prompt, box }, quick })) };
        this.#show();
      }
      find("#no-sam").hidden = true;
    } catch (error) {
      if (!this.#fail(error)) return;
      report(error);
      if (work === this.#work) this.end();
    }
  }

  /**
   * Shows why SAM does not answer.
   * @param {unknown} error
   * @returns {boolean} whether that is because there is no model
   */
  #fail(error) {
    const missing = error instanceof Refusal && error.status === NO_MODEL;
    if (missing) Object.assign(find("#no-sam"), { textContent: error.message, hidden: false });
    else report(error);
    return missing;
  }

  /**
   * Hands the object over. The person goes on at once, also before SAM has answered.
   * @param {(frame: number, kind: Job["kind"]) => {first: number, end: number}} rangeAround
   */
  #queue(rangeAround) {
    const work = this.#work;
    if (!work) return;
    const { kind, card, prompt } = work;
    const range = rangeAround(prompt.frame, kind);
    if (prompt.frame < range.first || prompt.frame >= range.end) {
      return report("The frame that you clicked in is outside the marked range.");
    }
    const name = this.isAdding ? this.#name : "";
    this.#work = undefined;
    this.#show();
    void store.mark(async () => {
      await work.asking;
      if (work.answer.prompt !== prompt || !work.answer.id) throw new Error("SAM sees no object there.");
      return { video: prompt.video, answer: work.answer.id, kind, track: card?.id ?? 0, name, ...range };
    }, card);
  }

  #show() {
    const work = this.#work;
    const player = this.#player;
    find("#click-tools").hidden = !this.isActive;
    find("#editor").classList.toggle("clicking", this.isActive);
    find("#editor").classList.toggle("thinking", Boolean(work?.asking && !isEmpty(work.prompt)));
    player.draft = player.onBox = undefined;
    if (work) {
      const { another, back, single, both, propagate } = this.#buttons;
      const { prompt, answer, asking, kind } = work;
      const runs = isEmpty(prompt) || answer.prompt?.frame !== prompt.frame ? [] : answer.runs;
      player.draft = { replaces: prompt.track, frame: prompt.frame, runs, clicks: prompt.clicks, box: prompt.box };
      player.onBox = (box) => this.#add(({ video, track }) => ({ ...this.#empty(video, track), box }));
      another.disabled = !runs.length;
      single.disabled = both.disabled = propagate.disabled = isEmpty(prompt) || (!asking && !runs.length);
      back.disabled = !work.earlier.length;
      both.hidden = kind !== "MEND";
      const through = kind === "MEND" ? "Propagate from here on" : "Propagate in the shot";
      caption(propagate, player.range ? "Propagate in the range" : through);
      find("#new-class").hidden = !this.isAdding || !store.state?.changes.keys.some(Boolean);
      find("#new-class").textContent = this.#name
        ? `Its class is “${this.#name}”.`
        : "Press a number key to set its class.";
      const waiting = isEmpty(prompt) ? "SAM is encoding the frame…" : "SAM is drawing the mask…";
      const found = runs.length || isEmpty(prompt) ? "" : "SAM sees no object there.";
      find("#click-state").textContent = asking ? waiting : found;
    }
    this.#onChange();
  }
}
