// The random sample: the player shows its tracks and frames one by one, and the verdicts give the estimate.
import { counted, element, find } from "../report/dom.js";
import { get, post, report, tell } from "./api.js";
import { button, caption } from "./controls.js";
import { choose } from "./questions.js";
import { keyOf, store } from "./store.js";

/** @import { Player } from "../report/player.js" */
/** @import { Point } from "../report/zoom.js" */

/**
 * @typedef {{video: string, number: number, look: string}} Item
 * @typedef {{judged: number, size: number, next: number, last: number, outdated: boolean, item: Item | null}} Part
 * @typedef {{drawn: string, edited: boolean, verdicts: number, estimate: string[], tracks: Part, frames: Part}} Shown as Sampler.java has it
 * @typedef {(video: string, frame: number, selected: number[]) => Promise<boolean>} Open
 */

export class Sample {
  isActive = false;
  /**
   * The objects without a mask that the person has clicked on.
   * @type {Point[]}
   */
  missed = [];
  /** The frame that is judged; -1 while that is a track. */
  frame = -1;
  #player;
  #open;
  #video;
  #onChange;
  /** @type {Shown | undefined} */
  #shown;
  /** @type {"tracks" | "frames"} */
  #part = "tracks";
  /** Whether the next item is still on its way, so that a key cannot judge what the person has not seen. */
  #busy = false;
  #buttons;

