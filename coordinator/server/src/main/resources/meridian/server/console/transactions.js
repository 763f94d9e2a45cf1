import { bar, byId, code, html, table, update } from "./dom.js";
import { duration, number, time } from "./format.js";
import { sum } from "./samples.js";

const HOT_KEYS_MAX = 10;
const SLOW_MAX = 30;

/** @type {SlowTransaction[]} */
let slow = [];

/** @param {Sample[]} samples */
function aborts(samples) {
  const all = samples.flatMap((sample) => Object.entries(sample.aborts));
  const reasons = [...Map.groupBy(all, ([reason]) => reason)]
    .map(([reason, same]) => ({ reason, count: sum(same.map(([, count]) => count)) }))
    .sort((a, b) => b.count - a.count);
  const rows = reasons.map(({ reason, count }) => [
    reason.replaceAll("_", " "),
    number(count),
    bar(count / reasons[0].count),
  ]);
  const unknown = sum(samples.map((sample) => sample.unknownOutcomes));
  return [
    table(["Reason", "Attempts", "Share"], rows, "No aborts in this period."),
    html("p", "muted", `Unknown outcomes, which may have committed: ${number(unknown)}`),
  ];
}

/** @param {KeyLoad[]} loads */
function hotKeys(loads) {
  const rows = [...Map.groupBy(loads, ({ key }) => key)]
    .map(([key, same]) => ({
      key,
      accesses: sum(same.map((load) => load.accesses)),
      conflicts: sum(same.map((load) => load.conflicts)),
    }))
    .sort((a, b) => b.accesses + b.conflicts - (a.accesses + a.conflicts))
    .slice(0, HOT_KEYS_MAX)
    .map(({ key, accesses, conflicts }) => [code(key), number(accesses), number(conflicts)]);
  return table(["Key", "Recent accesses", "Conflicts"], rows, "None that you may read.");
}

/** @param {LockWait[]} waits */
function lockWaits(waits) {
  const rows = waits
    .sort((a, b) => b.waitedMicros - a.waitedMicros)
    .map((wait) => [code(wait.key), wait.transaction, wait.user, wait.holder ?? "", duration(wait.waitedMicros)]);
  return table(["Key", "Waiting transaction", "User", "Holder", "Waited"], rows, "None that you may read.");
}

/** @param {SlowTransaction} slow */
function timeline({ startedMillis, kind, outcome, durationMicros, keys, timeline }) {
  const rows = timeline.map((step) => [
    step.name,
    `${step.node} ${step.region}`,
    duration(step.durationMicros),
    bar(step.durationMicros / durationMicros, step.startMicros / durationMicros),
  ]);
  const title = `${time(startedMillis)} · ${duration(durationMicros)} · ${kind}, ${outcome} `;
  const steps = html("div", "scroll", table(["Step", "Server", "Duration", "Timeline"], rows));
  return html("details", "", html("summary", "", title, code(keys.join(", "))), steps);
}

/** @type {Page} */
export function transactions({ servers }, intervals) {
  const stats = servers.flatMap(({ report }) => report?.stats ?? []);
  update(byId("aborts"), ...aborts(intervals.flatMap(({ samples }) => samples)));
  update(byId("hot-keys"), hotKeys(stats.flatMap((node) => node.hotKeys)));
  update(byId("lock-waits"), lockWaits(stats.flatMap((node) => node.lockWaits)));
  // The list stands still while the user reads a timeline.
  if (byId("slow").querySelector("[open]")) return;
  slow = stats.flatMap((node) => node.slowTransactions);
  showSlow();
}

function showSlow() {
  const [filter, order] = ["slow-filter", "slow-order"].map((id) => /** @type {HTMLInputElement} */ (byId(id)).value);
  const field = order === "longest" ? "durationMicros" : "startedMillis";
  const shown = slow
    .filter(({ kind, outcome, keys }) => [kind, outcome, ...keys].some((text) => text.includes(filter)))
    .sort((a, b) => b[field] - a[field])
    .slice(0, SLOW_MAX);
  update(byId("slow"), ...(shown.length > 0 ? shown.map(timeline) : [html("p", "muted", "None.")]));
}

byId("slow-choice").addEventListener("input", showSlow);
