// What happened in a video: the paths of its tracks on the background, and the number of its objects over time.
import { clamp, counted, find } from "./dom.js";
import { colour, rgb } from "./masks.js";

/** @import { Frame, Player, Video } from "./player.js" */
/** @typedef {{frame: number, seconds: number, least: number, mean: number, most: number}} Count */
/** @typedef {{paths: {id: number, pieces: number[][]}[], step: number, counts: Count[], timed: boolean}} Overview as Overview.java has it */
/** @typedef {Video & {frames: Frame[], overview: Overview}} ReportedVideo */

/** The width of the frame in the coordinates of paths. */
const PATH_WIDTH = 2000;

/** Images whose median is the background. */
const BACKGROUND_IMAGES = 9;

/** Its mean level, whether the scene is light or dark. */
const DARK_GREY = 70;

/** The camera is taken to move if a quarter of the pixels differ from the background by more levels than this. */
const STILL_LEVELS = 16;

/**
 * The brightness of a frame's pixels; negative under its masks.
 * @param {Frame} frame
 * @param {Video} video
 */
async function brightness(frame, { width, height }) {
  const image = Object.assign(new Image(), { src: frame.image });
  await image.decode();
  const pen = Object.assign(document.createElement("canvas"), { width, height }).getContext("2d");
  pen?.drawImage(image, 0, 0, width, height);
  const pixels = pen?.getImageData(0, 0, width, height).data ?? [];
  const levels = new Int16Array(width * height);
  for (let p = 0; p < levels.length; p++)
    levels[p] = 1 + (pixels[4 * p] + 2 * pixels[4 * p + 1] + pixels[4 * p + 2]) / 4;
  for (const [, runs] of frame.masks) {
    for (let i = 0, p = 0; i < runs.length; p += runs[i++]) {
      for (let q = p; i % 2 && q < p + runs[i]; q++) levels[q] = -Math.abs(levels[q]);
    }
  }
  return levels;
}

/**
 * The scene without its objects, in dark grey so that the paths stand out. Behind a moving camera it is the middle frame.
 * @param {ReportedVideo} video
 */
async function background(video) {
  const n = Math.min(BACKGROUND_IMAGES, video.frames.length);
  const chosen = Array.from({ length: n }, (_, i) => video.frames[Math.floor(((i + 0.5) * video.frames.length) / n)]);
  const images = await Promise.all(chosen.map((frame) => brightness(frame, video)));
  const middle = images[n >> 1];
  const median = new Int16Array(middle.length);
  const sorted = new Int16Array(n);
  let changed = 0;
  for (let p = 0; p < median.length; p++) {
    let free = 0;
    for (const levels of images) {
      if (levels[p] < 0) continue;
      let at = free++;
      for (; at > 0 && sorted[at - 1] > levels[p]; at--) sorted[at] = sorted[at - 1];
      sorted[at] = levels[p];
    }
    median[p] = free ? sorted[free >> 1] : middle[p];
    if (free && sorted[(3 * free) >> 2] - sorted[free >> 2] > STILL_LEVELS) changed++;
  }
  const still = changed < median.length / 4;
  const image = new ImageData(video.width, video.height);
  const levels = (still ? median : middle).map(Math.abs);
  const gain = Math.min(2.5, (DARK_GREY * levels.length) / levels.reduce((sum, level) => sum + level, 0));
  levels.forEach((level, p) => {
    image.data[4 * p] = image.data[4 * p + 1] = image.data[4 * p + 2] = Math.min(170, 10 + gain * level);
    image.data[4 * p + 3] = 255;
  });
  return { image, still };
}

/**
 * @param {ReportedVideo} video
 * @param {Player} player
 */
async function showPaths(video, player) {
  const { paths, step } = video.overview;
  const figure = find("#paths");
  const lines = find("#paths svg", SVGSVGElement);
  const canvas = find("#paths canvas", HTMLCanvasElement);
  Object.assign(canvas, { width: video.width, height: video.height });
  figure.dataset.video = video.id;
  figure.style.setProperty("--ratio", String(video.width / video.height));
  const points = paths.flatMap((path) => path.pieces).reduce((sum, piece) => sum + piece.length / 2, 0);
  figure.style.setProperty("--stroke", points > 5000 ? "1px" : "1.75px");
  // Where hundreds of paths overlap, the busy ways stand out.
  lines.setAttribute("stroke-opacity", String(clamp(200 / paths.length, 0.3, 1)));
  lines.setAttribute("viewBox", `0 0 ${PATH_WIDTH} ${(PATH_WIDTH * video.sourceHeight) / video.sourceWidth}`);
  lines.innerHTML = paths
    .filter((path) => path.pieces.length)
    .map(({ id, pieces }) => {
      const way = pieces.map((piece) => `M${piece.join(" ")}`).join("");
      return `<g data-track="${id}" stroke="${rgb(colour(id))}"><title>track ${id}</title>
        <path class="reach" d="${way}"/><path d="${way}"/><path class="end" d="M${pieces.at(-1)?.slice(-2).join(" ")}h0"/></g>`;
    })
    .reverse()
    .join("");
  lines.onclick = ({ target }) => {
    const id = target instanceof Element && target.closest("g")?.dataset.track;
    const track = video.tracks.find((one) => String(one.id) === id);
    if (!track) return;
    player.play(track);
    player.canvas.scrollIntoView({ block: "nearest" });
  };
  const { image, still } = await background(video);
  if (figure.dataset.video !== video.id) return;
  canvas.getContext("2d")?.putImageData(image, 0, 0);
  find("#paths-hint").textContent = [
    paths.length ? "A dot marks the end of each path. Click a path to play its track." : "No track in this video.",
    step > 1 ? `The paths use one frame in ${step.toLocaleString("en")}.` : "",
    still ? "" : "The background changes, so the paths are in image coordinates, drawn on the middle frame.",
  ].join(" ");
}

