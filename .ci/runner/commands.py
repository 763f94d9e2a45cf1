"""Builds the command of each check. The working directory is the checkout's root."""

import os
import re
import subprocess
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import NamedTuple

from checks import CHANGED_MUTANTS, LINT, MUTANT_SHARES, QUICK, Check

LOGS = Path("target/ci")

_MUTANT_HUNT = "meridian.mutants.MutantHuntTest"


class Command(NamedTuple):
    arguments: list[str]
    environment: Mapping[str, str]
    directory: str = "."


def file_name(check: Check) -> str:
    return str(check).replace(":", "-")


@cache
def installed(is_full: bool) -> Mapping[str, str]:
    """Installs the missing tools, and returns an environment that has them."""
    output = subprocess.check_output(
        ["bash", "-euc", "source .ci/install >&2; env -0"],
        env={**os.environ, "full": "yes" if is_full else ""},
    )
    return dict(entry.split("=", 1) for entry in os.fsdecode(output).split("\0")[:-1])


def of(check: Check, is_full: bool, changed_classes: Sequence[str]) -> Command:
    if check == QUICK:
        # The README's command, with the caller's environment and default Java.
        return Command(["mvn", "-B", "test"], os.environ)
    if check == LINT:
        return Command([".ci/lint"], os.environ)
    tools = installed(is_full)
    if check.stage == "terraform" and not _has_terraform(tools):
        reason = "Terraform 1.11 or newer is not installed"
        return Command(["echo", f"skipped: {check}, since {reason}"], tools)
    match check.kind:
        case "build":
            return Command([".ci/package"], tools)
        case "script":
            return Command([f"{check.directory}/{check.name}"], tools)
        case "compatibility" | "terraform":
            return Command([f"{check.directory}/check", check.name], tools)
        case "terraform-full":
            return Command(["terraform/check", "full", check.name], tools)
        case "seeds" | "new-seeds":
            return Command(
                ["./meridian", "simulate", "--swarm", "--seeds", check.name], tools
            )
        case _:
            return _junit(check, tools, *_selection(check, changed_classes))


def _has_terraform(tools: Mapping[str, str]) -> bool:
    output = subprocess.run(
        "CHECKPOINT_DISABLE=yes terraform version",
        shell=True,
        check=False,
        env=tools,
        capture_output=True,
        text=True,
    ).stdout
    version = re.match(r"Terraform v(\d+)\.(\d+)", output)
    return version is not None and (int(version[1]), int(version[2])) >= (1, 11)


def _selection(check: Check, classes: Sequence[str]) -> tuple[list[str], list[str]]:
    """Returns the options of the JVM, and those of JUnit."""
    if check.kind == "mutant-set":
        return (
            [f"-Dmeridian.mutants={check.name}"],
            ["-m", f"{_MUTANT_HUNT}#randomSeedsCatchMutants"],
        )
    if check.kind == "mutants":
        # The limit keeps the list within the size of one argument.
        which = (
            f"changed={','.join(classes[:1000])}"
            if check == CHANGED_MUTANTS
            else f"share={check.name}"
        )
        return (
            [
                f"-Dmeridian.mutants.{which}",
                f"-Dmeridian.mutants.shares={MUTANT_SHARES}",
            ],
            ["-c", _MUTANT_HUNT, "-t", "mutants"],
        )
    tags = {
        "quick": "!slow & !extended",
        "slow": "!extended"
        if check.name.endswith("IT")
        else "slow & !extended & !mutants",
        "extended": "extended",
    }
    options = ["-Dpostgres.clients=true"] if check.kind == "extended" else []
    return options, ["-c", check.name, "-t", tags[check.kind]]


def _junit(
    check: Check, tools: Mapping[str, str], options: list[str], selectors: list[str]
) -> Command:
    root = Path.cwd()
    target = root / check.directory / "target"
    jars = (target / "test.classpath").read_text().split(os.pathsep)
    if _MUTANT_HUNT in selectors[1]:
        # Each mutant discards compiled code before the optimizing compiler would pay.
        # The agent is loaded at the start, because attaching it later has a timeout.
        options += ["-XX:TieredStopAtLevel=1"]
        options += [f"-javaagent:{jar}" for jar in jars if "byte-buddy-agent" in jar]
    if check.is_exclusive:
        current = (root / "target/launcher/current").read_text().strip()
        options += [f"-Dmeridian.libraries={root}/target/launcher/{current}"]
    class_path = [
        f"{target}/test-classes",
        f"{target}/classes",
        *jars,
        f"{root}/target/junit-platform-console-standalone.jar",
    ]
    return Command(
        [
            f"{tools['JAVA_HOME']}/bin/java",
            f"@{target}/test.options",
            *options,
            *("-cp", os.pathsep.join(class_path)),
            *("org.junit.platform.console.ConsoleLauncher", "execute"),
            *("--disable-banner", "--disable-ansi-colors", "--fail-if-no-tests"),
            f"--reports-dir={root / LOGS / file_name(check)}-reports",
            *("-e", "junit-jupiter", *selectors),
        ],
        tools,
        check.directory,
    )
