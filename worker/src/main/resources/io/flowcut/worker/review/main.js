// The review page: its views, and the actions and keys that they share.
import { counted, element, find } from "../report/dom.js";
import { tell } from "./api.js";
import { button, caption, press } from "./controls.js";
import { Editor } from "./editor.js";
import { Gallery } from "./gallery.js";
import { Learning } from "./learning.js";
import { Offer, askName } from "./naming.js";
import { choose } from "./questions.js";
import { Queue } from "./queue.js";
import { showSaving } from "./status.js";
import { isDone, outcome, store } from "./store.js";

/** @import { Mode } from "./editor.js" */
/** @import { Action, Card, Job } from "./store.js" */

/** The fragments of one object may be seen together in so many frames, as on both sides of an occluder. */
const BRIEFLY_TOGETHER = 5;

const gallery = new Gallery(showSelection, openTrack);
const editor = new Editor(showSelection, show);
const offer = new Offer(name);
/** @type {Gallery | Editor} */
let view = gallery;

const queue = new Queue((job) => {
  show("player");
  void editor.openJob(job);
});
new Learning((video, frame) => {
  show("marking");
  void editor.open(video, frame);
});
const help = find("#help", HTMLDialogElement);

/** The keys 1 to 9, each with the class that the server gives it. */
const quick = [..."123456789"].map((key) => {
  const chip = find("#quick").appendChild(element("button"));
  Object.assign(chip, { hidden: true });
  chip.dataset.key = key;
  chip.onclick = () => editor.preset(chip.value) || name(view.targets(), chip.value);
  return chip;
});

const needTracks = [
  button("#accept", () => edit({ kind: "accept" }, view.targets(), "Accepted")),
  button("#delete", () => edit({ kind: "delete" }, view.targets(), "Deleted")),
  button("#similar", () => gallery.sortBySimilarity()),
  button("#open", () => openTrack(gallery.targets()[0])),
];
button("#accept-screen", () => {
  const screen = gallery.onScreen();
  const open = screen.filter((track) => !track.checked);
  if (open.length) void edit({ kind: "accept" }, open, "Accepted");
  if (screen.length) gallery.goBeyond(screen[screen.length - 1]);
});
const rename = button("#rename", async () => {
  const tracks = view.targets();
  const given = await askName(tracks.length);
  if (given && (tracks.length || !editor.preset(given))) await name(tracks, given);
});
const join = button("#join", () => joinTracks(view.targets()));
button("#restore", () => restore(view.targets()));
const undo = button("#undo", () => editor.takeBack() || (offer.close(), edits().undo()));
const redo = button("#redo", () => edits().redo());
button("#show-help", () => help.showModal());
button("#close-help", () => help.close());
button("#next-unchecked", () => {
  if (view === gallery ? gallery.nextUnchecked() : editor.nextUnchecked()) return;
  tell(view === gallery ? "All of these tracks are checked." : "All tracks are checked.");
});
button("#next-video", () => {
  const videos = [...store.videos.values()];
  const after = videos.findIndex((video) => video.id === editor.video) + 1;
  const next = [...videos.slice(after), ...videos.slice(0, after)].find((video) => !isDone(video));
  if (!next) return tell("All videos are complete.");
  void editor.open(next.id);
});
button("#to-sample", () => enter("sample"));
button("#to-gallery", () => show("gallery"));
button("#to-player", () =>
  view === gallery && gallery.targets().length ? openTrack(gallery.targets()[0]) : enter("player"),
);
button("#to-marking", () => enter("marking"));
button("#to-measuring", () => enter("measuring"));

/** What Undo and Redo are for. */
const edits = () => (editor.mode === "measuring" ? editor.arena : store);

/** @param {Mode} mode shows the video that was shown last, or the one that the gallery is filtered by */
function enter(mode) {
  if (mode === "gallery") return show(mode);
  if (mode === "sample") {
    show(mode);
    return void editor.openSample();
  }
  const video = (view === gallery && gallery.video) || editor.video || [...store.videos.keys()][0];
  if (!video) return;
  show(mode);
  if (video !== editor.video) void editor.open(video);
}

/**
 * @param {Action} action
 * @param {Card[]} tracks
 * @param {string} verb
 * @param {string} more ends the sentence
 */
