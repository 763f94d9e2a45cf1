// Browses keys, and runs read-only queries.

import { call } from "./api.js";
import { button, byId, code, html, onSubmit, table, update } from "./dom.js";
import { throttled } from "./panel.js";
import { valueCell } from "./value.js";

const READABLE_POLL_MILLIS = 30_000;

const status = byId("result-status");
const next = byId("next");
const format = /** @type {HTMLSelectElement} */ (byId("value-format"));
let isBusy = false;

/** @type {(count: number, hasMore: boolean) => string} */
const summary = (count, hasMore) => `${count} ${count === 1 ? "row" : "rows"}${hasMore ? "; more exist" : ""}`;

/** @param {boolean} value */
function setBusy(value) {
  isBusy = value;
  // A disabled button would lose the keyboard's focus.
  for (const each of document.querySelectorAll("#browse > button, #query > button")) each.ariaDisabled = String(value);
}

/** @param {() => Promise<string>} show fills the result, and returns its summary */
async function read(show) {
  if (isBusy) return;
  setBusy(true);
  status.textContent = "Reading…";
  byId("result").replaceChildren();
  next.hidden = true;
  byId("value-choice").hidden = true;
  status.textContent = await show().catch(String);
  setBusy(false);
}

/** @param {{prefix: string, after?: string}} request */
async function browse(request) {
  /** @type {KeyPage} */
  const page = await call("keys", request);
  const show = () => {
    const rows = page.items.map((item) => [html("code", "key", item.key), valueCell(item, format.value === "hex")]);
    byId("result").replaceChildren(table(["Key", "Value"], rows, ""));
  };
  show();
  format.onchange = show;
  byId("value-choice").hidden = page.items.length === 0;
  next.hidden = page.next === undefined;
  next.onclick = () => read(() => browse({ ...request, after: page.next }));
  return summary(page.items.length, page.next !== undefined);
}

/** @param {string} text */
async function query(text) {
  /** @type {Rows} */
  const { columns, rows, isTruncated } = await call("sql", { text });
  const cells = rows.map((row) => row.map((cell) => (cell === null ? html("i", "muted", "NULL") : code(cell))));
  byId("result").replaceChildren(table(columns, cells, ""));
  return summary(rows.length, isTruncated);
}

/** @type {(id: string, field: string, value: string) => void} */
function submit(id, field, value) {
  const form = /** @type {HTMLFormElement} */ (byId(id));
  form[field].value = value;
  form.requestSubmit();
}

/** @param {string} name a table's name in its keys */
export async function showRows(name) {
  location.hash = "data";
  /** @type {(readable: Readable) => void} */
  const select = ({ tables }) => submit("query", "text", `select * from ${tables[name]}`);
  await call("readable", {}).then(select, (error) => (status.textContent = String(error)));
}

/** @type {(id: string, title: string, names: string[], choose: (name: string) => void) => void} */
function offer(id, title, names, choose) {
  update(byId(id), ...(names.length > 0 ? [html("span", "muted", title), ...names.map(button)] : []));
  byId(id).onclick = ({ target }) => target instanceof HTMLButtonElement && choose(target.value);
}

export const data = throttled(READABLE_POLL_MILLIS, async () => {
  /** @type {Readable} */
  const { prefixes, tables } = await call("readable", {}).catch(() => ({ prefixes: [], tables: {} }));
  offer("prefixes", "You may read", prefixes, (prefix) => submit("browse", "prefix", prefix));
  offer("table-names", "Tables", Object.keys(tables), showRows);
});

onSubmit("browse", ({ prefix }) => read(() => browse({ prefix })));
onSubmit("query", ({ text }) => read(() => query(text)));
