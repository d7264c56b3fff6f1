// The gallery: a grid of all tracks, of which only the rows on the screen are in the page.
import { clamp, counted, element, find } from "../report/dom.js";
import { report } from "./api.js";
import { button, setOptions, videoOptions } from "./controls.js";
import { similarTo, store } from "./store.js";
import { loadThumbnail } from "./thumbnails.js";

/** @import { Card } from "./store.js" */

/** In pixels: the least width of a tile, and the height of its caption. */
const TILE = 148;
const CAPTION = 36;

/** The words for the usual order of each sorting, and for its reverse. */
const ORDERS = new Map([
  ["doubt", ["most doubtful first", "least doubtful first"]],
  ["added", ["added first", "added last"]],
  ["dropped", ["dropped first", "dropped last"]],
  ["score", ["lowest first", "highest first"]],
  ["size", ["smallest first", "largest first"]],
  ["similarity", ["most similar first", "least similar first"]],
]);

export class Gallery {
  #grid = find("#grid");
  #sort = find("#sort", HTMLSelectElement);
  #classes = find("#class-filter", HTMLSelectElement);
  #videos = find("#video-filter", HTMLSelectElement);
  #unchecked = find("#unchecked", HTMLInputElement);
  #reversed = false;
  /**
   * Keys of all tracks, also of deleted ones: an edit moves no tile, and undoing it brings the track back to its place.
   * @type {string[]}
   */
  #order = [];
  /** @type {Card[]} */
  #shown = [];
  /** @type {Map<string, Card>} */
  #selected = new Map();
  /** @type {Set<string>} */
  #waiting = new Set();
  /** @type {Map<string, HTMLElement>} */
  #tiles = new Map();
  #cursor = 0;
  /** Whether the person has begun to work in the present order. */
  #touched = false;
  /** @type {{examples: Card[], looks: Record<string, number>, missing: number}} */
  #similar = { examples: [], looks: {}, missing: 0 };
  #columns = 1;
  #rowHeight = TILE + CAPTION;
  #onSelect;
  #onOpen;

