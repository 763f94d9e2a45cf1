// Polls the status of the cluster, and shows the selected page.

import { call, forgetLogin, hasCredentials, logIn, logOut } from "./api.js";
import { backups } from "./backups.js";
import { refreshControls } from "./controls.js";
import { data } from "./data.js";
import { badge, byId, html, onSubmit, update } from "./dom.js";
import { events } from "./events.js";
import { overview } from "./overview.js";
import { SampleWindow } from "./samples.js";
import { shards } from "./shards.js";
import { statements } from "./statements.js";
import { tables } from "./tables.js";
import { transactions } from "./transactions.js";

const POLL_MILLIS = 2000;
const PAGES = new Map(Object.entries({ overview, shards, transactions, statements, tables, backups, data, events }));

const main = document.getElementsByTagName("main")[0];
const login = /** @type {HTMLFormElement} */ (byId("login"));
const period = /** @type {HTMLSelectElement} */ (byId("period"));

/** @type {Record<string, SampleWindow>} */
const windows = { minutes: new SampleWindow(false), hour: new SampleWindow(true) };
/** @type {Parameters<Page> | undefined} */
let latest;

async function showPage() {
  const name = PAGES.has(location.hash.slice(1)) ? location.hash.slice(1) : "overview";
  for (const link of document.links) link.ariaCurrent = String(link.hash === `#${name}`);
  for (const page of main.querySelectorAll(".page")) {
    page.toggleAttribute("hidden", page.getAttribute("data-page") !== name);
  }
  if (latest) await PAGES.get(name)?.(...latest);
}

/** @param {Status} status */
function showSummary({ cluster, verdict, problems }) {
  const entries = problems.map(({ severity, summary, remedy }) =>
    html("p", `problem ${severity}`, html("strong", "", summary), remedy),
  );
  document.title = `${cluster}: ${verdict} · Meridian`;
  byId("cluster").textContent = cluster;
  update(byId("verdict"), badge(verdict, verdict));
  update(byId("problems"), ...entries);
}

/** @param {string} message empty if there is no error */
function showError(message) {
  Object.assign(byId("error"), { hidden: !message, textContent: message });
  main.classList.toggle("stale", Boolean(message));
}

async function refresh() {
  const samples = windows[period.value];
  try {
    const status = await call(`status?${samples.query()}`);
    latest = [status, samples.add(status)];
    main.hidden = false;
    login.hidden = true;
    Object.assign(byId("logout"), { hidden: !hasCredentials(), textContent: `Log out ${sessionStorage.user ?? ""}` });
    showError("");
    showSummary(status);
    await showPage();
  } catch (error) {
    document.title = "Meridian";
    update(byId("verdict"));
    if (login.hidden || hasCredentials()) showError(String(error));
  }
  if (login.hidden) await refreshControls();
}

async function poll() {
  if (!document.hidden && login.hidden) await refresh();
  setTimeout(poll, POLL_MILLIS);
}

addEventListener("hashchange", showPage);
addEventListener("unauthenticated", (event) => {
  const hadCredentials = hasCredentials();
  forgetLogin();
  main.hidden = true;
  login.hidden = false;
  byId("logout").hidden = true;
  login.querySelector("input")?.focus();
  if (!hadCredentials) return;
  const reason = /** @type {CustomEvent<string>} */ (event).detail;
  showError(reason);
  if (latest) {
    // The next user must not find the keys of this one on the page.
    history.replaceState({ reason }, "");
    location.reload();
  }
});
period.addEventListener("change", refresh);
byId("logout").addEventListener("click", () => logOut().then(() => location.reload()));
onSubmit("login", ({ user, secret }) => {
  login.reset();
  logIn(user, secret).then(refresh, (error) => showError(error.message));
});
if (history.state?.reason) {
  login.hidden = false;
  showError(history.state.reason);
  history.replaceState(null, "");
}
poll();
