// Marks an object with SAM's clicks and box, or with the pen, and saves its masks or hands them to the queue of propagations.
import { find, nounFor } from "../report/dom.js";
import { Refusal, post, report } from "./api.js";
import { button, caption, framesText } from "./controls.js";
import { Pen } from "./pen.js";
import { choose } from "./questions.js";
import { drawingIn, drawnFrames, isEmpty, rangeOf, strokesOf } from "./sketch.js";
import { store } from "./store.js";
import { Layer } from "./strokes.js";

/** @import { Draft, Player, Video } from "../report/player.js" */
/** @import { Point } from "../report/zoom.js" */
/** @import { PenTool } from "./pen.js" */
/** @import { Card, Job } from "./store.js" */
/** @import { Stroke } from "./strokes.js" */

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
 * @typedef {{frame: number, stroke: Stroke, base?: Work["answer"]}} Drawn a stroke, with the mask of SAM that it was drawn on
 *
 * @typedef {object} Work
 * @property {Video} video
 * @property {Job["kind"]} kind
 * @property {Card} [card] the track that is mended or taken from
 * @property {Prompt} prompt is replaced, never changed
 * @property {Drawn[]} drawn is replaced, never changed
 * @property {Layer} layer
 * @property {Pick<Work, "prompt" | "drawn">[]} earlier one for each click, box and stroke that can be taken back
 * @property {{prompt?: Prompt, id: string, runs: number[], rough: boolean}} answer the latest one
 * @property {Promise<void>} [asking] while SAM is at work
 * @property {boolean} cancelled
 */

const NO_MODEL = 501;
export const LAST_FRAME = 2 ** 31 - 1;

export class ClickTool {
  #player;
  #onChange;
  /** @type {Work | undefined} */
  #work;
  #pen;
  #buttons;
  /** Changes when other work begins, or the person goes elsewhere. */
  #begun = 0;
  #warm = false;
  /** Whether the server has said that it has no SAM. */
  lacksSam = false;
  /** The class of new objects, or empty. */
  name = "";

