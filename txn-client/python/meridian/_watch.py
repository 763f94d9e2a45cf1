"""Streams that resume at another gateway."""

import os
import threading
from base64 import b64decode
from contextlib import suppress
from dataclasses import dataclass
from typing import Self

from ._data import Json, Part, decode_row
from ._errors import MeridianError, UnavailableError, error_of
from ._gateway import AttemptFailed
from ._transport import Transport

HEARTBEAT = "2s"
SILENCE_SECONDS_MAX = 5
RESUME_PAUSE_SECONDS = 0.1


@dataclass(frozen=True)
class Change:
    """A write of one key. The value of a deletion is None."""

    key: bytes
    parts: tuple[Part, ...] | None
    value: bytes | None
    old_value: bytes | None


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


class _Stream:
    def __init__(self, transport: Transport, call: str, request: Json, origin: Json) -> None:
        self._transport = transport
        self._call = call
        self._request = request | {"heartbeat": HEARTBEAT}
        self._origin = origin
        self._closed = threading.Event()
        self._reading = threading.Lock()
        self._open()
        transport.resources[id(self)] = self

    def close(self) -> None:
        """Ends the iteration. Any thread may call it."""
        self._closed.set()
        self._transport.resources.pop(id(self), None)
        if self._reading.acquire(blocking=False):
            if not self._is_broken:
                self._exchange.close()
            self._reading.release()
        else:
            self._exchange.interrupt()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __iter__(self) -> Self:
        return self

    def _open(self) -> None:
        request = self._request | self._origin
        self._exchange = self._transport.open(self._call, request, cancel=self._closed)
        self._unread = [self._exchange.first]
        self._is_broken = False
        self._process = os.getpid()

    def _receive(self) -> Json:
        with self._reading:
            while not self._closed.is_set():
                try:
                    with suppress(UnavailableError):
                        return self._read()
                except MeridianError as error:
                    if error.reason == "CLOSED":
                        break
                    raise
                self._closed.wait(RESUME_PAUSE_SECONDS)
        self.close()
        raise StopIteration

    def _read(self) -> Json:
        # On a connection shared through a fork, each process would miss what the other reads.
        # The first message is kept, because it has the token from which to resume.
        if self._is_broken or (self._process != os.getpid() and not self._unread):
            self._open()
        try:
            message = (
                self._unread.pop() if self._unread else self._exchange.read(SILENCE_SECONDS_MAX)
            )
        except AttemptFailed as failure:
            self._is_broken = True
            if failure.resend and not self._closed.is_set():
                self._transport.avoid(self._exchange.gateway)
            reason = "UNAVAILABLE" if failure.resend else failure.reason
            raise error_of(reason, str(failure)) from None
        self._transport.remember(message)
        return message


class Watch(_Stream):
    """Iterates over revisions in order, without gaps or duplicates, and waits out outages."""

    def __next__(self) -> Revision:
        while True:
            message = self._receive()
            self._origin = {"after": message["token"]}
            if "version" in message and not message.get("heartbeat"):
                return Revision(
                    [_decode_change(change) for change in message["changes"]],
                    int(message["version"]),
                    message["token"],
                    message["snapshot"],
                    message["partial"],
                )


class Observer(_Stream):
    """Iterates over the current leader and later ones. None means that there is no leader."""

    _last_token: int | None = None

    def __next__(self) -> Leader | None:
        while True:
            leader = decode_leader(self._receive())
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
    return Change(row.key, row.parts, None if change["deleted"] else row.value, old_value)