  /**
   * @param {() => void} onSelect is told that the targets may have changed
   * @param {(track: Card) => void} onOpen shows a track in the player
   */
  constructor(onSelect, onOpen) {
    this.#onSelect = onSelect;
    this.#onOpen = onOpen;
    this.#sort.onchange = () => (this.#sort.value === "similarity" ? this.sortBySimilarity() : this.#restart(false));
    button("#reverse", () => this.#restart(!this.#reversed));
    for (const filter of [this.#classes, this.#videos, this.#unchecked]) {
      filter.onchange = () => this.#restart(this.#reversed);
    }
    this.#grid.onscroll = () => {
      this.#touched ||= this.#grid.scrollTop > 0;
      this.#draw();
    };
    new ResizeObserver(() => this.#draw()).observe(this.#grid);
    store.addEventListener("tracks", () => this.#update());
  }

  /** The tracks that an action is for: the selected ones, or else the one at the cursor if that is on the screen. */
  targets() {
    if (this.#selected.size) return [...this.#selected.values()];
    const top = Math.floor(this.#cursor / this.#columns) * this.#rowHeight - this.#grid.scrollTop;
    const visible = top > -this.#rowHeight && top < this.#grid.clientHeight;
    return visible ? this.#shown.slice(this.#cursor, this.#cursor + 1) : [];
  }

  /** The video that the gallery is filtered by, if any. */
  get video() {
    return this.#videos.value;
  }

  /**
   * Goes on to the next track at once, while an edit is being saved.
   * @param {Card[]} tracks
   * @param {Promise<boolean>} saved
   */
  async edited(tracks, saved) {
    if (!this.#selected.size && tracks[0] === this.#shown[this.#cursor]) this.#moveTo(this.#cursor + 1);
    this.#selected.clear();
    this.#touched = true;
    for (const { key } of tracks) this.#waiting.add(key);
    this.#draw();
    await saved;
    for (const { key } of tracks) this.#waiting.delete(key);
    this.#draw();
  }

  /** The tracks in the rows that are whole on the screen. */
  onScreen() {
    const first = Math.ceil((this.#grid.scrollTop - 8) / this.#rowHeight);
    const end = Math.floor((this.#grid.scrollTop + this.#grid.clientHeight + CAPTION) / this.#rowHeight);
    return this.#shown.slice(first * this.#columns, end * this.#columns);
  }

  /**
   * Scrolls to the tracks that follow one.
   * @param {Card} track
   */
  goBeyond(track) {
    // Accepted tracks leave a gallery of unchecked ones, and the next ones move up by themselves.
    if (this.#unchecked.checked) return;
    this.#cursor = Math.min(this.#shown.length - 1, this.#shown.indexOf(track) + 1);
    this.#grid.scrollTop = Math.floor(this.#cursor / this.#columns) * this.#rowHeight;
    this.#draw();
  }

  /** @returns {boolean} whether the gallery has an unchecked track, which the cursor goes to */
  nextUnchecked() {
    const places = [...this.#shown.keys()].filter((index) => !this.#shown[index].checked);
    if (!places.length) return false;
    this.#moveTo(places.find((index) => index > this.#cursor) ?? places[0]);
    this.#selected.clear();
    this.#touched = true;
    this.#draw();
    return true;
  }

  async sortBySimilarity() {
    const examples = this.targets();
    this.#sort.value = "similarity";
    this.#similar = { examples, looks: {}, missing: 0 };
    try {
      for (let first = true; first || this.#similar.missing; first = false) {
        if (!first) await new Promise((resolve) => setTimeout(resolve, 2500));
        const scores = await similarTo(examples);
        if (this.#similar.examples !== examples || this.#sort.value !== "similarity") return;
        this.#similar = { examples, ...scores };
        if (first) this.#restart(false);
        else this.#update();
      }
    } catch (error) {
      report(error);
    }
  }

  /**
   * Obeys a key.
   * @param {KeyboardEvent} event
   * @returns {boolean} whether it is one of the gallery's
   */
  key({ key, shiftKey, ctrlKey, metaKey }) {
    const screen = Math.max(this.#columns, this.onScreen().length);
    /** @type {Record<string, number | undefined>} */
    const steps = {
      ArrowLeft: -1,
      ArrowRight: 1,
      ArrowUp: -this.#columns,
      ArrowDown: this.#columns,
      PageUp: -screen,
      PageDown: screen,
      Home: -Infinity,
      End: Infinity,
    };
    const from = this.#cursor;
    if (ctrlKey || metaKey) {
      if (key !== "a") return false;
      this.#selectRange(0, this.#shown.length - 1);
    } else if (steps[key]) {
      this.#moveTo(from + steps[key]);
      if (shiftKey) this.#selectRange(from, this.#cursor);
    } else if (key === " ") this.#toggle(from);
    else if (key === "Escape") this.#selected.clear();
    else return false;
    this.#touched = true;
    this.#draw();
    return true;
  }

  /** @param {number} index */
  #moveTo(index) {
    this.#cursor = clamp(index, 0, this.#shown.length - 1);
    const top = Math.floor(this.#cursor / this.#columns) * this.#rowHeight;
    this.#grid.scrollTop = clamp(this.#grid.scrollTop, top + this.#rowHeight - this.#grid.clientHeight, top);
  }

  /** @param {number} index */
  #toggle(index) {
    const track = this.#shown[index];
    if (track && !this.#selected.delete(track.key)) this.#selected.set(track.key, track);
  }

  /**
   * @param {number} one
   * @param {number} other
   */
  #selectRange(one, other) {
    for (const track of this.#shown.slice(Math.min(one, other), Math.max(one, other) + 1)) {
      this.#selected.set(track.key, track);
    }
  }

  /** @param {boolean} reversed */
  #restart(reversed) {
    this.#reversed = reversed;
    this.#touched = false;
    this.#selected.clear();
    this.#order = [];
    this.#grid.scrollTop = 0;
    this.#update();
  }

  /**
   * What tracks are sorted by, the lowest first.
   * @param {Card} track
   */
  #rank(track) {
    const by = this.#sort.value;
    if (by === "score" || by === "size") return track[by];
    if (by === "change") return -track.unmatched;
    // Those without an embedding yet come last.
    if (by === "similarity") return -(this.#similar.looks[track.look] ?? (this.#reversed ? 2 : -2));
    return -track.doubt + track.score / 100;
  }

  #update() {
    const current = this.#shown[this.#cursor]?.key;
    this.#reorder();
    this.#updateFilters();
    const [name, video, unchecked] = [this.#classes.value, this.#videos.value, this.#unchecked.checked];
    this.#shown = this.#order
      .flatMap((key) => store.tracks.get(key) ?? [])
      .filter((t) => (!name || t.name === name) && (!video || t.video === video) && !(unchecked && t.checked));
    const shown = new Set(this.#shown);
    const kept = [...this.#selected.values()].flatMap(({ key, epoch }) => {
      const now = store.tracks.get(key);
      return now?.epoch === epoch && shown.has(now) ? [now] : [];
    });
    this.#selected = new Map(kept.map((track) => [track.key, track]));
    const moved = this.#shown.findIndex((track) => track.key === current);
    this.#cursor = !this.#touched ? 0 : moved < 0 ? clamp(this.#cursor, 0, this.#shown.length - 1) : moved;
    const compared = store.state?.changes.compared ?? "";
    find("#sort [value=change]").hidden = !compared;
    const order = this.#sort.value === "change" ? compared : this.#sort.value;
    find("#reverse").textContent = ORDERS.get(order)?.[Number(this.#reversed)] ?? "";
    const comparing = this.#sort.value === "similarity" && this.#similar.missing;
    find("#shown").textContent =
      counted(this.#shown.length, "track") +
      (comparing ? `, ${this.#similar.missing} still to be compared` : " · click to select, double-click to play");
    this.#draw();
  }

  /** Tracks stay where they are up to the end of the screen once the person works there, or while videos are still being read. */
  #reorder() {
    const rows = Math.ceil((this.#grid.scrollTop + this.#grid.clientHeight) / this.#rowHeight);
    const last = this.#shown[Math.min(this.#shown.length - 1, Math.max(this.#cursor, rows * this.#columns - 1))];
    const stays = this.#touched || store.state?.changes.unread;
    const end = this.#shown.at(-1) === last ? this.#order.length : this.#order.indexOf(last.key) + 1;
    const fixed = new Set(stays ? this.#order.slice(0, end) : []);
    const sign = this.#reversed ? -1 : 1;
    const rest = [...store.tracks.values()]
      .filter((track) => !fixed.has(track.key))
      .map((track) => ({ key: track.key, rank: sign * this.#rank(track) }))
      .sort((a, b) => a.rank - b.rank);
    this.#order = [...fixed, ...rest.map(({ key }) => key)];
  }

  #updateFilters() {
    const counts = new Map(this.#classes.value ? [[this.#classes.value, 0]] : []);
    for (const { name } of store.tracks.values()) counts.set(name, (counts.get(name) ?? 0) + 1);
    const names = [...counts].sort(([a], [b]) => a.localeCompare(b));
    setOptions(this.#classes, [["", "all"], ...names.map(([name, n]) => option(name, n))]);
    setOptions(this.#videos, [["", "all"], ...videoOptions()]);
  }

  #draw() {
    const tiles = find("#tiles");
    // It has no size while the player is shown.
    if (!tiles.clientWidth) return;
    this.#columns = Math.max(1, Math.floor(tiles.clientWidth / TILE));
    const width = Math.floor(tiles.clientWidth / this.#columns);
    this.#rowHeight = width + CAPTION;
    tiles.style.setProperty("--tile", `${width}px`);
    tiles.style.height = `${Math.ceil(this.#shown.length / this.#columns) * this.#rowHeight}px`;
    const first = Math.floor(this.#grid.scrollTop / this.#rowHeight) * this.#columns;
    // The next screen is loaded while the person looks at this one.
    const end = first + (2 * Math.ceil(this.#grid.clientHeight / this.#rowHeight) + 1) * this.#columns;
    const earlier = this.#tiles;
    this.#tiles = new Map();
    this.#shown.slice(first, end).forEach((track, i) => {
      const name = `${track.look} ${track.key}`;
      const tile = earlier.get(name) ?? tiles.appendChild(this.#newTile(track));
      earlier.delete(name);
      this.#tiles.set(name, tile);
      this.#fill(tile, track, first + i);
      tile.style.left = `${(i % this.#columns) * width}px`;
      tile.style.top = `${Math.floor((first + i) / this.#columns) * this.#rowHeight}px`;
    });
    for (const tile of earlier.values()) tile.remove();
    this.#onSelect();
  }

  /** @param {Card} track */
  #newTile(track) {
    const tile = element("div", undefined, "tile");
    tile.role = "option";
    tile.dataset.key = track.key;
    const image = element("img");
    image.alt = `track ${track.id} of ${track.video}`;
    loadThumbnail(image, track);
    tile.onmouseenter = () => loadThumbnail(image, track, 1);
    tile.onmouseleave = () => loadThumbnail(image, track);
    tile.append(image, element("p"), element("p"));
    return tile;
  }

  /**
   * @param {HTMLElement} tile
   * @param {Card} track
   * @param {number} index
   */
  #fill(tile, track, index) {
    const [, upper, lower] = tile.children;
    const similarity = this.#similar.looks[track.look];
    /** @type {Record<string, string | undefined>} */
    const values = {
      change: `${Math.round(100 * track.unmatched)}%`,
      size: `${(100 * track.size).toPrecision(2)}%`,
      similarity: similarity?.toFixed(2) ?? "…",
    };
    const name = track.name === "object" ? [] : [element("b", track.name)];
    upper.replaceChildren(
      element("span", `${track.id} · ${store.shortName(track.video)}`, "where"),
      element("span", values[this.#sort.value] ?? track.score.toFixed(2), "value"),
    );
    lower.replaceChildren(...name, element("span", track.why.split(";")[0], "why"));
    tile.title = [
      `${track.video}, track ${track.id}: ${counted(track.frames, "frame")}`,
      ...track.why.split("; "),
    ].join("\n");
    tile.ariaSelected = String(this.#selected.has(track.key));
    tile.classList.toggle("cursor", index === this.#cursor);
    tile.classList.toggle("sure", track.checked);
    tile.classList.toggle("waiting", this.#waiting.has(track.key));
    tile.ondblclick = () => this.#onOpen(track);
    tile.onclick = (event) => {
      if (event.shiftKey) this.#selectRange(this.#cursor, index);
      else this.#toggle(index);
      this.#cursor = index;
      this.#touched = true;
      this.#draw();
    };
  }
}

/**
 * @param {string} value
 * @param {number} tracks
 * @returns {[string, string]}
 */
const option = (value, tracks) => [value, `${value} (${tracks})`];
