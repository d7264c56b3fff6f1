// The random sample: the player shows its tracks and frames one by one, and the verdicts give the estimate.
import { counted, element, find } from "../report/dom.js";
import { get, post, report } from "./api.js";
import { button, caption } from "./controls.js";
import { keyOf, store } from "./store.js";

/** @import { Player } from "../report/player.js" */
/** @import { Point } from "../report/zoom.js" */

/**
 * @typedef {{judged: number, size: number, next: number, last: number, item: {video: string, number: number} | null}} Part
 * @typedef {{drawn: string, edited: boolean, estimate: string[], tracks: Part, frames: Part}} Shown as Sampler.java has it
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
   * @param {() => void} onChange
   */
  constructor(player, open, onChange) {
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
      draw: button("#draw", () => {
        const { tracks, frames } = this.#shown ?? {};
        const judged = (tracks?.judged ?? 0) + (frames?.judged ?? 0);
        if (!judged || confirm(`Discard ${counted(judged, "verdict")}, and draw a new sample?`)) {
          void this.#request(() => post("draw", {}));
        }
      }),
    };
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
    else if (this.#shown?.[this.#part].judged) this.#judge(-1);
  }

  /** @param {"tracks" | "frames"} part */
  #choose(part) {
    this.#part = part;
    void this.#request(() => get("sample", {}));
  }

  /** @param {number} faults */
  #judge(faults) {
    const part = this.#shown?.[this.#part];
    if (!part) return;
    const position = faults < 0 ? part.last : part.next;
    const verdict = { frame: this.#part === "frames", position, number: part.item?.number ?? 0, faults };
    void this.#request(() => post("judge", verdict).catch((error) => (report(error), get("sample", {}))));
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

  /** @param {{video: string, number: number}} item */
  async #present({ video, number }) {
    const player = this.#player;
    const track = this.frame < 0;
    const frame = track ? (store.tracks.get(keyOf(video, number))?.frame ?? 0) : number;
    if (!(await this.#open(video, frame, track ? [number] : []))) throw new Error(`${video} cannot be shown.`);
    player.focus();
    if (track) player.focusSelected();
    await player.arrived();
    if (track && this.isActive) player.playSelected();
  }

  #show() {
    const buttons = this.#buttons;
    const part = this.#shown?.[this.#part];
    const frames = this.#part === "frames";
    find("#sample-tools").hidden = !this.isActive;
    find("#judge-track").hidden = frames || !part?.item;
    find("#judge-frame").hidden = !frames || !part?.item;
    find("#sample-end").hidden = !part || Boolean(part.item);
    buttons.right.disabled = buttons.wrong.disabled = buttons.counted.disabled = this.#busy;
    buttons.back.disabled = this.#busy || !(this.missed.length || part?.judged);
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
    find("#track-question").textContent = `Does track ${card?.id} show ${name}, with masks that fit?`;
    const sentences = this.#shown?.estimate ?? [];
    find("#estimate").replaceChildren(
      ...(sentences.length ? sentences : ["It comes with the first verdict."]).map((text) => element("p", text)),
    );
    find("#sample-edited").hidden = !this.#shown?.edited;
    this.#onChange();
  }
}
