"""What each stage of a qualification runs, and when it passes."""

import json
import math
import os
import subprocess
import tempfile
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import history
from checks import STAGES as CI_STAGES
from qualification import FAILED, PASSED, Qualification

SEEDS = {
    "swarm": (1500, "--swarm"),
    "leaderless": (300, "--swarm --reshard --leaderless 3 --workload combined"),
    "federation": (300, "--federation 4 --swarm"),
}
PUSH = "push"
STAGES = (
    *("lint", "quick", *CI_STAGES),
    *(*SEEDS, "coverage", "torture", "soak", "upgrade", "archive", "clone", PUSH),
)
REACHED_MIN = 20
NEMESES = "kill,kill-all,pause,partition,clock,split,merge,join"
# Seconds, the minimum of commits per second, and options.
TORTURE_RUNS = (
    # Damage beside a replaced disk could destroy the last copy, so torture refuses both at once.
    (660, 100, f"--nemesis {NEMESES},damage --clients 6 --rate 1000"),
    (330, 100, f"--nemesis {NEMESES},replace-disk --clients 6 --rate 1000"),
    (210, 10, "--network"),
)
# The queues offer at most 30 commits per second, and do not make up for the pauses of heap samples.
SOAK_SECONDS, SOAK_RATE_MIN = 1200, 27
EX_TEMPFAIL = 75
# The launcher tunes `simulate` for short runs. These are the JVM's default limits of inlining.
SIMULATOR_JVM = (
    "-XX:+UseParallelGC -Xms3g -Xmn2g"
    " -XX:FreqInlineSize=325 -XX:MaxInlineLevel=15 -XX:InlineSmallCode=2500"
)


class Failed(Exception):
    pass


class Unfinished(Exception):
    pass


def seeds_of(name: str, commit: str) -> range:
    """Each commit has its own seeds, so that a new attempt explores new runs."""
    first = int(commit[:5], 16) * 10_000 + 1
    return range(first, first + SEEDS[name][0])


