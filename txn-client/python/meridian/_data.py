"""Keys, values, ranges and rows, and their JSON forms."""

import math
import re
from base64 import b64decode, b64encode
from dataclasses import dataclass
from typing import Any, Union
from uuid import UUID

Json = dict[str, Any]
Part = str | int | bytes | bool | UUID
Key = Union[str, bytes, tuple[Part, ...]]  # noqa: UP007 - mypy 1.0 rejects `|` here
Value = str | bytes | int

ROW_FORMAT: Json = {"binary": True, "tuples": True}


@dataclass(frozen=True, kw_only=True)
class Range:
    """The keys that have the prefix, from `start` up to but excluding `end`."""

    prefix: Key | None = None
    start: Key | None = None
    end: Key | None = None


@dataclass(frozen=True)
class Row:
    """A key and its value. `parts` is the key as a tuple, if it is one."""

    key: bytes
    parts: tuple[Part, ...] | None
    value: bytes
    version: int


def encode_key(key: Key, name: str = "Key") -> Json:
    if not isinstance(key, tuple):
        return {"binary" + name: _encode_bytes(key)}
    if not key:
        raise ValueError("a tuple key needs at least one part")
    return {"tuple" + name: [_encode_part(part) for part in key]}


def encode_range(keys: Range) -> Json:
    if not isinstance(keys, Range):
        raise TypeError(f"expected a Range, such as Range(prefix={keys!r})")
    fields: Json = {}
    for name, key in (("Prefix", keys.prefix), ("Start", keys.start), ("End", keys.end)):
        if key is not None:
            fields |= encode_key(key, name)
    return fields


def encode_value(value: Value) -> Json:
    return {"binaryValue": _encode_bytes(encode_number(value) if isinstance(value, int) else value)}


def encode_put(key: Key, value: Value, ttl: float | None, lease: str | None) -> Json:
    fields = encode_key(key) | encode_value(value)
    if ttl is not None:
        fields["ttl"] = encode_duration(ttl)
    if lease is not None:
        fields["lease"] = lease
    return fields


def encode_number(number: int) -> str:
    if isinstance(number, bool) or not isinstance(number, int):
        raise TypeError(f"expected an int, not {type(number).__name__}")
    if not -(2**63) <= number < 2**63:
        raise ValueError(f"{number} does not fit in 64 bits: store it as text")
    return str(int(number))


def encode_duration(seconds: float) -> str:
    return f"{math.ceil(seconds * 1000)}ms"


def _encode_bytes(data: str | bytes) -> str:
    return b64encode(data.encode() if isinstance(data, str) else data).decode()


def _encode_part(part: Part) -> Json:
    if isinstance(part, bool):
        return {"boolean": part}
    if isinstance(part, int):
        return {"number": encode_number(part)}
    if isinstance(part, str):
        return {"text": part}
    if isinstance(part, bytes):
        return {"binary": _encode_bytes(part)}
    if isinstance(part, UUID):
        return {"uuid": str(part)}
    raise TypeError(f"a tuple key takes str, int, bytes, bool and UUID, not {type(part).__name__}")


def decode_number(key: Key, value: bytes | None) -> int:
    if value is None:
        return 0
    if not re.fullmatch(rb"[+-]?\d{1,20}", value) or not -(2**63) <= int(value) < 2**63:
        raise ValueError(f"the value of {key!r} is not a 64-bit number")
    return int(value)


def decode_row(row: Json) -> Row:
    return Row(
        b64decode(row["binaryKey"]),
        tuple(map(_decode_part, row.get("tupleKey", ()))) or None,
        b64decode(row.get("binaryValue", "")),
        int(row["version"]),
    )


def _decode_part(part: Json) -> Part:
    if "number" in part:
        return int(part["number"])
    if "binary" in part:
        return b64decode(part["binary"])
    if "uuid" in part:
        return UUID(part["uuid"])
    return bool(part["boolean"]) if "boolean" in part else str(part["text"])
