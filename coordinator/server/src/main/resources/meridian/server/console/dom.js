// Builds and updates the page. Text enters it only as text nodes, never as markup.

/** @typedef {Node | string} Child */

/** @param {string} id */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/**
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {string} className
 * @param {...Child} children
 */
export function html(tag, className, ...children) {
  const element = document.createElement(tag);
  element.className = className;
  element.append(...children);
  return element;
}

/**
 * Replaces only the nodes that differ, so that a refresh keeps the focus and the selection.
 * @param {Element} parent
 * @param {...Node} children
 */
export function update(parent, ...children) {
  children.forEach((child, i) => {
    const old = parent.childNodes[i];
    if (!old) parent.append(child);
    else if (!old.cloneNode().isEqualNode(child.cloneNode())) old.replaceWith(child);
    else if (old instanceof Element) update(old, ...child.childNodes);
  });
  while (parent.childNodes.length > children.length) parent.lastChild?.remove();
}

/**
 * @param {string[]} titles
 * @param {Child[][]} rows
 * @param {string} whenEmpty
 */
export function table(titles, rows, whenEmpty = "None.") {
  if (rows.length === 0) return html("p", "muted", whenEmpty);
  /** @type {(tag: "th" | "td", cells: Child[]) => Node} */
  const row = (tag, cells) => html("tr", "", ...cells.map((cell) => html(tag, "", cell)));
  const body = html("tbody", "", ...rows.map((cells) => row("td", cells)));
  return html("table", "", html("thead", "", row("th", titles)), body);
}

/** @param {string} text */
export const code = (text) => html("code", "", text);

/** @param {string} label */
export const button = (label) => Object.assign(html("button", "", label), { type: "button", value: label });

/** @type {(state: string, text: string) => HTMLElement} */
export const badge = (state, text) => html("span", `badge ${state}`, text);

/** @param {number} length a fraction of the available width, like `start` */
export function bar(length, start = 0) {
  const element = html("span", "bar");
  element.style.marginLeft = `${100 * start}%`;
  element.style.width = `${100 * Math.min(length, 1 - start)}%`;
  return element;
}

/** @type {(id: string, handle: (fields: Record<string, string>) => void) => void} */
export function onSubmit(id, handle) {
  const form = /** @type {HTMLFormElement} */ (byId(id));
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    handle(Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, String(value)])));
  });
}
