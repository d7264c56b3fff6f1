// Requests to the server, and how their failures are shown. Addresses are relative, so that they have the page's token.
import { element, find } from "../report/dom.js";

/** The server refused a request, or is gone; the status is 0 then. */
export class Refusal extends Error {
  /**
   * @param {number} status
   * @param {string} message
   */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/**
 * @param {string} name
 * @param {Record<string, string | number>} query
 */
export function address(name, query) {
  return `api/${name}?${new URLSearchParams(Object.entries(query).map(([key, value]) => [key, String(value)]))}`;
}

/**
 * @param {string} url
 * @param {RequestInit} [options]
 */
async function send(url, options) {
  const response = await fetch(url, options).catch(() => {
    throw new Refusal(0, "The server is not responding. Start flowcut review again, and open the new address.");
  });
  if (!response.ok) throw new Refusal(response.status, await response.text());
  return response;
}

/**
 * @param {string} name
 * @param {Record<string, string | number>} query
 */
export const get = async (name, query) => (await send(address(name, query))).json();

/**
 * Lets the browser save an answer.
 * @param {string} name
 * @param {Record<string, string | number>} query
 * @param {string} file its name there
 */
export async function download(name, query, file) {
  const href = URL.createObjectURL(await (await send(address(name, query))).blob());
  Object.assign(element("a"), { href, download: file }).click();
  URL.revokeObjectURL(href);
}

/** The server has waited in vain for another writer of the output, and has changed nothing. */
const LOCKED = 423;

/** A new idempotency key. `crypto.randomUUID` is missing on a page without TLS. */
export const newKey = () => crypto.getRandomValues(new Uint32Array(4)).join("-");

/**
 * Sends a request, and repeats it for as long as another writer is at work in the output.
 * @param {string} name
 * @param {object} body
 * @param {string} [key] the same for all attempts at one edit, which the server then applies once
 */
export async function post(name, body, key) {
  const headers = { "Content-Type": "application/json", ...(key && { "Idempotency-Key": key }) };
  const options = { method: "POST", headers, body: JSON.stringify(body) };
  for (;;) {
    try {
      return await (await send(`api/${name}`, options)).json();
    } catch (error) {
      if (!(error instanceof Refusal) || error.status !== LOCKED) throw error;
      tell("Another job is writing to the output. Keep this tab open; your edits are saved when it is done.", true);
    }
  }
}

let toastTimer = 0;

/**
 * Shows a line for some seconds.
 * @param {string} text
 */
export function tell(text, failure = false) {
  const toast = find("#toast");
  Object.assign(toast, { textContent: text, hidden: false, className: failure ? "failure" : "" });
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => (toast.hidden = true), failure ? 8000 : 2000);
}

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/** @param {unknown} error */
export function report(error) {
  tell(messageOf(error), true);
}
