import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http from "node:http";
import http2 from "node:http2";
import { createRequire } from "node:module";
import { json } from "node:stream/consumers";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, LostError, UnavailableError, UnknownOutcomeError } from "../dist/index.js";
import { Selector } from "../dist/selector.js";

const LEASE = { lease: "l", validMillis: "900000", renewAfterMillis: "300000" };
const FOUND = { found: [true], rows: [{ binaryKey: "aw==", version: "1" }], seen: [], hold: "h" };
const CUT_OFF = { error: { reason: "UNAVAILABLE", retry: "resend" } };
const ABORTED = { name: "AbortError" };

/** Has a standing answer for each call, since a slow machine causes repeats. Others get none. */
async function mockGateway(t, scripted = {}, server = http.createServer()) {
  const answers = { status: {}, grant: LEASE, revoke: {}, release: {}, ...scripted };
  const requests = [];
  server.on("request", async (request, response) => {
    const call = request.url.slice("/v1/".length);
    requests.push({ call, ...(await json(request).catch(() => {})) });
    const message = typeof answers[call] === "function" ? await answers[call]() : answers[call];
    const line = `${JSON.stringify({ session: "s", ...message })}\n`;
    response.statusCode = message?.error ? 400 : 200;
    if (message) response[call === "watch" ? "write" : "end"](line);
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return {
    answers,
    requests,
    address: `127.0.0.1:${server.address().port}`,
    count: (call) => requests.filter((request) => request.call === call).length,
    abortAt(call, reason) {
      const controller = new AbortController();
      answers[call] = () => controller.abort(reason);
      return { signal: controller.signal };
    },
    async connect(others = [], options = {}) {
      const db = await Client.connect(
        [this, ...others].map((each) => each.address),
        options,
      );
      t.after(() => db.close());
      return db;
    },
  };
}

async function until(condition) {
  for (const began = Date.now(); !(await condition()); await sleep(2)) {
    assert(Date.now() - began < 60_000, "the condition never held");
  }
}

test("every read can be cancelled, and has a timeout", async (t) => {
  const gateway = await mockGateway(t, { grant: undefined });
  const db = await gateway.connect();
  for (const [call, run] of [
    ["get", (options) => db.getNumber("k", options)],
    ["get", (options) => db.getRows("k", ["job", 7], options)],
    ["get", (options) => db.transact((tx) => tx.get("k"), options)],
    ["get", (options) => db.transact((tx) => tx.forUpdate.get("k", options))],
    ["scan", (options) => db.scan({}, options).next()],
    ["count", (options) => db.reading("now").count({}, options)],
    ["leader", (options) => db.leader("k", options)],
    ["watch", (options) => db.watch("k", options)],
    ["observe", (options) => db.observe("k", options)],
    ["grant", (options) => db.lease(2000, options)],
    ["grant", (options) => db.lock("k", options)],
  ]) {
    await assert.rejects(run(gateway.abortAt(call)), ABORTED);
    const signal = AbortSignal.timeout(25_000); // before the client's timeout
    await assert.rejects(run({ timeoutMs: 5, signal }), UnavailableError);
  }
  assert(gateway.requests.every((request) => !("signal" in request || "timeoutMs" in request)));
});

test("a cancelled write is in doubt only if it was sent", async (t) => {
  const gateway = await mockGateway(t);
  const db = await gateway.connect();
  for (const [call, run] of Object.entries({
    put: (options) => db.put("k", 1, options),
    add: (options) => db.add("k", 1, options),
    delete: (options) => db.delete("k", options),
    deleterange: (options) => db.deleteRange({ prefix: "k" }, options),
    commit: (options) => db.transact((tx) => tx.add("k", 1), options),
  })) {
    await assert.rejects(run({ signal: AbortSignal.abort() }), ABORTED);
    assert.equal(gateway.count(call), 0);
    await assert.rejects(run(gateway.abortAt(call)), UnknownOutcomeError);
  }
});

test("a wait that the loss of another lease cancels ends its claim", async (t) => {
  const gateway = await mockGateway(t);
  const db = await gateway.connect();
  const lost = new LostError("LEASE_ENDED", "another lease");
  await assert.rejects(db.lock("k", gateway.abortAt("campaign", lost)), lost);
  await until(() => gateway.count("revoke"));
});

test("a cancelled transaction writes nothing, and releases its hold", async (t) => {
  const gateway = await mockGateway(t, { get: FOUND });
  const db = await gateway.connect();
  const body = async (tx) => {
    tx.put("k", await tx.forUpdate.get("k"));
    await tx.count({}).catch(() => {});
  };
  await assert.rejects(db.transact(body, gateway.abortAt("count")), ABORTED);
  await until(() => gateway.count("release"));
  assert.equal(gateway.count("commit"), 0);
});

test("a signal ends the iteration of a watch", async (t) => {
  const gateway = await mockGateway(t, { watch: { token: "t" } });
  const controller = new AbortController();
  const watch = await (await gateway.connect()).watch("k", { signal: controller.signal });
  setImmediate(() => controller.abort());
  await assert.rejects(watch[Symbol.asyncIterator]().next(), ABORTED);
});

test("shared TLS options do not negotiate HTTP/2", async (t) => {
  const [cert, key] = [process.env.TEST_CERTIFICATE, process.env.TEST_KEY].map((file) =>
    readFileSync(file),
  );
  const server = http2.createSecureServer({ cert, key, allowHTTP1: true });
  const gateway = await mockGateway(t, { count: { count: "3" } }, server);
  const db = await gateway.connect([], { tls: { ca: cert, ALPNProtocols: ["h2", "http/1.1"] } });
  assert.equal(await db.count({}), 3);
});

test("only good probes bring the client back", async (t) => {
  let now = 0;
  t.mock.method(performance, "now", () => now);
  const near = await mockGateway(t, { get: CUT_OFF });
  const db = await near.connect([await mockGateway(t, { get: FOUND })]);
  near.answers.status = CUT_OFF;
  const countAfterRead = async (call) => {
    now += 2000;
    await db.get("k");
    return near.count(call);
  };
  await until(async () => (await countAfterRead("status")) > 12);
  assert(near.count("get") < 3);
  Object.assign(near.answers, { get: FOUND, status: {} });
  await until(async () => (await countAfterRead("get")) > 3);
});

test("impatient callers leave a gateway that cannot serve", async (t) => {
  const near = await mockGateway(t);
  const db = await near.connect([await mockGateway(t, { get: FOUND })]);
  near.answers.status = CUT_OFF;
  await until(() => db.get("k", near.abortAt("get")).catch(() => false));
});

test("each relapse doubles the probes, until the gateway is stable", () => {
  const selector = new Selector(["near", "far"]);
  const probes = [0, 1, 2, 3, 4, 5, 70_000].map((now) => {
    for (const event of ["failed", "proved", "failed"]) selector[event]("near", now);
    let count = 0;
    for (; selector.current === "far"; count++) selector.proved("near", now);
    return count;
  });
  assert.deepEqual(probes, [3, 6, 12, 24, 48, 48, 3]);
});

test("require gives the same classes as import", () => {
  assert.equal(createRequire(import.meta.url)("meridian-client").Client, Client);
});
