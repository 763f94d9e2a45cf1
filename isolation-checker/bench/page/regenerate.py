"""Measures sections of docs/benchmarks.md, and rewrites their tables and charts.

Raw results are in target/benchmarks/SECTION. A finished step is not repeated until the code,
the command or the machine changes. Results that are replaced move to target/benchmarks/earlier.
"""

import argparse
import json
import os
import platform
import re
import shlex
import shutil
import signal
import subprocess
import sys
import textwrap
import time
import traceback
from collections import Counter
from pathlib import Path

from figures import NOT_MEASURED, Rows
from sections import SECTIONS, Output

ROOT = Path(__file__).resolve().parents[3]
PAGE = ROOT / "docs/benchmarks.md"
JVM_VARIABLES = ["MERIDIAN_JAVA_HEAP", "MERIDIAN_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"]

# The files that can affect a measurement. The commands in this directory are compared separately.
CODE = ["--", ".", ":!docs", ":!*.md", ":!isolation-checker/bench/page"]

TRIAL_SIZES = {
    "--warm-up": 1,
    "--seconds": 1,
    "--steady-seconds": 1,
    "--keys": 1000,
    "--megabytes": 10,
    "--scale": 1,
    "--duration": "1s",
}

SAMPLE_SECONDS = 0.5
IDLE_CORES_MAX = 0.25


class Failure(Exception):
    """An expected failure, whose message names the remedy."""


def say(message):
    print(f"benchmarks: {message}", file=sys.stderr, flush=True)


def output_of(*command):
    return subprocess.check_output(command, cwd=ROOT, text=True).strip()


def hardware():
    info = Path("/proc/cpuinfo").read_text()
    model = re.search(r"model name\s*: (.*)", info)
    name = re.sub(r"\((R|TM)\)| Processor| CPU", "", model[1]) if model else platform.machine()
    cores = "virtual cores" if " hypervisor" in info else "logical cores"
    gibibytes = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    return f"{len(os.sched_getaffinity(0))} {cores} ({name}), {gibibytes:.0f} GiB of memory"


def busy_cores():
    def busy_seconds():
        user, nice, system = map(int, Path("/proc/stat").read_text().split()[1:4])
        return (user + nice + system) / os.sysconf("SC_CLK_TCK")

    before = busy_seconds()
    time.sleep(SAMPLE_SECONDS)
    return (busy_seconds() - before) / SAMPLE_SECONDS


def find_etcd(directory):
    program = shutil.which("etcd", path=directory)
    if not program:
        raise Failure(f"there is no etcd in {directory or 'PATH'}: specify its directory with --peer")
    return Path(program).absolute()


def etcd_version(options):
    program = find_etcd(options.peer)
    version = output_of(program, "--version").split()[2]
    # Debian 12 has 3.4.23, whose slow reads would flatter Meridian.
    if not options.trial and [int(part) for part in version.split(".")[:2]] < [3, 5]:
        raise Failure(f"{program} is etcd {version}: specify the directory of 3.5 or later with --peer")
    return version


def needs_etcd(name):
    return any("--peer etcd" in step.arguments for step in SECTIONS[name].steps)


def arguments_of(step, options):
    arguments = step.arguments
    if options.trial:
        if "--workload" in arguments:
            arguments += "".join(f" {option} 0" for option in ["--keys", "--seconds"] if option not in arguments)
        for option, size in TRIAL_SIZES.items():
            arguments = re.sub(rf"{option} \S+", f"{option} {size}", arguments)
    return arguments


def describe_setup(name, options):
    """What the page records about a measurement, besides its commit."""
    machine = [hardware()]
    if needs_etcd(name):
        machine.append("etcd " + etcd_version(options))
    if options.launcher:
        machine.append("a custom launcher")
    return {
        "machine": ", ".join(machine),
        "environment": [f"{key}={shlex.quote(os.environ[key])}" for key in JVM_VARIABLES if os.environ.get(key)],
        "steps": [arguments_of(step, options) for step in SECTIONS[name].steps],
    }


