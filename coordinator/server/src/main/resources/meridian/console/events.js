import { call } from "./api.js";
import { byId, html, table, update } from "./dom.js";
import { bytes, number } from "./format.js";

/** @param {{at: string, by: string, what: string}[]} all */
function eventTable(all) {
  const rows = all
    .toSorted((a, b) => Date.parse(b.at) - Date.parse(a.at))
    .map(({ at, by, what }) => [new Date(at).toLocaleString("sv"), by, what]);
  return table(["Time", "Server", "Event"], rows, "No events yet. Joins, moves, splits and merges appear here.");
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

export async function events() {
  /** @param {Error} error */
  const refusal = (error) => html("p", "muted", error.message);
  update(byId("settings"), await call("map").then(settingTable, refusal));
  update(byId("event-list"), await call("events").then(eventTable, refusal));
}
