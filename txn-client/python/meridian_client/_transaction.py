"""Optimistic transactions. The gateway merges their writes into reads, and validates the reads."""

import inspect
import os
import threading
from collections.abc import AsyncIterator, Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any, TypeVar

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
from ._lease import BaseLease, BaseLock, Fence
from ._limits import Limits
from ._threads import complete
from ._transport import Transport, pauses
from ._writes import Writes, commit_fields

A = TypeVar("A", bound="_Attempt")

# A hold lapses by itself in about this time.
RELEASE_SECONDS = 2


class _Attempt:
    def __init__(self, transport: Transport, limits: Limits) -> None:
        self._limits = limits
        self._transport = transport
        self._seen: set[str] = set()
        self._writes = Writes()
        self._locks: list[Json] = []
        self._hold = ""
        self._failure: MeridianError | None = None
        self._ended = False
        self._running_reads = 0
        self._mutex = threading.Lock()
        self._process = os.getpid()

    def put(
        self, key: Key, value: Value, *, ttl: float | None = None, lease: BaseLease | None = None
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

    def require(self, lock: BaseLock | Fence) -> None:
        """Makes the commit fail with LostError unless the lock is still held."""
        with self._while_open():
            self._locks.append(encode_key(lock.key) | {"token": encode_number(lock.token)})

    @contextmanager
    def _while_open(self) -> Iterator[None]:
        if self._process != os.getpid():
            raise MeridianError("CLOSED", "use a transaction only within its process")
        with self._mutex:
            if self._ended:
                raise MeridianError("CLOSED", "use a transaction only within its function")
            yield

    def _write(self, write: Json) -> None:
        with self._while_open():
            self._writes.add(write)

    async def _get_rows(self, keys: Sequence[Key], for_update: bool) -> list[Row | None]:
        return await _reader.get_rows(
            self._read({"forUpdate": for_update, "hold": self._hold}), keys
        )

    def _read(self, options: Json) -> _reader.Read:
        count = len(self._writes.all)

        async def read(call: str, request: Json) -> Json:
            with self._while_open():
                request = request | {"pending": self._writes.pending(call, request, count)}
                self._running_reads += 1
            try:
                response = (await self._transport.call(call, request | options, self._limits)).first
                with self._while_open():
                    self._seen.update(response["seen"])
                    if options.get("forUpdate"):
                        self._hold = response.get("hold", self._hold)
                return response
            except (ConflictError, UnavailableError) as failure:
                self._failure = failure  # ends the attempt even if the function catches it
                raise
            finally:
                with self._mutex:
                    self._running_reads -= 1

        return read

    async def _end(self, commit: bool) -> None:
        """Validates the reads, and with `commit` also applies the writes."""
        with self._while_open():
            self._ended = True
            if commit and self._running_reads and not self._failure:
                # The writes that follow such a read would be missing from the commit.
                message = "the function returned before one of its reads: wait for them all"
                self._failure = MeridianError("INVALID_ARGUMENT", message)
        if self._failure:
            raise self._failure
        locks = self._locks if commit else []
        writes = self._writes.all if commit else []
        request = commit_fields(list(self._seen), writes) | {"hold": self._hold, "locks": locks}
        if writes:
            await self._transport.write("commit", request, self._limits)
        elif self._seen or locks:
            await self._transport.call("commit", request, self._limits)

    async def _abandon(self) -> None:
        self._ended = True
        if self._hold and self._process == os.getpid():
            release = self._transport.clean_up("release", {"hold": self._hold}, RELEASE_SECONDS)
            await self._transport.undo(release)


class Transaction(_Attempt):
    """One attempt of `Client.transact`. Its reads show its own writes.

    Threads may share it, if the function waits for them.
    """

    def get(self, key: Key, *, for_update: bool = False) -> bytes | None:
        """Returns the value, or None. Transactions that read a key `for_update` wait in line."""
        [row] = self.get_rows(key, for_update=for_update)
        return row.value if row else None

    def get_number(self, key: Key, *, for_update: bool = False) -> int:
        """Returns a counter. An absent key counts as 0."""
        return decode_number(key, self.get(key, for_update=for_update))

    def get_rows(self, *keys: Key, for_update: bool = False) -> list[Row | None]:
        """Returns the row or None for each of up to 1,000 keys, in one request."""
        return complete(self._get_rows(keys, for_update))

    def scan(
        self,
        keys: Range,
        *,
        limit: int | None = None,
        reverse: bool = False,
        keys_only: bool = False,
        delimiter: str | bytes | None = None,
    ) -> Iterator[Row]:
        """Iterates over a range. It shows the writes that precede this call."""
        return _reader.Scan(self._read({}), keys, limit, reverse, keys_only, delimiter)._blocking()

    def count(self, keys: Range) -> int:
        """Counts the keys of a range."""
        return complete(_reader.count(self._read({}), keys))


class AsyncTransaction(_Attempt):
    """A `Transaction` for asyncio. Its writes are buffered, so only its reads are awaited."""

    async def get(self, key: Key, *, for_update: bool = False) -> bytes | None:
        """Returns the value, or None. Transactions that read a key `for_update` wait in line."""
        [row] = await self.get_rows(key, for_update=for_update)
        return row.value if row else None

    async def get_number(self, key: Key, *, for_update: bool = False) -> int:
        """Returns a counter. An absent key counts as 0."""
        return decode_number(key, await self.get(key, for_update=for_update))

    async def get_rows(self, *keys: Key, for_update: bool = False) -> list[Row | None]:
        """Returns the row or None for each of up to 1,000 keys, in one request."""
        return await self._get_rows(keys, for_update)

    def scan(
        self,
        keys: Range,
        *,
        limit: int | None = None,
        reverse: bool = False,
        keys_only: bool = False,
        delimiter: str | bytes | None = None,
    ) -> AsyncIterator[Row]:
        """Iterates over a range. It shows the writes that precede this call."""
        return _reader.Scan(self._read({}), keys, limit, reverse, keys_only, delimiter)

    async def count(self, keys: Range) -> int:
        """Counts the keys of a range."""
        return await _reader.count(self._read({}), keys)


async def transact(
    transport: Transport, kind: type[A], function: Callable[[A], Any], limits: Limits
) -> tuple[Any, Exception | None]:
    """Returns the function's result or exception, since a coroutine cannot raise StopIteration."""
    retries = limits.within(transport.budget(limits))
    backoff = pauses()
    limits.check()
    while True:
        tx = kind(transport, limits)
        try:
            result, raised = await _run(function, tx)
            # An exception may result from inconsistent reads, so those are validated too.
            await tx._end(commit=raised is None)
            return result, raised
        except ConflictError:
            if tx._failure:  # otherwise the commit has released the hold
                await tx._abandon()
            await transport.runtime.sleep(retries.within(next(backoff)))
            if not retries.left():
                raise
            limits.check()
        except BaseException:
            await tx._abandon()
            raise


async def _run(function: Callable[[A], Any], tx: A) -> tuple[Any, Exception | None]:
    try:
        result = function(tx)
        if isinstance(tx, AsyncTransaction) and inspect.isawaitable(result):
            result = await result
        if inspect.isawaitable(result) or inspect.isgenerator(result) or inspect.isasyncgen(result):
            raise TypeError("a transaction cannot return a coroutine or a generator")
        return result, None
    except Exception as error:
        return None, error
