"""The writes of a transaction, and the form in which a large commit travels."""

import json
from base64 import b64decode
from collections.abc import Iterator
from uuid import UUID

from ._data import Json

# A larger commit is sent as several lines, since a gateway limits the size of each.
REQUEST_BYTES_MAX = 4 << 20
LINE_BYTES = 1 << 20


class Writes:
    """Finds the writes that concern a read, which keeps its request small."""

    def __init__(self) -> None:
        self.all: list[Json] = []
        self._of_key: dict[bytes, list[int]] = {}
        self._of_ranges: list[int] = []

    def add(self, write: Json) -> None:
        [(kind, fields)] = write.items()
        if kind == "deleteRange":
            self._of_ranges.append(len(self.all))
        else:
            self._of_key.setdefault(_key(fields, "Key") or b"", []).append(len(self.all))
        self.all.append(write)

    def pending(self, call: str, request: Json, count: int) -> list[Json]:
        """Returns those of the first `count` writes that may change the result of a read."""
        if not count:
            return []
        if call == "get":
            keys = {b64decode(key) for key in request["binaryKeys"]}
            keys |= {_tuple(key["parts"]) for key in request["tupleKeys"]}
        else:
            prefix, start, end = (_key(request, name) for name in ("Prefix", "Start", "End"))
            keys = {
                key
                for key in self._of_key
                if key.startswith(prefix or b"")
                and key >= (start or b"")
                and (end is None or key < end)
            }
        positions = self._of_ranges + [i for key in keys for i in self._of_key.get(key, ())]
        return [self.all[i] for i in sorted(positions) if i < count]


def commit_fields(seen: list[str], writes: list[Json]) -> Json:
    """Returns the fields of a commit. Those of a large one are in `lines`."""
    lines = [*_lines("unchanged", seen), *_lines("writes", writes)]
    if sum(map(len, lines)) > REQUEST_BYTES_MAX:
        return {"lines": lines}
    return {"unchanged": seen} | ({"writes": writes} if writes else {})


def _lines(name: str, entries: list[str] | list[Json]) -> Iterator[bytes]:
    texts: list[str] = []
    size = 0
    for number, entry in enumerate(entries, 1):
        texts.append(json.dumps(entry, ensure_ascii=False, separators=(",", ":")))
        size += len(texts[-1])
        if size >= LINE_BYTES or number == len(entries):
            yield f'\n{{"{name}":[{",".join(texts)}]}}'.encode()
            texts, size = [], 0


def _key(fields: Json, name: str) -> bytes | None:
    if "tuple" + name in fields:
        return _tuple(fields["tuple" + name])
    return b64decode(fields["binary" + name]) if "binary" + name in fields else None


def _tuple(parts: list[Json]) -> bytes:
    return b"".join(map(_part, parts))


def _part(part: Json) -> bytes:
    """Encodes a part of a tuple as the gateway does."""
    match part:
        case {"text": str(text)}:
            return b"\x01" + text.encode().replace(b"\0", b"\0\xff") + b"\0"
        case {"number": number}:
            return b"\x02" + (int(number) + 2**63).to_bytes(8, "big")
        case {"binary": binary}:
            return b"\x03" + b64decode(binary).replace(b"\0", b"\0\xff") + b"\0"
        case {"uuid": uuid}:
            return b"\x30" + UUID(uuid).bytes
    return b"\x27" if part["boolean"] else b"\x26"
