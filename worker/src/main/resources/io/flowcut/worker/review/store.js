// The tracks as the server has them, and the edits that change them. Requests go one after the other, in the order of the keys pressed.
import { shortNames } from "../report/ids.js";
import { Refusal, get, messageOf, newKey, post, report, tell } from "./api.js";
import { askToSkip, choose } from "./questions.js";

/** @import { Place } from "../report/zoom.js" */

/**
 * @typedef {object} Card a track, as VideoCard.java has it
 * @property {number} id
 * @property {string} name
 * @property {boolean} checked
 * @property {number} score
 * @property {number} size
 * @property {number} frames
 * @property {number} doubt
 * @property {string} why
 * @property {number} unmatched
 * @property {string} look
 * @property {number} frame
 * @property {{frame: number, place: Place}[]} ends
 * @property {string} video
 * @property {string} key unique among all videos
 * @property {number} epoch changes when another object gets its number
 * @property {number} edition changes also when somebody else edits it
 *
 * @typedef {object} Cards a video
 * @property {string} id
 * @property {string} revision
 * @property {Card[]} tracks
 * @property {number} complete the share of its frames that are marked as complete
 * @property {{frame: number, doubt: number, breaks: number}[]} unsure as UnsureFrames.java has them
 *
 * @typedef {object} Job a marked object, as QueuedObject.java has it
 * @property {string} id
 * @property {string} video
 * @property {"ADD" | "MEND" | "TAKE"} kind
 * @property {number} track
 * @property {number} frame
 * @property {Place} place
 * @property {"WAITING" | "RUNNING" | "SAVED" | "FAILED"} state
 * @property {number} done
 * @property {number} total
 * @property {number} saved
 * @property {number} step
 * @property {string} problem
 *
 * @typedef {object} State as Review.java has it
 * @property {string} name
 * @property {{version: number, whole: boolean, videos: Cards[], unread: number, classes: string[], keys: string[], compared: string}} changes
 * @property {Job[]} queue
 * @property {{state: "IDLE" | "RUNNING" | "DONE" | "FAILED", text: string, done: number, total: number, secondsLeft: number}} learning
 * @property {boolean} pending
 * @property {string[]} problems
 * @property {number} minSimilarity
 * @property {number} step
 *
 * @typedef {{kind: string} & Record<string, unknown>} Action as Edit.java has it
 * @typedef {{key: string, targets?: {video: string, revision?: string, tracks: number[]}[]}} Request an edit, with the targets that it was last sent with
 * @typedef {{step: number, text: string, videos: string[], round: number}} Step
 * @typedef {{what: string, why: string, again?: () => Promise<void>}} Failure an edit that was not saved, with its work if another attempt may succeed
 */

/** The characters of a video's id that a tile has room for. */
const SHORT_NAME = 14;

/**
 * @param {string} video
 * @param {number} id
 */
export const keyOf = (video, id) => `${id} ${video}`;

/** @param {Job} job */
export const isOpen = (job) => job.state === "WAITING" || job.state === "RUNNING";

/** @param {Pick<Job, "kind" | "track">} job */
export const taskOf = ({ kind, track }) =>
  ({ ADD: "New object", MEND: `Fix track ${track}`, TAKE: `Separate from track ${track}` })[kind];

/** @param {Job} job one that is saved */
export function outcome({ kind, track, saved, total }) {
  if (kind === "MEND" && saved === track) return `Fixed track ${saved}`;
  if (kind === "ADD" && total === 1) return `Marked track ${saved}`;
  return kind === "TAKE"
    ? `Separated track ${saved} from track ${track}`
    : `${kind === "ADD" ? "Added" : "Saved as"} track ${saved}`;
}

/**
 * A video with how far its review is.
 * @param {Cards} video
 */
export function progressOf(video) {
  const { id, tracks, complete } = video;
  if (isDone(video)) return `✓ ${store.shortName(id)}`;
  const checked = `${tracks.filter((track) => track.checked).length}/${tracks.length}`;
  const waiting = store.waitingIn(id).length;
  const more = waiting ? `, ${waiting} in the queue` : complete ? `, ${Math.floor(100 * complete)}% complete` : "";
  return `${store.shortName(id)} · ${checked}${more}`;
}

