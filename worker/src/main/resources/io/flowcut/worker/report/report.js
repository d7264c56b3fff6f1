// The report: what a run was, and its videos in the player.
import { counted, element, find, nounFor } from "./dom.js";
import { showDoubts } from "./doubts.js";
import { shortNames } from "./ids.js";
import { showOverview } from "./overview.js";
import { Player, indicesOf } from "./player.js";

/** @import { DoubtRanking, Jump } from "./doubts.js" */
/** @import { Footage } from "./player.js" */
/** @import { ReportedVideo } from "./overview.js" */
/**
 * @typedef {object} Run run.json
 * @property {string} name
 * @property {string} state
 * @property {string} labelledBy
 * @property {string} startedAt
 * @property {number} seconds
 * @property {number} framesPerSecond
 * @property {Record<string, number>} counts
 * @property {{namedBy: string, leftOut: number, tracks: Record<string, number>}} [classes]
 * @property {DoubtRanking} doubts
 * @property {{videoId: string, errorType: string, message: string}[]} failures
 * @property {{step: string, computed: number, reused: number, seconds: number}[]} steps
 * @property {(Record<"videoId" | "width" | "height" | "masks" | "tracks" | "segments", string | number> & {footage: Footage})[]} videos
 * @property {Record<string, Record<string, unknown>>} config
 * @property {Record<string, string>} versions
 * @property {Record<string, string>} digests
 *
 * @typedef {{file: string, warnings: string[]}} Source
 */

/** @type {{summary: Run, folder?: string, estimate?: string, videos: ReportedVideo[], sources: Record<string, Source>, histogram: number[], warnings: string[], notes: string[]}} */
const data = JSON.parse(find("#data").textContent ?? "");
const run = data.summary;

/**
 * @param {string} table its selector
 * @param {(string | number | Node)[]} cells
 * @param {"td" | "th"} tag
 */
function row(table, cells, tag = "td") {
  const line = find(table).appendChild(element("tr"));
  for (const cell of cells) {
    if (cell instanceof Node) line.appendChild(element("td")).append(cell);
    else line.append(element(tag, cell, typeof cell === "number" ? "number" : ""));
  }
}

/** @param {number} n */
const count = (n) => n.toLocaleString("en");

function showCounts() {
  document.title = `FlowCut ${run.name}`;
  find("#name").textContent = run.name;
  find("#subtitle").textContent =
    `${run.startedAt} · ${run.seconds.toFixed(1)} s · ${run.framesPerSecond.toFixed(2)} frames/s · ` +
    `labelled by: ${run.labelledBy} · ${run.state === "done" ? "done" : "done, with skipped videos"}`;
  const { videos, skippedVideos, frames, masks, tracks, segments } = run.counts;
  const cards = {
    video: videos,
    "skipped video": skippedVideos,
    frame: frames,
    mask: masks,
    track: tracks,
    "training segment": segments,
  };
  for (const [noun, value] of Object.entries(cards)) {
    const card = find("#cards").appendChild(element("div", undefined, "card"));
    card.append(element("b", count(value)), element("span", nounFor(value, noun)));
  }
}

function showClasses() {
  if (!run.classes) return;
  find("#classes").hidden = false;
  const left = run.classes.leftOut;
  find("#classes p").textContent =
    `Named by ${run.classes.namedBy}.` +
    (left ? ` ${count(left)} ${left === 1 ? "track was" : "tracks were"} dropped for matching no class.` : "");
  for (const [name, tracks] of Object.entries(run.classes.tracks)) {
    const chip = find("#classes ul").appendChild(element("li", `${name} `));
    chip.append(element("b", count(tracks)));
  }
}

function showNotes() {
  const skipped = run.failures.map((f) => `skipped ${f.videoId} (${f.errorType}): ${f.message}`);
  const notes = [...data.warnings, ...skipped, ...data.notes];
  if (!notes.length) return;
  const list = element("ul");
  list.append(...notes.map((note) => element("li", note)));
  find("#notes").hidden = false;
  find("#notes").append(element("h2", "Warnings"), list);
}

function showStages() {
  row("#stages", ["stage", "computed", "reused", "seconds", "ms/frame", ""], "th");
  const longest = Math.max(1e-9, ...run.steps.map((step) => step.seconds));
  for (const { step, computed, reused, seconds } of run.steps) {
    const meter = element("div", undefined, "meter");
    meter.style.width = `${(100 * seconds) / longest}%`;
    const each = computed ? +((1000 * seconds) / computed).toFixed(1) : "–";
    row("#stages", [step, computed, reused, +seconds.toFixed(2), each, meter]);
  }
}

