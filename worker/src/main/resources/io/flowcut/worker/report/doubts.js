// The videos whose labels FlowCut doubts, the most doubtful first.
import { counted, element, find } from "./dom.js";

/**
 * @typedef {{frames: {first: number, end: number}[], message: string, advice: string}} Doubt
 * @typedef {{videoId: string, severity: number, doubts: Doubt[]}} DoubtfulVideo
 * @typedef {{videos: number, mostDoubtful: DoubtfulVideo[]}} DoubtRanking
 * @typedef {(frame: number) => void} Jump shows a frame of one video in the player
 */

/** Further videos are folded away, so that the player stays near the top of the page. */
const UNFOLDED_VIDEOS = 3;

/**
 * @param {Doubt} doubt
 * @param {Jump} [jump]
 */
function doubtItem({ frames, message, advice }, jump) {
  const item = element("li", `${message[0].toUpperCase()}${message.slice(1)}. Frames: `);
  for (const { first, end } of frames) {
    const button = element("button", end - first === 1 ? first : `${first}–${end - 1}`);
    button.disabled = !jump;
    button.title = jump ? "Show the middle of these frames" : "This page has no images of the video";
    button.onclick = () => jump?.(Math.floor((first + end - 1) / 2));
    item.append(button, " ");
  }
  item.append(element("div", `${advice}.`, "hint"));
  return item;
}

/**
 * @param {DoubtfulVideo} video
 * @param {string} name
 * @param {Jump} [jump]
 */
function doubtfulVideo({ severity, doubts }, name, jump) {
  const heading = element("div");
  heading.append(element("b", name), element("div", `severity ${severity.toFixed(2)}`, "hint"));
  const list = element("ul");
  list.append(...doubts.map((doubt) => doubtItem(doubt, jump)));
  const entry = element("div", undefined, "doubtful");
  entry.append(heading, list);
  return entry;
}

/**
 * @param {DoubtRanking} ranking
 * @param {(videoId: string) => string} videoName
 * @param {Map<string, Jump>} jumps by the id of each video that the player has
 */
export function showDoubts({ videos, mostDoubtful }, videoName, jumps) {
  if (!videos) return;
  const entries = mostDoubtful.map((video) => doubtfulVideo(video, videoName(video.videoId), jumps.get(video.videoId)));
  const section = find("#doubts");
  section.hidden = false;
  section.append(element("h2", `Doubtful labels in ${counted(videos, "video")}`), ...entries.slice(0, UNFOLDED_VIDEOS));
  if (videos <= UNFOLDED_VIDEOS) return;
  const folded = section.appendChild(element("details"));
  folded.append(element("summary", counted(videos - UNFOLDED_VIDEOS, "more video")), ...entries.slice(UNFOLDED_VIDEOS));
  if (videos > entries.length) {
    folded.append(
      element("p", `These are the ${entries.length} most doubtful videos. See run.json for all of them.`, "hint"),
    );
  }
}
