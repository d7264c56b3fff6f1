// Adds or mends an object by clicks, and propagates its mask. The page asks for each frame, so closing it ends the work.
import { counted, find } from "../report/dom.js";
import { Refusal, post, report } from "./api.js";
import { button, caption } from "./controls.js";
import { store } from "./store.js";

/** @import { Draft, Player } from "../report/player.js" */
/** @import { Card } from "./store.js" */

/**
 * @typedef {object} Work
 * @property {string} video
 * @property {Card} [track] the one that is mended
 * @property {Draft} draft
 * @property {number} choice among SAM's answers
 * @property {boolean} asking whether SAM is at work on the clicks
 * @property {"" | "running" | "stopping"} propagating
 * @property {string} [unsaved] a finished propagation whose saving failed
 */

const NO_MODEL = 501;

export class ClickTool {
  #player;
  #onChange;
  /** @type {Work | undefined} */
  #work;
  #buttons;
  #progress = find("#propagation", HTMLProgressElement);

  /**
   * @param {Player} player
   * @param {() => void} onChange
   */
  constructor(player, onChange) {
    this.#player = player;
    this.#onChange = onChange;
    this.#buttons = {
      another: button("#another", () => this.#change((work) => work.choice++)),
      back: button("#back", () => this.#change((work) => work.draft.clicks.pop())),
      single: button("#this-frame", () => this.#propagate(true)),
      propagate: button("#propagate", () => this.#propagate(false)),
    };
    button("#cancel", () => this.end());
  }

  get isActive() {
    return this.#work !== undefined;
  }

  /**
   * Lets the server load SAM while the person looks at the video, or say that it is missing.
   * @param {string} video
   */
  warmUp(video) {
    const prompt = { video, frame: this.#player.frame, track: 0, clicks: [], choice: 0 };
    post("mask", { prompt, quick: true }).then(
      () => (find("#no-sam").hidden = true),
      (error) => this.#fail(error),
    );
  }

  /**
   * @param {string} video
   * @param {Card} [track] the one to mend; none for a new object
   */
  begin(video, track) {
    this.#player.pause();
    if (!track) this.#player.selected.clear();
    const draft = { replaces: track?.id ?? 0, masks: new Map(), frame: this.#player.frame, clicks: [] };
    this.#work = { video, track, draft, choice: 0, asking: false, propagating: "" };
    find("#click-title").textContent = track ? `Mend track ${track.id}` : "Add an object";
    void this.#ask(this.#work);
  }

  end() {
    this.#work = undefined;
    this.#show();
  }

  /** Until the first click, SAM encodes whichever frame the person stops at. */
  moved() {
    const work = this.#work;
    const { frame } = this.#player;
    if (!work || work.draft.clicks.length) return;
    setTimeout(() => {
      if (work === this.#work && frame === this.#player.frame && !work.draft.clicks.length) {
        this.#change(({ draft }) => (draft.frame = frame));
      }
    }, 250);
  }

  /** @param {{x: number, y: number, on: boolean}} click */
  click(click) {
    if (!this.#player.isCurrent) return;
    this.#player.pause();
    this.#change((work) => {
      // Clicks belong to one frame, so one in another frame starts afresh.
      if (work.draft.frame !== this.#player.frame) Object.assign(work.draft, { frame: this.#player.frame, clicks: [] });
      work.draft.clicks.push(click);
      work.choice = 0;
    });
  }

  /** @param {(work: Work) => unknown} change */
  #change(change) {
    const work = this.#work;
    if (!work || work.propagating) return;
    change(work);
    work.unsaved = undefined;
    void this.#ask(work);
  }

  /** @param {Work} work */
  #prompt({ video, draft, choice }) {
    return { video, frame: draft.frame, track: draft.replaces, clicks: [...draft.clicks], choice };
  }

  /**
   * Asks until the answer is that of the latest clicks.
   * @param {Work} work
   */
  async #ask(work) {
    if (work.asking) return this.#show();
    work.asking = true;
    try {
      let answered = { prompt: "", rough: false };
      while (work === this.#work) {
        const prompt = this.#prompt(work);
        // New clicks get a quick answer first, and a closer look if no further click comes.
        const quick = JSON.stringify(prompt) !== answered.prompt;
        if (!quick && !answered.rough) break;
        this.#show();
        const { runs, rough } = await post("mask", { prompt, quick });
        if (work.propagating) break;
        work.draft.masks = new Map(runs.length ? [[prompt.frame, runs]] : []);
        answered = { prompt: JSON.stringify(prompt), rough };
      }
      find("#no-sam").hidden = true;
    } catch (error) {
      if (!this.#fail(error)) return;
      report(error);
      if (work === this.#work) this.end();
    } finally {
      work.asking = false;
      this.#show();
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

  /** @param {boolean} single whether only the frame of the clicks is saved */
  async #propagate(single) {
    const work = this.#work;
    if (!work) return;
    if (work.propagating) {
      work.propagating = "stopping";
      return this.#show();
    }
    work.propagating = "running";
    this.#progress.removeAttribute("value");
    this.#show();
    try {
      const { frame } = work.draft;
      const range = single ? { first: frame, end: frame + 1 } : (this.#player.range ?? { first: 0, end: 2 ** 31 - 1 });
      work.unsaved ??= await this.#follow(work, range);
      if (work !== this.#work) return;
      const { track, video, unsaved } = work;
      const text = track ? `Mended track ${track.id}` : "Added an object";
      if (await store.edit({ kind: "draw", propagation: unsaved }, track ? [track] : [], text, video)) {
        if (work === this.#work) this.end();
      }
    } catch (error) {
      report(error);
    } finally {
      work.propagating = "";
      this.#show();
    }
  }

  /**
   * @param {Work} work
   * @param {{first: number, end: number}} range
   * @returns {Promise<string>} the propagation
   */
  async #follow(work, range) {
    const request = await post("propagate", { prompt: this.#prompt(work), ...range });
    const began = performance.now();
    for (let done = 1; ; done++) {
      const { frame, runs, remaining } = await post("next", request);
      if (work !== this.#work) break;
      work.draft.masks.set(frame, runs);
      this.#player.goTo(frame);
      Object.assign(this.#progress, { max: done + remaining, value: done });
      const seconds = Math.ceil((((performance.now() - began) / Math.max(1, done - 1)) * remaining) / 1000);
      find("#click-state").textContent =
        `${done} of ${counted(done + remaining, "frame")}` + (done > 2 ? `, about ${seconds} s left` : "");
      if (!remaining || work.propagating !== "running") break;
    }
    return request.propagation;
  }

  #show() {
    const work = this.#work;
    this.#player.draft = work?.draft;
    find("#track-tools").hidden = this.isActive;
    find("#click-tools").hidden = !this.isActive;
    find("#editor").classList.toggle("clicking", this.isActive);
    find("#editor").classList.toggle("thinking", Boolean(work?.asking && work.draft.clicks.length));
    if (work) {
      const { another, back, single, propagate } = this.#buttons;
      const { draft, asking, propagating, unsaved } = work;
      const found = draft.masks.size > 0 && draft.clicks.length > 0;
      another.disabled = single.disabled = !found || Boolean(propagating || unsaved);
      back.disabled = !draft.clicks.length || Boolean(propagating);
      propagate.disabled = !found || propagating === "stopping";
      const through = this.#player.range ? "Propagate in the range" : "Propagate in the shot";
      caption(propagate, propagating ? "Stop and save" : unsaved ? "Save again" : through);
      this.#progress.hidden = !propagating;
      const waiting = draft.clicks.length ? "SAM is drawing the mask…" : "SAM is looking at the frame…";
      const answer = found || !draft.clicks.length ? "" : "SAM sees no object there.";
      if (!propagating) find("#click-state").textContent = asking ? waiting : answer;
    }
    this.#onChange();
  }
}
