// The button "Learn", how far its job is, and the frames in which the model is least sure.
import { counted, find } from "../report/dom.js";
import { tell } from "./api.js";
import { button, caption, duration } from "./controls.js";
import { store } from "./store.js";

export class Learning {
  /**
   * The unsure frames that the person has looked at since the last round.
   * @type {Set<string>}
   */
  #visited = new Set();
  /** What the person has read and closed. */
  #closed = "";
  #buttons;

  /** @param {(video: string, frame: number) => void} onShow shows a frame in the player */
  constructor(onShow) {
    const next = () => {
      const [first] = this.#unsure();
      this.#visited.add(first.key);
      this.#close();
      onShow(first.video, first.frame);
      tell(first.breaks ? `${counted(first.breaks, "track")} may lack a mask here.` : "The model is uncertain here.");
    };
    this.#buttons = {
      learn: button("#learn", () => store.learn(true)),
      cancel: button("#learn-cancel", () => store.learn(false)),
      close: button("#learn-close", () => this.#close()),
      offer: button("#learn-offer", next),
      next: button("#next-unsure", next),
    };
    store.addEventListener("status", () => this.#show());
  }

  /** The least sure frame of each video, then the second of each, and so on. */
  #unsure() {
    return [...store.videos.values()]
      .flatMap(({ id, unsure }) => unsure.map((one, rank) => ({ ...one, rank, video: id, key: `${one.frame} ${id}` })))
      .filter(({ key }) => !this.#visited.has(key))
      .sort((a, b) => this.#turn(a.video) - this.#turn(b.video) || a.rank - b.rank || b.doubt - a.doubt);
  }

  /** @param {string} video */
  #turn(video) {
    return [...this.#visited].filter((key) => key.endsWith(` ${video}`)).length;
  }

  #close() {
    if (store.state?.learning.state !== "RUNNING") this.#closed = store.state?.learning.state ?? "";
    this.#show();
  }

  #show() {
    if (!store.state) return;
    const { state, text, done, total, secondsLeft } = store.state.learning;
    const { learn, cancel, close, offer, next } = this.#buttons;
    const running = state === "RUNNING";
    if (running) {
      this.#closed = "";
      this.#visited.clear();
    }
    const left = store.state.changes.unread ? 0 : this.#unsure().length;
    Object.assign(find("#learning"), { hidden: state === "IDLE" || state === this.#closed, className: `bar ${state}` });
    find("#learn-left").textContent = secondsLeft > 0 ? `about ${duration(secondsLeft)} left in this stage` : "";
    Object.assign(find("#learn-text"), { textContent: text, title: text });
    const bar = find("#learn-progress", HTMLProgressElement);
    if (total) bar.value = done / total;
    else bar.removeAttribute("value");
    bar.hidden = cancel.hidden = !running;
    learn.disabled = close.hidden = running;
    offer.hidden = state !== "DONE" || !left;
    next.disabled = !left || running;
    if (next.value !== String(left)) caption(next, `Uncertain frame${left ? `, ${left} left` : ""}`);
    next.value = String(left);
  }
}