function showHistogram() {
  const bins = data.histogram;
  const [width, height, low] = [420, 150, 130];
  const most = Math.max(1, ...bins);
  const bar = width / bins.length;
  const shapes = bins.map((n, i) => {
    const h = (low - 18) * (n / most);
    const range = `${(i / bins.length).toFixed(2)} to ${((i + 1) / bins.length).toFixed(2)}`;
    return `<rect x="${i * bar + 1}" y="${low - h}" width="${bar - 2}" height="${h}">
      <title>${counted(n, "mask")} with a score from ${range}</title></rect>`;
  });
  find("#histogram").innerHTML = `
    <svg viewBox="0 0 ${width} ${height}" width="100%" role="img" aria-label="Histogram of mask quality scores">
      ${shapes.join("")}
      <text x="0" y="${height - 4}">0</text>
      <text x="${width / 2}" y="${height - 4}" text-anchor="middle">quality score</text>
      <text x="${width}" y="${height - 4}" text-anchor="end">1</text>
      <text x="0" y="12">tallest bar: ${counted(most, "mask")}</text>
    </svg>`;
}

function showTables() {
  row("#all", ["video", "size", "frames", "masks", "tracks", "segments", "source", "warnings"], "th");
  for (const v of run.videos) {
    const { file, warnings } = data.sources[v.videoId];
    const size = `${v.width}×${v.height}`;
    const frames = indicesOf(v.footage.labelled).length;
    row("#all", [v.videoId, size, frames, v.masks, v.tracks, v.segments, file, warnings.join("; ")]);
  }
  for (const [section, keys] of Object.entries(run.config)) {
    for (const [key, value] of Object.entries(keys)) {
      row("#config", [`${section}.${key}`, typeof value === "object" ? JSON.stringify(value) : String(value)]);
    }
  }
  for (const entry of Object.entries({ ...run.versions, ...run.digests })) row("#versions", entry);
}

/** @param {string} text */
const quoted = (text) => (/^[\w./:@%+=-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/**
 * The file of a video, and the number of its tracks in each class.
 * @param {ReportedVideo} video
 */
function describe({ id, tracks }) {
  /** @type {Map<string, number>} */
  const classes = new Map();
  for (const track of tracks) {
    const name = track.checked ?? track.named?.name ?? "object";
    classes.set(name, (classes.get(name) ?? 0) + 1);
  }
  return [data.sources[id].file, ...[...classes].map(([name, n]) => `${name}: ${counted(n, "track")}`)].join(" · ");
}

/**
 * The file name of a video, after its id if the two differ. A large job's page does not know every video's file.
 * @param {string} id
 */
function videoName(id) {
  const file = data.sources[id]?.file.replace(/\/$/, "").split("/").at(-1) ?? id;
  // The id of a clip is the name of its file, followed by its times.
  if (id.startsWith(`${file.replace(/\.[^.]*$/, "")}_`)) return id;
  return file === id || file.startsWith(`${id}.`) ? file : `${id}: ${file}`;
}

function showVideos() {
  const player = new Player(find("#player"));
  const videos = find("#videos", HTMLSelectElement);
  const names = shortNames(
    data.videos.map((v) => videoName(v.id)),
    48,
  );
  for (const v of data.videos) {
    const frames = counted(indicesOf(v.footage.labelled).length, "frame");
    videos.append(new Option(`${names.get(videoName(v.id))} (${frames}, ${counted(v.tracks.length, "track")})`));
  }
  /** @param {number} index */
  const show = (index) => {
    const video = data.videos[index];
    if (!video) return;
    videos.selectedIndex = index;
    find("#source").textContent = describe(video);
    player.show(video, {
      indices: video.frames.map((frame) => frame.index),
      milliseconds: 120,
      load: async (wanted) => video.frames.find((frame) => frame.index === wanted),
    });
    showOverview(video, player);
    const folder = quoted(data.folder ?? "");
    const single = data.videos.length > 1 ? ` --video ${quoted(video.id)}` : "";
    find("#export").hidden = !data.folder;
    find("#serve").textContent = `flowcut review ${folder} --serve`;
    find("#table").textContent = `flowcut export ${folder} --format table --out tables`;
    find("#cvat").textContent = `flowcut export ${folder}${single} --format cvat --out ${quoted(video.id)}.zip`;
  };
  videos.onchange = () => show(videos.selectedIndex);
  find("#previous").onclick = () => show(videos.selectedIndex - 1);
  find("#next").onclick = () => show(videos.selectedIndex + 1);
  document.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target instanceof HTMLSelectElement) return;
    if (event.key === " " && event.target instanceof HTMLButtonElement) return;
    if (event.key === "ArrowUp") show(videos.selectedIndex - 1);
    else if (event.key === "ArrowDown") show(videos.selectedIndex + 1);
    else if (!player.key(event)) return;
    event.preventDefault();
  });
  show(0);

  /** @type {Map<string, Jump>} */
  const jumps = new Map();
  for (const [index, video] of data.videos.entries()) {
    jumps.set(video.id, (frame) => {
      show(index);
      player.goTo(frame);
      find("#viewer").scrollIntoView();
    });
  }
  showDoubts(run.doubts, videoName, jumps);
}

showCounts();
showClasses();
Object.assign(find("#estimate"), { textContent: data.estimate, hidden: !data.estimate });
showNotes();
showStages();
showHistogram();
showTables();
if (data.videos.length) showVideos();
else find("#viewer").hidden = true;
