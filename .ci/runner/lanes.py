"""Runs checks concurrently, each in its own process and with its own log."""

import contextlib
import os
import signal
import subprocess
import time
from collections.abc import Callable, Generator, Sequence
from typing import NamedTuple

from checks import Check
from commands import LOGS, Command, file_name
from plan import FULL_PART, LANES


class Result(NamedTuple):
    check: Check
    has_passed: bool
    seconds: float


def run(
    checks: Sequence[Check],
    command_of: Callable[[Check], Command],
    may_start: Callable[[Check], bool],
) -> Generator[Result, None, None]:
    """Yields each result as it arrives. Omits the checks that may not start."""
    # Exclusive checks run one after another, so they must begin early.
    waiting = sorted(checks, key=lambda check: not check.is_exclusive)
    running: dict[Check, tuple[subprocess.Popen[bytes], float]] = {}
    try:
        while waiting or running:
            for check in list(waiting):
                if len(running) < LANES and not (
                    check.is_exclusive and any(other.is_exclusive for other in running)
                ):
                    waiting.remove(check)
                    if may_start(check):
                        process = _start(check, command_of(check))
                        running[check] = process, time.monotonic()
            time.sleep(0.1)
            for check, (process, started) in list(running.items()):
                seconds = time.monotonic() - started
                if process.poll() is not None or seconds > FULL_PART:
                    _stop(running.pop(check)[0])
                    yield Result(check, process.returncode == 0, seconds)
    finally:
        for process, _ in running.values():
            _stop(process)


def _start(check: Check, command: Command) -> subprocess.Popen[bytes]:
    with (LOGS / f"{file_name(check)}.log").open("wb") as log:
        return subprocess.Popen(
            command.arguments,
            cwd=command.directory,
            env=command.environment,
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )


def _stop(process: subprocess.Popen[bytes]) -> None:
    """Also ends the servers that a failed check has left, which would hold their ports."""
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGTERM)
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(30)
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()
