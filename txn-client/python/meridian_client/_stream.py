"""A streaming call that resumes at another gateway."""

import os
import time
from typing import Self

from ._data import Json
from ._errors import MeridianError, UnavailableError, error_of
from ._gateway import AttemptFailed, Exchange
from ._limits import Cancellation, Limits, within
from ._transport import Transport

HEARTBEAT = "2s"
SILENCE_SECONDS_MAX = 5
RESUME_PAUSE_SECONDS = 0.1


class Stream:
    """It has one reader at a time, who loses no message by giving up a wait."""

    def __init__(self, transport: Transport, call: str, request: Json, origin: Json) -> None:
        self.origin = origin
        self._transport = transport
        self._call = call
        self._request = request | {"heartbeat": HEARTBEAT}
        self._closed = Cancellation()
        self._exchange: Exchange | None = None
        self._unread: list[Json] = []
        self._silence = 0.0  # for how long readers have waited since the last message
        self._process = os.getpid()
        self._is_reading = False
        self._resumed: Cancellation | None = None  # set while a connection is being opened
        self._refusal: Exception | None = None

    async def start(self, limits: Limits) -> Self:
        await self._open(limits)
        await self._transport.register(self)
        return self

    async def close(self) -> None:
        self._closed.cancel()
        self._transport.resources.pop(id(self), None)
        if not self._is_reading and (exchange := self._exchange):  # or the reader closes it
            exchange.close()

    async def receive(self, limits: Limits) -> Json:
        """Raises TimeoutError at the deadline, and StopAsyncIteration once it is closed."""
        limits = limits.within(None, self._closed)
        self._is_reading = True
        try:
            while not self._closed.cancelled:
                try:
                    return await self._read(limits)
                except UnavailableError:
                    await self._transport.runtime.sleep(limits.within(RESUME_PAUSE_SECONDS))
                except MeridianError as error:
                    if error.reason == "CLOSED" or self._closed.cancelled:
                        break
                    raise
                if not limits.left():
                    raise TimeoutError("nothing has changed within the timeout")
            raise StopAsyncIteration
        finally:
            self._is_reading = False
            if self._closed.cancelled:
                await self.close()

    async def _open(self, limits: Limits) -> None:
        self._exchange = await self._transport.open(self._call, self._request | self.origin, limits)
        self._unread, self._silence = [self._exchange.first], 0

    async def _reopen(self, done: Cancellation) -> None:
        try:
            await self._open(within(None, self._closed))
        except Exception as error:
            self._refusal = error
        finally:
            done.cancel()

    async def _connected(self, limits: Limits) -> Exchange:
        # On a connection shared through a fork, each process would miss what the other reads.
        # The first message is kept, because it has the token from which to resume.
        if self._process != os.getpid() and not self._unread:
            self._exchange, self._resumed, self._process = None, None, os.getpid()
        while self._resumed or not self._exchange:
            if not self._resumed:
                # In the background, or a reader with short timeouts would never get a connection.
                self._resumed, self._refusal = Cancellation(), None
                self._transport.runtime.spawn(self._reopen(self._resumed))
            while not self._resumed.cancelled:
                limits.check()
                await self._transport.runtime.sleep(limits.within(None, self._resumed))
            self._resumed = None
            if self._refusal:
                raise self._refusal
        return self._exchange

    async def _read(self, limits: Limits) -> Json:
        exchange = await self._connected(limits)
        if self._unread:
            return self._unread.pop()
        began = time.monotonic()
        try:
            message = await exchange.read(limits.within(SILENCE_SECONDS_MAX - self._silence))
        except AttemptFailed as failure:
            is_silent = self._silence + time.monotonic() - began >= SILENCE_SECONDS_MAX
            if is_silent or not isinstance(failure.__cause__, TimeoutError):
                self._exchange = None
                exchange.close()
                if failure.resend and not self._closed.cancelled:
                    self._transport.avoid(exchange.gateway)
            reason = "UNAVAILABLE" if failure.resend else failure.reason
            raise error_of(reason, str(failure)) from None
        finally:
            self._silence += time.monotonic() - began
        self._silence = 0
        self._transport.remember(message)
        return message
