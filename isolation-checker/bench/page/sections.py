"""The generated sections of the benchmarks page: their commands, and the tables of their results."""

from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum, auto

from figures import ROUNDS, Rows, number, ratio, spread, table

WORKLOADS = {"put": "puts", "transfer": "transfers", "get": "strict gets"}
STORES = {"meridian": "Meridian", "ignite": "Ignite", "federation": "Federation"}


class Output(Enum):
    """How a command reports its results."""

    LOG = auto()  # with --results
    JSON = auto()  # with --format json
    CHART = auto()  # with --format svg
    NONE = auto()


@dataclass(frozen=True)
class Step:
    """One run of `meridian`. An interrupted section resumes with its first unfinished step."""

    arguments: str
    output: Output = Output.LOG
    chart: str = ""  # the file in docs that this step draws


@dataclass(frozen=True)
class Section:
    minutes: int  # an estimate for two slow cores
    steps: list[Step]
    render: Callable[[Rows], list[str]]  # returns paragraphs


def stores_of(runs):
    """Meridian comes first, although the peers are measured before it."""
    return ["meridian", *(store for store in runs.distinct("store") if store != "meridian")]


def store_name(store):
    return " ".join(STORES.get(word, word) for word in store.split())


def workload_name(workload):
    return WORKLOADS.get(workload, f"`{workload}`")


def throughput(runs, stores=None, corner="Per second"):
    """Compares two stores. The ratio divides the first by the second."""
    stores = stores or stores_of(runs)
    rows = []
    for workload in runs.distinct("workload"):
        ours, theirs = (runs.where(workload=workload, store=store).values("perSecond") for store in stores)
        rows.append([workload_name(workload), spread(ours), spread(theirs), ratio(ours, theirs)])
    return table([corner, *map(store_name, stores), "Ratio"], rows)


def by_workload_and_store(runs):
    for workload in runs.distinct("workload"):
        for store in stores_of(runs):
            yield f"{workload_name(workload)}, {store_name(store)}", runs.where(workload=workload, store=store)


def compiler_percent(runs):
    known = (run for run in runs if "compilerCpu" in run)
    return spread([100 * run["compilerCpu"] / (run["serverCpu"] + run["clientCpu"]) for run in known])


def conditions(runs):
    """States how warm the stores were, and what else limits the meaning of the figures."""
    stores = {store_name(store): runs.where(store=store) for store in stores_of(runs)}
    shares = "; ".join(f"{name} {compiler_percent(own)}" for name, own in stores.items())
    notes = [f"JIT share, %: {shares}."]
    if collecting := [
        min(run["versionGc"], run["outcomeGc"]) for run in runs if {"retention", "versionGc"} <= set(run)
    ]:
        percent = round(100 * min(collecting))
        extent = "throughout" if percent == 100 else f"for at least {percent} % of each measurement of writes"
        notes.append(f"Collection ran {extent}.")
    for name, own in stores.items():
        if failed := sum(own.values("aborted") + own.values("unknown")):
            total = failed + sum(own.values("committed"))
            notes.append(f"{name}: {failed:,} of {total:,} operations failed or had an unknown outcome.")
        if any(run["perSecond"] < 0.98 * run.get("rate", 0) for run in own):
            notes.append(f"{name} did not sustain the rate in every round.")
    return "\n".join(notes)


def costs(runs, load):
    columns = {
        "Messages": ("messages", 1),
        "Log syncs per node": ("syncsPerNode", 1),
        "KB at the disk": ("device", 1e-3),
        "KB allocated": ("allocated", 1e-3),
        "Server CPU, µs": ("serverCpu", 1),
    }
    rows = [[name, *(own.median(*column) for column in columns.values())] for name, own in by_workload_and_store(runs)]
    return table([f"Median cost per operation {load}", *columns], rows)


def headline(runs):
    closed = runs.where(rate=None)
    paragraphs = [throughput(closed), costs(closed, "in a closed loop"), conditions(closed)]
    for rate in runs.distinct("rate"):
        paced = runs.where(rate=rate)
        rows = [
            [f"{store_name(store)}, {phase}", *map(paced.where(store=store, phase=phase).cell, ["p50", "p99", "p99.9"])]
            for phase in paced.distinct("phase")
            for store in stores_of(runs)
        ]
        latencies = table([f"{rate:,} puts per second, ms", "Median", "p99", "p99.9"], rows)
        paragraphs += [latencies, costs(paced.where(phase="steady"), "at that steady rate"), conditions(paced)]
    return paragraphs


