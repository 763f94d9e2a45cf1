"""Tests the budgets and the selection against the committed table."""

import unittest
from pathlib import Path

import plan
import table
from checks import BUILD, CHANGED_MUTANTS, LINT, QUICK, Check, discover

ROOT = Path(__file__).resolve().parents[2]
TABLE = table.read(ROOT / table.FILE)
NEW = Check("slow", "shard-server", "meridian.added.AddedTest")


class BudgetTest(unittest.TestCase):
    def test_the_committed_table_is_complete_and_within_its_budgets(self) -> None:
        self.assertEqual([], plan.violations(TABLE, discover(ROOT)))

    def test_a_missing_or_deleted_class_fails(self) -> None:
        self.assertIn("no duration", plan.violations(TABLE, [*TABLE, NEW])[0])
        self.assertIn("not exist", plan.violations(TABLE | {NEW: 1}, [*TABLE])[0])

    def test_each_exceeded_budget_fails(self) -> None:
        many = {Check("quick", "a", f"A{number}Test"): 1.0 for number in range(300)}
        for rows, message in (
            ({QUICK: 301.0}, "mvn test takes"),
            (many, "the quick suite takes"),
            ({NEW._replace(kind="quick"): 16.0}, "AddedTest takes"),
            ({LINT: 900.0}, "the core takes"),
            ({NEW: 301.0}, "AddedTest takes"),
            ({NEW._replace(kind="extended"): 2700.0}, "does not fit"),
        ):
            changed = TABLE | rows
            self.assertIn(message, str(plan.violations(changed, [*changed])))


class SelectionTest(unittest.TestCase):
    def test_consecutive_commits_run_everything_even_if_everything_changes(
        self,
    ) -> None:
        grown = TABLE | {NEW._replace(name=f"a.A{n}Test"): 200.0 for n in range(20)}
        self.assertGreater(len(plan.slices(grown)), len(plan.slices(TABLE)))
        paths = [f"a/src/test/java/{one.name.replace('.', '/')}.java" for one in grown]
        omitted = set(plan.rotating(grown))
        for count in range(7, 7 + len(plan.slices(grown))):
            chosen = plan.push(grown, paths, count)
            self.assertLessEqual(set(plan.core(grown)), set(chosen))
            self.assertLess(plan.seconds([*BUILD, *chosen], grown), plan.RUN)
            omitted -= set(chosen)
        self.assertEqual(set(), omitted)

    def test_a_changed_package_follows_the_core(self) -> None:
        paths = ["shard-server/src/main/java/meridian/added/Added.java"]
        expected = [*plan.core(TABLE), CHANGED_MUTANTS, NEW]
        for count in range(len(plan.slices(TABLE))):
            chosen = plan.push(TABLE | {NEW: 20.0}, paths, count)
            self.assertEqual(expected, chosen[: len(expected)])
