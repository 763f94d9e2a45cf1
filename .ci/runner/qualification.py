"""The committed record of a release's qualification."""

import json
from dataclasses import asdict, dataclass, field
from pathlib import Path

FILE = Path(".ci/qualification/record.json")
PASSED, FAILED, UNFINISHED = "passed", "FAILED", "unfinished"


@dataclass
class Stage:
    """All parts of a stage pass on one commit, since on another a seed is another run."""

    commit: str
    result: str = UNFINISHED
    # Inclusive ranges of the seeds or runs that have passed.
    parts: list[list[int]] = field(default_factory=list)
    coverage: dict[str, int] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list)

    def add_part(self, number: int) -> None:
        merged: list[list[int]] = []
        for first, last in sorted([*self.parts, [number, number]]):
            if merged and first <= merged[-1][1] + 1:
                merged[-1][1] = max(last, merged[-1][1])
            else:
                merged.append([first, last])
        self.parts = merged

    def missing(self, wanted: range) -> list[range]:
        """Seeds finish in any order, so an interruption can leave gaps, as failures do."""
        starts = [wanted.start, *(last + 1 for _, last in self.parts)]
        stops = [*(first for first, _ in self.parts), wanted.stop]
        return list(filter(None, map(range, starts, stops)))

    def note(self, text: str) -> None:
        if text not in self.notes:
            self.notes.append(text)


@dataclass
class Qualification:
    commit: str
    stages: dict[str, Stage] = field(default_factory=dict)

    def stage(self, name: str) -> Stage:
        return self.stages.setdefault(name, Stage(self.commit))

    def result(self, name: str) -> str:
        return self.stages[name].result if name in self.stages else "pending"

    def restart(self, name: str) -> None:
        """Failures stay on record, because a later pass may be luck."""
        notes = self.stage(name).notes
        failures = [note for note in notes if note.startswith(FAILED)]
        self.stages[name] = Stage(self.commit, notes=failures)

    def continue_after_fix(self, commit: str, repeated: str) -> None:
        """Keeps the stages that have passed, except `repeated`."""
        self.commit = commit
        for name in list(self.stages):
            if name == repeated or self.result(name) != PASSED:
                self.restart(name)

    def save(self) -> None:
        draft = Path("target/qualify/record.json")
        draft.parent.mkdir(parents=True, exist_ok=True)
        draft.write_text(json.dumps(asdict(self), indent=1) + "\n")
        FILE.parent.mkdir(exist_ok=True)
        draft.replace(FILE)


def load(commit: str) -> Qualification:
    """Returns the stored record, or else a new one for `commit`."""
    if not FILE.exists():
        return Qualification(commit)
    stored = json.loads(FILE.read_text())
    stages = {name: Stage(**fields) for name, fields in stored["stages"].items()}
    return Qualification(stored["commit"], stages)