def has_code_of(commit):
    """Whether the working tree has exactly this commit's code."""
    differs = subprocess.call(["git", "diff", "--quiet", commit, *CODE], cwd=ROOT)
    return not differs and not output_of("git", "status", "--porcelain", *CODE)


def prepare(directory, setup, again):
    """Keeps the results in a directory if they can be continued. Otherwise moves them aside."""
    record = directory / "setup.json"
    if record.exists():
        saved = json.loads(record.read_text())
        commit = saved.pop("commit")
        if saved == setup and has_code_of(commit) and not again:
            return
        move_aside(directory, directory.parent)
    directory.mkdir(parents=True, exist_ok=True)
    record.write_text(json.dumps({**setup, "commit": output_of("git", "rev-parse", "--short=9", "HEAD")}, indent=2))


def move_aside(directory, results):
    (results / "earlier").mkdir(exist_ok=True)
    directory.rename(results / "earlier" / "-".join([*directory.relative_to(results).parts, str(time.time_ns())]))


def run_step(step, directory, options):
    command = shlex.split(options.launcher or "./meridian")
    command += [find_etcd(options.peer) if word == "etcd" else word for word in arguments_of(step, options).split()]
    output = "output.txt"
    match step.output:
        case Output.LOG:
            command += ["--results", directory / "results.json"]
            command += ["--latency-chart", directory / step.chart] if step.chart else []
        case Output.JSON:
            command += ["--format", "json"]
            output = "results.json"
        case Output.CHART:
            command += ["--format", "svg"]
            output = step.chart
    directory.mkdir()
    with (
        (directory / output).open("w") as out,
        (directory / "progress.log").open("w", buffering=1) as log,
        subprocess.Popen(command, cwd=ROOT, stdout=out, stderr=subprocess.PIPE, text=True) as process,
    ):
        try:
            for line in process.stderr:
                log.write(line)
                sys.stderr.write(line)
            process.wait()
        finally:
            process.terminate()
            process.wait()
    if process.returncode != 0:
        raise Failure(f"the command exited with {process.returncode}: see {directory}")
    (directory / "finished").touch()


def measure(name, directory, options):
    commit = output_of("git", "rev-parse", "HEAD")
    if not options.trial and not has_code_of(commit):
        raise Failure("the code has uncommitted changes, so no commit describes it: commit them, or use --trial")
    prepare(directory, describe_setup(name, options), options.again)
    steps = SECTIONS[name].steps
    for index, step in enumerate(steps, 1):
        own = directory / str(index)
        if not (own / "finished").exists():
            # The launcher would build the new code, and the page would name the old commit.
            if not options.trial and not has_code_of(commit):
                raise Failure("the code changed during this section: restore or commit it, and run this again")
            if not options.trial and (busy := busy_cores()) > IDLE_CORES_MAX:
                say(f"warning: other processes use {busy:.1f} cores, which distorts figures: stop them and use --again")
            if own.exists():
                move_aside(own, directory.parent)
            say(f"{name}, step {index} of {len(steps)}: meridian {arguments_of(step, options)}")
            run_step(step, own, options)


def read_rows(directory):
    """Reads the results of all steps, each a JSON array or one object per line."""
    rows = Rows()
    for file in sorted(directory.glob("*/results.json")):
        text = file.read_text()
        rows += json.loads(text) if text.startswith("[") else map(json.loads, text.splitlines())
    if not rows:
        raise Failure(f"there are no results in {directory}: measure this section first")
    return rows


def command_lines(setup):
    for arguments, times in Counter(setup["steps"]).items():
        # A no-break space keeps each option on the line of its value.
        paired = re.sub(r"(--\S+) (?!--)", "\\1\N{NBSP}", f"./meridian {arguments}")
        lines = [line.replace("\N{NBSP}", " ") for line in textwrap.wrap(paired, 110, break_on_hyphens=False)]
        command = " ".join([*setup["environment"], " \\\n        ".join(lines)])
        yield f"    {command}" + (f"  # {times} runs" if times > 1 else "")


