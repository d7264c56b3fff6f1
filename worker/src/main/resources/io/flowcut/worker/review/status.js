// Says in the header whether all edits are saved, and lists those that are not.
import { counted, element, find } from "../report/dom.js";
import { button } from "./controls.js";
import { isOpen, store } from "./store.js";

const again = button("#try-again", () => store.tryAgain());
button("#dismiss", () => store.dismissFailures());

/** @returns {[string, string]} the text and its style */
function summary() {
  const { state, saving, failures, away } = store;
  const queue = state?.queue ?? [];
  const failed = failures.length + queue.filter((job) => job.state === "FAILED").length;
  const queued = queue.filter(isOpen).length;
  if (failed) return [`${counted(failed, "edit")} failed`, "away"];
  if (away) return ["Not connected", "away"];
  if (saving) return [saving === 1 ? "Saving…" : `Saving ${saving} edits…`, "busy"];
  if (queued) return [`Propagating ${counted(queued, "object")}…`, "busy"];
  return state?.pending ? ["Saved; updating the labels…", "busy"] : ["All saved; labels are up to date", ""];
}

export function showSaving() {
  const { state, failures, away } = store;
  const problems = [away, ...(state?.problems ?? [])].filter(Boolean);
  Object.assign(find("#problems"), { textContent: problems.join("\n"), hidden: !problems.length });
  const [textContent, className] = summary();
  Object.assign(find("#status"), { textContent, className });
  const lines = failures.map(({ what, why }) => `${what} — ${why}`);
  const list = find("#failures ul");
  // A screen reader would announce the list again each time that it is replaced.
  if (list.textContent !== lines.join("")) list.replaceChildren(...lines.map((line) => element("li", line)));
  find("#failures").hidden = !failures.length;
  again.hidden = !failures.some((failure) => failure.again);
}

addEventListener("beforeunload", (event) => {
  if (store.saving || store.failures.some((failure) => failure.again)) event.preventDefault();
});
