"""The three kinds of runs: for a push, a part of a full run, and a measurement."""

import contextlib
import os
import re
import shutil
import subprocess
import time
from collections.abc import Callable, Sequence
from pathlib import Path

import commands
import history
import lanes
import plan
import reports
import table
from checks import BUILD, LINT, PACKAGE, QUICK, SIMULATOR, Check, discover
from commands import LOGS, file_name
from lanes import Result
from table import Table

UNFINISHED = 75  # EX_TEMPFAIL

_SEEDS_PER_CHECK = 100
# A check starts only if it would end in time even at this multiple of its duration.
_SLOWDOWN = 1.5


class Run:
    """Runs build steps and checks, and keeps the files that .ci/summary reads."""

    def __init__(self, is_full: bool, changed_classes: Sequence[str] = ()) -> None:
        self._is_full = is_full
        self._changed_classes = changed_classes
        self._started = time.monotonic()
        self.results: dict[Check, Result] = {}
        shutil.rmtree(LOGS, ignore_errors=True)
        LOGS.mkdir(parents=True)
        for name in ("started", "stages", "plan.log"):
            (LOGS / name).touch()

    def execute(
        self,
        checks: Sequence[Check],
        may_start: Callable[[Check], bool] = lambda _: True,
        on_pass: Callable[[Result], None] = lambda _: None,
    ) -> None:
        others = [check for check in checks if check not in BUILD]
        steps = [step for step in BUILD if step in checks or step == PACKAGE and others]
        for group in [*([step] for step in steps), others]:
            if group:
                name = "checks" if group is others else group[0].name
                print(f"ci: running {name}; the logs are in {LOGS}")
                started = self.elapsed()
                failed = self._execute(group, may_start, on_pass)
                if not failed:
                    _append("stages", f"{name} passed {self.elapsed() - started:.0f}")
                elif group in ([LINT], [PACKAGE]):
                    self.skip("the later checks", f"{name} failed")
                    return

    def _execute(
        self,
        checks: Sequence[Check],
        may_start: Callable[[Check], bool],
        on_pass: Callable[[Result], None],
    ) -> int:
        """Returns the number of failed checks."""
        failed = 0
        with contextlib.closing(lanes.run(checks, self._command, may_start)) as results:
            for count, result in enumerate(results, 1):
                if result.has_passed:
                    problems = reports.problems(result.check, self._is_full)
                    for problem in problems:
                        _append(f"{file_name(result.check)}.log", f"ci: {problem}")
                    result = result._replace(has_passed=not problems)
                check, has_passed, seconds = self.results[result.check] = result
                verdict = "passed" if has_passed else "FAILED"
                print(f"ci: [{count}/{len(checks)}] {verdict} {check}, {seconds:.0f} s")
                if has_passed:
                    on_pass(result)
                else:
                    failed += 1
                    _append("stages", f"{file_name(check)} FAILED {seconds:.0f}")
        return failed

    def _command(self, check: Check) -> commands.Command:
        return commands.of(check, self._is_full, self._changed_classes)

    def elapsed(self) -> float:
        return time.monotonic() - self._started

    def has_time(self, seconds: float, budget: float) -> bool:
        return self.elapsed() + seconds * _SLOWDOWN < budget - 60

    def skip(self, what: str, why: str) -> None:
        _append("plan.log", f"skipped: {what}, since {why}")

    def summarize(self) -> int:
        return subprocess.call([".ci/summary", LOGS, f"{self.elapsed():.0f}"])


def push_checks(durations: Table, stage: str) -> list[Check]:
    chosen = plan.push(durations, history.changed_paths(), history.commit_count())
    return _of_stage([*BUILD, *chosen], stage)


def push(durations: Table, stage: str) -> int:
    checks = push_checks(durations, stage)
    required = {*BUILD, *plan.core(durations)}
    run = Run(False, plan.java_classes(history.changed_paths()))

    def may_start(check: Check) -> bool:
        if check in required or run.has_time(durations[check], plan.RUN):
            return True
        run.skip(str(check), "this machine is too slow to end it within the budget")
        return False

    run.execute(checks, may_start)
    if omitted := set(_of_stage(plan.rotating(durations), stage)) - set(checks):
        run.skip(f"{len(omitted)} checks of the rotation", "other commits run them")
    return run.summarize()


