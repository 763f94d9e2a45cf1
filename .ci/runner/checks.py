"""Finds the checks of a checkout: the units that CI times, selects and runs."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

SIMULATOR = "isolation-checker/simulator"
COMPATIBILITY = "coordinator/dist/src/test/compatibility"
MUTANT_SHARES = 16
STAGES = ("integration", "simulation", "mutants", "terraform", "compatibility")

_FULL_ONLY = ("extended", "terraform-full", "mutant-set", "new-seeds")
_TERRAFORM_PARTS = ("modules", "clouds", "containers", "clusters", "machines")


class Check(NamedTuple):
    """A command, or those tests of a class that have the tag `kind`."""

    kind: str
    directory: str
    name: str

    def __str__(self) -> str:
        if self.kind == "build":
            return self.name
        return f"{self.kind}:{Path(self.directory).name}:{self.name}"

    @property
    def is_full_only(self) -> bool:
        return self.kind in _FULL_ONLY

    @property
    def is_exclusive(self) -> bool:
        """Whether it starts server processes, which may have fixed ports."""
        return self.stage in ("terraform", "compatibility") or (
            self.directory == "coordinator/dist" and self.name.endswith("IT")
        )

    @property
    def stage(self) -> str:
        if self.kind.startswith("mutant"):
            return "mutants"
        return {
            SIMULATOR: "simulation",
            COMPATIBILITY: "compatibility",
            "terraform": "terraform",
        }.get(self.directory, "integration")


BUILD = LINT, QUICK, PACKAGE = [
    Check("build", ".", name) for name in ("lint", "quick", "package")
]
CHANGED_MUTANTS = Check("mutants", SIMULATOR, "changed")


def discover(root: Path) -> list[Check]:
    """Returns every check that must have a row in the table of durations."""
    releases = sorted((root / COMPATIBILITY).glob("[0-9]*"))
    return [
        *BUILD,
        *test_classes(root),
        Check("script", ".ci", "test-runner"),
        Check("script", "txn-client", "test-clients"),
        *(Check("compatibility", COMPATIBILITY, path.name) for path in releases),
        *(Check("terraform", "terraform", part) for part in _TERRAFORM_PARTS),
        *(Check("terraform-full", "terraform", part) for part in _TERRAFORM_PARTS),
        *(Check("seeds", SIMULATOR, seeds) for seeds in ("1..20", "21..40")),
        CHANGED_MUTANTS,
        *(Check("mutants", SIMULATOR, str(share)) for share in range(MUTANT_SHARES)),
        *(
            Check("mutant-set", SIMULATOR, name)
            for name in ("released", "streams", "background", "modes")
        ),
    ]


def test_classes(root: Path) -> Iterator[Check]:
    """Yields a check for each suite in which a class has tests, including inherited ones."""
    files = sorted(
        file
        for module in ("*", "*/*")
        for file in root.glob(f"{module}/src/test/java/**/*.java")
    )
    for file in files:
        # The names that Surefire and Failsafe include.
        if re.fullmatch(r"(Test|IT)\w*|\w*(Tests?|TestCase|IT|ITCase)", file.stem):
            path = file.relative_to(root).with_suffix("").as_posix()
            module, _, name = path.partition("/src/test/java/")
            tags = {"slow"} if file.stem.endswith("IT") else set()
            for suite in sorted(_suites(file, tags, files)):
                yield Check(suite, module, name.replace("/", "."))


def _suites(file: Path, tags: set[str], files: list[Path]) -> set[str]:
    """Relies on the formatter's layout: each annotation has a line, and nesting indents."""
    source = re.sub(r'(?s)""".*?"""', "", file.read_text(encoding="utf-8"))
    if re.search(r'(?m)^ *@Tags?\((?!"[\w-]+"\))', source):
        raise ValueError(f'{file}: write each tag as a literal, such as @Tag("slow")')
    suites = set()
    enclosing = {-1: tags}
    pending: set[str] = set()
    is_test = False
    for match in re.finditer(
        r'(?m)^( *)(?:@(?:[a-z.]+)?Tag\("(?P<tag>[\w-]+)"\)'
        r"|@(?:[a-z.]+)?(?P<test>\w*Test|TestFactory|TestTemplate)\b"
        r"|(?:\w+ )*(?:class|interface|record) \w+(?P<parents>[^{]*)"
        r"|(?:[\w<>?,.\[\]]+\s+)+\w+\()",
        source,
    ):
        if match["tag"]:
            pending.add(match["tag"])
        elif match["test"]:
            is_test = True
        else:
            depth = len(match[1])
            enclosing = {at: outer for at, outer in enclosing.items() if at < depth}
            effective = pending | enclosing[max(enclosing)]
            if match["parents"] is not None:
                enclosing[depth] = effective
                for parent in _parents(match["parents"], file, files):
                    suites |= _suites(parent, effective, files)
            elif is_test:
                suites.add(min(effective & {"extended", "slow"}, default="quick"))
            pending, is_test = set(), False
    return suites


def _parents(declaration: str, file: Path, files: list[Path]) -> list[Path]:
    clause = re.search(r"(?s)\b(?:extends|implements)\b(.*)", declaration)
    if not clause:
        return []
    names = set(re.findall(r"\w+", clause[1])) - {file.stem}
    return [parent for parent in files if parent.stem in names]