function edit(action, tracks, verb, more = "") {
  const saved = store.edit(action, tracks, `${verb} ${counted(tracks.length, "track")}${more}`);
  if (view === gallery) void gallery.edited(tracks, saved);
  return saved;
}

/** @param {Card[]} selected */
async function restore(selected) {
  const tracks = selected.filter((track) => track.checked);
  const video = selected[0]?.video ?? view.video;
  if (!video) return tell("Choose a track or a video first.");
  const text = "This resets the tracks, and any tracks merged or swapped with them, to FlowCut's original result.";
  const choice = await choose("Revert which corrections?", text, {
    "": "None",
    deleted: `The deletions in ${video}`,
    ...(tracks.length ? { selected: `The corrections of ${counted(tracks.length, "selected track")}` } : {}),
  });
  if (choice === "selected") await edit({ kind: "restore" }, tracks, "Restored");
  if (choice === "deleted") await store.edit({ kind: "restore" }, [], "Restored the deleted tracks", video);
}

/** @param {Card[]} tracks */
async function joinTracks(tracks) {
  /** @type {(one: Card, other: Card) => number} */
  const common = (one, other) =>
    Math.min(
      one.frames,
      other.frames,
      1 + Math.min(one.ends[1].frame, other.ends[1].frame) - Math.max(one.ends[0].frame, other.ends[0].frame),
    );
  const together = Math.max(...tracks.flatMap((one, i) => tracks.slice(0, i).map((other) => common(one, other))));
  if (together > BRIEFLY_TOGETHER) {
    const text = `They appear together in up to ${together} frames. Merging combines their masks in those frames.`;
    if (!(await choose("Are these tracks one object?", text, { "": "Keep them apart", join: "Merge them" }))) return;
  }
  await edit({ kind: "join" }, tracks, "Merged");
}

/**
 * @param {Card[]} tracks
 * @param {string} given
 */
async function name(tracks, given) {
  if (await edit({ kind: "name", name: given }, tracks, "Set the class of", ` to “${given}”`))
    await offer.after(tracks);
}

/** @param {Card} track */
function openTrack(track) {
  show("player");
  void editor.openTrack(track);
}

/** @param {Mode} mode */
function show(mode) {
  // Each view is an entry of the browser's history, so that Back returns to the one before.
  if (history.state !== mode) history[history.state ? "pushState" : "replaceState"](mode, "");
  view = mode === "gallery" ? gallery : editor;
  find("#gallery").hidden = find("#gallery-tools").hidden = view !== gallery;
  find("#editor").hidden = view !== editor;
  editor.mode = mode;
  for (const tab of find("nav").children) tab.ariaPressed = String(tab.id === `to-${mode}`);
  find("footer").hidden = mode === "sample" || mode === "measuring";
  find(view === editor ? "aside" : "#gallery").append(queue.root);
  showSelection();
}

function showSelection() {
  const tracks = view.targets();
  for (const one of needTracks) one.disabled = !tracks.length;
  for (const chip of [rename, ...quick]) chip.disabled = !tracks.length && !editor.isAdding;
  undo.disabled = !edits().done.length && !store.saving && !editor.isClicking;
  redo.disabled = (!edits().undone.length && !store.saving) || editor.isClicking;
  join.disabled = tracks.length < 2 || tracks.some((track) => track.video !== tracks[0].video);
  find("#selection").textContent =
    tracks.length === 1 ? `Track ${tracks[0].id}` : `${counted(tracks.length, "track")} selected`;
}

function showStatus() {
  showSaving();
  const { state } = store;
  if (!state) return;
  document.title = `FlowCut review of ${state.name}`;
  find("#name").textContent = state.name;
  const checked = [...store.tracks.values()].filter((track) => track.checked).length;
  const { unread, keys } = state.changes;
  const complete = [...store.videos.values()].filter(isDone).length;
  find("#progress").textContent =
    `${checked.toLocaleString("en")} of ${counted(store.tracks.size, "track")} checked · ` +
    `${complete} of ${counted(store.videos.size, "video")} complete` +
    (unread ? `; reading ${counted(unread, "more video")}…` : "");
  find("#checked", HTMLProgressElement).value = checked / Math.max(1, store.tracks.size);
  quick.forEach((chip, i) => {
    if (chip.value === keys[i]) return;
    Object.assign(chip, { value: keys[i], hidden: !keys[i] });
    caption(chip, keys[i]);
  });
  showSelection();
}