def load(runs):
    stores = stores_of(runs)
    rows = [
        [f"{title}, {clients} in flight", *(runs.where(store=store, clients=clients).cell(name) for store in stores)]
        for title, name in [("per second", "perSecond"), ("median in ms", "rawP50")]
        for clients in runs.distinct("clients")
    ]
    return [
        "![latency against throughput of puts for Meridian, etcd and Ignite](load.svg)",
        table(["Puts", *map(store_name, stores)], rows),
        conditions(runs),
    ]


def cold_start(runs):
    return [throughput(runs), conditions(runs)]


def contention(runs):
    rows = [[name, own.cell("rawP50"), own.cell("rawP99")] for name, own in by_workload_and_store(runs)]
    return [throughput(runs), table(["Closed loop, ms", "Median", "p99"], rows), conditions(runs)]


def federation(runs):
    tables = [
        throughput(runs.where(clients=clients), ["federation", "meridian"], f"Per second, {clients} clients")
        for clients in runs.distinct("clients")
    ]
    return ["The federation has `rules: 3`.", *tables, conditions(runs)]


def tls(runs):
    stores = {"on": "meridian with TLS", "off": "meridian"}
    runs = Rows({**run, "store": stores[run["secure"]]} for run in runs)
    rows = []
    for name, title in {"perSecond": "per second", "serverCpu": "server CPU per put, µs"}.items():
        secure, plain = (runs.where(store=store).values(name) for store in stores.values())
        rows.append([title, spread(secure), spread(plain), ratio(secure, plain)])
    return [table(["Puts", "With TLS", "Without", "Ratio"], rows), conditions(runs)]


def grid(rows, corner, figures, sides):
    """A table of a suite whose results are named FIGURE.SIDE. Both dictionaries map names to titles."""
    cells = [[title, *(rows.cell(f"{figure}.{side}") for side in sides)] for figure, title in figures.items()]
    return table([corner, *sides.values()], cells)


def listing(rows, figures):
    return table(["Measurement", "Result"], [[title, rows.cell(name)] for name, title in figures.items()])


def overload(rows):
    figures = {"puts.moderate": "puts per second, 64 clients", "puts.overload": "puts per second, 6,400 clients"}
    unknown = f"Of the puts that were not refused, {rows.median('unknownPercent')} % had an unknown outcome."
    return [listing(rows, figures), unknown]


def gateway(rows):
    sides = {"pipeline": "Pipeline", "unary": "Unary calls", "java": "Java client", "etcd": "etcd"}
    return [grid(rows, "Per second", {"get": "strict gets", "put": "puts"}, sides)]


def watches(rows):
    figures = {"eventMillis": "median from a put to its event, ms", "events": "events per second to 1,000 watchers"}
    slowdown = ratio(rows.values("idlePuts.watched"), rows.values("idlePuts.plain"))
    return [
        grid(rows, "Measurement", figures, {"meridian": "Meridian", "etcd": "etcd"}),
        f"Beside 10,000 idle watchers, puts reach {slowdown} times their rate without watchers.\n"
        + f"Heap per watcher, in KiB: {rows.cell('idleWatcherKiB')}.",
    ]


def sql(rows):
    figures = {
        "select1": "select-only, 1 client",
        "select32": "select-only, 32 clients",
        "tpcb1": "TPC-B, 1 client",
        "tpcb32": "TPC-B, 32 clients",
    }
    once = {
        "loadSeconds.gateway": "seconds to load through the gateway",
        "loadSeconds.postgres": "seconds to load PostgreSQL",
        "idleConnectionKiB": "gateway's heap per idle connection, KiB",
    }
    sides = {"gateway": "Gateway", "jdbc": "JDBC", "postgres": "PostgreSQL"}
    return [grid(rows, "Per second", figures, sides), listing(rows, once)]


def wide_area(cells):
    kinds = {
        "commit": "commit",
        "read": "strict read",
        "commit-slow": "commit without a fast path",
        "read-slow": "strict read without a fast path",
    }
    rows = [
        [title, *(number(max(cells.where(kind=kind).values(f"{of}_over_bound_leader"))) for of in ["median", "p99"])]
        for kind, title in kinds.items()
    ]
    return [
        "![median latency of commits and strict reads over its bound](latency.svg)",
        table(["Worst cell", "Median / bound", "p99 / bound"], rows),
    ]


