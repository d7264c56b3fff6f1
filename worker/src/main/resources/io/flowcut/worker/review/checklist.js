// The list of places to look at in one video, which a person steps through.
import { element, find } from "../report/dom.js";
import { button, caption, setOptions } from "./controls.js";

/** @import { Place } from "../report/zoom.js" */

/** @typedef {{kind: string, frame: number, tracks: number[], place: Place, why: string, missing: {first: number, end: number} | null}} Suspect as Suspects.java has it */

/** What the list can be narrowed to, each with its kinds. */
const GROUPS = new Map([
  ["Everything", ["doubt", "switch", "missed", "contact"]],
  ["Doubts", ["doubt"]],
  ["Likely errors", ["switch", "missed"]],
  ["Contacts", ["contact"]],
]);

export class Checklist {
  /**
   * The place that is shown.
   * @type {Suspect | undefined}
   */
  current;
  #video = "";
  /** @type {Suspect[]} */
  #all = [];
  /**
   * The places that the person has looked at.
   * @type {Set<string>}
   */
  #visited = new Set();
  #group = find("#suspect-group", HTMLSelectElement);
  #buttons;
  #onVisit;

  /** @param {(suspect: Suspect) => void} onVisit is to show a place, and to {@link mark} it */
  constructor(onVisit) {
    this.#onVisit = onVisit;
    this.#buttons = {
      previous: button("#previous-suspect", () => this.#previous && onVisit(this.#previous)),
      next: button("#next-suspect", () => this.#next && onVisit(this.#next)),
    };
    this.#group.onchange = () => this.#list();
  }

  /**
   * Takes the places of a video as it is now. The current one stays if it is among them.
   * @param {string} video
   * @param {Suspect[]} suspects
   */
  show(video, suspects) {
    const present = this.current && this.#nameOf(this.current);
    this.#video = video;
    this.#all = suspects;
    this.current = suspects.find((one) => this.#nameOf(one) === present);
    this.#list();
  }

  /** @param {Suspect} suspect the one that is shown now */
  mark(suspect) {
    this.current = suspect;
    this.#visited.add(this.#nameOf(suspect));
    this.#list();
  }

  /** @param {Suspect} suspect */
  #nameOf({ kind, frame, tracks }) {
    return `${this.#video} ${kind} ${frame} ${tracks}`;
  }

  /** @param {string} group */
  #of(group) {
    return this.#all.filter(({ kind }) => GROUPS.get(group)?.includes(kind));
  }

  /** The one after the current one. When an edit has settled that, it is the first one that the person has not seen. */
  get #next() {
    const listed = this.#of(this.#group.value);
    const at = listed.findIndex((one) => one === this.current);
    return (at < 0 ? undefined : listed.at(at + 1)) ?? listed.find((one) => !this.#visited.has(this.#nameOf(one)));
  }

  get #previous() {
    const listed = this.#of(this.#group.value);
    return listed.find((_, i) => this.current && listed[i + 1] === this.current);
  }

  #list() {
    setOptions(
      this.#group,
      [...GROUPS.keys()].map((group) => [group, `${group} (${this.#of(group).length})`]),
    );
    const rows = this.#of(this.#group.value).map((suspect) => {
      const row = element("button", suspect.why, suspect.kind);
      row.title = `Frame ${suspect.frame}: ${suspect.why}`;
      row.classList.toggle("visited", this.#visited.has(this.#nameOf(suspect)));
      row.ariaPressed = String(suspect === this.current);
      row.onclick = () => this.#onVisit(suspect);
      return row;
    });
    find("#suspects").replaceChildren(...(rows.length ? rows : [element("p", "No problems found.", "hint")]));
    rows.find((row) => row.ariaPressed === "true")?.scrollIntoView({ block: "nearest" });
    const left = rows.filter((row) => !row.classList.contains("visited")).length;
    this.#buttons.previous.disabled = !this.#previous;
    this.#buttons.next.disabled = !this.#next;
    caption(this.#buttons.next, left ? `Next, ${left} left` : "Next");
  }
}
