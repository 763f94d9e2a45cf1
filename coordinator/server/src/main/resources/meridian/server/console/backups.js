import { byId, code, html, table, update } from "./dom.js";
import { age, instant } from "./format.js";

/** @type {Page} */
export function backups({ backups: all }) {
  const rows = (all ?? []).map(({ feed, restorableMillis, ageMillis, expiresMillis }) => [
    instant(restorableMillis),
    age(ageMillis),
    instant(expiresMillis),
    feed,
  ]);
  const titles = ["Newest restorable time", "Age", "If stopped, resume before", "Feed"];
  const [hint, command] = rows.length
    ? ["To list all periods that can be restored, run ", "meridian restore --from LOCATION --list"]
    : ["To start one, run ", "meridian backup --connect HOST:PORT --to LOCATION --every 1d --retain 7d"];
  update(
    byId("backup-list"),
    table(titles, rows, all ? "No continuous backup is running." : "This node does not know the backups."),
    html("p", "muted", hint, code(command)),
  );
}
