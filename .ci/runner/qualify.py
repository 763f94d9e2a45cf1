"""Usage: .ci/qualify [OPTION]... [STAGE]...

Runs the stages that have not passed, by default all. Seeds and torture continue where
they stopped. Commit .ci/qualification to continue on another machine.

--status        only print each stage's result and commit
--start         discard the record, and qualify the current commit
--after-fix     continue on the current commit: keep the stages that have passed, except push
--again         run the named stages from their start, even if they have passed
--minutes N     stop seeds after N minutes, and start nothing later; torture and soak start
                only if they fit, and any other stage runs to the end of its current part
--previous DIR  for upgrade: the previous release, as an unpacked archive or a built checkout

Exits with 0 if the stages have passed, 1 if one failed, and 75 if work remains.
Example: .ci/qualify --minutes 90 --previous ../meridian-0.4.0"""

import argparse
import math
import os
import signal
import sys
import time
from pathlib import Path
from typing import NoReturn

import history
import qualification
from qualification import FAILED, PASSED, Qualification
from qualify_stages import EX_TEMPFAIL, PUSH, STAGES, Failed, StageRun, Unfinished

EX_USAGE = 64


class _Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise ValueError(f"{message}: see .ci/qualify --help")

    def format_help(self) -> str:
        return f"{__doc__}\nStages: {' '.join(STAGES)}\n"


def main() -> int:
    options = _options()
    os.chdir(Path(__file__).resolve().parents[2])
    selected = options.stages or STAGES
    commit = history.product_commit()
    record = Qualification(commit) if options.start else qualification.load(commit)
    if not options.status:
        _prepare(record, commit, options)
        needs_jars = "upgrade" in selected and record.result("upgrade") != PASSED
        jars = _jars(options.previous) if needs_jars else Path()
        deadline = time.monotonic() + 60 * options.minutes
        for name in selected:
            if record.result(name) != PASSED and time.monotonic() < deadline:
                _run(StageRun(record, name, deadline, jars))
    _print_status(record, commit)
    results = set(map(record.result, selected))
    if FAILED in results:
        return 1
    return 0 if results == {PASSED} and record.commit == commit else EX_TEMPFAIL


def _options() -> argparse.Namespace:
    parser = _Parser(allow_abbrev=False)
    modes = parser.add_mutually_exclusive_group()
    for mode in ("--status", "--start", "--after-fix"):
        modes.add_argument(mode, action="store_true")
    parser.add_argument("--again", action="store_true")
    parser.add_argument("--minutes", type=int, default=math.inf)
    parser.add_argument("--previous", type=lambda name: Path(name).resolve())
    parser.add_argument("stages", nargs="*")
    options = parser.parse_intermixed_args()
    if unknown := set(options.stages) - set(STAGES):
        parser.error(f"unknown stage {min(unknown)}")
    if options.minutes <= 0:
        parser.error("--minutes must be positive")
    if options.again and not options.stages:
        parser.error("--again needs the names of stages")
    return options


def _prepare(record: Qualification, commit: str, options: argparse.Namespace) -> None:
    if history.has_changed_product():
        raise ValueError(
            "the checkout has uncommitted changes, so no commit describes it: commit or remove them"
        )
    if record.commit != commit:
        if not options.after_fix:
            raise ValueError(
                f"the record is of {record.commit}, not of {commit}: add --start,"
                " or --after-fix if only the faults that it shows were fixed"
            )
        record.continue_after_fix(commit, PUSH)
    for name in options.stages if options.again else ():
        record.restart(name)
        for progress in Path("target/ci-progress").glob(f"*-{name}"):
            progress.unlink()


def _jars(previous: Path | None) -> Path:
    if previous is None:
        raise ValueError(
            "the stage upgrade needs the previous release: specify --previous DIR"
        )
    current = previous / "target/launcher/current"
    jars = (
        current.with_name(current.read_text().strip())
        if current.exists()
        else previous / "lib"
    )
    if not jars.is_dir():
        raise ValueError(
            f"{previous} has no libraries: unpack a release there, or run its ./meridian once"
        )
    return jars


def _run(run: StageRun) -> None:
    stage = run.record.stage(run.name)
    run.record.save()
    try:
        run.perform()
        stage.result = PASSED
    except Failed as failure:
        stage.result = FAILED
        stage.note(f"{FAILED} on {stage.commit}; {failure}")
    except Unfinished:
        pass  # A failure stays the result until the stage passes.
    run.record.save()


def _print_status(record: Qualification, commit: str) -> None:
    print(
        f"\n{'STAGE':14} {'RESULT':11} COMMIT (seeds or runs); * is not the current commit"
    )
    for name in STAGES:
        where = ""
        if stage := record.stages.get(name):
            parts = sum(last - first + 1 for first, last in stage.parts)
            where = (
                stage.commit
                + "*" * (stage.commit != commit)
                + f" ({parts})" * (parts > 0)
            )
        print(f"{name:14} {record.result(name):11} {where}".rstrip())
    for name, stage in record.stages.items():
        for note in stage.notes:
            print(f"{name}: {note}")
    print("Logs: target/qualify/STAGE.log")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        sys.exit(main())
    except ValueError as refusal:
        print(f"qualify: {refusal}", file=sys.stderr)
        sys.exit(EX_USAGE)
    except KeyboardInterrupt:
        sys.exit(130)
