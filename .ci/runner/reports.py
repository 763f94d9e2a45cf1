"""Reads what a check has reported.

An exit code is not enough: a test can exit its JVM with 0, and Surefire passes if a
concurrent class ends with an error that JUnit does not catch.
"""

import os
import re
from pathlib import Path
from xml.etree import ElementTree

from checks import QUICK, Check, discover
from commands import LOGS, file_name


def expected(check: Check) -> dict[Check, Path]:
    """Returns the JUnit report of each class that a check runs."""
    if check == QUICK:
        return {
            one: Path(one.directory, f"target/surefire-reports/TEST-{one.name}.xml")
            for one in discover(Path())
            if one.kind == "quick"
        }
    if check.kind in ("quick", "slow", "extended", "mutants", "mutant-set"):
        return {check: LOGS / f"{file_name(check)}-reports/TEST-junit-jupiter.xml"}
    return {}


def seconds(report: Path) -> float:
    return float(ElementTree.parse(report).getroot().attrib["time"])


def problems(check: Check, is_full: bool) -> list[str]:
    """Returns why a check that has exited with 0 has nevertheless failed."""
    started = (LOGS / "started").stat().st_mtime
    log = (LOGS / f"{file_name(check)}.log").read_text(errors="replace")
    skipped = re.findall(r"skipped: (.*, since .*)", log)
    found = []
    for report in expected(check).values():
        if not report.exists() or report.stat().st_mtime < started:
            found.append(f"a test class did not finish: {report} is missing")
            continue
        for test in ElementTree.parse(report).iter("testcase"):
            name = f"{test.get('classname')} {test.get('name')}"
            outcomes = {child.tag for child in test}
            if outcomes & {"failure", "error"}:
                found.append(f"{name} has failed")
            elif "skipped" in outcomes:
                skipped.append(name)
    allowed = os.environ.get("CI_MAY_SKIP") or "^$"
    return found + [
        f"a full run must not skip {name}"
        for name in skipped
        if is_full and not re.search(allowed, name)
    ]
