import { call } from "./api.js";
import { badge, byId, code, html, table, update } from "./dom.js";
import { age, duration, number } from "./format.js";
import { refusal, throttled } from "./panel.js";

const ROWS_MAX = 100;

/** @param {SqlSession} session */
const sessionRow = ({ pid, state, stateMillis, user, client, gateway, query }) => [
  String(pid),
  badge(state === "active" ? "notice" : "degraded", state),
  age(stateMillis),
  user,
  client,
  gateway,
  code(query),
];

/** @param {SqlStatement} statement */
const statementRow = ({ totalMicros, calls, maxMicros, rows, errors, wideAreaRoundTrips, user, query }) => [
  duration(totalMicros),
  number(calls),
  duration(totalMicros / calls),
  duration(maxMicros),
  number(rows),
  number(errors),
  number(wideAreaRoundTrips),
  user,
  code(query),
];

/** @param {{sessions: SqlSession[], statements: SqlStatement[], warnings: string[]}} activity */
function show({ sessions, statements, warnings }) {
  const busy = sessions.filter(({ state }) => state !== "idle");
  const hint = `Idle sessions: ${sessions.length - busy.length}. To stop a statement, run `;
  update(
    byId("sessions"),
    table(["PID", "State", "For", "User", "Client", "Gateway", "Statement"], busy.slice(0, ROWS_MAX).map(sessionRow)),
    html("p", "muted", hint, code("meridian admin cancel-statement PID --at HOST:PORT")),
    ...warnings.map((warning) => html("p", "problem degraded", warning)),
  );
  const titles = ["Total", "Calls", "Mean", "Max", "Rows", "Errors", "Wide-area trips", "User", "Statement"];
  const rows = statements.slice(0, ROWS_MAX).map(statementRow);
  update(byId("statement-list"), table(titles, rows, "None yet. Statements appear if they pass through a gateway."));
}

export const statements = throttled(1000, () =>
  call("activity", { statements: true }).then(show, (error) => update(byId("sessions"), refusal(error))),
);
