// The report of a selection: the chosen clips, and a timeline of each recording.
import { counted, element, find, nounFor } from "./dom.js";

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

/** The seconds between two ticks of a time axis. Longer steps are whole days. */
const TICK_SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10800, 21600, 43200];
const MOST_TICKS = 8;

/** The numbers of clips are written in so many rows, and a digit takes this share of a timeline. */
const NUMBER_ROWS = 3;
const DIGIT = 0.011;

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
  Object.assign(card, { title: name, id: `clip-${clip.rank}`, tabIndex: -1 });
  const caption = card.appendChild(element("figcaption"));
  caption.append(element("strong", `${clip.rank}. ${clip.reason}`));
  caption.append(element("div", name.split("/").slice(-2).join("/")), element("span", times(clip)));
  return card;
}

/**
 * Shows the card of a clip, which may be among those that its list has not drawn yet.
 * @param {RankedClip} clip
 */
function goToClip({ rank }) {
  const more = find("#clips .bar button");
  while (!document.getElementById(`clip-${rank}`) && !more.hidden) more.click();
  find(`#clip-${rank}`).scrollIntoView({ block: "center" });
  find(`#clip-${rank}`).focus();
}

/** @param {Recording} recording */
function timeAxis({ start, end }) {
  const axis = element("div", undefined, "axis");
  const least = (end - start) / MOST_TICKS;
  const step = TICK_SECONDS.find((seconds) => seconds >= least) ?? 86400 * Math.ceil(least / 86400);
  for (let time = step * Math.ceil(start / step); time < end; time += step) {
    const tick = axis.appendChild(element("span", clock(time).replace(/\.0$/, "")));
    tick.style.left = `${(100 * (time - start)) / (end - start)}%`;
  }
  return axis;
}

/**
 * A mark for each clip, with its number below it. Where there is no room for all numbers, the best clips get theirs.
 * @param {Recording & {clips: RankedClip[]}} recording
 */
function clipMarks({ start, end, clips }) {
  const marks = element("div", undefined, "marks");
  /** @type {{middle: number, half: number}[][]} */
  const rows = Array.from({ length: NUMBER_ROWS }, () => []);
  for (const clip of clips) {
    const mark = marks.appendChild(element("button"));
    mark.style.left = `${(100 * (clip.start - start)) / (end - start)}%`;
    mark.style.width = `${(100 * (clip.end - clip.start)) / (end - start)}%`;
    mark.title = mark.ariaLabel = `${clip.rank}. ${clip.reason}, ${times(clip)}`;
    mark.onclick = () => goToClip(clip);
    const middle = ((clip.start + clip.end) / 2 - start) / (end - start);
    const half = (DIGIT * (String(clip.rank).length + 0.5)) / 2;
    const row = rows.findIndex((taken) => taken.every((other) => Math.abs(other.middle - middle) >= other.half + half));
    if (row < 0) continue;
    rows[row].push({ middle, half });
    mark.appendChild(element("b", clip.rank)).style.setProperty("--row", String(row));
  }
  marks.style.setProperty("--rows", String(rows.filter((taken) => taken.length).length));
  return marks;
}

/** @param {Recording & {clips: RankedClip[]}} recording */
function recordingRow(recording) {
  const { name, seconds, emptySeconds } = recording;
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
  strip.append(clipMarks(recording), timeAxis(recording));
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
  const more = find(`${section} .bar button`);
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
    [nounFor(recordings.length, "recording")]: recordings.length.toLocaleString("en"),
    "of footage": duration(data.seconds),
    "has no moving object": percent(data.emptyShare),
    [nounFor(clips.length, "clip")]: clips.length.toLocaleString("en"),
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