  /**
   * @param {Player} player
   * @param {() => void} onChange
   */
  constructor(player, onChange) {
    this.#player = player;
    this.#onChange = onChange;
    this.#pen = new Pen(
      player,
      (stroke) => this.#draw(stroke),
      () => this.#show(),
    );
    this.#buttons = {
      another: button("#another", () => this.#change(({ prompt }) => ({ ...prompt, choice: prompt.choice + 1 }))),
      back: button("#back", () => this.takeBack()),
      single: button("#this-frame", () =>
        this.#work?.drawn.length ? this.#save(false) : this.#queue((frame) => ({ first: frame, end: frame + 1 })),
      ),
      save: button("#save-drawn", () => this.#save(true)),
      both: button("#both-ways", () => this.#queue(() => ({ first: 0, end: LAST_FRAME }))),
      propagate: button("#propagate", () =>
        this.#queue((frame, kind) => player.range ?? { first: kind === "MEND" ? frame : 0, end: LAST_FRAME }),
      ),
    };
    button("#cancel", () => this.#cancel());
    addEventListener("beforeunload", (event) => {
      if (this.#work?.drawn.length) event.preventDefault();
    });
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
    this.name = name === this.name ? "" : name;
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
      () => this.#noteSam(""),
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
   * @param {Video} video
   * @param {Job["kind"]} kind
   * @param {Card} [card] the track to mend or to take from
   * @param {PenTool} [tool] without it, SAM is used if there is one
   */
  begin(video, kind, card, tool = this.lacksSam ? "brush" : undefined) {
    const track = card?.id ?? 0;
    this.#begun++;
    this.#player.pause();
    if (!card) this.#player.selected.clear();
    const prompt = this.#empty(video.id, kind === "MEND" ? track : 0);
    const answer = { id: "", runs: [], rough: false };
    this.#work = {
      video,
      kind,
      card,
      prompt,
      drawn: [],
      layer: new Layer(video),
      earlier: [],
      answer,
      cancelled: false,
    };
    const titles = {
      ADD: "Add an object",
      MEND: `Fix the mask of track ${track}`,
      TAKE: `Separate an object from track ${track}`,
    };
    find("#click-title").textContent = titles[kind];
    this.use(tool);
    // SAM may have been added since.
    this.warmUp(video.id);
  }

  /** @param {PenTool} [tool] without it, SAM is used */
  use(tool) {
    if (!this.#work) return;
    if (tool) this.#pen.take(tool, this.#work.video);
    else {
      this.#pen.closePolygon();
      this.#pen.putAway();
    }
    this.#change(({ prompt }) => (isEmpty(prompt) ? { ...prompt, frame: this.#player.frame } : prompt));
  }

  /** @param {Video} video as it is shown now; an edit may have changed the track that is being mended */
  follow(video) {
    if (!this.#work) return;
    if (this.#work.video.id !== video.id) return this.leave();
    this.#work.video = video;
    this.#show();
  }

  /** Ends the work, because the person goes elsewhere. What they drew is saved. */
  leave() {
    this.#pen.closePolygon();
    if (this.#work?.drawn.length) void this.#save(false);
    else this.#end();
    this.#begun++;
  }

  async #cancel() {
    const work = this.#work;
    const choices = { "": "Go on drawing", discard: "Discard it" };
    if (work?.drawn.length && !(await choose("Discard the drawing?", "It is not saved yet.", choices))) return;
    if (work === this.#work) this.#end();
  }

  #end() {
    if (this.#work) this.#work.cancelled = true;
    this.#close();
  }

  #close() {
    this.#work = undefined;
    this.#pen.putAway();
    this.#show();
  }

  /** Until the first click, SAM encodes whichever frame the person stops at. */
  moved() {
    const work = this.#work;
    const { frame } = this.#player;
    this.#pen.lift();
    setTimeout(() => {
      if (work && work === this.#work && frame === this.#player.frame && isEmpty(work.prompt)) {
        this.#change(({ prompt }) => ({ ...prompt, frame }));
      }
    }, 250);
  }

  /** @param {Point & {on: boolean}} click */
  click(click) {
    if (this.#pen.tool) return this.#pen.click({ x: click.x, y: click.y }, !click.on);
    this.#add((prompt, { answer }) => {
      // The answer that was chosen with Tab is the one that the click refines.
      const chosen = prompt.choice && answer.id ? answer.id : prompt.chosen;
      return { ...prompt, clicks: [...prompt.clicks, click], chosen, choice: 0 };
    });
  }

  /**
   * Obeys a key.
   * @param {KeyboardEvent} event
   * @returns {boolean} whether it is one of the pen's
   */
  key(event) {
    return this.#pen.key(event);
  }

  /** Takes the last corner, stroke, click or box back. */
  takeBack() {
    if (this.#pen.takeBack()) return;
    this.#change((work) => {
      const { prompt, drawn } = work.earlier.pop() ?? work;
      const undone = work.drawn[drawn.length];
      work.drawn = drawn;
      if (undone) this.#player.goTo(undone.frame);
      return prompt;
    });
  }

  /** @param {Stroke} stroke */
  #draw(stroke) {
    const work = this.#work;
    if (!work || !this.#player.isCurrent) return;
    this.#player.pause();
    const { frame } = this.#player;
    work.earlier.push({ prompt: work.prompt, drawn: work.drawn });
    work.drawn = [...work.drawn, { frame, stroke, base: drawingIn(work, frame).base }];
    this.#show();
  }

  /** @param {(prompt: Prompt, work: Work) => Prompt} add */
  #add(add) {
    if (!this.#player.isCurrent) return;
    this.#player.pause();
    this.#change((work) => {
      const { prompt } = work;
      work.earlier.push({ prompt, drawn: work.drawn });
      // A prompt belongs to one frame, so a click in another frame starts afresh.
      return add(prompt.frame === this.#player.frame ? prompt : this.#empty(prompt.video, prompt.track), work);
    });
  }

  /** @param {(work: Work) => Prompt} change */
  #change(change) {
    const work = this.#work;
    if (!work) return;
    work.prompt = change(work);
    if (!this.#pen.tool || !isEmpty(work.prompt)) {
      work.asking ??= this.#ask(work).finally(() => {
        work.asking = undefined;
        this.#show();
      });
    }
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
      if (work.answer.prompt) this.#noteSam("");
    } catch (error) {
      if (!this.#fail(error) || work !== this.#work) return;
      report(error);
      work.prompt = this.#empty(work.video.id, work.prompt.track);
      work.earlier = work.earlier.map(({ drawn }) => ({ prompt: work.prompt, drawn }));
      this.#pen.take(this.#pen.tool ?? "brush", work.video);
    }
  }

