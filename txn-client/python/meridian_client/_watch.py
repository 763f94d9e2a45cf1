"""Watches and observers."""

import asyncio
import os
import threading
from abc import ABC, abstractmethod
from base64 import b64decode
from dataclasses import dataclass
from typing import Generic, Self, TypeVar

from ._data import Json, Part, decode_row
from ._limits import Limits, within
from ._stream import Stream
from ._threads import complete

T = TypeVar("T")


@dataclass(frozen=True)
class Change:
    """A write of one key. The value of a deletion is None."""

    key: bytes
    parts: tuple[Part, ...] | None
    value: bytes | None
    old_value: bytes | None
    old_version: int | None = None


@dataclass(frozen=True)
class Revision:
    """The changes of one version. One without changes reports progress.

    `token` resumes a watch after it. `snapshot` marks the initial rows, and `partial` means that
    more changes of this version follow.
    """

    changes: list[Change]
    version: int
    token: str
    snapshot: bool
    partial: bool


@dataclass(frozen=True)
class Leader:
    """The winner of an election: its value and its fencing token."""

    value: bytes
    token: int


class _AsyncEvents(ABC, Generic[T]):
    def __init__(self, stream: Stream) -> None:
        self._stream = stream
        self._reading = asyncio.Lock()

    async def next(self, timeout: float | None = None) -> T:
        """Waits for the next item. A TimeoutError or a cancellation loses none."""
        limits = within(timeout)
        async with asyncio.timeout(timeout):
            await self._reading.acquire()
        try:
            return await self._next(limits)
        finally:
            self._reading.release()

    async def close(self) -> None:
        """Ends the iteration."""
        await self._stream.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> T:
        return await self.next()

    @abstractmethod
    async def _next(self, limits: Limits) -> T: ...


class _Events(Generic[T]):
    def __init__(self, events: _AsyncEvents[T]) -> None:
        self._events = events
        self._reading, self._process = threading.Lock(), os.getpid()

    def next(self, timeout: float | None = None) -> T:
        """Waits for the next item. A TimeoutError loses none."""
        limits = within(timeout)
        if self._process != os.getpid():  # a thread of the parent may have held the lock
            self._reading, self._process = threading.Lock(), os.getpid()
        if not self._reading.acquire(timeout=-1 if timeout is None else limits.left()):
            raise TimeoutError("nothing has changed within the timeout")
        try:
            return complete(self._events._next(limits))
        except StopAsyncIteration:
            raise StopIteration from None
        finally:
            self._reading.release()

    def close(self) -> None:
        """Ends the iteration. Any thread may call it."""
        complete(self._events.close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> T:
        return self.next()


class Watch(_Events[Revision]):
    """Iterates over revisions in order, without gaps or duplicates, and waits out outages."""


class AsyncWatch(_AsyncEvents[Revision]):
    """A `Watch` for asyncio."""

    async def _next(self, limits: Limits) -> Revision:
        while True:
            message = await self._stream.receive(limits)
            self._stream.origin = {"after": message["token"]}
            if "version" in message and not message.get("heartbeat"):
                return Revision(
                    [_decode_change(change) for change in message["changes"]],
                    int(message["version"]),
                    message["token"],
                    message["snapshot"],
                    message["partial"],
                )


class Observer(_Events[Leader | None]):
    """Iterates over the current leader and later ones. None means that there is no leader."""


class AsyncObserver(_AsyncEvents[Leader | None]):
    """An `Observer` for asyncio."""

    _last_token: int | None = None

    async def _next(self, limits: Limits) -> Leader | None:
        while True:
            leader = decode_leader(await self._stream.receive(limits))
            token = leader.token if leader else 0
            if token != self._last_token:
                self._last_token = token
                return leader


def decode_leader(message: Json) -> Leader | None:
    if "leader" not in message:
        return None
    return Leader(b64decode(message["leader"]["binaryValue"]), int(message["leader"]["token"]))


def _decode_change(change: Json) -> Change:
    row = decode_row(change)
    old_value = b64decode(change["binaryOldValue"]) if "binaryOldValue" in change else None
    old_version = int(change["oldVersion"]) if "oldVersion" in change else None
    value = None if change["deleted"] else row.value
    return Change(row.key, row.parts, value, old_value, old_version)
