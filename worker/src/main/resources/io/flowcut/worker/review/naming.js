// Asks for a class name, and offers it for the tracks that look like those that were named.
import { counted, element, find } from "../report/dom.js";
import { report } from "./api.js";
import { button, caption } from "./controls.js";
import { similarTo, store } from "./store.js";
import { loadThumbnail } from "./thumbnails.js";

/** @import { Card } from "./store.js" */

/** Tracks in one offer, and the latest named ones that they are compared with. */
const OFFERED = 24;
const EXAMPLES = 16;

/** By how much a similarity exceeds the threshold for the track to be chosen beforehand. */
const MARGIN = 0.1;

/**
 * @param {number} tracks how many get the name
 * @returns {Promise<string>} empty when the person cancels
 */
export function askName(tracks) {
  const dialog = find("#naming", HTMLDialogElement);
  const input = find("#class-name", HTMLInputElement);
  find("#naming-title").textContent = `Class of ${tracks ? counted(tracks, "track") : "the next objects"}`;
  find("#class-names").replaceChildren(...(store.state?.changes.classes ?? []).map((name) => new Option(name)));
  input.value = "";
  dialog.showModal();
  return new Promise((resolve) => {
    dialog.oncancel = () => resolve("");
    find("#naming form").onsubmit = (event) => {
      event.preventDefault();
      dialog.close();
      resolve(input.value.trim());
    };
  });
}

export class Offer {
  /**
   * By class: the tracks that the person named, and the looks that they declined.
   * @type {Map<string, {examples: Card[], declined: Set<string>}>}
   */
  #classes = new Map();
  /** @type {{name: string, tracks: Card[], wanted: Set<Card>} | undefined} */
  #shown;
  /** Counts the searches; only the latest one goes on. */
  #search = 0;
  #yes;

  /** @param {(tracks: Card[], name: string) => void} onAccept */
  constructor(onAccept) {
    this.#yes = button("#offer-yes", () => {
      const shown = this.#shown;
      if (!shown) return;
      this.#decline(shown.tracks.filter((track) => !shown.wanted.has(track)));
      onAccept([...shown.wanted], shown.name);
    });
    button("#offer-no", () => this.#decline(this.#shown?.tracks ?? []));
    store.addEventListener("tracks", () => this.#prune());
  }

  /**
   * Looks for more tracks of a class. While embeddings are missing, it looks again until it finds some.
   * @param {Card[]} named as they were before they got the name
   */
  async after(named) {
    const name = store.tracks.get(named[0].key)?.name;
    this.close();
    if (!name || name === "object") return;
    const known = this.#classes.get(name) ?? { examples: [], declined: new Set() };
    this.#classes.set(name, known);
    known.examples.push(...named.slice(0, EXAMPLES));
    const search = this.#search;
    try {
      while (search === this.#search) {
        known.examples = known.examples
          .filter(({ key, look }) => store.tracks.get(key)?.look === look && store.tracks.get(key)?.name === name)
          .slice(-EXAMPLES);
        const [{ looks, missing }, rivals] = await Promise.all([similarTo(known.examples), similarTo(rivalsOf(name))]);
        if (search !== this.#search) return;
        const least = store.state?.minSimilarity ?? 1;
        const tracks = [...store.tracks.values()]
          .filter((track) => track.name !== name && isOpen(track) && !known.declined.has(track.look))
          .filter(({ look }) => looks[look] >= Math.max(least, rivals.looks[look] ?? -1))
          .sort((a, b) => looks[b.look] - looks[a.look])
          .slice(0, OFFERED);
        // Kindred classes, such as pigs and cows, pass the threshold as well. So only close matches are chosen beforehand.
        const close = tracks.filter(({ look }) => looks[look] >= least + MARGIN);
        if (tracks.length) return this.#show(name, tracks, new Set(close));
        if (!missing) return;
        await new Promise((resolve) => setTimeout(resolve, 2500));
      }
    } catch (error) {
      report(error);
    }
  }

  close() {
    this.#search++;
    this.#shown = undefined;
    find("#offer").hidden = true;
  }

  /** @param {Card[]} tracks */
  #decline(tracks) {
    for (const { look } of tracks) this.#classes.get(this.#shown?.name ?? "")?.declined.add(look);
    this.close();
  }

  /** Takes out the tracks that were edited since they were offered. */
  #prune() {
    if (!this.#shown) return;
    const { name, tracks, wanted } = this.#shown;
    const left = tracks.filter((track) => {
      const now = store.tracks.get(track.key);
      return now?.look === track.look && now.epoch === track.epoch && isOpen(now);
    });
    if (!left.length) this.close();
    else if (left.length < tracks.length) this.#show(name, left, new Set(left.filter((track) => wanted.has(track))));
  }

  /**
   * @param {string} name
   * @param {Card[]} tracks
   * @param {Set<Card>} wanted
   */
  #show(name, tracks, wanted) {
    this.#shown = { name, tracks, wanted };
    const tiles = tracks.map((track, place) => {
      const tile = element("button");
      const image = tile.appendChild(element("img"));
      tile.title = image.alt = `track ${track.id} of ${track.video}`;
      loadThumbnail(image, track);
      tile.onclick = ({ shiftKey }) => {
        if (shiftKey) tracks.forEach((one, i) => (i <= place ? wanted.add(one) : wanted.delete(one)));
        else if (!wanted.delete(track)) wanted.add(track);
        showChoice();
      };
      return tile;
    });
    const showChoice = () => {
      tiles.forEach((tile, i) => (tile.ariaPressed = String(wanted.has(tracks[i]))));
      caption(this.#yes, `Name ${counted(wanted.size, "track")}`);
      this.#yes.disabled = !wanted.size;
    };
    showChoice();
    find("#offer-text").textContent = `${tracks.length === 1 ? "Is this" : "Are these"} “${name}” as well?`;
    find("#offer-tiles").replaceChildren(...tiles);
    find("#offer").hidden = false;
  }
}

/**
 * Tracks that people gave another class, a few of each. A track that is more like one of them is not offered.
 * @param {string} name
 */
function rivalsOf(name) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  return [...store.tracks.values()]
    .filter((track) => !isOpen(track) && track.name !== name)
    .map((track) => ({ track, place: counts.set(track.name, (counts.get(track.name) ?? 0) + 1).get(track.name) ?? 0 }))
    .sort((a, b) => a.place - b.place)
    .slice(0, EXAMPLES)
    .map(({ track }) => track);
}

/**
 * Whether no person has given a track a class.
 * @param {Card} track
 */
const isOpen = (track) => !track.checked || track.name === "object";
