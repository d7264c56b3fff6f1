// The review page: the two views, and the actions and keys that they share.
import { counted, element, find } from "../report/dom.js";
import { button, caption, press } from "./controls.js";
import { Editor } from "./editor.js";
import { Gallery } from "./gallery.js";
import { Offer, askName } from "./naming.js";
import { store } from "./store.js";

/** @import { Action, Card } from "./store.js" */

const gallery = new Gallery(showSelection, openTrack);
const editor = new Editor(showSelection);
const offer = new Offer(name);
/** @type {Gallery | Editor} */
let view = gallery;

/**
 * Classes on the keys 1 to 9. A new class takes the next key, and no key changes its class.
 * @type {string[]}
 */
const quick = [];

const needTracks = [
  button("#accept", () => edit({ kind: "accept" }, view.targets(), "Accepted")),
  button("#delete", () => edit({ kind: "delete" }, view.targets(), "Deleted")),
  button("#rename", async () => {
    const tracks = view.targets();
    const given = await askName(tracks.length);
    if (given) await name(tracks, given);
  }),
  button("#similar", () => gallery.sortBySimilarity()),
  button("#open", () => openTrack(gallery.targets()[0])),
  button("#accept-screen", () => {
    const screen = gallery.onScreen();
    const open = screen.filter((track) => !track.checked);
    if (open.length) void edit({ kind: "accept" }, open, "Accepted");
    if (screen.length) gallery.goBeyond(screen[screen.length - 1]);
  }),
];
const join = button("#join", () => edit({ kind: "join" }, view.targets(), "Joined"));
const undo = button("#undo", () => (offer.close(), store.undo()));
const redo = button("#redo", () => store.redo());
button("#to-gallery", () => show(gallery));
button("#to-editor", () => {
  if (view === editor) return;
  const [track] = gallery.targets();
  const video = gallery.video || editor.video || [...store.videos.keys()][0];
  if (track) openTrack(track);
  else if (video) {
    show(editor);
    void editor.open(video);
  }
});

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

/**
 * @param {Card[]} tracks
 * @param {string} given
 */
async function name(tracks, given) {
  if (await edit({ kind: "name", name: given }, tracks, "Named", ` “${given}”`)) await offer.after(tracks);
}

/** @param {Card} track */
function openTrack(track) {
  show(editor);
  void editor.open(track.video, track.frame, [track.id]);
}

/** @param {Gallery | Editor} wanted */
function show(wanted) {
  view = wanted;
  if (view === gallery) editor.leave();
  find("#gallery").hidden = find("#gallery-tools").hidden = view !== gallery;
  find("#editor").hidden = view !== editor;
  find("#to-gallery").ariaPressed = String(view === gallery);
  find("#to-editor").ariaPressed = String(view === editor);
  showSelection();
}

function showSelection() {
  const tracks = view.targets();
  for (const one of [...needTracks, ...find("#quick").querySelectorAll("button")]) one.disabled = !tracks.length;
  join.disabled = tracks.length < 2 || tracks.some((track) => track.video !== tracks[0].video);
  find("#selection").textContent =
    tracks.length === 1 ? `Track ${tracks[0].id}` : `${counted(tracks.length, "track")} selected`;
}

function showStatus() {
  const { state, saving, away } = store;
  const problems = [away, ...(state?.problems ?? [])].filter(Boolean);
  Object.assign(find("#problems"), { textContent: problems.join("\n"), hidden: !problems.length });
  const saved = state?.pending ? "Saved; updating the labels…" : "All saved, and in the labels";
  find("#status").textContent = away ? "Not connected" : saving ? "Saving…" : saved;
  find("#status").className = away ? "away" : saving || state?.pending ? "busy" : "";
  undo.disabled = !store.done.length && !saving;
  redo.disabled = !store.undone.length && !saving;
  if (!state) return;
  document.title = `FlowCut review of ${state.name}`;
  find("#name").textContent = state.name;
  const checked = [...store.tracks.values()].filter((track) => track.checked).length;
  const { unread, classes } = state.changes;
  find("#progress").textContent =
    `${checked.toLocaleString("en")} of ${counted(store.tracks.size, "track")} checked` +
    (unread ? `; reading ${counted(unread, "more video")}…` : "");
  for (const one of classes.filter((known) => !quick.includes(known)).slice(0, 9 - quick.length)) {
    const chip = find("#quick").appendChild(element("button"));
    chip.dataset.key = String(quick.push(one));
    caption(chip, one);
    chip.onclick = () => name(view.targets(), one);
  }
  showSelection();
}

/** @param {KeyboardEvent} event */
function obey(event) {
  if (find("#naming", HTMLDialogElement).open || event.altKey || event.target instanceof HTMLSelectElement)
    return false;
  // A button that was reached by Tab keeps the keys that press it.
  if (event.target instanceof HTMLButtonElement && (event.key === " " || event.key === "Enter")) return false;
  if (event.ctrlKey || event.metaKey) {
    return event.key.toLowerCase() === "z" ? press(event.shiftKey ? "Z" : "z") : view.key(event);
  }
  // By Shift alone, so that Caps Lock does not turn "accept" into "accept the screen".
  const letter = event.shiftKey ? event.key.toUpperCase() : event.key.toLowerCase();
  const key = event.key === "Delete" ? "d" : event.key.length === 1 ? letter : event.key;
  if (press(key) || view.key(event)) return true;
  if (key === "Escape") show(gallery);
  return key === "Escape";
}

document.addEventListener("keydown", (event) => obey(event) && event.preventDefault());
// After the mouse has used a control, the keys belong to the view again.
document.addEventListener("click", ({ target, detail }) => {
  if (detail && target instanceof Element && target.closest("button")) target.closest("button")?.blur();
});
document.addEventListener("change", ({ target }) => target instanceof HTMLSelectElement && target.blur());
addEventListener("beforeunload", (event) => store.saving && event.preventDefault());
store.addEventListener("status", showStatus);
show(gallery);
void store.watch();