/**
 * A round distance between the ticks of an axis.
 * @param {number} least
 */
function roundStep(least) {
  const power = 10 ** Math.floor(Math.log10(least));
  return power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10);
}

/**
 * @param {ReportedVideo} video
 * @param {Player} player
 */
function showObjectCounts(video, player) {
  const { counts, timed } = video.overview;
  const chart = find("#objects", SVGSVGElement);
  const { width, height } = chart.getBoundingClientRect();
  const [left, right, top, bottom] = [34, width - 14, 10, height - 22];
  const last = counts[counts.length - 1];
  const span = last.seconds - counts[0].seconds;
  const [unit, size] = !timed ? ["", 1] : span > 3 * 3600 ? [" h", 3600] : span > 180 ? [" min", 60] : [" s", 1];
  const times = counts.map((count) => (timed ? count.seconds : count.frame) / size);
  const [first, end] = [
    times[0],
    times.length > 1 ? 2 * times[times.length - 1] - times[times.length - 2] : times[0] + 1,
  ];
  const most = Math.max(...counts.map((count) => count.most));
  const rise = roundStep(Math.max(1, most / 5));
  const ceiling = rise * (Math.floor(most / rise) + 1);
  /** @param {number} time */
  const x = (time) => left + ((right - left) * (time - first)) / (end - first);
  /** @param {number} objects */
  const y = (objects) => bottom - ((bottom - top) * objects) / ceiling;
  /** @param {"least" | "mean" | "most"} key */
  const stairs = (key) =>
    counts.flatMap((count, i) => [times[i], times[i + 1] ?? end].map((t) => `${x(t)} ${y(count[key])}`));
  const axes = [];
  for (let n = 0; n <= ceiling; n += rise) {
    axes.push(
      `<path class="grid" d="M${left} ${y(n)}H${right}"/><text x="${left - 6}" y="${y(n) + 4}" text-anchor="end">${n}</text>`,
    );
  }
  const run = roundStep(Math.max(timed ? 0.01 : 1, (70 * (end - first)) / Math.max(70, right - left)));
  for (let k = Math.ceil(first / run); k * run < end; k++) {
    axes.push(`<text x="${x(k * run)}" y="${height - 5}" text-anchor="middle">${+(k * run).toFixed(2)}${unit}</text>`);
  }
  chart.innerHTML = `${axes.join("")}
    <path class="area" d="M${left} ${bottom} ${stairs("mean").join(" ")}V${bottom}Z"/>
    <path class="band" d="M${[...stairs("most"), ...stairs("least").reverse()].join(" ")}Z"/>
    <path class="mean" d="M${stairs("mean").join(" ")}"/><path class="now"/>`;
  player.onFrame = () => {
    const at = Math.max(0, counts.filter((count) => count.frame <= player.frame).length - 1);
    find("#objects .now", SVGPathElement).setAttribute("d", `M${x(times[at])} ${top}V${bottom}`);
  };
  player.onFrame();
  chart.onclick = ({ clientX }) => {
    const clicked = clientX - chart.getBoundingClientRect().left;
    player.goTo(counts[clamp(times.filter((time) => x(time) <= clicked).length - 1, 0, Infinity)].frame);
  };
  const mean = counts.reduce((sum, count) => sum + count.mean, 0) / counts.length;
  find("#objects-hint").textContent = [
    mean === most
      ? `${counted(most, "object")} in every frame.`
      : `At most ${most} at once, and ${+mean.toFixed(1)} on average.`,
    timed ? "" : "The axis counts frames.",
    counts.some((count) => count.least < count.most) ? "The band shows the minimum and maximum." : "",
  ].join(" ");
}

/**
 * @param {ReportedVideo} video
 * @param {Player} player
 */
export function showOverview(video, player) {
  void showPaths(video, player);
  window.onresize = () => showObjectCounts(video, player);
  showObjectCounts(video, player);
}
