"""Optimistic transactions. The gateway merges their writes into reads, and validates the reads."""

import inspect
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import TypeVar

from . import _reader
from ._data import (
    Json,
    Key,
    Range,
    Row,
    Value,
    decode_number,
    encode_key,
    encode_number,
    encode_put,
    encode_range,
)
from ._errors import ConflictError, MeridianError, UnavailableError
from ._lease import Fence, Lease, Lock
from ._transport import Transport, pauses

T = TypeVar("T")

# A hold lapses by itself in about this time.
RELEASE_SECONDS = 2


class Transaction:
    """One attempt of `Client.transact`, for one thread. Its reads show its own writes."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._seen: set[str] = set()
        self._writes: list[Json] = []
        self._locks: list[Json] = []
        self._hold = ""
        self._failure: MeridianError | None = None
        self._ended = False

    def get(self, key: Key, *, for_update: bool = False) -> bytes | None:
        """Returns the value, or None. Transactions that read a key `for_update` wait in line."""
        [row] = self.get_rows(key, for_update=for_update)
        return row.value if row else None

    def get_number(self, key: Key, *, for_update: bool = False) -> int:
        """Returns a counter. An absent key counts as 0."""
        return decode_number(key, self.get(key, for_update=for_update))

    def get_rows(self, *keys: Key, for_update: bool = False) -> list[Row | None]:
        """Returns the row or None for each of up to 1,000 keys, in one request."""
        return _reader.get_rows(self._read({"forUpdate": for_update, "hold": self._hold}), keys)

    def scan(
        self,
        keys: Range,
        *,
        limit: int | None = None,
        reverse: bool = False,
        keys_only: bool = False,
    ) -> Iterator[Row]:
        """Iterates over a range. It shows the writes that precede this call."""
        return _reader.scan(self._read({}), keys, limit, reverse, keys_only)

    def count(self, keys: Range) -> int:
        """Counts the keys of a range."""
        return _reader.count(self._read({}), keys)

    def put(
        self, key: Key, value: Value, *, ttl: float | None = None, lease: Lease | None = None
    ) -> None:
        """Sets a key, which expires after `ttl` seconds or with the lease, if either is given."""
        self._write({"put": encode_put(key, value, ttl, lease.id if lease else None)})

    def delete(self, key: Key) -> None:
        """Deletes a key if it exists."""
        self._write({"delete": encode_key(key)})

    def add(self, key: Key, delta: int) -> None:
        """Adds to a counter without reading it."""
        self._write({"add": encode_key(key) | {"delta": encode_number(delta)}})

    def delete_range(self, keys: Range, *, all: bool = False) -> None:
        """Deletes a range. One that has all keys needs `all`."""
        self._write({"deleteRange": encode_range(keys) | {"all": all}})

    def require(self, lock: Lock | Fence) -> None:
        """Makes the commit fail with LostError unless the lock is still held."""
        self._check_open()
        self._locks.append(encode_key(lock.key) | {"token": encode_number(lock.token)})

    def _check_open(self) -> None:
        if self._ended:
            raise MeridianError("CLOSED", "use a transaction only within its function")

    def _write(self, write: Json) -> None:
        self._check_open()
        self._writes.append(write)

    def _read(self, options: Json) -> _reader.Read:
        options = options | {"pending": self._writes.copy()}

        def read(call: str, request: Json) -> Json:
            self._check_open()
            try:
                response = self._transport.call(call, request | options).first
            except (ConflictError, UnavailableError) as failure:
                self._failure = failure  # ends the attempt even if the function catches it
                raise
            self._seen.update(response["seen"])
            self._hold = response.get("hold", self._hold)
            return response

        return read

    def _end(self, commit: bool) -> None:
        """Validates the reads, and with `commit` also applies the writes."""
        self._ended = True
        if self._failure:
            if self._hold:
                with suppress(MeridianError):
                    self._transport.call("release", {"hold": self._hold}, RELEASE_SECONDS)
            raise self._failure
        locks = self._locks if commit else []
        request: Json = {"unchanged": list(self._seen), "hold": self._hold, "locks": locks}
        if commit and self._writes:
            self._transport.write("commit", request | {"writes": self._writes})
        elif self._seen or locks:
            self._transport.call("commit", request)


def transact(transport: Transport, function: Callable[[Transaction], T]) -> T:
    deadline = time.monotonic() + transport.timeout
    backoff = pauses()
    while True:
        tx = Transaction(transport)
        raised: Exception | None = None
        try:
            result = function(tx)
            if inspect.isawaitable(result) or inspect.isgenerator(result):
                raise TypeError("a transaction cannot return a coroutine or a generator")
        except Exception as error:
            raised = error
        try:
            # An exception may result from inconsistent reads, so those are validated too.
            tx._end(commit=raised is None)
        except ConflictError:
            if time.monotonic() > deadline:
                raise
            time.sleep(next(backoff))
            continue
        if raised is not None:
            raise raised
        return result