/** @param {Cards} video */
export const isDone = ({ id, tracks, complete }) =>
  complete === 1 && tracks.every((track) => track.checked) && !store.waitingIn(id).length;

/**
 * Fires "tracks" when tracks have changed, "saved" with an object that this page marked, and "status" when anything else has changed.
 * Views with data of their own read it again on "polled".
 */
class Store extends EventTarget {
  /** @type {State | undefined} */
  state;
  /** @type {Map<string, Cards>} */
  videos = new Map();
  /** @type {Map<string, Card>} */
  tracks = new Map();
  /** @type {Step[]} */
  done = [];
  /** @type {Step[]} */
  undone = [];
  /** Edits that the server has not answered yet. */
  saving = 0;
  /**
   * They stay until the person has tried them again or given them up.
   * @type {Failure[]}
   */
  failures = [];
  /**
   * The latest edit, while it waits and nothing follows it.
   * @type {{signature: string, saved: Promise<boolean>} | undefined}
   */
  #waiting;
  /** Why the server cannot be asked. */
  away = "";
  /** @type {Promise<unknown>} */
  #queue = Promise.resolve();
  /**
   * Videos from before the server read the folder again. They stay until it is known which of them are gone.
   * @type {Set<string>}
   */
  #stale = new Set();
  /**
   * The steps of the objects that this page has put into the queue, until they are saved.
   * @type {Set<number>}
   */
  #marked = new Set();
  /** @type {Map<string, string> | undefined} */
  #shortNames;
  #epochs = 0;
  /** Counts the rounds of learning that have ended since the page was opened. */
  #round = 0;

