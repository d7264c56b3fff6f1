// The report of a comparison: the verdict, the tables, and the frames with errors.
import { counted, element, find } from "./dom.js";

/** @typedef {Record<string, number | null>} Metrics */
/** @typedef {Record<string, Metrics>} Parts */
/** @typedef {{name: string, millisecondsPerFrame: number | null, total: Metrics, classes: Parts, groups: Parts, videos: Parts, againstBaseline: {losses: {part: string}[]} | null}} Model */
/** @typedef {{kind: string, text: string, box: number[], outline: number[]}} Mark */
/** @typedef {{video: string, frame: number, width: number, height: number, image: string | null, marks: Mark[][]}} Frame */

/** @type {{summary: {verdict: string[], groundTruth: string, videos: number, models: Model[], notes: string[]}, frames: Record<string, Frame[]>}} */
const { summary, frames } = JSON.parse(find("#data").textContent ?? "");
const { models } = summary;

const SHARES = { boxAP: "box AP", maskAP: "mask AP", recall: "recall", precision: "precision", HOTA: "HOTA" };
const COUNTS = { objects: "objects", falseNegatives: "not found", falsePositives: "false" };
const ERRORS = { missed: "Missed objects", invented: "Invented objects", confused: "Wrong classes" };
const MOST_VIDEOS = 10;

/**
 * @param {Metrics | undefined} metrics
 * @returns {string[]}
 */
function cells(metrics) {
  const share = (/** @type {string} */ key) => {
    const value = metrics?.[key];
    return typeof value === "number" ? (100 * value).toFixed(1) : "-";
  };
  const count = (/** @type {string} */ key) => (metrics?.[key] ?? 0).toLocaleString("en");
  return [...Object.keys(SHARES).map(share), ...Object.keys(COUNTS).map(count)];
}

/**
 * Adds a table with a row for each model in each part.
 * @param {string} title
 * @param {string} kind what the parts are, such as "class"; empty for the totals
 * @param {string[]} parts
 * @param {(model: Model, part: string) => Metrics | undefined} metrics
 */
function showTable(title, kind, parts, metrics) {
  if (parts.length === 0) return;
  const section = find("#tables").appendChild(element("section"));
  section.append(element("h2", title));
  const table = section.appendChild(element("div", undefined, "card")).appendChild(element("table"));
  const headings = [...Object.values(SHARES), ...Object.values(COUNTS), ...(kind ? [] : ["ms per frame"])];
  const head = table.createTHead().insertRow();
  head.append(...[...(kind ? [kind] : []), "model"].map((text) => element("th", text, "name")));
  head.append(...headings.map((text) => element("th", text)));
  for (const part of parts) {
    const body = table.createTBody();
    for (const model of models) {
      const row = body.insertRow();
      if (model.againstBaseline?.losses.some((loss) => loss.part === `the ${kind} ${part}`)) row.className = "lost";
      if (kind) row.append(element("td", model === models[0] ? part : "", "name"));
      row.append(element("td", model.name, "name"), ...cells(metrics(model, part)).map((text) => element("td", text)));
      if (!kind) row.append(element("td", model.millisecondsPerFrame?.toFixed(1) ?? "-"));
    }
  }
}

function showTables() {
  const names = (/** @type {(model: Model) => Parts} */ parts) =>
    [...new Set(models.flatMap((model) => Object.keys(parts(model))))].sort();
  const recall = (/** @type {string} */ video) => Math.min(...models.map((model) => model.videos[video].recall ?? 1));
  const weakest = names((model) => model.videos)
    .filter((video) => recall(video) < 1)
    .sort((one, other) => recall(one) - recall(other));
  const [classes, groups] = [names((model) => model.classes), names((model) => model.groups)];
  showTable("In total", "", [""], (model) => model.total);
  showTable("By class", "class", classes, (model, name) => model.classes[name]);
  showTable("By group", "group", groups, (model, name) => model.groups[name]);
  // Single images have too few objects for metrics of their own.
  if (summary.videos > 1 && (models[0].total.frames ?? 0) > summary.videos) {
    const title = "The videos with the lowest recall";
    showTable(title, "video", weakest.slice(0, MOST_VIDEOS), (model, name) => model.videos[name]);
  }
}

/**
 * @param {Element} parent
 * @param {string} tag
 * @param {Record<string, string | number>} attributes
 */
function draw(parent, tag, attributes) {
  const node = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, String(value));
  return parent.appendChild(node);
}

/**
 * A frame with what one model has got right and wrong.
 * @param {Frame} frame
 * @param {Mark[]} marks
 * @param {string} model
 */
function side(frame, marks, model) {
  const { width, height, image } = frame;
  const figure = element("figure");
  const count = (/** @type {string} */ kind) => marks.filter((mark) => mark.kind === kind).length;
  const facts = ["found", ...Object.keys(ERRORS)].filter(count).map((kind) => `${count(kind)} ${kind}`);
  const svg = draw(figure, "svg", { viewBox: `0 0 ${width} ${height}`, role: "img", "aria-label": facts.join(", ") });
  if (image) draw(svg, "image", { href: `data:image/jpeg;base64,${image}`, width, height });
  const letters = Math.max(width, height) / 42;
  for (const { kind, text, box, outline } of marks) {
    const group = draw(svg, "g", { class: kind });
    const [x, y] = box;
    const shape = outline.length
      ? draw(group, "polygon", { points: outline.join(" ") })
      : draw(group, "rect", { x, y, width: box[2], height: box[3] });
    draw(shape, "title", {}).textContent = `${kind}: ${text}`;
    if (kind in ERRORS) {
      const left = Math.max(0, Math.min(x, width - 0.6 * letters * text.length));
      draw(group, "text", { x: left, y: Math.max(letters, y - letters / 4), "font-size": letters }).textContent = text;
    }
  }
  figure.appendChild(element("figcaption")).append(element("strong", model), `: ${facts.join(", ") || "nothing"}`);
  return figure;
}

function showFrames() {
  for (const [kind, title] of Object.entries(ERRORS)) {
    const section = find("#frames").appendChild(element("section"));
    section.append(element("h2", title));
    if (frames[kind].length === 0) section.append(element("p", "There are none.", "hint"));
    for (const frame of frames[kind]) {
      const card = section.appendChild(element("div", undefined, "card example"));
      card.append(`${frame.video}, frame ${frame.frame}${frame.image ? "" : " (the video cannot be read)"}`);
      const sides = frame.marks.map((marks, i) => side(frame, marks, models[i].name));
      card.appendChild(element("div", undefined, "sides")).append(...sides);
    }
  }
}

const scored = `${counted(models[0].total.frames ?? 0, "frame")} of ${counted(summary.videos, "video")}`;
find("#subtitle").textContent = `${scored} in ${summary.groundTruth}`;
find("#verdict").append(...summary.verdict.map((text) => element("p", text)));
find("#notes").hidden = summary.notes.length === 0;
find("#notes ul").append(...summary.notes.map((note) => element("li", note)));
showTables();
showFrames();