@dataclass
class StageRun:
    """One attempt at a stage. It saves the record after each part."""

    record: Qualification
    name: str
    deadline: float
    previous_jars: Path

    def perform(self) -> None:
        match self.name:
            case "swarm" | "leaderless" | "federation":
                self._seeds()
            case "coverage":
                self._coverage()
            case "torture":
                self._torture()
            case "soak":
                self._soak()
            case "upgrade":
                self._run(
                    ["./meridian", "torture", "--upgrade-from", str(self.previous_jars)]
                    + ["--minutes", "3", "--out", str(self._new_output())]
                )
            case "archive" | "clone":
                self._run([".ci/try-install", self.name])
            case "push":
                self._run([".ci/run"])
            case _:
                self._full_ci()

    def _full_ci(self) -> None:
        # The stage swarm replaces the new seeds of a full run.
        while self._run(
            [".ci/run", "full", self.name], {"CI_SEEDS": "40"}, EX_TEMPFAIL
        ):
            self._require_seconds(0)
        if skips := os.environ.get("CI_MAY_SKIP"):
            self.record.stage(self.name).note(f"allowed to skip {skips}")

    def _seeds(self) -> None:
        """One JVM runs a whole range, because its first seeds are slow while it compiles."""
        stage = self.record.stage(self.name)
        wanted = seeds_of(self.name, stage.commit)
        environment = {"MERIDIAN_JAVA_HEAP": "3g", "MERIDIAN_JAVA_OPTS": SIMULATOR_JVM}
        for seeds in stage.missing(wanted):
            self._require_seconds(0)
            command = ["./meridian", "simulate", *SEEDS[self.name][1].split()]
            command += ["--seeds", f"{seeds[0]}..{seeds[-1]}", "--keep-going", "--json"]
            if math.isfinite(self.deadline):
                command += ["--minutes", f"{self.deadline - time.monotonic() + 1:.0f}s"]
            self._run(command, environment, on_line=self._take_seed)
        if stage.missing(wanted):
            raise Unfinished

    def _take_seed(self, line: str) -> None:
        stage = self.record.stage(self.name)
        run = json.loads(line) if line.startswith('{"seed":') else {}
        if run.get("passed"):
            # Swarm seed 20 n is reported as control seed n.
            seed = run["seed"] * (20 if run.get("workload") == "control" else 1)
            stage.add_part(seed)
            stage.coverage = dict(Counter(stage.coverage) + Counter(run["counts"]))
            if seed % 100 == 0:
                print(f"seed {seed % 10_000} of {SEEDS[self.name][0]}")
        else:
            print(line, end="")
            if line.startswith("replay:"):
                # At once, since an interrupted run has no exit code that tells of it.
                stage.note(f"{FAILED} on {stage.commit}; {line.strip()}")
        self.record.save()

    def _coverage(self) -> None:
        if any(self.record.result(name) != PASSED for name in SEEDS):
            raise Unfinished
        rare = self._rare_points([], "swarm", "leaderless")
        rare += self._rare_points(["--federation", "4"], "federation")
        if rare:
            raise Failed(f"reached fewer than {REACHED_MIN} times: {', '.join(rare)}")

    def _rare_points(self, options: list[str], *stages: str) -> list[str]:
        lines: list[str] = []
        command = ["./meridian", "simulate", "--coverage-points", *options]
        self._run(command, on_line=lines.append)
        if not lines:
            raise Failed("the simulator lists no coverage points")
        reached: Counter[str] = Counter()
        for name in stages:
            reached.update(self.record.stage(name).coverage)
        points = map(str.strip, lines)
        return [point for point in points if reached[point] < REACHED_MIN]

    def _torture(self) -> None:
        stage = self.record.stage(self.name)
        for runs in stage.missing(range(len(TORTURE_RUNS))):
            for number in runs:
                seconds, rate_min, options = TORTURE_RUNS[number]
                self._require_seconds(
                    seconds * 3 // 2
                )  # Changes and checks extend a run.
                # Without the startup cache, killed servers take twice as long to return.
                self._run(["./meridian", "quick-start"])
                out = self._new_output()
                command = ["./meridian", "torture", *options.split()]
                command += ["--seconds", str(seconds), "--out", str(out)]
                self._run(command, {"MERIDIAN_JAVA_HEAP": "2g"})
                self._require_rate(_commits(out) / seconds, rate_min)
                stage.add_part(number)
                self.record.save()

    def _soak(self) -> None:
        self._require_seconds(SOAK_SECONDS + 120)
        out = self._new_output()
        self._run(
            ["./meridian", "soak", "--minutes", f"{SOAK_SECONDS}s", "--out", str(out)]
        )
        commits = json.loads((out / "report.json").read_text())["commits"]
        self._require_rate(commits / SOAK_SECONDS, SOAK_RATE_MIN)

    def _require_rate(self, rate: float, rate_min: int) -> None:
        """A cluster that commits little passes every safety check."""
        if rate < rate_min:
            raise Failed(
                f"only {rate:.0f} commits per second; the minimum is {rate_min}"
            )
        self.record.stage(self.name).note(f"{rate:.0f} commits per second")

    def _require_seconds(self, seconds: int) -> None:
        if time.monotonic() + seconds >= self.deadline:
            raise Unfinished

    def _new_output(self) -> Path:
        """Keeps the files of earlier attempts, which are the evidence of a failure."""
        return Path(tempfile.mkdtemp(prefix=f"{self.name}-", dir="target/qualify"))

    def _run(
        self,
        command: list[str],
        environment: dict[str, str] | None = None,
        tolerated: int = 0,
        on_line: Callable[[str], None] = lambda line: print(line, end=""),
    ) -> int:
        print("qualify:", *command)
        self._require_unchanged()
        with (
            open(f"target/qualify/{self.name}.log", "a") as log,
            subprocess.Popen(
                command,
                env=os.environ | (environment or {}),
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                text=True,
                errors="replace",
            ) as process,
        ):
            for line in process.stdout or ():
                log.write(line)
                on_line(line)
        self._require_unchanged()
        if process.returncode in (130, 143) or process.returncode < 0:
            raise KeyboardInterrupt
        if process.returncode not in (0, tolerated):
            raise Failed(f"{' '.join(command[:2])} exited with {process.returncode}")
        return process.returncode

    def _require_unchanged(self) -> None:
        if (
            history.has_changed_product()
            or history.product_commit() != self.record.commit
        ):
            self.record.restart(self.name)
            self.record.save()
            raise ValueError(
                f"the checkout changed during {self.name}, which must start again"
            )


def _commits(torture_output: Path) -> int:
    commits = 0
    for file in torture_output.rglob("history.jsonl"):
        with file.open() as lines:
            commits += sum('"outcome":"committed"' in line for line in lines)
    return commits
