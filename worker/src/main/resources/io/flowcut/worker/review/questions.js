// Dialogs that ask the person something. They stand beside the frame, which is often what the question is about.
import { element } from "../report/dom.js";

/**
 * @param {string} title
 * @param {HTMLElement[]} parts
 * @param {Record<string, string>} choices the text of each button, by its answer
 * @returns {Promise<string>} the answer; empty after Esc
 */
function show(title, parts, choices) {
  const dialog = document.body.appendChild(element("dialog", undefined, "question"));
  const form = dialog.appendChild(element("form"));
  const buttons = element("div", undefined, "answers");
  for (const [answer, text] of Object.entries(choices)) {
    const button = buttons.appendChild(element("button", text, buttons.children.length ? "" : "primary"));
    Object.assign(button, { value: answer, formNoValidate: !answer });
  }
  form.append(element("h2", title), ...parts, buttons);
  dialog.ariaLabel = title;
  dialog.showModal();
  return new Promise((resolve) => {
    /** @param {string} answer */
    const close = (answer) => {
      dialog.remove();
      resolve(answer);
    };
    dialog.onclose = () => close("");
    form.onsubmit = (event) => {
      event.preventDefault();
      close(event.submitter?.getAttribute("value") ?? "");
    };
  });
}

/**
 * Asks for a decision. Enter takes the first choice, so that one must do no harm.
 * @param {string} title
 * @param {string} text
 * @param {Record<string, string>} choices the text of each button, by its answer
 * @returns {Promise<string>} the answer; empty after Esc
 */
export const choose = (title, text, choices) => show(title, [element("p", text)], choices);

/**
 * Asks what becomes of a step that Undo or Redo has refused.
 * @param {string} title
 * @param {string} reason
 * @returns {Promise<string>} empty if it stays in the history
 */
export const askToSkip = (title, reason) =>
  choose(title, `${reason} You can skip this step to reach the others in the history.`, {
    "": "Keep it in the history",
    skip: "Skip it",
  });

/**
 * Asks for some values.
 * @param {string} title
 * @param {({label: string} & Record<string, string | boolean | undefined>)[]} fields with the properties of their inputs
 * @param {string} hint
 * @returns {Promise<string[] | undefined>} nothing when the person cancels
 */
export async function fillIn(title, fields, hint) {
  /** @type {HTMLInputElement[]} */
  const inputs = [];
  const labels = fields.map(({ label, ...properties }) => {
    const node = element("label", label);
    inputs.push(Object.assign(node.appendChild(element("input")), { required: true, title: hint }, properties));
    return node;
  });
  const answer = show(title, [...labels, element("p", hint, "hint")], { ok: "OK", "": "Cancel" });
  inputs[0].select();
  return (await answer) ? inputs.map((input) => input.value.trim()) : undefined;
}
