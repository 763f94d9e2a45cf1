import { html } from "./dom.js";

/** @param {Error} error */
export const refusal = (error) => html("p", "muted", error.message);

/**
 * Returns a function that starts `load` when its page opens, and then at most once per pause.
 * It does not wait: a slow answer must not delay the status and its problems.
 * @param {number} pauseMillis
 * @param {() => Promise<void>} load
 * @param {number} pausePerLoadTime lengthens the pause after a costly request
 */
export function throttled(pauseMillis, load, pausePerLoadTime = 0) {
  let due = 0;
  addEventListener("hashchange", () => (due = 0));
  return () => {
    if (performance.now() < due) return;
    due = Infinity;
    const start = performance.now();
    load().finally(() => {
      const end = performance.now();
      due = end + Math.max(pauseMillis, pausePerLoadTime * (end - start));
    });
  };
}
