// Shortens the ids of videos. Clips of one recording, and the files of one camera, differ only in a few characters of a long id.

/** A number, up to eight letters, or any other character. */
const ID_PART = /\p{N}{1,8}(?:\.\p{N}{1,3})?|\p{L}{1,8}|./gsu;

/**
 * Leaves out the parts of long ids that tell none from another. An id keeps its end from the last difference on, and as much of its beginning as fits.
 * @param {string[]} ids
 * @param {number} room in characters; the parts that differ may exceed it
 * @returns {Map<string, string>} by the ids
 */
export function shortNames(ids, room) {
  const divided = ids.map((id) =>
    [...id.matchAll(ID_PART)].map(({ 0: text, index }) => ({ text, before: id.slice(0, index) })),
  );
  /** @type {Map<string, Set<string>>} the parts that follow each beginning; an id that ends there counts as an empty one */
  const following = new Map(ids.map((id) => [id, new Set([""])]));
  for (const { text, before } of divided.flat()) following.set(before, (following.get(before) ?? new Set()).add(text));
  return new Map(
    ids.map((id, i) => {
      const differing = divided[i].filter(({ before }) => (following.get(before)?.size ?? 0) > 1);
      if (id.length <= room || !differing.length) return [id, id];
      let [rest, end] = ["", differing[0].before.length];
      for (const { text, before } of differing) {
        rest += (before.length - end > 1 ? "…" : id.slice(end, before.length)) + text;
        end = before.length + text.length;
      }
      rest += id.slice(end);
      const beginning = [...differing[0].before];
      const fits = Math.max(0, room - rest.length - 1);
      return [id, (beginning.length > fits + 1 ? `${beginning.slice(0, fits).join("")}…` : beginning.join("")) + rest];
    }),
  );
}
