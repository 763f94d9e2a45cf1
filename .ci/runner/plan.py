"""Decides what a run includes, and whether the budgets hold. It reads no clock."""

import re
from collections.abc import Iterable, Sequence
from pathlib import PurePosixPath

from checks import BUILD, CHANGED_MUTANTS, QUICK, Check
from table import Table

LANES = 2

# Budgets, in seconds. They are requirements: make tests faster instead of raising one.
RUN = 30 * 60
FULL_PART = 45 * 60
QUICK_COMMAND = 5 * 60
# Classes overlap. This sum corresponds to QUICK_COMMAND, with compilation.
QUICK_CLASSES = 680
QUICK_CLASS = 15
CORE = 19 * 60
# The least that a run gives to the rotation, and therefore the limit of one check.
ROTATION = 5 * 60
# For downloads, and for a lane that ends before the other.
RESERVE = 5 * 60

CORE_TESTS = (
    "meridian.e2e.QuickStartPageIT",
    "meridian.e2e.RecoveryIT",
    "meridian.e2e.SecureClusterIT",
    "meridian.harness.torture.TortureIT",
)


def seconds(checks: Iterable[Check], table: Table) -> float:
    """Estimates the elapsed time: build steps run alone, and the others in lanes."""
    build = exclusive = total = longest = 0.0
    for check in checks:
        if check in BUILD:
            build += table[check]
        else:
            total += table[check]
            longest = max(longest, table[check])
            exclusive += table[check] if check.is_exclusive else 0
    return build + max(total / LANES, exclusive, longest)


def core(table: Table) -> list[Check]:
    newest_release = max(
        (check for check in table if check.kind == "compatibility"),
        key=lambda check: [int(number) for number in check.name.split(".")],
        default=None,
    )
    return [
        check
        for check in table
        if check == newest_release
        or check.kind == "script"
        or (check.kind == "slow" and check.name in CORE_TESTS)
    ]


def rotating(table: Table) -> list[Check]:
    fixed = {*BUILD, *core(table), CHANGED_MUTANTS}
    return [
        check
        for check in table
        if check not in fixed and check.kind != "quick" and not check.is_full_only
    ]


def slices(table: Table) -> list[list[Check]]:
    """Divides the rotation into slices, each of which fits any run."""
    result: list[list[Check]] = [[]]
    for check in sorted(rotating(table), key=lambda check: (-table[check], check)):
        for checks in result:
            if seconds([*checks, check], table) <= ROTATION:
                checks.append(check)
                break
        else:
            result.append([check])
    return result


def java_classes(paths: Iterable[str]) -> list[str]:
    return [
        path.partition("/java/")[2].removesuffix(".java").replace("/", ".")
        for path in paths
        if "/java/" in path and path.endswith(".java")
    ]


def affected(table: Table, paths: Sequence[str]) -> list[Check]:
    """Returns the checks of changed packages: changed tests first, then the quickest."""
    classes = set(java_classes(paths))
    packages = {
        "meridian" + folder.partition("/meridian")[2].replace("/", ".")
        for folder in (str(PurePosixPath(path).parent) for path in paths)
        if "/src/" in folder and "/meridian" in folder
    }
    for prefixes, package in (
        (("docs/", "README.md"), "meridian.e2e"),
        (("meridian", "pom.xml", ".ci/", "txn-client/published/"), "meridian"),
        (
            ("txn-client/python/", "txn-client/go/", "txn-client/typescript/"),
            "meridian.conformance",
        ),
    ):
        if any(path.startswith(prefixes) for path in paths):
            packages.add(package)
    has_terraform = any(path.startswith("terraform/") for path in paths)
    has_formats = any(
        re.search("storage|state|codec|format|catalog|compatibility", package)
        for package in packages
    )
    checks = [
        check
        for check in rotating(table)
        if check.name.rpartition(".")[0] in packages
        or (has_terraform and check.kind == "terraform")
        or (has_formats and check.kind == "compatibility")
    ]
    checks.sort(key=lambda check: (check.name not in classes, table[check]))
    return [CHANGED_MUTANTS, *checks] if classes else checks


def push(table: Table, paths: Sequence[str], commit_count: int) -> list[Check]:
    """Returns the checks that follow the build, most important first."""
    rotation = slices(table)
    turn = commit_count % len(rotation)
    due, *later = rotation[turn:] + rotation[:turn]
    chosen = core(table)
    for checks in [affected(table, paths), due, *later]:
        for check in checks:
            # The slice that is due keeps its room, however large the change.
            planned = dict.fromkeys([*BUILD, *chosen, *due, check])
            if check not in chosen and seconds(planned, table) <= RUN - RESERVE:
                chosen.append(check)
    return chosen


def full(table: Table) -> list[Check]:
    """Returns all checks that follow the build, except those that another includes."""
    return [
        check
        for check in table
        if check.kind not in ("build", "quick", "terraform")
        and check != CHANGED_MUTANTS
    ]


def violations(table: Table, checks: Sequence[Check]) -> list[str]:
    """Returns why the table does not describe these checks, or exceeds a budget."""
    remedy = "run `.ci/run record`"
    found = [f"{new} has no duration: {remedy}" for new in checks if new not in table]
    found += [f"{old} does not exist: {remedy}" for old in table.keys() - set(checks)]
    found += [
        f"the core test {name} does not exist: update CORE_TESTS"
        for name in set(CORE_TESTS) - {check.name for check in checks}
    ]
    if found:
        return sorted(found)
    quick = [check for check in table if check.kind == "quick"]
    limits = [
        ("mvn test", table[QUICK], QUICK_COMMAND, "slow"),
        ("the quick suite", sum(table[one] for one in quick), QUICK_CLASSES, "slow"),
        ("the core", seconds([*BUILD, *core(table)], table), CORE, "extended"),
        *((str(one), table[one], QUICK_CLASS, "slow") for one in quick),
        *(
            (str(one), table[one], ROTATION, "extended")
            for one in [CHANGED_MUTANTS, *rotating(table)]
        ),
    ]
    found = [
        f"{what} takes {taken:.1f} s, and its budget is {limit} s:"
        f' make tests faster, or tag some "{tag}"'
        for what, taken, limit, tag in limits
        if taken > limit
    ]
    return found + [
        f"{check} does not fit a part of a full run ({FULL_PART} s): split it"
        for check in full(table)
        if seconds([*BUILD, check], table) > FULL_PART - RESERVE
    ]
