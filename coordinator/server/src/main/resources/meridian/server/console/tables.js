import { call } from "./api.js";
import { showRows } from "./data.js";
import { button, byId, html, table, update } from "./dom.js";
import { bytes } from "./format.js";
import { refusal, throttled } from "./panel.js";
import { sum } from "./samples.js";

// Each request makes the servers scan the tables.
const POLL_MILLIS = 5000;
const PAUSE_PER_SCAN_TIME = 30;
const NOTE =
  "These are the tables of the default database that you may read. Sizes are those of one replica, and lag writes by about ten seconds.";

/** @param {TableInfo} info */
function row({ name, columns, indexes, shards, bytes: sizes, partial, placement }) {
  const isWhole = !partial && shards.every((shard) => shard in sizes);
  const size = (isWhole ? "" : "over\u00a0") + bytes(sum(Object.values(sizes)));
  return [button(name), size, placement, shards.join(" "), columns.join(", "), indexes.join(", ") || "–"];
}

/** @param {TableInfo[]} all */
const list = (all) => table(["Table", "Size", "Tablespace", "Shards", "Columns", "Indexes"], all.map(row), "No tables.");

async function load() {
  const note = html("p", "muted", NOTE);
  update(byId("table-list"), await call("tables", {}).then(list, refusal), note);
}

byId("table-list").onclick = ({ target }) => target instanceof HTMLButtonElement && showRows(target.value);

export const tables = throttled(POLL_MILLIS, load, PAUSE_PER_SCAN_TIME);
