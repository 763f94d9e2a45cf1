import { call } from "./api.js";
import { byId, table, update } from "./dom.js";
import { bytes, number } from "./format.js";
import { refusal, throttled } from "./panel.js";

// Each request for events is a transaction on the directory shard.
const EVENTS_POLL_MILLIS = 30_000;

/** @param {{at: string, by: string, what: string}[]} all */
async function eventTable(all) {
  const named = await call("key-names", { texts: all.map(({ what }) => what) });
  const rows = all
    .toSorted((a, b) => Date.parse(b.at) - Date.parse(a.at))
    .map(({ at, by, what }) => [new Date(at).toLocaleString("sv"), by, named[what]]);
  return table(["Time", "Server", "Event"], rows, "No events yet. Restarts, joins, moves, splits and merges appear here.");
}

/** @param {{automation: Counts, settings: object, policies: {prefix: string, regions: string[]}[]}} map */
function settingTable({ automation, settings, policies }) {
  /** @type {(value: number, format: (value: number) => string) => string} */
  const unlessOff = (value, format) => (value ? format(value) : "off");
  /** @param {number} millis */
  const minutes = (millis) => `${number(millis / 60_000)} min`;
  const rows = [
    ["Replace a dead server after", unlessOff(automation.replaceAfterMillis, minutes)],
    ["Balance replicas", automation.balances ? "on" : "off"],
    ["Split at size", unlessOff(automation.splitBytes, bytes)],
    ["Split at requests per second", unlessOff(automation.splitLoad, number)],
    ["Merge idle shards after", unlessOff(automation.mergeAfterMillis, minutes)],
    ...Object.entries(settings),
    ...policies.map(({ prefix, regions }) => [`Regions of prefix 0x${prefix}`, regions.join(", ") || "any"]),
  ];
  return table(["Setting", "Value"], rows);
}

const loadEvents = throttled(EVENTS_POLL_MILLIS, async () =>
  update(byId("event-list"), await call("events").then(eventTable).catch(refusal)),
);

export async function events() {
  update(byId("settings"), await call("map").then(settingTable, refusal));
  loadEvents();
}
