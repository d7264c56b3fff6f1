// One video in the player, with the edits that need frames, and the places to look at first.
import { clamp, counted, find } from "../report/dom.js";
import { Player, indicesOf } from "../report/player.js";
import { get, report, tell } from "./api.js";
import { Checklist } from "./checklist.js";
import { ClickTool } from "./clicks.js";
import { button, caption, framesText, setOptions, videoOptions } from "./controls.js";
import { Marking } from "./marking.js";
import { Measuring } from "./measuring.js";
import { choose } from "./questions.js";
import { Sample } from "./sample.js";
import { isOpen, keyOf, store } from "./store.js";

/** @import { Frame, Frames, Track, Video } from "../report/player.js" */

/** @import { Point } from "../report/zoom.js" */
/** @import { Suspect } from "./checklist.js" */
/** @import { PenTool } from "./pen.js" */
/** @import { Card, Job } from "./store.js" */

/**
 * @typedef {"gallery" | "player" | "marking" | "measuring" | "sample"} Mode what the page shows
 * @typedef {Video & {revision: string, suspects: Suspect[]}} OpenVideo
 */

/** Frames that stay in the browser's memory. */
const KEPT = 400;

export class Editor {
  #player = new Player(find("#player"));
  #videos = find("#videos", HTMLSelectElement);
  #clicks = new ClickTool(this.#player, () => this.#changed());
  #marking = new Marking(
    this.#player,
    () => this.#changed(),
    (video, frame) => this.#returnTo(video, frame),
  );
  #measuring = new Measuring(this.#player);
  #checklist = new Checklist((suspect) => this.#visit(suspect));
  /** @type {Mode} */
  #mode = "gallery";
  #sample = new Sample(
    this.#player,
    (video, frame, selected) => this.#open(video, frame, selected),
    () => this.video,
    () => this.#changed(),
  );
  /** @type {OpenVideo | undefined} */
  #video;
  /**
   * Of the tracks as they are shown.
   * @type {Map<number, number>}
   */
  #epochs = new Map();
  /** Counts the requests for a video; only the latest one is shown. */
  #request = 0;
  #buttons;
  #onSelect;
  #onEnter;

  /**
   * @param {() => void} onSelect is told that the targets may have changed
   * @param {(mode: Mode) => void} onEnter makes the page show another view
   */
  constructor(onSelect, onEnter) {
    this.#onEnter = onEnter;
    this.#onSelect = onSelect;
    const player = this.#player;
    this.#buttons = {
      split: button("#split", () => this.#split()),
      cut: button("#cut", () => this.#cut()),
      swap: button("#swap", () => this.#swap()),
      complete: button("#complete", () => this.#completeMany()),
      all: ["#frame-complete", "#only-frame-complete"].map((id) =>
        button(id, () => this.#complete(this.#toComplete(this.#thisFrame))),
      ),
      mend: button("#mend", () => this.#begin("MEND")),
      take: button("#take", () => this.#begin("TAKE")),
      focus: button("#focus", () => player.focusSelected()),
    };
    button("#add", () => this.#begin("ADD"));
    button("#use-sam", () => this.#clicks.use());
    for (const tool of /** @type {PenTool[]} */ (["brush", "eraser", "polygon"])) {
      button(`#use-${tool}`, () => this.#usePen(tool));
    }
    button("#from", () => this.#mark({ first: player.frame }));
    button("#until", () => this.#mark({ end: player.frame + 1 }));
    this.#videos.onchange = () => {
      const chosen = this.#videos.value;
      // The sample asks about what is shown, so choosing another video leaves it.
      if (this.#mode === "sample") onEnter("player");
      void this.open(chosen);
    };
    player.onFrame = () => {
      this.#clicks.moved();
      this.#showComplete();
    };
    player.onStrip = (track, event) => this.#select(track, event.shiftKey);
    player.onName = (track, event) => {
      this.#select(track, event.shiftKey);
      if (!event.shiftKey) this.#reveal(track);
    };
    player.wheelZooms = true;
    player.canvas.oncontextmenu = () => false;
    let clicks = 0;
    // Pointer events do not count clicks.
    player.canvas.onmousedown = ({ detail }) => (clicks = detail);
    player.onClick = (point, event) => {
      if (clicks < 2 || this.#clicks.isActive) this.#point(point, event.shiftKey || event.button === 2);
      clicks = 0;
    };
    store.addEventListener("tracks", () => this.#follow());
    store.addEventListener("status", () => {
      setOptions(this.#videos, videoOptions());
      this.#pointOut();
      this.#showSteps();
    });
  }

  /** The selected tracks, in the order in which they were selected. */
  targets() {
    const video = this.#video?.id ?? "";
    return this.isClicking || this.#measuring.isOn
      ? []
      : [...this.#player.selected].flatMap((id) => store.tracks.get(keyOf(video, id)) ?? []);
  }

  /** Whether Undo is for clicks and verdicts, and not for edits. */
  get isClicking() {
    return this.#clicks.isActive || this.#sample.isActive;
  }

  get isAdding() {
    return this.#clicks.isAdding || (this.#isMarking && !this.targets().length);
  }

  get #isMarking() {
    return this.#mode === "marking" && !this.isClicking;
  }

  get arena() {
    return this.#measuring.arena;
  }

  get mode() {
    return this.#mode;
  }

  set mode(mode) {
    if (mode !== "sample") this.#sample.end();
    if (mode !== this.#mode) this.leave();
    // While a track is selected, N and the clicks would be for that, and only its path would be shown.
    if (mode !== this.#mode && (mode === "marking" || mode === "measuring")) this.#player.selected.clear();
    this.#mode = mode;
    find("#editor").dataset.mode = mode;
    if (this.video && (mode === "marking" || mode === "player")) this.#clicks.warmUp(this.video);
    this.#changed();
    this.#follow();
  }

  /** What a reload comes back to. */
  get place() {
    const { frame, range, selected } = this.#player;
    return { video: this.video ?? "", frame, range, selected: [...selected], mode: this.#mode };
  }

  /** @param {{video: string} & Partial<Editor["place"]>} place */
  async resume({ video, frame, range, selected }) {
    if (!(await this.open(video, frame, selected))) return;
    this.#player.range = range;
    this.#changed();
  }

  /** @returns {boolean} whether Undo was the player's */
  takeBack() {
    if (this.isClicking) (this.#sample.isActive ? this.#sample : this.#clicks).takeBack();
    return this.isClicking;
  }

  /**
   * @param {string} name
   * @returns {boolean} whether an object is being added, which gets this class
   */
  preset(name) {
    if (this.isAdding) (this.#isMarking ? this.#marking : this.#clicks).preset(name);
    return this.isAdding;
  }

  /** The video that was shown last. */
  get video() {
    return this.#video?.id;
  }

  /**
   * @param {string} id of the video
   * @param {number} frame
   * @param {number[]} selected
   */
  async open(id, frame = 0, selected = []) {
    const opened = await this.#open(id, frame, selected);
    if (opened && this.#mode !== "measuring") this.#clicks.warmUp(id);
    return opened;
  }

  /**
   * @param {string} id
   * @param {number} frame
   * @param {number[]} selected
   */
  #open(id, frame, selected) {
    this.leave();
    this.#videos.value = id;
    return this.#load(id, () => {
      this.#player.selected = new Set(selected);
      this.#player.range = this.#checklist.current = undefined;
      return frame;
    });
  }

  /**
   * Shows a track where it is most likely wrong, or else where it is seen best.
   * @param {Card} track
   */
  async openTrack({ video, frame, id, checked }) {
    if (!(await this.open(video, frame, [id]))) return;
    const suspect = this.#video?.suspects.find((one) => one.kind !== "contact" && one.tracks.includes(id));
    if (suspect && !checked) this.#visit(suspect, [id]);
    else this.#player.focusSelected();
  }

  /**
   * Shows the frame in which an object was marked, wherever the person has gone since.
   * @param {string} video
   * @param {number} frame
   */
  async #returnTo(video, frame) {
    this.#onEnter("marking");
    if (video === this.video) this.#player.goTo(frame);
    else if (!(await this.open(video, frame))) throw new Error(`${video} cannot be shown.`);
  }

  /** @param {Job} job */
  async openJob({ video, frame, saved, track, place }) {
    if (await this.open(video, frame, [saved || track])) this.#player.focus(place);
  }

  openSample() {
    this.leave();
    return this.#sample.begin();
  }

  /**
   * Selects a new track, unless that would take the keys away from what the person is working on.
   * @param {Job} job
   * @returns {boolean} whether it did
   */
  selectSaved({ video, kind, track, saved }) {
    const { selected } = this.#player;
    const others = [...selected].some((id) => kind !== "TAKE" || id !== track);
    if (video !== this.video || kind === "MEND" || this.isClicking || this.#isMarking || others) return false;
    this.#player.selected = new Set([saved]);
    this.#changed();
    return true;
  }

  /** @returns {boolean} whether a track is unchecked, which is then shown; those of this video come first */
  nextUnchecked() {
    const all = [...store.videos.values()];
    const here = Math.max(
      0,
      all.findIndex((video) => video.id === this.video),
    );
    const open = [...all.slice(here), ...all.slice(0, here)].flatMap(({ tracks }) =>
      tracks.filter((track) => !track.checked),
    );
    const last = [...this.#player.selected].at(-1) ?? 0;
    const next = open.find((track) => track.video === this.video && track.id > last) ?? open[0];
    if (next) void this.openTrack(next);
    return next !== undefined;
  }

  leave() {
    this.#player.pause();
    this.#clicks.leave();
  }

  /**
   * Obeys a key.
   * @param {KeyboardEvent} event
   * @returns {boolean} whether it is one of the editor's
   */
  key(event) {
    const player = this.#player;
    const tracks = this.#video?.tracks ?? [];
    if (this.#clicks.key(event)) return true;
    if (event.ctrlKey || event.metaKey) return false;
    if (event.key === "Escape" && this.#measuring.isOn) return this.#measuring.drawing.cancel();
    if (event.key === "Escape" && player.range) {
      player.range = undefined;
      this.#changed();
    } else if ((event.key === "ArrowUp" || event.key === "ArrowDown") && tracks.length && !this.isClicking) {
      const last = [...player.selected].at(-1);
      const at = tracks.findIndex((track) => track.id === last) + (event.key === "ArrowUp" ? -1 : 1);
      const track = tracks[clamp(at, 0, tracks.length - 1)];
      this.#select(track, event.shiftKey && track.id !== last);
      this.#reveal(track);
    } else return player.key(event);
    return true;
  }

  /** Shows what an edit has changed, whoever made it. */
  #follow() {
    setOptions(this.#videos, videoOptions());
    const cards = store.videos.get(this.#videos.value);
    if (!cards || find("#editor").hidden) return;
    // Another run has removed the video that is shown.
    if (this.video && !store.videos.has(this.video) && this.#mode !== "sample") return void this.open(cards.id);
    if (cards.id !== this.video || cards.revision === this.#video?.revision) return;
    for (const { id, epoch } of cards.tracks) {
      if (this.#epochs.get(id) !== epoch) this.#player.selected.delete(id);
    }
    this.#epochs = new Map(cards.tracks.map(({ id, epoch }) => [id, epoch]));
    void this.#load(cards.id, () => this.#player.frame);
  }

  /**
   * @param {string} id
   * @param {() => number} arrive is called when the video is there, and says which frame to show
   * @returns {Promise<boolean>} whether it is shown
   */
  async #load(id, arrive) {
    const request = ++this.#request;
    try {
      /** @type {OpenVideo} */
      const video = await get("video", { video: id });
      if (request !== this.#request) return false;
      this.#video = video;
      this.#videos.title = id;
      this.#epochs = new Map(store.videos.get(id)?.tracks.map((track) => [track.id, track.epoch]));
      const frame = arrive();
      const ids = new Set(video.tracks.map((track) => track.id));
      this.#player.selected = new Set([...this.#player.selected].filter((one) => ids.has(one)));
      this.#clicks.follow(video);
      this.#player.show(video, framesOf(video), frame);
      this.#listSuspects(video);
      this.#changed();
      return true;
    } catch (error) {
      report(error);
      return false;
    }
  }

  get #suspect() {
    return this.#checklist.current;
  }

  /** @param {OpenVideo} video */
  #listSuspects({ id, suspects }) {
    const marked = this.#suspect && this.#player.range === this.#suspect.missing;
    this.#checklist.show(id, suspects);
    if (marked) this.#player.range = this.#suspect?.missing ?? undefined;
  }

  /**
   * @param {Suspect} suspect
   * @param {number[]} selected
   */
  #visit(suspect, selected = suspect.tracks) {
    const player = this.#player;
    this.#checklist.mark(suspect);
    player.pause();
    player.selected = new Set(selected);
    // Mending then fills the frames without a mask, and leaves the others alone.
    player.range = suspect.missing ?? undefined;
    player.goTo(suspect.frame);
    player.focus(suspect.place);
    this.#changed();
  }

  /** Shows the suspect, the objects in the queue and the missed ones of the sample on the frame. */
  #pointOut() {
    const { missed, frame, isActive } = this.#sample;
    const queued = (store.state?.queue ?? []).filter((job) => job.video === this.video && isOpen(job));
    // A doubt is about the whole frame.
    const pointed = this.#mode === "player" && !this.#clicks.isActive && this.#suspect?.kind !== "doubt";
    const pointers = isActive
      ? missed.map((point, i) => ({ frame, place: { ...point, width: 0, height: 0 }, text: `missed ${i + 1}` }))
      : [
          ...[...this.#marking.waiting].filter(({ video }) => video === this.video),
          ...queued.map(({ frame, place }) => ({ frame, place, text: "in the queue" })),
          ...(this.#suspect && pointed ? [{ ...this.#suspect, text: this.#suspect.why }] : []),
        ];
    if (JSON.stringify(pointers) === JSON.stringify(this.#player.pointers)) return;
    this.#player.pointers = pointers;
    this.#player.redraw();
  }

  /**
   * @param {Point} point
   * @param {boolean} other whether it is a negative click, or selects a further track
   */
  #point({ x, y }, other) {
    if (this.#sample.isActive) this.#sample.click({ x, y });
    else if (this.#measuring.isOn) this.#measuring.drawing.click({ x, y });
    else if (this.#clicks.isActive) this.#clicks.click({ x, y, on: !other });
    else if (this.isAdding && !other && !this.#player.trackAt(x, y)) this.#markObject([{ x, y }]);
    else this.#select(this.#player.trackAt(x, y), other);
  }

  /** @param {Point[]} points one on the object, or two corners of its box; without SAM, the first one begins a polygon */
  #markObject(points) {
    if (!this.#clicks.lacksSam) return void this.#marking.add(this.video ?? "", points);
    this.#begin("ADD", "polygon");
    if (points.length === 1) this.#clicks.click({ ...points[0], on: true });
  }

  /**
   * @param {Job["kind"]} kind
   * @param {PenTool} [tool]
   */
  #begin(kind, tool) {
    if (!this.#video) return;
    if (this.#isMarking) this.#clicks.name = this.#marking.name;
    this.#clicks.begin(this.#video, kind, kind === "ADD" ? undefined : this.targets()[0], tool);
  }

  /** @param {PenTool} tool fixes the selected track, or adds an object if none is selected */
  #usePen(tool) {
    const selected = this.targets().length;
    if (this.#clicks.isActive) this.#clicks.use(tool);
    else if (selected === 1) this.#begin("MEND", tool);
    else if (selected || tool === "eraser") tell("Select one track first.");
    else this.#begin("ADD", tool);
  }

  /**
   * @param {Track | undefined} track
   * @param {boolean} further whether the others stay selected
   */
  #select(track, further) {
    if (this.isClicking) return;
    const { selected } = this.#player;
    if (!further) selected.clear();
    if (track && !selected.delete(track.id)) selected.add(track.id);
    this.#changed();
  }

  /** @param {Track} track */
  #reveal(track) {
    if (!track.seen.some(([frame]) => frame === this.#player.frame)) this.#player.goTo(track.seen[0][0]);
  }

  /** @param {{first?: number, end?: number}} bound the other one stays if it can, or is that of the video */
  #mark(bound) {
    const whole = { first: 0, end: this.#video?.totalFrames ?? 0 };
    const range = { ...whole, ...this.#player.range, ...bound };
    this.#player.range = range.first < range.end ? range : { ...whole, ...bound };
    this.#changed();
  }

  #split() {
    const [track] = this.targets();
    void store.edit({ kind: "split", frame: this.#player.frame }, [track], `Split track ${track.id}`);
  }

  #swap() {
    const tracks = this.targets();
    const { frame } = this.#player;
    void store.edit(
      { kind: "swap", frame },
      tracks,
      `Swapped tracks ${tracks[0].id} and ${tracks[1].id} from frame ${frame} on`,
    );
  }

  get #thisFrame() {
    return { first: this.#player.frame, end: this.#player.frame + 1 };
  }

  /**
   * Some frames, or else the marked range or the whole video, and whether that is complete.
   * @param {{first: number, end: number}} [frames]
   */
  #toComplete(frames) {
    const labelled = this.#video?.footage.labelled ?? { first: 0, end: 0 };
    // The range of a suspect is the very one that lacks an object.
    const own = frames ?? (this.#player.range === this.#suspect?.missing ? undefined : this.#player.range);
    const range = own ?? labelled;
    const [first, end] = [Math.max(range.first, labelled.first), Math.min(range.end, labelled.end)];
    return { first, end, own, already: this.#video?.complete?.some((one) => one.first <= first && end <= one.end) };
  }

  #showComplete() {
    const { complete, all } = this.#buttons;
    const { own, already } = this.#toComplete();
    caption(complete, `Mark the ${own ? "range" : "video"} as ${already ? "in" : ""}complete`);
    for (const one of all) one.ariaPressed = String(Boolean(this.#toComplete(this.#thisFrame).already));
    this.#showSteps();
  }

  #showSteps() {
    if (this.#mode !== "marking") return;
    const { frame } = this.#player;
    const objects = this.#video?.tracks.filter(({ seen }) => seen.some(([at]) => at === frame)).length ?? 0;
    this.#marking.showSteps(objects, Boolean(this.#toComplete(this.#thisFrame).already));
  }

  /** Frames without any mask were more likely never looked at than empty, so the person is asked. */
  async #completeMany() {
    const frames = this.#toComplete();
    if (!this.#video) return;
    const seen = new Set(this.#video.tracks.flatMap((track) => track.seen.map(([frame]) => frame)));
    const all = indicesOf(this.#video.footage.labelled).filter((frame) => frames.first <= frame && frame < frames.end);
    const empty = all.filter((frame) => !seen.has(frame)).length;
    if (frames.already || !empty || all.length === 1) return this.#complete(frames);
    const choice = await choose(
      `Mark ${counted(empty, "frame")} as empty?`,
      `${empty} of these ${all.length} frames ${empty === 1 ? "has" : "have"} no mask. If you mark them as complete, training and exports treat everything in them as background.`,
      { "": "Cancel", one: "Mark this frame only", all: `Mark all ${all.length} frames` },
    );
    if (choice)
      await this.#complete(choice === "all" ? frames : { ...this.#toComplete(this.#thisFrame), already: false });
  }

  /** @param {{first: number, end: number, own?: object, already?: boolean}} frames */
  async #complete({ first, end, own, already }) {
    const what = own ? framesText({ first, end }) : this.video;
    const text = `Marked ${what} as ${already ? "in" : ""}complete`;
    const video = this.video ?? "";
    if (await store.edit({ kind: "complete", first, end, complete: !already }, [], text, video)) {
      if (own === this.#player.range) this.#player.range = undefined;
      if (!already && store.waitingIn(video).length) tell(`${text}. Frames count once their queued objects are saved.`);
    }
    this.#changed();
  }

  async #cut() {
    const { range } = this.#player;
    const [track] = this.targets();
    if (!range) return;
    const text = `Removed ${framesText(range)} from track ${track.id}`;
    if (await store.edit({ kind: "cut", ...range }, [track], text)) this.#player.range = undefined;
    this.#changed();
  }

  #changed() {
    // The range of a suspect is for its own track alone.
    const suspect = this.#suspect;
    if (suspect && !this.#player.selected.has(suspect.tracks[0]) && this.#player.range === suspect.missing)
      this.#player.range = undefined;
    const { range } = this.#player;
    const { split, mend, take, cut, swap, focus } = this.#buttons;
    const selected = this.targets().length;
    split.disabled = mend.disabled = take.disabled = selected !== 1;
    cut.disabled = selected !== 1 || !range;
    swap.disabled = selected !== 2;
    focus.disabled = !selected;
    this.#showComplete();
    if (!this.#clicks.isActive) {
      this.#player.onBox = this.#isMarking ? (box) => this.#markObject(box) : undefined;
    }
    void this.#measuring.show(this.#mode === "measuring" ? this.#video : undefined);
    this.#pointOut();
    find("#range").textContent = range ? framesText(range) : "";
    this.#player.redraw();
    this.#onSelect();
  }
}

/**
 * The labelled frames of a video, from the server.
 * @param {OpenVideo} video
 * @returns {Frames}
 */
function framesOf({ id, revision, footage }) {
  const indices = indicesOf(footage.labelled);
  /** @type {Map<number, Promise<Frame | undefined>>} */
  const kept = new Map();
  /** @param {number} index */
  const fetchFrame = async (index) => {
    /** @type {{revision: string, frame: Frame} | void} */
    const answer = await get("frame", { video: id, frame: index }).catch(report);
    // The masks of other tracks than ours are not shown; the store is about to bring those tracks.
    if (answer?.revision === revision) return answer.frame;
    kept.delete(index);
    return undefined;
  };
  /** @param {number} index */
  const load = (index) => {
    const frame = kept.get(index) ?? fetchFrame(index);
    kept.set(index, frame);
    if (kept.size > KEPT) kept.delete([...kept.keys()][0]);
    return frame;
  };
  return { indices, milliseconds: 50, load };
}
