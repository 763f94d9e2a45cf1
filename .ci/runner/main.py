"""Usage: .ci/run [full] [STAGE]
       .ci/run [full] record [REGEX]
       .ci/run plan

Runs the core, the checks of changed packages and a rotation, within 30 minutes.

STAGE   only lint, quick, integration, simulation, mutants, terraform or compatibility
full    runs everything, in parts of at most 45 minutes; a skipped check fails
record  runs the checks that match, by default the new ones, and updates .ci/durations.tsv
plan    checks the budgets, and prints what a run would include

CI_BASE      the commit since which files count as changed (default: the branch's base, or HEAD~)
CI_MAY_SKIP  a regular expression for the checks that a full run may skip
CI_SEEDS     the number of new seeds in a full run (default: 2000)

Exits with 1 after a failure, 64 after a usage error, and 75 if parts of a full run remain.
Example: .ci/run record RecoveryIT"""

import re
import signal
import subprocess
import sys
from pathlib import Path

import plan
import runs
import table
from checks import STAGES, discover


def main(arguments: list[str]) -> int:
    is_full = arguments[:1] == ["full"]
    run = runs.full_part if is_full else runs.push
    match arguments[is_full:]:
        case [*_, "-h" | "--help"]:
            print(__doc__)
            return 0
        case ["record", *pattern] if len(pattern) <= 1:
            status = runs.record(table.read(table.FILE), "".join(pattern), is_full)
            _table_within_budgets()
            return status
        case ["plan"] if not is_full:
            durations = _table_within_budgets()
            checks = runs.push_checks(durations, "")
            for check in checks:
                print(f"{durations[check]:6.1f} s  {check}")
            print(
                f"About {plan.seconds(checks, durations) / 60:.0f} minutes."
                f" The rotation has {len(plan.slices(durations))} slices."
            )
            return 0
        case []:
            return run(_table_within_budgets(), "")
        case [stage] if stage in ("lint", "quick", *STAGES):
            return run(_table_within_budgets(), stage)
    raise ValueError(f"unknown arguments: {' '.join(arguments)}\n{__doc__}")


def _table_within_budgets() -> table.Table:
    durations = table.read(table.FILE)
    if violations := plan.violations(durations, discover(Path())):
        sys.exit("\n".join(f"ci: {violation}" for violation in violations))
    return durations


if __name__ == "__main__":
    # A background job of a script ignores SIGINT, and the tests' servers would inherit that.
    for stop in (signal.SIGINT, signal.SIGTERM):
        signal.signal(stop, lambda number, _: sys.exit(128 + number))
    try:
        sys.exit(main(sys.argv[1:]))
    except (ValueError, re.error) as error:
        print(f"ci: {error}", file=sys.stderr)
        sys.exit(64)
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"ci: {error}")
