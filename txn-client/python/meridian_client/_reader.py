"""The reads that clients and transactions share."""

from collections import deque
from collections.abc import Awaitable, Callable, Iterator, Sequence

from ._data import (
    ROW_FORMAT,
    Json,
    Key,
    Range,
    Row,
    decode_row,
    encode_delimiter,
    encode_key,
    encode_range,
)
from ._threads import complete

# The first page is small, since it may be all that the caller wants.
FIRST_PAGE_ROWS_MAX = 1000
PAGE_ROWS_MAX = 10_000

Read = Callable[[str, Json], Awaitable[Json]]


async def get_rows(read: Read, keys: Sequence[Key]) -> list[Row | None]:
    forms = [encode_key(key) for key in keys]
    plain = [i for i, form in enumerate(forms) if "binaryKey" in form]
    tuples = [i for i, form in enumerate(forms) if "tupleKey" in form]
    request = {
        "binaryKeys": [forms[i]["binaryKey"] for i in plain],
        "tupleKeys": [{"parts": forms[i]["tupleKey"]} for i in tuples],
    }
    response = await read("get", ROW_FORMAT | request)
    found = [i for i, exists in zip(plain + tuples, response["found"], strict=True) if exists]
    rows = dict(zip(found, map(decode_row, response["rows"]), strict=True))
    return [rows.get(i) for i in range(len(keys))]


class Scan:
    """Iterates over a range, and fetches pages as needed."""

    def __init__(
        self,
        read: Read,
        keys: Range,
        limit: int | None,
        reverse: bool,
        keys_only: bool,
        delimiter: str | bytes | None,
    ) -> None:
        self._read = read
        self._request = (
            encode_range(keys) | ROW_FORMAT | {"reverse": reverse, "keysOnly": keys_only}
        )
        if delimiter is not None:
            self._request |= encode_delimiter(delimiter)
        self._left = limit
        self._rows: deque[Json] = deque()

    def __aiter__(self) -> "Scan":
        return self

    async def __anext__(self) -> Row:
        while not self._rows:
            if self._left == 0:
                raise StopAsyncIteration
            self._rows += await self._fetch()
        return decode_row(self._rows.popleft())

    def _blocking(self) -> Iterator[Row]:
        while self._left != 0:
            yield from map(decode_row, complete(self._fetch()))

    async def _fetch(self) -> list[Json]:
        most = PAGE_ROWS_MAX if "after" in self._request else FIRST_PAGE_ROWS_MAX
        limit = min(self._left or most, most)
        size = {"limit": limit, "limitIsTotal": limit == self._left}
        page = await self._read("scan", self._request | size)
        rows: list[Json] = page["rows"]
        if "next" not in page:
            self._left = 0
        else:
            self._request["after"] = page["next"]
            if self._left is not None:
                self._left -= len(rows)
        return rows


async def count(read: Read, keys: Range) -> int:
    request, total = encode_range(keys), 0
    while True:
        page = await read("count", request)
        total += int(page["count"])
        if "next" not in page:
            return total
        request["after"] = page["next"]
