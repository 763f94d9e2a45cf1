"""Runs the real scheduler and summary, with a shell command in place of each check."""

import os
import shutil
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import reports
import runs
from checks import BUILD, Check
from commands import Command

TABLE = dict.fromkeys(BUILD, 1.0) | {
    Check("slow", "coordinator/dist", name): 1.0 for name in ("FirstIT", "SecondIT")
}


class RunsTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.mkdtemp()
        self.addCleanup(shutil.rmtree, folder)
        self.addCleanup(os.chdir, Path.cwd())
        shutil.copytree(Path(__file__).resolve().parents[1], f"{folder}/.ci")
        os.chdir(folder)
        # The summary's closing line must not appear in the output of the real run.
        os.rename(".ci/summary", ".ci/loud-summary")
        Path(".ci/summary").write_text('#!/bin/sh\n.ci/loud-summary "$@" >summary\n')
        os.chmod(".ci/summary", 0o755)
        self.scripts: dict[str, str] = {}
        self.addCleanup(mock.patch.stopall)
        mock.patch("commands.of", self.command).start()
        mock.patch("history.commit_count", lambda: 1).start()
        mock.patch.dict(os.environ, CI_MAY_SKIP="").start()

    def command(self, check: Check, *_: object) -> Command:
        script = f"echo {check.name} >>calls; {self.scripts.get(check.name, '')}"
        if check.kind == "slow":
            report = reports.expected(check)[check]
            report.parent.mkdir()
            report.write_text("<testsuite/>")
        return Command(["sh", "-ec", script], os.environ)

    def take_calls(self) -> list[str]:
        calls = Path("calls").read_text().split()
        os.remove("calls")
        return [call for call in calls if call != "package"]

    def test_a_failed_check_fails_the_run_and_shows_its_log(self) -> None:
        self.scripts["FirstIT"] = "echo the cause; false"
        self.assertEqual(1, runs.push(TABLE, "integration"))
        self.assertEqual(["FirstIT", "SecondIT"], self.take_calls())
        self.assertIn("the cause", Path("summary").read_text())

    def test_a_quick_class_without_a_report_fails_the_run(self) -> None:
        os.makedirs("a/src/test/java")
        source = "class LostTest {\n  @Test\n  void a() {}\n}"
        Path("a/src/test/java/LostTest.java").write_text(source)
        self.assertEqual(1, runs.push(TABLE, "quick"))
        self.assertIn("TEST-LostTest.xml is missing", Path("summary").read_text())

    def test_a_report_can_fail_a_check_that_exits_with_zero(self) -> None:
        for element in ("failure", "error", "skipped"):
            report = f"<testsuite><testcase><{element}/></testcase></testsuite>"
            self.scripts["FirstIT"] = f"echo '{report}' | tee target/ci/*FirstIT*/*.xml"
            self.assertEqual(1, runs.full_part(TABLE, "integration"))
        self.assertEqual(
            ["FirstIT", "SecondIT", "FirstIT", "FirstIT"], self.take_calls()
        )

    def test_exclusive_checks_never_overlap(self) -> None:
        for name in ("FirstIT", "SecondIT"):
            self.scripts[name] = "mkdir port; sleep 0.2; rmdir port"
        self.assertEqual(0, runs.push(TABLE, "integration"))

    def test_a_full_run_continues_with_what_did_not_fit(self) -> None:
        long = dict.fromkeys(TABLE, 2000.0)
        for status, call in ((75, "FirstIT"), (0, "SecondIT"), (75, "FirstIT")):
            self.assertEqual(status, runs.full_part(long, "integration"))
            self.assertEqual([call], self.take_calls())

    def test_a_full_run_repeats_a_failed_or_skipped_check(self) -> None:
        for script in ("false", "echo 'skipped: it, since a tool is missing'", "true"):
            self.scripts["SecondIT"] = script
            self.assertEqual(script != "true", runs.full_part(TABLE, "integration"))
        self.assertEqual(["FirstIT", *["SecondIT"] * 3], self.take_calls())