def failover(runs):
    rows = [
        [title, spread([max(millis for name, millis in run.items() if name.endswith(suffix)) for run in runs])]
        for suffix, title in [("PutMillis", "put"), ("ProgramMillis", "program"), ("ReadMillis", "strict read")]
    ]
    return [table(["Request", "From the slowest region, ms"], rows)]


def large_data(runs):
    figures = {
        "loadMegabytesPerSecond": "loading, MB/s",
        "getsPerSecond": "gets per second",
        "putsPerSecond": "puts per second",
        "getP99Millis": "closed-loop p99 of gets, ms",
        "putP99Millis": "closed-loop p99 of puts, ms",
        "getKilobytesRead": "KB read per get, including background work",
        "liveHeapMiB": "live heap, MiB",
        "restartSeconds": "restart after the kill, seconds",
    }
    return [listing(runs, figures)]


def backup(runs):
    commands = {"backup": "backup with zstd", "gzip": "backup with gzip", "restore": "restore"}
    rows = [
        [title, *(runs.cell(name + figure) for figure in ["MBPerSecond", "CpuSeconds", "MemoryMB"])]
        for name, title in commands.items()
    ]
    return [
        table(["Command", "MB/s", "Its CPU seconds", "Its peak memory, MB"], rows),
        f"The disk writes {runs.cell('diskMBPerSecond')} MB/s.",
    ]


def idle(runs):
    servers = 3
    rows = [[shards, runs.cell(f"processorsWith{shards}Shards", 100 / servers)] for shards in [4, 200]]
    return [table(["Shards", "% of a core per server"], rows)]


def workloads(options, chart=""):
    return [Step(f"bench --workload {options} --rounds {ROUNDS} --consecutive --no-wide-area", chart=chart)]


def comparison(arguments):
    return [Step(f"bench {arguments} --rounds {ROUNDS}")]


def repeated(arguments, output=Output.JSON):
    """Each round is a run of its own, on new servers."""
    return [Step(f"bench {arguments}", output)] * ROUNDS


SECTIONS = {
    "headline": Section(
        22,
        workloads(
            "put,transfer,get --warm-up 162,90,18 --retention 10 --then-rate-percent 50 --steady-seconds 60 --peer etcd"
        ),
        headline,
    ),
    "load": Section(
        15,
        workloads("put --clients 1,16,256 --warm-up 150 --retention 10 --peer etcd --peer ignite", "load.svg"),
        load,
    ),
    "cold-start": Section(
        4,
        [Step("quick-start", Output.NONE)]
        + repeated(
            "--workload put --keys 1000 --warm-up 0 --seconds 15 --rounds 1 --no-wide-area --peer etcd", Output.LOG
        ),
        cold_start,
    ),
    "contention": Section(
        8, workloads("ycsb-f,hot-key --keys 20000 --warm-up 150,30 --retention 10 --peer etcd"), contention
    ),
    "overload": Section(4, comparison("overload --warm-up 60"), overload),
    "gateway": Section(8, comparison("gateway --peer etcd --warm-up 40 --seconds 5"), gateway),
    "watches": Section(5, comparison("watch --peer etcd --warm-up 15 --seconds 3"), watches),
    "sql": Section(
        9, comparison("postgres --only grpc,pgbench --scale 10 --clients 1,32 --warm-up 15 --seconds 3"), sql
    ),
    "wide-area": Section(
        3, [Step("simulate --latency", Output.JSON), Step("simulate --latency", Output.CHART, "latency.svg")], wide_area
    ),
    "failover": Section(3, repeated("failover --runs 1"), failover),
    "federation": Section(
        17, workloads("put,transfer,get --clients 64,512 --keys 20000 --warm-up 150,60,18 --federation 4"), federation
    ),
    "large-data": Section(4, repeated("large --megabytes 300 --split-mebibytes 128 --duration 10s"), large_data),
    "backup": Section(7, repeated("backup --megabytes 300 --rounds 0"), backup),
    "idle": Section(9, repeated("changes --measure idle --warm-up 120 --seconds 20"), idle),
    "tls": Section(7, workloads("put --keys 20000 --warm-up 150 --retention 10 --secure off,on"), tls),
}