  /**
   * Shows why SAM does not answer.
   * @param {unknown} error
   * @returns {boolean} whether that is because there is no model
   */
  #fail(error) {
    const missing = error instanceof Refusal && error.status === NO_MODEL;
    if (missing) this.#noteSam(error.message);
    else report(error);
    return missing;
  }

  /** @param {string} problem why there is no SAM; empty if there is one */
  #noteSam(problem) {
    this.lacksSam = Boolean(problem);
    const textContent = `The brush and the polygon need no model. ${problem}`;
    Object.assign(find("#no-sam"), { textContent, hidden: !problem });
  }

  /**
   * Hands the object over. The person goes on at once, also before SAM has answered.
   * @param {(frame: number, kind: Job["kind"]) => {first: number, end: number}} rangeAround
   */
  #queue(rangeAround) {
    const work = this.#work;
    if (!work) return;
    const { kind, card, prompt } = work;
    const [frame] = drawnFrames(work);
    const range = rangeAround(frame, kind);
    if (frame < range.first || frame >= range.end) {
      return report("The frame that you clicked in is outside the marked range.");
    }
    const name = this.isAdding ? this.name : "";
    this.#close();
    void store.mark(async () => {
      await work.asking;
      const { video, track } = prompt;
      const drawn = work.drawn.length > 0;
      if (!drawn && (work.answer.prompt !== prompt || !work.answer.id)) throw new Error("SAM sees no object there.");
      const { id } = drawn ? await post("paint", { video, track, strokes: strokesOf(work, frame) }) : work.answer;
      return { video, answer: id, kind, track: card?.id ?? 0, name, ...range };
    }, card);
  }

  /**
   * Saves the masks of all frames that were drawn in. If that is refused, the drawing comes back.
   * @param {boolean} interpolates
   */
  async #save(interpolates) {
    this.#pen.closePolygon();
    const work = this.#work;
    if (!work) return;
    const { video, kind: purpose, card } = work;
    const frames = drawnFrames(work).map((frame) => strokesOf(work, frame));
    const range = (interpolates && rangeOf(work)) || { first: 0, end: 0 };
    const action = { kind: "draw", purpose, frames, name: this.isAdding ? this.name : "", ...range };
    const [tool, begun] = [this.#pen.tool, this.#begun];
    this.#close();
    if ((await store.draw(action, video.id, card)) || store.failures.at(-1)?.again || begun !== this.#begun) return;
    // The person has been told of other people's changes, and may save over them.
    const now = card && store.tracks.get(card.key);
    this.#work = { ...work, card: now?.epoch === card?.epoch ? now : card };
    this.use(tool);
  }

  #show() {
    const work = this.#work;
    const player = this.#player;
    find("#click-tools").hidden = !this.isActive;
    find("#editor").classList.toggle("clicking", this.isActive);
    find("#editor").classList.toggle("thinking", Boolean(work?.asking && !isEmpty(work.prompt)));
    const { tool, hasCorners } = this.#pen;
    find("#editor").dataset.tool = tool ?? "sam";
    for (const tab of find("#pens").children)
      tab.ariaPressed = String(this.isActive && tab.id === `use-${tool ?? "sam"}`);
    player.draft = player.onBox = undefined;
    if (work) {
      const { another, back, single, save, both, propagate } = this.#buttons;
      const { prompt, answer, asking, kind, layer } = work;
      const runs = isEmpty(prompt) || answer.prompt?.frame !== prompt.frame ? [] : answer.runs;
      player.draft = { replaces: prompt.track, frame: prompt.frame, runs, clicks: prompt.clicks, box: prompt.box };
      player.draft.drawn = (frame, replaced) => {
        const { strokes, base } = drawingIn(work, frame);
        return strokes.length ? layer.with(strokes).over(base?.runs ?? replaced) : undefined;
      };
      if (!tool) player.onBox = (box) => this.#add(({ video, track }) => ({ ...this.#empty(video, track), box }));
      const [frames, range] = [drawnFrames(work), rangeOf(work)];
      const none = !work.drawn.length && (isEmpty(prompt) || (!asking && !runs.length));
      another.disabled = !runs.length;
      both.disabled = propagate.disabled = none || frames.length > 1;
      // Strokes are saved at once, so the mask under them must be there.
      save.disabled = none || (Boolean(asking) && !isEmpty(prompt));
      single.disabled = work.drawn.length ? save.disabled : none;
      back.disabled = !work.earlier.length && !hasCorners;
      both.hidden = kind !== "MEND";
      caption(save, range ? `Interpolate ${framesText(range)}` : "Save");
      caption(single, frames.length > 1 ? `Save these ${frames.length} frames only` : "Save this frame only");
      find("#drawn-frames").textContent = work.drawn.length
        ? `Drawn in ${nounFor(frames.length, "frame")} ${frames.join(", ")}.`
        : "";
      const through = kind === "MEND" ? "Propagate from here on" : "Propagate in the shot";
      caption(propagate, player.range ? "Propagate in the range" : through);
      find("#new-class").hidden = !this.isAdding || !store.state?.changes.keys.some(Boolean);
      find("#new-class").textContent = this.name
        ? `Its class is “${this.name}”.`
        : "Press a number key to set its class.";
      const waiting = isEmpty(prompt) ? "SAM is encoding the frame…" : "SAM is drawing the mask…";
      const found = runs.length || isEmpty(prompt) ? "" : "SAM sees no object there.";
      find("#click-state").textContent = asking && !(tool && isEmpty(prompt)) ? waiting : found;
    }
    this.#onChange();
  }
}
