"""Asks Git what has changed."""

import hashlib
import os
import subprocess
from pathlib import Path

import qualification

_SOURCES = (".", f":!{qualification.FILE.parent}")
# A change of the manual does not invalidate a qualification.
_PRODUCT = (*_SOURCES, ":!docs", ":!README.md")


def commit_count() -> int:
    count = _git("rev-list", "--count", "HEAD")
    if not count:
        raise ValueError("this is not a Git checkout: clone the repository")
    if _git("rev-parse", "--is-shallow-repository") == "true":
        # Its count never changes, but the rotation must.
        return int(_commit("HEAD"), 16)
    return int(count)


def changed_paths() -> list[str]:
    base = os.environ.get("CI_BASE") or _git("merge-base", "HEAD", "origin/main")
    if base and not _commit(base):
        print(f"ci: CI_BASE={base} is not a commit, so HEAD~ is the base")
    if _commit(base) in ("", _commit("HEAD")):
        base = _commit("HEAD~") or "HEAD"
    return _git("diff", "--name-only", "-z", base).split("\0")[:-1] + _untracked()


def fingerprint() -> str:
    """Identifies the sources, including uncommitted changes, and the allowed skips."""
    tracked = _git("ls-files", "-s", *_SOURCES) + _git("diff", "--binary", *_SOURCES)
    digest = hashlib.sha256(os.fsencode(tracked + os.environ.get("CI_MAY_SKIP", "")))
    for path in filter(os.path.isfile, _untracked()):
        digest.update(os.fsencode(path) + Path(path).read_bytes())
    return digest.hexdigest()[:16]


def product_commit() -> str:
    """The last commit that changed more than the manual and the qualification's record."""
    return _git("log", "-1", "--format=%H", "--", *_PRODUCT)[:9]


def has_changed_product() -> bool:
    return bool(_git("status", "--porcelain", "--", *_PRODUCT))


def _untracked() -> list[str]:
    listed = _git("ls-files", "-z", "--others", "--exclude-standard", *_SOURCES)
    return listed.split("\0")[:-1]


def _commit(name: str) -> str:
    return _git("rev-parse", "-q", "--verify", f"{name}^{{commit}}")


def _git(*arguments: str) -> str:
    result = subprocess.run(["git", *arguments], capture_output=True, check=False)
    return os.fsdecode(result.stdout).strip()