  constructor() {
    super();
    // The server keeps what undoing restores, so a reloaded page needs only the numbers of its steps.
    const key = `flowcut steps ${location.pathname}`;
    [this.done, this.undone, this.#round] = JSON.parse(sessionStorage.getItem(key) ?? "[[], [], 0]");
    addEventListener("pagehide", () => {
      sessionStorage.setItem(key, JSON.stringify([this.done, this.undone, this.#round]));
    });
  }

  /** Asks for changes now and then, for as long as the page is open. */
  async watch() {
    await this.refresh();
    const { state } = this;
    const busy = state?.pending || state?.queue.some(isOpen) || state?.learning.state === "RUNNING";
    setTimeout(() => this.watch(), state?.changes.unread ? 300 : busy ? 700 : 2000);
  }

  /** Asks for changes once. */
  async refresh() {
    await this.inTurn(() => this.#poll());
    if (!this.away) this.dispatchEvent(new Event("polled"));
  }

  /**
   * The id of a video, shortened to the room of a tile without the loss of what tells it from the others.
   * @param {string} video
   */
  shortName(video) {
    this.#shortNames ??= shortNames([...this.videos.keys()], SHORT_NAME);
    return this.#shortNames.get(video) ?? video;
  }

  /**
   * The marked objects that the labels of a video still lack.
   * @param {string} video
   */
  waitingIn(video) {
    return (this.state?.queue ?? []).filter((job) => job.video === video && job.state !== "SAVED");
  }

  /**
   * Saves an edit, or reports why not.
   * @param {Action} action
   * @param {Card[]} tracks as the person saw them
   * @param {string} text says what was done
   * @param {string} [video] for an edit without tracks
   * @returns {Promise<boolean>} whether it was saved
   */
  edit(action, tracks, text, video) {
    // The page does not show a waiting edit yet, so the person may ask for it again. A second swap would undo the first.
    const signature = JSON.stringify([action, tracks.map(({ key }) => key), video]);
    if (this.#waiting?.signature === signature) return this.#waiting.saved;
    const request = { key: newKey() };
    const saved = this.save(text, async () => {
      const videos = [...new Set([...(video ? [video] : []), ...tracks.map((track) => track.video)])];
      const state = await this.#send(action, tracks, videos, request).catch(async (error) => {
        if (error.status !== 428) throw error;
        // The question is about the first video that has one.
        if (videos.length > 1) throw new Refusal(400, "Restore corrections of an earlier version one video at a time.");
        const answer = await choose("Remove these tracks?", error.message, { "": "Keep them", remove: "Remove them" });
        return answer ? this.#send({ kind: "restore-confirmed" }, tracks, videos, request) : undefined;
      });
      if (!state) return tell("Nothing was restored.");
      this.undone = [];
      this.#take(state, videos);
      this.done.push({ step: state.step, text, videos, round: this.#round });
      tell(text);
    }).finally(() => {
      if (this.#waiting?.saved === saved) this.#waiting = undefined;
    });
    this.#waiting = { signature, saved };
    return saved;
  }

  /**
   * Saves drawn masks, or reports why not.
   * @param {Action & {purpose: Job["kind"]}} action
   * @param {string} video
   * @param {Card} [track] the one that is mended or taken from, as the person saw it
   * @returns {Promise<boolean>} whether they were saved
   */
  async draw(action, video, track) {
    const job = { video, kind: action.purpose, track: track?.id ?? 0 };
    const ids = () => this.videos.get(video)?.tracks.map(({ id }) => id) ?? [];
    /** @type {number[]} */
    let before = [];
    void this.inTurn(async () => void (before = ids()));
    const text = { ADD: "Drew an object", MEND: `Fixed track ${job.track}`, TAKE: taskOf(job) }[job.kind];
    if (!(await this.edit(action, track ? [track] : [], text, video))) return false;
    const saved = ids().find((id) => !before.includes(id));
    if (saved) this.dispatchEvent(new CustomEvent("saved", { detail: { ...job, saved } }));
    return true;
  }

  /**
   * Sends an edit, and sends it again if others have changed its videos but not its tracks.
   * @param {Action} action
   * @param {Card[]} tracks
   * @param {string[]} videos
   * @param {Request} request
   * @returns {Promise<State>}
   */
  async #send(action, tracks, videos, request) {
    // After a lost reply, the tracks may have changed by this very edit. Only the server can tell, so it gets the same request.
    const targets = (request.targets ??= videos.map((id) => ({
      video: id,
      revision: this.videos.get(id)?.revision,
      tracks: tracks.filter((track) => track.video === id).map((track) => this.#present(track, "edition").id),
    })));
    return post("edit", { edit: { action, targets }, since: this.#version }, request.key).catch(async (error) => {
      if (error.status !== 409) throw error;
      const seen = tracks.map((track) => facts(this.#present(track)));
      const waiting = this.waitingIn(videos[0]).length;
      await this.#poll();
      if (targets.every(({ video, revision }) => this.videos.get(video)?.revision === revision)) throw error;
      if (tracks.some((track, i) => facts(this.#present(track)) !== seen[i])) throw error;
      // An edit without tracks is about all of them, so only the queue may have changed them. A new object is about none.
      if (!tracks.length && action.kind !== "draw" && this.waitingIn(videos[0]).length >= waiting) throw error;
      request.targets = undefined;
      return this.#send(action, tracks, videos, request);
    });
  }

  /**
   * A track as it is now, unless it is another one than the person saw.
   * @param {Card} track
   * @param {"epoch" | "edition"} by what must have stayed the same
   */
  #present(track, by = "epoch") {
    const now = this.tracks.get(track.key);
    if (now?.[by] === track[by]) return now;
    throw new Refusal(409, `Nothing was saved: track ${track.id} of ${track.video} has changed in the meantime.`);
  }

  /**
   * Puts an object into the queue of propagations, or reports why not. Later edits wait for that, since the server has to know of it.
   * @param {() => Promise<Pick<Job, "video" | "kind" | "track"> | undefined>} request as Marked.java has it, once SAM has drawn its mask; nothing if the person discards that
   * @param {Card} [track] the one that it mends or takes from, as the person saw it
   */
  mark(request, track) {
    const key = newKey();
    /** @type {Awaited<ReturnType<typeof request>>} */
    let object;
    return this.save("Marked an object", async () => {
      object ??= await request();
      if (!object) return;
      if (track) this.#present(track);
      const { step } = await post("propagate", object, key);
      this.#marked.add(step);
      this.undone = [];
      this.done.push({ step, text: taskOf(object), videos: [object.video], round: this.#round });
      await this.#poll();
    });
  }

  /**
   * Takes an object out of the queue.
   * @param {Job} job
   * @param {boolean} keep whether its masks so far are saved
   */
  stop({ id, video, step }, keep) {
    return this.save(keep ? "Saved a queued object" : "Cancelled an object", async () => {
      await this.#poll();
      const waited = this.waitingIn(video).some((job) => job.id === id);
      const complete = this.videos.get(video)?.complete ?? 0;
      await post("stop", { id, keep });
      if (waited && !keep) this.done = this.done.filter((one) => one.step !== step);
      await this.#poll();
      if ((this.videos.get(video)?.complete ?? 0) < complete) {
        tell("The frames that lack this object are no longer marked as complete.", true);
      }
    });
  }

  /** @param {boolean} start whether learning starts, once all earlier edits are saved, or is cancelled */
  learn(start) {
    return this.inTurn(async () => {
      await post("learn", { start }).catch(report);
      await this.#poll();
    });
  }

  undo() {
    return this.save("Undo", () => this.#revert(this.done, this.undone, "Undone"), { repeatable: false });
  }

  redo() {
    return this.save("Redo", () => this.#revert(this.undone, this.done, "Redone"), { repeatable: false });
  }

  /**
   * @param {Step[]} from
   * @param {Step[]} to
   * @param {string} word
   */
  async #revert(from, to, word) {
    const last = from.at(-1);
    if (!last) return;
    // What others have done must not be taken for the effect of this step.
    await this.#poll();
    const body = { step: last.step, since: this.#version };
    /** @type {State | undefined} */
    const state = await post("undo", body, `undo-${last.step}`).catch(async (error) => {
      if (error.status !== 409) throw error;
      await this.#poll();
      if (last.round !== this.#round) {
        from.pop();
        return report(
          `“${last.text}” cannot be undone, because the model has labelled the videos since. Correct the track, and learn again.`,
        );
      }
      if (await askToSkip(`Not ${word.toLowerCase()}: ${last.text}`, error.message)) from.pop();
      return undefined;
    });
    if (!state) return;
    from.pop();
    to.push({ ...last, step: state.step });
    this.#marked.delete(last.step);
    if (state.queue.some((job) => job.step === state.step)) this.#marked.add(state.step);
    this.#take(state, last.videos);
    tell(`${word}: ${last.text}`);
  }

  /**
   * Saves something in its turn, or else adds it to the failures.
   * @param {string} what names the edit
   * @param {() => Promise<void>} work
   * @param {{repeatable?: boolean}} options whether the work still means the same after further edits
   * @returns {Promise<boolean>} whether it succeeded
   */
  async save(what, work, { repeatable = true } = {}) {
    this.#waiting = undefined;
    this.saving++;
    this.dispatchEvent(new Event("status"));
    try {
      await this.inTurn(work);
      return true;
    } catch (error) {
      const passing = error instanceof Refusal && (error.status === 0 || error.status >= 500);
      this.failures.push({ what, why: messageOf(error), again: repeatable && passing ? work : undefined });
      report(error);
      await this.inTurn(() => this.#poll());
      return false;
    } finally {
      this.saving--;
      this.dispatchEvent(new Event("status"));
    }
  }

  /** Makes another attempt at the failures for which that may succeed. */
  tryAgain() {
    const { failures } = this;
    this.failures = failures.filter(({ again }) => !again);
    for (const { what, again } of failures) if (again) void this.save(what, again);
  }

  dismissFailures() {
    this.failures = [];
    this.dispatchEvent(new Event("status"));
  }

  /**
   * Runs some work after all earlier requests.
   * @param {() => Promise<void>} work
   */
  inTurn(work) {
    const result = this.#queue.then(work);
    this.#queue = Promise.allSettled([result]);
    return result;
  }

  get #version() {
    return this.state?.changes.version ?? 0;
  }

  async #poll() {
    try {
      const state = await get("state", { since: this.#version });
      this.away = "";
      // The model's tracks may still be read after its job has ended.
      const learning = this.state?.learning.state === "RUNNING" || this.state?.changes.unread;
      if (this.#take(state, []) && !learning) tell("Some tracks were changed in another tab or by another run.");
    } catch (error) {
      this.away = messageOf(error);
    }
    this.dispatchEvent(new Event("status"));
  }

  /**
   * @param {State} state
   * @param {string[]} own the videos that this page has just edited
   * @returns {boolean} whether others have changed as well
   */
  #take(state, own) {
    const { whole, videos, unread } = state.changes;
    const finished = this.state?.changes.unread !== 0 && !unread;
    const saved = state.queue.filter((job) => job.state === "SAVED" && this.#marked.delete(job.step));
    const propagated = [...saved, ...(this.state?.queue.filter((job) => job.state !== "SAVED") ?? [])].map(
      (job) => job.video,
    );
    if (this.state?.learning.state === "RUNNING" && state.learning.state === "DONE") this.#round++;
    this.state = state;
    if (whole) this.#stale = new Set(this.videos.keys());
    let changed = false;
    let foreign = false;
    for (const video of videos) {
      const before = this.videos.get(video.id);
      this.#stale.delete(video.id);
      // A video in which the model found nothing keeps its revision.
      if (before) before.unsure = video.unsure;
      if (before?.revision === video.revision) continue;
      const others = before !== undefined && !own.includes(video.id) && !propagated.includes(video.id);
      this.#put(video, others);
      changed = true;
      foreign ||= others;
    }
    for (const id of unread ? [] : this.#stale) {
      this.#forgetTracks(id);
      this.videos.delete(id);
      this.#stale.delete(id);
      changed = true;
    }
    if (changed || finished) this.dispatchEvent(new Event("tracks"));
    for (const job of saved) {
      for (const one of this.done) if (one.step === job.step) one.text = outcome(job);
      this.dispatchEvent(new CustomEvent("saved", { detail: job }));
    }
    return foreign;
  }

  /**
   * @param {Cards} video
   * @param {boolean} foreign whether somebody else has changed it, who may have given a number to another object
   */
  #put(video, foreign) {
    for (const track of video.tracks) {
      const key = keyOf(video.id, track.id);
      const before = this.tracks.get(key);
      const same = before && (!foreign || before.look === track.look || areAlike(before, track));
      const epoch = same ? before.epoch : ++this.#epochs;
      const edition = same && (!foreign || facts(before) === facts(track)) ? before.edition : ++this.#epochs;
      Object.assign(track, { video: video.id, key, epoch, edition });
    }
    this.#forgetTracks(video.id);
    if (!this.videos.has(video.id)) this.#shortNames = undefined;
    this.videos.set(video.id, video);
    for (const track of video.tracks) this.tracks.set(track.key, track);
  }

  /** @param {string} video */
  #forgetTracks(video) {
    for (const track of this.videos.get(video)?.tracks ?? []) this.tracks.delete(track.key);
  }
}

/**
 * What an edit of a track changes.
 * @param {Card} track
 */
const facts = ({ look, name, checked, frames }) => JSON.stringify([look, name, checked, frames]);

/**
 * Whether two states of a track show one object: they begin or end in the same frame, at the same place.
 * @param {Card} one
 * @param {Card} other
 */
const areAlike = (one, other) =>
  one.ends.some(({ frame, place }, i) => {
    const end = other.ends[i];
    const apart = Math.hypot(place.x - end.place.x, place.y - end.place.y);
    return frame === end.frame && apart < Math.min(place.width, place.height) / 2;
  });

export const store = new Store();

/**
 * How alike all tracks are to some.
 * @param {Card[]} examples
 * @returns {Promise<{looks: Record<string, number>, missing: number}>} similarities by look, and the number of tracks without one yet
 */
export const similarTo = (examples) =>
  post("similar", { examples: examples.map(({ video, look }) => ({ video, look })) });
