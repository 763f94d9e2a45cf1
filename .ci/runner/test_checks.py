"""A suite that discovery overlooks would never run."""

import tempfile
import unittest
from pathlib import Path

import checks

QUICK = "  @Test\n  void a() {}\n"
SLOW = '  @ParameterizedTest\n  @Tag("slow")\n  void b(int n) {}\n'
EXTENDED = '  @Tag("extended")\n  @TestFactory\n  DynamicTest[]\n      c() {}\n'


class DiscoveryTest(unittest.TestCase):
    def test_tags_of_methods_classes_and_parents_decide_the_suites(self) -> None:
        nested = '  @Tag("slow")\n  class B {\n    @Test\n    void b() {}\n  }\n'
        cases = {
            "MixedTest": (f"class MixedTest {{\n{SLOW}{QUICK}}}", "quick slow"),
            "SlowTest": (f'@Tag("slow")\nclass SlowTest {{\n{QUICK}}}', "slow"),
            "RealIT": (f"class RealIT {{\n{QUICK}{EXTENDED}}}", "extended slow"),
            "Contract": (f"abstract class Contract {{\n{EXTENDED}}}", ""),
            "ChildTest": ("class ChildTest extends Contract {}", "extended"),
            "OuterTest": (f"class OuterTest {{\n{nested}{QUICK}}}", "quick slow"),
            "TestFixture": ("class TestFixture {\n  void a() {}\n}", ""),
        }
        with tempfile.TemporaryDirectory() as root:
            package = Path(root, "a/b/src/test/java/p")
            package.mkdir(parents=True)
            for name, (source, _) in cases.items():
                (package / f"{name}.java").write_text(source)
            expected = [
                checks.Check(suite, "a/b", f"p.{name}")
                for name, (_, suites) in cases.items()
                for suite in suites.split()
            ]
            self.assertCountEqual(expected, checks.test_classes(Path(root)))