  /**
   * @param {Player} player
   * @param {Open} open shows a video in the player
   * @param {() => string | undefined} video says which video the player shows
   * @param {() => void} onChange
   */
  constructor(player, open, video, onChange) {
    this.#video = video;
    this.#player = player;
    this.#open = open;
    this.#onChange = onChange;
    this.#buttons = {
      right: button("#right", () => this.#judge(0)),
      wrong: button("#wrong", () => this.#judge(1)),
      counted: button("#counted", () => this.#judge(this.missed.length)),
      back: button("#judge-back", () => this.takeBack()),
      tracks: button("#sample-tracks", () => this.#choose("tracks")),
      frames: button("#sample-frames", () => this.#choose("frames")),
      draw: button("#draw", () => this.#draw()),
    };
    store.addEventListener("polled", () => this.#follow().catch(report));
  }

  begin() {
    this.isActive = true;
    return this.#request(async () => {
      const stored = await get("sample", {});
      return stored.sample ? stored : post("draw", {});
    });
  }

  end() {
    if (!this.isActive) return;
    Object.assign(this, { isActive: false, missed: [] });
    this.#player.pause();
    this.#show();
  }

  /** @param {Point} point */
  click(point) {
    if (this.#busy || this.frame < 0) return;
    // Other frames may be looked at for help, but it is this one that is judged.
    if (this.#player.frame === this.frame) this.missed.push(point);
    else this.#player.goTo(this.frame);
    this.#show();
  }

  /** Takes back the last click, or else the last verdict. */
  takeBack() {
    if (this.missed.pop()) this.#show();
    else if (this.#canTakeBack) this.#judge(-1);
  }

  get #canTakeBack() {
    return (this.#shown?.[this.#part].last ?? -1) >= 0;
  }

  /** Shows what other tabs and runs have done to the sample or its labels. */
  async #follow() {
    const before = this.#shown;
    if (!this.isActive || this.#busy) return;
    /** @type {{sample: Shown | null}} */
    const answer = await get("sample", {});
    if (!this.isActive || this.#busy || this.#shown !== before) return;
    const [now, earlier] = [answer.sample, before].map((shown) => JSON.stringify(shown?.[this.#part].item));
    if (now !== earlier) return this.#request(async () => answer);
    this.#shown = answer.sample ?? undefined;
    this.#show();
  }

  #draw() {
    return this.#request(async () => {
      const stored = await get("sample", {});
      const verdicts = stored.sample?.verdicts;
      const choices = { "": "Keep the sample", draw: "Discard it" };
      const text = `That discards ${counted(verdicts ?? 0, "answer")} and the estimate.`;
      return !verdicts || (await choose("Draw a new sample?", text, choices)) ? post("draw", {}) : stored;
    });
  }

  /** @param {"tracks" | "frames"} part */
  #choose(part) {
    if (this.#busy) return;
    this.#part = part;
    void this.#request(() => get("sample", {}));
  }

  /** @param {number} faults */
  #judge(faults) {
    const part = this.#shown?.[this.#part];
    if (!part) return;
    const { item } = part;
    if (faults >= 0 && item && !this.#isShown(item)) {
      tell("The question is about the item that is now shown. Please answer again.");
      if (this.#video() === item.video && this.frame >= 0) this.#player.goTo(this.frame);
      else void this.#request(() => get("sample", {}));
      return;
    }
    const position = faults < 0 ? part.last : part.next;
    const verdict = {
      frame: this.#part === "frames",
      position,
      number: item?.number ?? 0,
      look: item?.look ?? "",
      faults,
    };
    void this.#request(async () => {
      let answer;
      const send = async () => void (answer = await post("judge", verdict));
      await store.save("An answer", send, { repeatable: false });
      void store.refresh();
      return answer ?? get("sample", {});
    });
  }

  /** @param {Item} item */
  #isShown({ video, number }) {
    const player = this.#player;
    if (this.#video() !== video) return false;
    return this.frame < 0 ? player.selected.has(number) : player.frame === number && player.isCurrent;
  }

  /** @param {() => Promise<{sample: Shown | null}>} ask */
  async #request(ask) {
    if (this.#busy) return;
    this.#busy = true;
    this.#show();
    try {
      this.#shown = (await ask()).sample ?? undefined;
      this.missed = [];
      const item = this.#shown?.[this.#part].item;
      this.frame = item && this.#part === "frames" ? item.number : -1;
      if (item && this.isActive) await this.#present(item);
    } catch (error) {
      this.#shown = undefined;
      report(error);
    } finally {
      this.#busy = false;
      this.#show();
    }
  }

  /** @param {Item} item */
  async #present({ video, number }) {
    const player = this.#player;
    const track = this.frame < 0;
    const frame = track ? (store.tracks.get(keyOf(video, number))?.frame ?? 0) : number;
    const opened = await this.#open(video, frame, track ? [number] : []);
    if (!this.isActive) return;
    player.focus();
    if (track) player.focusSelected();
    await player.arrived();
    if (!this.isActive) return;
    if (!opened || !player.isCurrent) throw new Error(`${video} cannot be shown.`);
    if (track) player.playSelected();
  }

  #show() {
    const buttons = this.#buttons;
    const part = this.#shown?.[this.#part];
    const frames = this.#part === "frames";
    find("#sample-tools").hidden = !this.isActive;
    find("#judge-track").hidden = frames || !part?.item;
    find("#judge-frame").hidden = !frames || !part?.item;
    find("#sample-end").hidden = !part || Boolean(part.item) || part.outdated;
    find("#sample-outdated").hidden = !part?.outdated;
    buttons.right.disabled = buttons.wrong.disabled = buttons.counted.disabled = this.#busy;
    buttons.back.disabled = this.#busy || !(this.missed.length || this.#canTakeBack);
    buttons.tracks.ariaPressed = String(!frames);
    buttons.frames.ariaPressed = String(frames);
    caption(buttons.tracks, `Tracks ${this.#shown?.tracks.judged ?? 0}/${this.#shown?.tracks.size ?? 0}`);
    caption(buttons.frames, `Frames ${this.#shown?.frames.judged ?? 0}/${this.#shown?.frames.size ?? 0}`);
    caption(
      buttons.counted,
      this.missed.length ? `${counted(this.missed.length, "object")} missed` : "Nothing is missed",
    );
    const card = part?.item && store.tracks.get(keyOf(part.item.video, part.item.number));
    const name = card && card.name !== "object" ? `one “${card.name}”` : "one object";
    find("#track-question").textContent = `Does track ${part?.item?.number} show ${name}, with accurate masks?`;
    const sentences = this.#shown?.estimate ?? [];
    find("#estimate").replaceChildren(
      ...(sentences.length ? sentences : ["The estimate appears after your first answer."]).map((text) =>
        element("p", text),
      ),
    );
    find("#sample-edited").hidden = !this.#shown?.edited || Boolean(part?.outdated);
    this.#onChange();
  }
}
