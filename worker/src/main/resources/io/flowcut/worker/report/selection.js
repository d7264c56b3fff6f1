// The report of a selection: the chosen clips, and a timeline of each recording.
import { counted, element, find } from "./dom.js";

/** @typedef {{name: string, start: number, end: number, seconds: number, emptySeconds: number, timeline: string}} Recording */
/** @typedef {{recording: number, start: number, end: number, reason: string, image?: string}} ChosenClip */
/** @typedef {ChosenClip & {rank: number}} RankedClip */

/** @type {{name: string, seconds: number, chosenSeconds: number, emptyShare: number, mostImages: number, notes: string[], recordings: Recording[], clips: ChosenClip[]}} */
const data = JSON.parse(find("#data").textContent ?? "");
const clips = data.clips.map((clip, i) => ({ ...clip, rank: i + 1 }));
const recordings = data.recordings.map((one) => ({ ...one, clips: /** @type {RankedClip[]} */ ([]) }));
for (const clip of clips) recordings[clip.recording].clips.push(clip);

/** The items that a list gains at a time. */
const PAGE = 60;

/** @param {number} seconds */
function duration(seconds) {
  if (seconds < 120) return `${seconds.toFixed(0)} s`;
  return seconds < 7200 ? `${(seconds / 60).toFixed(0)} min` : `${Math.round(seconds / 3600).toLocaleString("en")} h`;
}

/**
 * A time as players show it, such as "1:02:03.5".
 * @param {number} seconds
 */
function clock(seconds) {
  const tenths = Math.round(10 * seconds);
  const minutes = String(Math.floor(tenths / 600) % 60).padStart(2, "0");
  return `${Math.floor(tenths / 36000)}:${minutes}:${((tenths % 600) / 10).toFixed(1).padStart(4, "0")}`;
}

/** @param {number} share */
const percent = (share) => `${(100 * share).toFixed(0)}%`;

/** @param {RankedClip} clip */
const times = (clip) => `${clock(clip.start)} to ${clock(clip.end)}`;

/** @param {RankedClip} clip */
function clipCard(clip) {
  const { name } = recordings[clip.recording];
  const card = element("figure", undefined, "card");
  if (clip.image) {
    const image = card.appendChild(element("img"));
    image.src = `data:image/jpeg;base64,${clip.image}`;
    image.alt = `Clip ${clip.rank}`;
  }
  card.title = name;
  const caption = card.appendChild(element("figcaption"));
  caption.append(element("strong", `${clip.rank}. ${clip.reason}`));
  caption.append(element("div", name.split("/").slice(-2).join("/")), element("span", times(clip)));
  return card;
}

/** @param {Recording & {clips: RankedClip[]}} recording */
function recordingRow(recording) {
  const { name, start, end, seconds, emptySeconds } = recording;
  const row = element("div", undefined, "card recording");
  const facts = `${duration(seconds)} · ${percent(emptySeconds / (seconds || 1))} empty · ${counted(recording.clips.length, "clip")}`;
  row.append(name, " ", element("span", facts));
  const strip = row.appendChild(element("div", undefined, "strip"));
  const levels = Array.from(atob(recording.timeline), (level) => level.charCodeAt(0));
  const canvas = Object.assign(strip.appendChild(element("canvas")), { width: levels.length, height: 100 });
  const context = canvas.getContext("2d");
  if (context) {
    context.fillStyle = getComputedStyle(document.documentElement).getPropertyValue("--accent");
    for (const [x, level] of levels.entries()) context.fillRect(x, 100 - level, 1, level);
  }
  for (const clip of recording.clips) {
    const mark = strip.appendChild(element("i"));
    mark.style.left = `${(100 * (clip.start - start)) / (end - start)}%`;
    mark.style.width = `${(100 * (clip.end - clip.start)) / (end - start)}%`;
    mark.title = `${clip.rank}. ${clip.reason}, ${times(clip)}`;
  }
  return row;
}

/**
 * Shows the first items of a list, and further ones whenever its button is pressed.
 * @template T
 * @param {string} section its selector
 * @param {T[]} items
 * @param {(item: T) => HTMLElement} draw
 */
function showList(section, items, draw) {
  const list = find(`${section} .list`);
  const more = find(`${section} button`);
  const extend = () => {
    list.append(...items.slice(list.childElementCount, list.childElementCount + PAGE).map(draw));
    more.hidden = list.childElementCount === items.length;
    more.textContent = `Show more (${(items.length - list.childElementCount).toLocaleString("en")} left)`;
  };
  more.onclick = extend;
  list.replaceChildren();
  extend();
}

function showLists() {
  const wanted = find("#filter", HTMLInputElement).value.toLowerCase();
  /** @param {Recording} recording */
  const matches = (recording) => recording.name.toLowerCase().includes(wanted);
  const matching = clips.filter((clip) => matches(recordings[clip.recording]));
  showList("#clips", matching, clipCard);
  showList("#recordings", recordings.filter(matches), recordingRow);
}

function showSummary() {
  document.title = `FlowCut ${data.name}`;
  find("#name").textContent = data.name;
  const reasons = [...new Set(clips.map((clip) => clip.reason))];
  find("#subtitle").textContent = reasons
    .map((reason) => `${reason}: ${counted(clips.filter((clip) => clip.reason === reason).length, "clip")}`)
    .join(" · ");
  const cards = {
    recordings: recordings.length.toLocaleString("en"),
    "of footage": duration(data.seconds),
    "has no moving object": percent(data.emptyShare),
    clips: clips.length.toLocaleString("en"),
    chosen: duration(data.chosenSeconds),
  };
  for (const [label, value] of Object.entries(cards)) {
    find("#cards")
      .appendChild(element("div", undefined, "card"))
      .append(element("b", value), element("span", label));
  }
  find("#notes").hidden = data.notes.length === 0;
  for (const note of data.notes) find("#notes ul").append(element("li", note));
  if (clips.length > data.mostImages)
    find("#clips .hint").textContent = `The first ${data.mostImages} clips have images.`;
}

showSummary();
showLists();
find("#filter").addEventListener("input", showLists);
