"""Leases that renew themselves, and the locks that they hold."""

import inspect
import math
import os
import threading
import time
import uuid
import weakref
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Self

from ._data import Json, Key, Value, encode_duration, encode_key, encode_value
from ._errors import LostError, MeridianError, UnavailableError
from ._gateway import Exchange
from ._limits import Cancellation, Limits, within
from ._threads import complete
from ._transport import Transport, log

# A waiter repeats its request this often, and so notices a silent gateway.
WAIT_SECONDS = 5.0


@dataclass(frozen=True)
class Fence:
    """A lock's key and token, with which another process can require the lock."""

    key: Key
    token: int


class Renewal:
    """The state of a lease. It is apart from the user's object, which it must not keep alive."""

    def __init__(self, transport: Transport, ttl: float, grant: Exchange) -> None:
        self.id: str = grant.first["lease"]
        self.transport = transport
        self.locks: list[Json] = []
        self.may_have_keys = False
        self.ended = Cancellation()
        self._owners = [transport.runtime.caller()]
        self._ttl = ttl
        self._process = os.getpid()
        self._mutex = threading.RLock()
        self._extend(grant)

    def add_owner(self, owner: object) -> None:
        reference = weakref.ref(owner)
        self._owners.append(lambda: reference() is not None)

    def is_held(self) -> bool:
        if self._process != os.getpid():
            return False
        with self._mutex:
            return not self.ended.cancelled and time.monotonic() < self._valid_until

    async def wait_lost(self, limits: Limits) -> bool:
        while self.is_held() and not limits.is_reached():
            left = self._valid_until - time.monotonic()
            await self.transport.runtime.sleep(limits.within(left, self.ended))
        return not self.is_held()

    async def close(self) -> None:
        if self._process == os.getpid():
            self.ended.cancel()
            await self.transport.clean_up("revoke", {"lease": self.id}, self._ttl)
            self.transport.resources.pop(id(self), None)

    async def undo(self) -> None:
        self.ended.cancel()
        await self.transport.undo(self.close())

    async def run(self) -> None:
        try:
            with suppress(MeridianError):
                while not await self.wait_lost(Limits(self._renew_at)):
                    if self.may_have_keys or any(exists() for exists in self._owners):
                        await self._renew()
                    else:
                        log.warning("closing lease %s, whose owner has gone", self.id)
                        await self.close()
        finally:
            self.ended.cancel()

    async def _renew(self) -> None:
        request = {"lease": self.id, "locks": self.locks}
        limits, left = within(None, self.ended), self._valid_until - time.monotonic()
        renewal = await self.transport.open("keepalive", request, limits, left)
        with self._mutex:
            if self.is_held():
                self._extend(renewal)
        await renewal.finish(limits)

    def _extend(self, exchange: Exchange) -> None:
        # Counted from the request, because the response may have been delayed.
        self._valid_until = exchange.sent_at + int(exchange.first["validMillis"]) / 1000
        self._renew_at = exchange.sent_at + int(exchange.first["renewAfterMillis"]) / 1000


class BaseLease:
    def __init__(self, renewal: Renewal) -> None:
        self._renewal = renewal
        renewal.add_owner(self)

    @property
    def id(self) -> str:
        self._renewal.may_have_keys = True
        return self._renewal.id

    @property
    def held(self) -> bool:
        """Becomes false, permanently, before the cluster lets the lease expire."""
        return self._renewal.is_held()


class BaseLock(BaseLease):
    def __init__(self, renewal: Renewal, key: Key, token: int) -> None:
        super().__init__(renewal)
        self.key = key
        self.token = token


class Lease(BaseLease):
    """Keeps keys alive. A thread renews it until it is closed, lost or abandoned.

    It is abandoned if it has no keys, nothing refers to it, and the thread or executor's job that
    took it has ended. It stays with its process: a forked child neither holds it nor can end it.
    """

    def wait_lost(self, timeout: float = math.inf, *, cancel: Cancellation | None = None) -> bool:
        """Waits until `held` is false. Returns False if the wait ends first."""
        return complete(self._renewal.wait_lost(within(timeout, cancel)))

    def on_lost(self, callback: Callable[[], object]) -> None:
        """Calls the function on a new thread when `held` becomes false."""
        threading.Thread(target=lambda: self.wait_lost() and callback(), daemon=True).start()

    def close(self) -> None:
        """Ends the lease, and deletes its keys. If the cluster is unreachable, they expire."""
        complete(self._renewal.close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Lock(Lease, BaseLock):
    """A lock or a leadership, which is also a lease. Closing it releases the lock.

    `token` is a fencing token: it is greater than that of every earlier holder.
    """


class AsyncLease(BaseLease):
    """A `Lease` for asyncio. A task renews it, so a blocked event loop loses it."""

    async def wait_lost(self, timeout: float = math.inf) -> bool:
        """Waits until `held` is false. Returns False if the timeout passes first."""
        return await self._renewal.wait_lost(within(timeout))

    def on_lost(self, callback: Callable[[], object]) -> None:
        """Calls the function in a new task when `held` becomes false."""

        async def notify() -> None:
            await self.wait_lost()
            if inspect.isawaitable(result := callback()):
                await result

        self._renewal.transport.runtime.spawn(notify())

    async def close(self) -> None:
        """Ends the lease, and deletes its keys. If the cluster is unreachable, they expire."""
        await self._renewal.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, _: object, error: BaseException | None, __: object) -> None:
        await (self.close() if isinstance(error, Exception | None) else self._renewal.undo())


class AsyncLock(AsyncLease, BaseLock):
    """A `Lock` for asyncio."""


async def grant(transport: Transport, ttl: float, limits: Limits) -> Renewal:
    granted = await transport.call("grant", {"ttl": encode_duration(ttl)}, limits)
    renewal = Renewal(transport, ttl, granted)
    await transport.register(renewal)
    transport.runtime.spawn(renewal.run())
    return renewal


async def acquire(
    transport: Transport, key: Key, value: Value, ttl: float, wait: float, limits: Limits
) -> AsyncLock | None:
    fields = encode_key(key) | encode_value(value)
    waiting = within(wait)
    while True:
        try:
            renewal = await grant(transport, ttl, limits)
            try:
                if lock := await _claim(renewal, key, fields, waiting, limits):
                    return lock
            except BaseException:
                await renewal.undo()  # also ends a claim whose outcome is unknown
                raise
            await (renewal.close() if limits == Limits() else renewal.undo())
            return None
        except (LostError, UnavailableError):
            if waiting.is_reached() or not limits.left():
                raise


async def _claim(
    renewal: Renewal, key: Key, fields: Json, waiting: Limits, limits: Limits
) -> AsyncLock | None:
    claim = fields | {"lease": renewal.id, "claim": str(uuid.uuid4())}
    while renewal.is_held():
        wait = min(waiting.left(), WAIT_SECONDS)
        request = claim | ({"wait": encode_duration(wait)} if wait else {})
        response = (await renewal.transport.call("campaign", request, limits, wait=wait)).first
        limits.check()  # a caller that has cancelled may never look at the result
        if response["acquired"]:
            renewal.locks = [encode_key(key) | {"token": response["token"]}]
            if renewal.is_held():
                return AsyncLock(renewal, key, int(response["token"]))
        elif waiting.is_reached():
            return None
    raise LostError("LEASE_ENDED", "the lease ended before the lock was acquired")
