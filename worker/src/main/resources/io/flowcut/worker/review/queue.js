// The objects that wait for propagation, and the last ones that were saved.
import { element, find } from "../report/dom.js";
import { duration } from "./controls.js";
import { isOpen, outcome, store, taskOf } from "./store.js";

/** @import { Job } from "./store.js" */

/** Saved objects that are listed. */
const SAVED = 3;

export class Queue {
  root = find("#queue");
  /**
   * Rows are kept, so that a button does not vanish under the mouse.
   * @type {Map<string, HTMLElement>}
   */
  #rows = new Map();
  /** When the running object was first seen, and how far it was. */
  #pace = { id: "", time: 0, done: 0 };
  #onShow;

  /** @param {(job: Job) => void} onShow shows an object in the player */
  constructor(onShow) {
    this.#onShow = onShow;
    store.addEventListener("status", () => this.#update());
  }

  #update() {
    const all = store.state?.queue ?? [];
    const jobs = [
      ...all.filter((job) => job.state !== "SAVED"),
      ...all
        .filter((job) => job.state === "SAVED" && job.total > 1)
        .slice(-SAVED)
        .reverse(),
    ];
    const open = all.filter(isOpen).length;
    this.root.hidden = !jobs.length;
    find("#queue h2").textContent = open ? `Propagation: ${open} to do` : "Propagation";
    for (const [id, row] of this.#rows) {
      if (jobs.some((job) => job.id === id)) continue;
      row.remove();
      this.#rows.delete(id);
    }
    jobs.forEach((job, place) => {
      const row = this.#rows.get(job.id) ?? this.#newRow(job.id);
      row.style.order = String(place);
      this.#fill(row, job);
    });
  }

  /** @param {string} id */
  #newRow(id) {
    const row = find("#queue ul").appendChild(element("li"));
    row.append(element("button", "", "show"), element("button", "Save", "keep"), element("button", "✕", "drop"));
    row.append(element("progress"), element("span", "", "hint"));
    this.#rows.set(id, row);
    return row;
  }

  /**
   * @param {HTMLElement} row
   * @param {Job} job
   */
  #fill(row, job) {
    const [show, keep, drop, progress, state] = row.children;
    const saved = job.state === "SAVED";
    row.className = job.state.toLowerCase();
    show.textContent = saved ? outcome(job) : taskOf(job);
    Object.assign(show, { title: "Show it in the player", onclick: () => this.#onShow(job) });
    Object.assign(keep, {
      hidden: saved || job.state === "WAITING",
      title: "Stop here, and save the masks so far",
      onclick: () => store.stop(job, true),
    });
    Object.assign(drop, {
      title: saved ? "Remove it from this list" : "Cancel",
      onclick: () => store.stop(job, false),
    });
    Object.assign(progress, { hidden: job.state !== "RUNNING", max: job.total, value: job.done });
    const text = { WAITING: "waits", RUNNING: this.#progress(job), SAVED: "", FAILED: job.problem }[job.state];
    state.textContent = [job.video, text].filter(Boolean).join(" · ");
  }

  /** @param {Job} job */
  #progress({ id, state, done, total }) {
    if (state !== "RUNNING") return "";
    const time = performance.now();
    // The first frames include the loading of SAM.
    if (this.#pace.id !== id || done < 3) this.#pace = { id, time, done };
    const frames = done - this.#pace.done;
    const seconds = ((time - this.#pace.time) / 1000 / frames) * (total - done);
    return `${done}/${total}` + (frames > 2 ? `, up to ${duration(seconds)}` : "");
  }
}