/** @param {KeyboardEvent} event */
function obey(event) {
  if (help.open && event.key === "?") return (help.close(), true);
  if (document.querySelector("dialog[open]") || event.target instanceof HTMLSelectElement) return false;
  // Many keyboards have [ and ] only with Option or AltGr. With other keys, Alt belongs to the browser.
  if (event.altKey || event.getModifierState("AltGraph"))
    return !event.metaKey && /^[[\]]$/.test(event.key) && press(event.key);
  // A button that was reached by Tab keeps the keys that press it.
  if (event.target instanceof HTMLButtonElement && (event.key === " " || event.key === "Enter")) return false;
  if (event.ctrlKey || event.metaKey) {
    return event.key.toLowerCase() === "z" ? press(event.shiftKey ? "Z" : "z") : view.key(event);
  }
  // By Shift alone, so that Caps Lock does not turn "accept" into "accept the screen".
  const letter = event.shiftKey ? event.key.toUpperCase() : event.key.toLowerCase();
  const key = event.key === "Delete" ? "d" : event.key.length === 1 ? letter : event.key;
  if ((event.shiftKey && press(`Shift${key}`)) || press(key) || view.key(event)) return true;
  if (key === "Escape") show(editor.mode === "marking" ? "player" : "gallery");
  return key === "Escape";
}

/** The keys that go on while they are held. They only move the view. */
const REPEATING = /^(Arrow.+|Page.+|[-+=])$/;
/** Whether the page has obeyed the key that is down. */
let obeyed = false;

document.addEventListener("keydown", (event) => {
  if (event.repeat && !REPEATING.test(event.key)) {
    // The key must neither type into the dialog that it has opened, nor answer it, nor press a focused button again.
    if (obeyed || event.key === "Enter" || event.key === "Escape") event.preventDefault();
    return;
  }
  obeyed = obey(event);
  if (obeyed) event.preventDefault();
});
// The second click of a double click would act on what the first one has brought up, which the person has not seen.
// That does no harm with buttons that only take a step which can be taken back, and people click these in quick succession.
document.addEventListener(
  "click",
  (event) => {
    const pressed = event.target instanceof Element && event.target.closest("button");
    if (!pressed || event.detail < 2 || "repeats" in pressed.dataset) return;
    event.preventDefault();
    event.stopPropagation();
    pressed.blur();
  },
  { capture: true },
);
// After the mouse has used a control, the keys belong to the view again.
document.addEventListener("click", ({ target, detail }) => {
  if (detail && target instanceof Element && target.closest("button")) target.closest("button")?.blur();
});
document.addEventListener(
  "change",
  ({ target }) =>
    (target instanceof HTMLSelectElement || target instanceof HTMLInputElement) &&
    target.type !== "text" &&
    target.blur(),
);
// Browsers slow down the timers of a tab in the background.
document.addEventListener("visibilitychange", () => document.hidden || store.refresh());
store.addEventListener("status", showStatus);
store.addEventListener("saved", (event) => {
  const job = /** @type {CustomEvent<Job>} */ (event).detail;
  const selected = view === editor && editor.selectSaved(job);
  tell(outcome(job) + (selected ? ". It is selected; press N to set its class." : ` of ${job.video}`));
});
addEventListener("popstate", () => enter(history.state ?? "gallery"));
addEventListener("pagehide", () =>
  sessionStorage.setItem(location.pathname, view === editor ? JSON.stringify(editor.place) : ""),
);
void begin();

/** Comes back to the place before a reload. Videos without tracks begin where objects are marked. */
async function begin() {
  const before = sessionStorage.getItem(location.pathname);
  /** @type {Editor["place"] | undefined} */
  const place = before ? JSON.parse(before) : undefined;
  const mode = place?.mode ?? "gallery";
  history.replaceState(mode, "");
  show(mode);
  await store.watch();
  if (editor.mode !== mode) return;
  if (place) return mode === "sample" || !place.video ? enter(mode) : editor.resume(place);
  while (store.state?.changes.unread && !store.tracks.size) await new Promise((go) => setTimeout(go, 100));
  if (store.tracks.size || !store.videos.size) return;
  history.replaceState("marking", "");
  enter("marking");
}