def full_part(durations: Table, stage: str) -> int:
    """The progress file has the first new seed, and then the checks that have passed."""
    progress = Path(f"target/ci-progress/{history.fingerprint()}-{stage or 'all'}")
    progress.parent.mkdir(parents=True, exist_ok=True)
    if not progress.exists():
        progress.write_text(f"{time.time():.0f}\n")
    first_seed, *passed = progress.read_text().splitlines()
    durations = durations | _new_seeds(int(first_seed))
    checks = _of_stage([LINT, QUICK, *plan.full(durations)], stage)
    pending = [check for check in checks if str(check) not in passed]
    pending.sort(key=lambda check: -durations[check])
    run = Run(True)

    def may_start(check: Check) -> bool:
        # The first check always starts, so that a slow machine also makes progress.
        is_required = check in BUILD or check == pending[0]
        return is_required or run.has_time(durations[check], plan.FULL_PART)

    try:
        run.execute(pending, may_start)
    finally:
        # Also after an interruption.
        for check, has_passed, _ in run.results.values():
            if has_passed:
                passed.append(str(check))
            else:
                log = f"{file_name(check)}.log"
                shutil.copy(LOGS / log, f"{progress}.{log}")
        progress.write_text("\n".join([first_seed, *passed, ""]))
    # A later pass may be luck.
    for failure in sorted(progress.parent.glob(f"{progress.name}.*.log")):
        print(f"ci: an attempt with these sources has failed: see {failure}")
    status = run.summarize()
    if remaining := [check for check in checks if str(check) not in passed]:
        print(f"ci: {len(remaining)} of {len(checks)} checks remain: run this again")
        return status or UNFINISHED
    progress.unlink()
    return status


def record(durations: Table, pattern: str, is_full: bool) -> int:
    """Measures the checks that match the pattern, or without one, those that are new."""
    existing = discover(Path())
    checks = [
        check
        for check in existing
        if (is_full or not check.is_full_only)
        and (re.search(pattern, str(check)) if pattern else check not in durations)
    ]
    if pattern and not checks:
        raise ValueError(
            f"no check matches {pattern}: see {table.FILE}, and use `full record` for extended tests"
        )
    if QUICK in checks:
        checks = [check for check in checks if check.kind != "quick"]
    recorded = {
        check: durations.get(check, table.UNMEASURED_SECONDS)
        for check in existing
        if check in durations or check.is_full_only
    }
    table.write(table.FILE, recorded)

    def on_pass(result: Result) -> None:
        if result.check not in checks:
            return
        recorded[result.check] = result.seconds
        for check, report in reports.expected(result.check).items():
            if check.kind == "quick":
                recorded[check] = reports.seconds(report)
        table.write(table.FILE, recorded)

    # Enough classes for the mutants of changed classes to reach their limit.
    run = Run(is_full, [check.name for check in existing])
    run.execute(checks, on_pass=on_pass)
    return run.summarize()


def _new_seeds(first: int) -> Table:
    count = os.environ.get("CI_SEEDS", "2000")
    if not count.isdecimal():
        raise ValueError(f"CI_SEEDS must be a whole number, not {count}")
    end = first + int(count)
    ranges = (
        f"{start}..{min(start + _SEEDS_PER_CHECK, end) - 1}"
        for start in range(first, end, _SEEDS_PER_CHECK)
    )
    checks = (Check("new-seeds", SIMULATOR, seeds) for seeds in ranges)
    return dict.fromkeys(checks, table.UNMEASURED_SECONDS)


def _of_stage(checks: Sequence[Check], stage: str) -> list[Check]:
    return [
        check
        for check in checks
        if stage in ("", check.name if check in BUILD else check.stage)
    ]


def _append(name: str, line: str) -> None:
    with (LOGS / name).open("a") as file:
        print(line, file=file)
