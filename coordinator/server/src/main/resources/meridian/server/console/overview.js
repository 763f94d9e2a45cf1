import { chart } from "./chart.js";
import { badge, byId, html, table, update } from "./dom.js";
import { age, bytes, duration, number } from "./format.js";
import { regionMap } from "./map.js";
import { perSecond, quantile, sum } from "./samples.js";

const LEADERS_LISTED_MAX = 6;

/** @param {number | undefined} micros */
const millis = (micros) => micros && micros / 1000;

const drawThroughput = chart("throughput", {
  Commits: (samples) => perSecond(samples, ({ commits }) => commits),
  Aborts: (samples) => perSecond(samples, ({ aborts }) => sum(Object.values(aborts))),
  Reads: (samples) => perSecond(samples, ({ reads }) => reads),
});
const drawLatency = chart("latency", {
  "Commit p50": (samples) => millis(quantile(samples, "commitLatency", 0.5)),
  "Commit p99": (samples) => millis(quantile(samples, "commitLatency", 0.99)),
  "Read p99": (samples) => millis(quantile(samples, "readLatency", 0.99)),
});

/** @param {Server[]} servers */
function totals(servers) {
  const recent = servers.flatMap(({ report }) => report?.recent ?? []);
  const commits = perSecond(recent, (sample) => sample.commits);
  const eligible = perSecond(recent, (sample) => sample.shardCommits);
  const fast = perSecond(recent, (sample) => sample.fastCommits);
  return Object.entries({
    "Servers up": `${servers.filter(({ up }) => up).length} of ${servers.length}`,
    "Commits/s": number(commits),
    "Reads/s": number(perSecond(recent, ({ reads }) => reads)),
    "Commit p50": duration(quantile(recent, "commitLatency", 0.5)),
    "Commit p99": duration(quantile(recent, "commitLatency", 0.99)),
    "Fast path": eligible > 0 ? `${number((100 * fast) / eligible)}%` : "–",
  }).map(([name, value]) => html("div", "card", html("span", "muted", name), html("strong", "", value)));
}

/** @type {(server: Server, node: string) => boolean} */
const reaches = ({ report }, node) => report?.stats.peers.some((peer) => peer.connected && peer.node === node) ?? false;

/** @type {(server: Server, servers: Server[]) => HTMLElement} */
function state({ node, up, silent, report, state }, servers) {
  const witnesses = servers.filter((other) => other.report).map((other) => reaches(other, node));
  if (!up && witnesses.includes(true) && witnesses.includes(false)) return badge("degraded", "cut off");
  if (!up) return badge("unavailable", silent ? "unreachable" : "down");
  if (!report) return badge("notice", "up");
  if (report.health.trouble?.includes(" is cut off ")) return badge("degraded", "cut off");
  if (!report.health.fit) return badge("degraded", "unhealthy");
  return state === "in" ? badge("healthy", "healthy") : badge("notice", state);
}

/** @type {(server: Server, servers: Server[], shards: Shard[]) => import("./dom.js").Child[]} */
function row(server, servers, shards) {
  const led = shards.filter(({ leader }) => leader === server.node).map(({ shard }) => shard);
  const recent = server.report?.recent;
  return [
    server.node,
    server.region,
    state(server, servers),
    led.length > LEADERS_LISTED_MAX ? `${led.length} shards` : led.join(" ") || "–",
    recent ? number(perSecond([recent], ({ commits }) => commits)) : "–",
    duration(recent?.syncs ? recent.syncMicros / recent.syncs : undefined),
    server.report?.version ?? "–",
  ];
}

/** @param {Server} server */
function resourceRow({ node, report }) {
  if (!report?.resources) return [node, "–", "–", "–", "–", "–"];
  const { diskFreeBytes = 0, diskBytes, cpuPercent, cores, residentBytes, heapBytes, heapBytesMax } = report.resources;
  return [
    node,
    diskBytes ? `${bytes(diskFreeBytes)} of ${bytes(diskBytes)}` : "–",
    `${cpuPercent}% of ${cores} ${cores === 1 ? "core" : "cores"}`,
    residentBytes ? bytes(residentBytes) : "–",
    `${bytes(heapBytes)} of ${bytes(heapBytesMax)}`,
    age(report.stats.uptimeMillis),
  ];
}

/** @param {Server} server */
function storageRow({ node, report }) {
  if (!report?.storage) return [node, "–", "–", "–", "–", "–", "–"];
  const { fileBytes, runs, scrubbedBytes, scrubPasses, damagedRanges, repairs, encrypted } = report.storage;
  return [
    node,
    bytes(fileBytes),
    String(runs),
    `${bytes(scrubbedBytes)}, ${scrubPasses} complete ${scrubPasses === 1 ? "pass" : "passes"}`,
    damagedRanges > 0 ? badge("degraded", String(damagedRanges)) : "0",
    repairs ? badge("notice", String(repairs)) : String(repairs ?? "–"),
    encrypted ? "yes" : "no",
  ];
}

/** @type {Page} */
export function overview({ servers, shards }, intervals) {
  const rows = servers.map((server) => row(server, servers, shards));
  update(byId("totals"), ...totals(servers));
  update(byId("map"), regionMap(servers));
  update(byId("servers"), table(["Server", "Region", "State", "Leads", "Commits/s", "Log sync", "Version"], rows));
  update(byId("resources"), table(["Server", "Free disk", "CPU", "Memory", "Heap", "Uptime"], servers.map(resourceRow)));
  const storageColumns = ["Server", "Size", "Runs to merge", "Scrubbed", "Ranges to repair", "Repairs", "Encrypted"];
  update(byId("storage"), table(storageColumns, servers.map(storageRow)));
  drawThroughput(intervals);
  drawLatency(intervals);
}
