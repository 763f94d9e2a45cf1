// Shows the value of a key, with buttons to expand, copy and download it.

import { call } from "./api.js";
import { button, byId, code, html } from "./dom.js";
import { number } from "./format.js";

/** @param {Bytes} value */
const isCut = ({ hex, size }) => hex.length < 2 * size;

/** @type {(label: string, action: () => Promise<void>) => HTMLElement} */
function actionButton(label, action) {
  const element = button(label);
  element.onclick = () => action().catch((error) => (byId("result-status").textContent = String(error)));
  return element;
}

/** @param {Bytes} value */
function download({ hex }) {
  const bytes = Uint8Array.from(hex.match(/../g) ?? [], (digits) => Number.parseInt(digits, 16));
  const href = URL.createObjectURL(new Blob([bytes], { type: "application/octet-stream" }));
  Object.assign(html("a", ""), { href, download: "value" }).click();
  URL.revokeObjectURL(href);
}

/** @type {(item: KeyItem, prefersHex: boolean) => HTMLElement} */
export function valueCell(item, prefersHex) {
  const { value, position } = item;
  /** @type {(bytes: Bytes) => string} */
  const shown = ({ hex, text }) => (prefersHex || text === undefined ? `0x${hex}` : text);
  /** @type {() => Promise<Bytes>} */
  const whole = async () => (isCut(value) ? call("value", { position }) : value);
  const kind = prefersHex || value.text === undefined ? "hexadecimal" : "text";
  const tools = html("div", "tools muted", `${number(value.size)} ${value.size === 1 ? "byte" : "bytes"}, ${kind}`);
  const cell = html("div", "", code(shown(value) + (isCut(value) ? "…" : "")), tools);
  if (isCut(value)) {
    const expand = async () => {
      const expanded = valueCell({ ...item, value: await whole() }, prefersHex);
      const hadFocus = cell.contains(document.activeElement);
      cell.replaceWith(expanded);
      // The button that had the keyboard's focus is gone.
      if (hadFocus) expanded.querySelector("button")?.focus({ preventScroll: true });
    };
    tools.append(actionButton("Expand", expand));
  }
  // Browsers offer the clipboard only over HTTPS or loopback.
  if (isSecureContext) tools.append(actionButton("Copy", async () => navigator.clipboard.writeText(shown(await whole()))));
  tools.append(actionButton("Download", async () => download(await whole())));
  return cell;
}
