"""Reads and writes the table of durations."""

import re
from pathlib import Path

from checks import Check

FILE = Path(".ci/durations.tsv")

# Only checks of full runs may be unmeasured. Plans assume this duration for them.
UNMEASURED_SECONDS = 600.0

Table = dict[Check, float]

_HEADER = (
    "# kind, directory, name, and elapsed seconds on two quiet cores.\n"
    "# Written by `.ci/run record`; see docs/internals/contributing.md.\n"
)


def read(file: Path) -> Table:
    table = {}
    for number, line in enumerate(file.read_text("utf-8-sig").splitlines(), 1):
        if line.strip() and not line.startswith("#"):
            row = re.fullmatch(r"(\S+)\s+(\S+)\s+(\S+)\s+(\d+(?:\.\d+)?|-)\s*", line)
            if not row:
                raise ValueError(
                    f"{file}:{number}: expected a kind, a directory, a name and seconds"
                )
            seconds = UNMEASURED_SECONDS if row[4] == "-" else float(row[4])
            check = Check(row[1], row[2], row[3])
            if check in table:
                raise ValueError(f"{file}:{number}: {check} has two rows: delete one")
            table[check] = seconds
    return table


def write(file: Path, table: Table) -> None:
    rows = (
        "\t".join([*check, "-" if seconds == UNMEASURED_SECONDS else f"{seconds:.1f}"])
        for check, seconds in sorted(table.items())
    )
    file.write_text(_HEADER + "".join(f"{row}\n" for row in rows), "utf-8")
