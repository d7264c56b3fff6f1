// The tracks as the server has them, and the edits that change them. Requests go one after the other, in the order of the keys pressed.
import { Refusal, get, post, report, tell } from "./api.js";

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
 * @property {string} look
 * @property {number} frame
 * @property {string} video
 * @property {string} key unique among all videos
 * @property {number} epoch that of its video
 *
 * @typedef {object} Cards a video
 * @property {string} id
 * @property {string} revision
 * @property {Card[]} tracks
 * @property {number} epoch counts the changes that did not come from this page
 *
 * @typedef {object} State as Review.java has it
 * @property {string} name
 * @property {{version: number, whole: boolean, videos: Cards[], unread: number, classes: string[]}} changes
 * @property {boolean} pending
 * @property {string[]} problems
 * @property {number} minSimilarity
 * @property {number} step
 *
 * @typedef {{kind: string} & Record<string, string | number>} Action as Edit.java has it
 * @typedef {{step: number, text: string, videos: string[]}} Step
 */

/**
 * @param {string} video
 * @param {number} id
 */
export const keyOf = (video, id) => `${id} ${video}`;

/** Fires "tracks" when tracks have changed, and "status" when anything else has. */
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
  /** Why the server cannot be asked. */
  away = "";
  /** @type {Promise<unknown>} */
  #queue = Promise.resolve();
  /**
   * Videos from before the server read the folder again. They stay until it is known which of them are gone.
   * @type {Set<string>}
   */
  #stale = new Set();

  /** Asks for changes now and then, for as long as the page is open. */
  async watch() {
    await this.#enqueue(() => this.#poll());
    setTimeout(() => this.watch(), this.state?.changes.unread ? 300 : this.state?.pending ? 700 : 2000);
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
    return this.#save(async () => {
      /** @type {Map<string, number[]>} */
      const byVideo = new Map(video ? [[video, []]] : []);
      for (const track of tracks) {
        const now = this.tracks.get(track.key);
        if (now?.look !== track.look || now.epoch !== track.epoch) {
          throw new Refusal(409, `Nothing was saved: track ${track.id} of ${track.video} has changed in the meantime.`);
        }
        if (!byVideo.has(track.video)) byVideo.set(track.video, []);
        byVideo.get(track.video)?.push(track.id);
      }
      const targets = [...byVideo].map(([id, ids]) => ({
        video: id,
        revision: this.videos.get(id)?.revision,
        tracks: ids,
      }));
      /** @type {State} */
      const state = await post("edit", { edit: { action, targets }, since: this.#version });
      const videos = [...byVideo.keys()];
      this.done.push({ step: state.step, text, videos });
      this.undone = [];
      this.#take(state, videos);
      tell(text);
    });
  }

  undo() {
    return this.#save(() => this.#revert(this.done, this.undone, "Undone"));
  }

  redo() {
    return this.#save(() => this.#revert(this.undone, this.done, "Done again"));
  }

  /**
   * @param {Step[]} from
   * @param {Step[]} to
   * @param {string} word
   */
  async #revert(from, to, word) {
    const last = from.at(-1);
    if (!last) return;
    /** @type {State} */
    const state = await post("undo", { step: last.step, since: this.#version }).catch((error) => {
      // Somebody else's edit came after it, so it can never be undone.
      if (error.status === 409) from.pop();
      throw error;
    });
    from.pop();
    to.push({ ...last, step: state.step });
    this.#take(state, last.videos);
    tell(`${word}: ${last.text}`);
  }

  /** @param {() => Promise<void>} work */
  async #save(work) {
    this.saving++;
    this.dispatchEvent(new Event("status"));
    try {
      await this.#enqueue(work);
      return true;
    } catch (error) {
      await this.#enqueue(() => this.#poll());
      report(error);
      return false;
    } finally {
      this.saving--;
      this.dispatchEvent(new Event("status"));
    }
  }

  /** @param {() => Promise<void>} work */
  #enqueue(work) {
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
      if (this.#take(state, [])) tell("Some tracks were changed in another tab or by another run.");
    } catch (error) {
      this.away = error instanceof Error ? error.message : String(error);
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
    this.state = state;
    if (whole) this.#stale = new Set(this.videos.keys());
    let changed = false;
    let foreign = false;
    for (const video of videos) {
      const before = this.videos.get(video.id);
      this.#stale.delete(video.id);
      if (before?.revision === video.revision) continue;
      const others = before !== undefined && !own.includes(video.id);
      this.#put({ ...video, epoch: (before?.epoch ?? 0) + Number(others) });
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
    return foreign;
  }

  /** @param {Cards} video */
  #put(video) {
    this.#forgetTracks(video.id);
    this.videos.set(video.id, video);
    for (const track of video.tracks) {
      Object.assign(track, { video: video.id, key: keyOf(video.id, track.id), epoch: video.epoch });
      this.tracks.set(track.key, track);
    }
  }

  /** @param {string} video */
  #forgetTracks(video) {
    for (const track of this.videos.get(video)?.tracks ?? []) this.tracks.delete(track.key);
  }
}

export const store = new Store();

/**
 * How alike all tracks are to some.
 * @param {Card[]} examples
 * @returns {Promise<{looks: Record<string, number>, missing: number}>} similarities by look, and the number of tracks without one yet
 */
export const similarTo = (examples) =>
  post("similar", { examples: examples.map(({ video, look }) => ({ video, look })) });
