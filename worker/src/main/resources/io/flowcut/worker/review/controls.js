// Buttons and their keys. A key presses the button that names it in data-key, so it does nothing where that button is hidden or disabled.
import { element, find } from "../report/dom.js";
import { progressOf, store } from "./store.js";

/** @type {Record<string, string>} */
const KEY_NAMES = { Escape: "Esc", Backspace: "⌫", ShiftEnter: "⇧Enter" };

/** @param {string} key */
const keyName = (key) =>
  KEY_NAMES[key] ?? (/^[A-Z]$/.test(key) ? `⇧${key}` : key.length === 1 ? key.toUpperCase() : key);

/** @param {number} seconds */
export const duration = (seconds) => (seconds < 90 ? `${Math.ceil(seconds)} s` : `${Math.round(seconds / 60)} min`);

/** @param {{first: number, end: number}} range whose frames count from 0, as they do in tables */
export const framesText = ({ first, end }) => (end - first === 1 ? `frame ${first}` : `frames ${first} to ${end - 1}`);

/** @returns {[string, string][]} each video with how far its review is */
export const videoOptions = () => [...store.videos.values()].map((video) => [video.id, progressOf(video)]);

/**
 * Gives a button its text, followed by its key.
 * @param {HTMLElement} button
 * @param {string} text
 */
export function caption(button, text) {
  const { key } = button.dataset;
  button.replaceChildren(text, ...(key ? [element("kbd", keyName(key))] : []));
}

/**
 * @param {string} selector
 * @param {() => unknown} action
 */
export function button(selector, action) {
  const node = find(selector, HTMLButtonElement);
  caption(node, node.textContent ?? "");
  node.onclick = action;
  return node;
}

/**
 * @param {string} key
 * @returns {boolean} whether a button has it
 */
export function press(key) {
  const pressed = [...document.querySelectorAll("button")].find(
    (node) => node.dataset.key === key && node.offsetParent,
  );
  pressed?.click();
  return pressed !== undefined;
}

/**
 * Gives a list other options, and keeps its choice if that is among them.
 * @param {HTMLSelectElement} select
 * @param {[string, string][]} options each value with its text
 */
export function setOptions(select, options) {
  const present = select.options;
  if (
    present.length === options.length &&
    options.every(([value, text], i) => present[i].value === value && present[i].textContent === text)
  )
    return;
  const chosen = select.value;
  const nodes = document.createDocumentFragment();
  for (const [value, text] of options) nodes.append(new Option(text, value, false, value === chosen));
  select.replaceChildren(nodes);
}