def render(name, directory):
    """Returns a section's text, and the files of its charts."""
    section = SECTIONS[name]
    paragraphs = section.render(read_rows(directory))
    setup = json.loads((directory / "setup.json").read_text())
    origin = f"Commit {setup['commit']}; {setup['machine']}."
    charts = []
    if len(list(directory.glob("*/finished"))) == len(section.steps):
        charts = [directory / str(index) / step.chart for index, step in enumerate(section.steps, 1) if step.chart]
    else:
        origin += " The run did not finish."
        # The chart in docs belongs to another run.
        paragraphs = [paragraph for paragraph in paragraphs if not paragraph.startswith("![")]
    return "\n\n".join(["\n".join(command_lines(setup)), origin, *paragraphs]), charts


def page_with(name, text):
    begin, end = f"<!-- begin {name} -->", f"<!-- end {name} -->"
    page, count = re.subn(f"(?s){begin}.*?{end}", lambda _: f"{begin}\n\n{text}\n\n{end}", PAGE.read_text("utf-8"))
    if count != 1:
        raise Failure(f"{PAGE} must have {begin} and {end} once")
    return page


def regenerate(name, options):
    directory = ROOT / "target" / ("benchmarks-trial" if options.trial else "benchmarks") / name
    if not options.render:
        measure(name, directory, options)
    text, charts = render(name, directory)
    print(f"## {name}\n\n{text}\n", flush=True)
    if NOT_MEASURED in text:
        say(f'warning: {name} has cells that say "{NOT_MEASURED}": see the results in {directory}')
    if not options.trial:
        for chart in charts:
            shutil.copy(chart, PAGE.parent)
        PAGE.write_text(page_with(name, text), "utf-8")


def parse_options():
    parser = argparse.ArgumentParser(
        prog=".ci/benchmarks",
        description=__doc__,
        epilog="example: .ci/benchmarks --peer /opt/etcd headline failover",
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("sections", nargs="*", metavar="SECTION", help=f"{', '.join(SECTIONS)} (default: all)")
    parser.add_argument("--peer", metavar="DIRECTORY", help="the directory of etcd (default: from PATH)")
    parser.add_argument("--launcher", metavar="COMMAND", help="run this instead of ./meridian")
    parser.add_argument("--trial", action="store_true", help="use tiny sizes, and only print the tables")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--list", action="store_true", help="print the commands and their estimated times")
    mode.add_argument("--again", action="store_true", help="also repeat finished steps")
    mode.add_argument("--render", action="store_true", help="only use saved results, even of an unfinished run")
    options = parser.parse_intermixed_args()
    for name in options.sections:
        if name not in SECTIONS:
            parser.error(f"unknown section {name}: expected {', '.join(SECTIONS)}")
    return options


def main():
    options = parse_options()
    names = options.sections or list(SECTIONS)
    # Check these now, and not after an hour of measurements.
    for name in names:
        page_with(name, "")
        if needs_etcd(name) and not (options.render or options.list):
            etcd_version(options)
    if options.list:
        for name in names:
            print(f"{name}, about {SECTIONS[name].minutes} minutes")
            for step in SECTIONS[name].steps:
                print(f"    meridian {arguments_of(step, options)}")
        return
    failed = []
    for name in names:
        try:
            regenerate(name, options)
        except (Failure, OSError) as failure:
            say(f"{name}: {failure}")
            failed.append(name)
        except (ArithmeticError, LookupError, TypeError, ValueError):
            traceback.print_exc()
            say(f"{name}: its tables cannot be made from the saved results; after a fix, use --render")
            failed.append(name)
    if failed:
        raise Failure(f"not regenerated: {' '.join(failed)}")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        main()
    except Failure as failure:
        say(failure)
        sys.exit(1)
    except KeyboardInterrupt:
        say("interrupted: a run without --again resumes, and --render uses the results so far")
        sys.exit(130)
