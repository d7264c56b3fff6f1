// What the clicks and strokes on one object come to: its masks in the drawn frames, and the frames to interpolate.
import { indicesOf } from "../report/player.js";

/** @import { Prompt, Work } from "./clicks.js" */

/** @param {Prompt} prompt */
export const isEmpty = ({ clicks, box }) => !clicks.length && !box.length;

/**
 * The frames that have a click, a box or a stroke, ascending.
 * @param {Work} work
 */
export const drawnFrames = ({ prompt, drawn }) =>
  [...new Set([...drawn.map(({ frame }) => frame), ...(isEmpty(prompt) ? [] : [prompt.frame])])].sort((a, b) => a - b);

/**
 * The strokes of a frame, and the mask of SAM under them if there is one.
 * @param {Work} work
 * @param {number} frame
 */
export function drawingIn({ prompt, answer, drawn }, frame) {
  const own = drawn.filter((one) => one.frame === frame);
  const prompted = prompt.frame === frame && !isEmpty(prompt) && answer.prompt?.frame === frame && answer.id;
  return { strokes: own.map(({ stroke }) => stroke), base: prompted ? answer : own.at(-1)?.base };
}

/**
 * What was drawn in a frame, as ClickTool.java has it.
 * @param {Work} work
 * @param {number} frame
 */
export function strokesOf(work, frame) {
  const { strokes, base } = drawingIn(work, frame);
  return { frame, answer: base?.id ?? "", ...work.layer.with(strokes).changes };
}

/**
 * The frames to interpolate: those from the first drawn one to the last. In a track that is fixed, the range goes on to the next mask that is not filled in. It crosses a gap
 * only from a frame that lacked such a mask itself: fixing the mask with which an object reappears must not fill in the frames in which it was hidden.
 * @param {Work} work
 * @returns {{first: number, end: number} | undefined} nothing if all of these frames are drawn
 */
export function rangeOf(work) {
  const { footage, shots, tracks } = work.video;
  const track = tracks.find(({ id }) => id === work.prompt.track);
  const drawn = drawnFrames(work);
  if (!drawn.length) return undefined;
  const frames = indicesOf(footage.labelled);
  const filled = new Map(track?.seen.map(([frame, , isFilled]) => [frame, Boolean(isFilled)]));
  /** @param {number} frame */
  const shotOf = (frame) => shots.filter((first) => first <= frame).length;
  /**
   * @param {number} frame
   * @param {number} direction
   * @returns {number} a position in the labelled frames
   */
  const reach = (frame, direction) => {
    const start = frames.indexOf(frame);
    const crossesGaps = filled.get(frame) !== false;
    let at = start + direction;
    while (at in frames && (filled.get(frames[at]) ?? crossesGaps)) at += direction;
    const found = filled.get(frames[at]) === false && shotOf(frames[at]) === shotOf(frame);
    return found && Math.abs(at - start) > 1 ? at : start;
  };
  const [first, last] = [reach(drawn[0], -1), reach(drawn[drawn.length - 1], 1)];
  return last - first < drawn.length ? undefined : { first: frames[first], end: frames[last] + 1 };
}
