"""Leases that renew themselves, and the locks that they hold."""

import math
import threading
import time
import uuid
from collections.abc import Callable
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from typing import Self

from ._data import Json, Key, Value, encode_duration, encode_key, encode_value
from ._errors import LostError, MeridianError, UnavailableError
from ._transport import Transport

# A waiter repeats its request this often, and so notices a silent gateway.
WAIT_SECONDS = 5.0


@dataclass(frozen=True)
class Fence:
    """A lock's key and token, with which another process can require the lock."""

    key: Key
    token: int


class Lease:
    """Keeps keys alive. A thread renews it until it is closed or lost."""

    def __init__(self, transport: Transport, ttl: float) -> None:
        grant = transport.call("grant", {"ttl": encode_duration(ttl)})
        self.id: str = grant.first["lease"]
        self._transport = transport
        self._ttl = ttl
        self._locks: list[Json] = []
        self._mutex = threading.RLock()
        self._ended = threading.Event()
        self._extend(grant.sent_at, grant.first)
        transport.on_close.add(self.close)
        threading.Thread(target=self._renew, name="meridian-lease", daemon=True).start()

    @property
    def held(self) -> bool:
        """Becomes false, permanently, before the cluster lets the lease expire."""
        with self._mutex:
            return not self._ended.is_set() and time.monotonic() < self._valid_until

    def wait_lost(self, timeout: float = math.inf) -> bool:
        """Waits until `held` is false. Returns False if the timeout passes first."""
        deadline = time.monotonic() + timeout
        while self.held and (now := time.monotonic()) < deadline:
            self._ended.wait(min(self._valid_until, deadline) - now)
        return not self.held

    def on_lost(self, callback: Callable[[], object]) -> None:
        """Calls the function on a new thread when `held` becomes false."""
        threading.Thread(target=lambda: self.wait_lost() and callback(), daemon=True).start()

    def close(self) -> None:
        """Ends the lease, and deletes its keys. If the cluster is unreachable, they expire."""
        self._ended.set()
        self._transport.on_close.discard(self.close)
        timeout = min(self._ttl, self._transport.timeout)
        with suppress(MeridianError):
            self._transport.call("revoke", {"lease": self.id}, timeout)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _extend(self, sent_at: float, response: Json) -> None:
        # Counted from the request, because the response may have been delayed.
        self._valid_until = sent_at + int(response["validMillis"]) / 1000
        self._renew_at = sent_at + int(response["renewAfterMillis"]) / 1000

    def _renew(self) -> None:
        with suppress(MeridianError):
            while not self.wait_lost(self._renew_at - time.monotonic()):
                request = {"lease": self.id, "locks": self._locks}
                left = self._valid_until - time.monotonic()
                renewal = self._transport.open("keepalive", request, left, cancel=self._ended)
                with self._mutex:
                    if self.held:
                        self._extend(renewal.sent_at, renewal.first)
                renewal.finish()
        self._ended.set()


class Lock(Lease):
    """A lock or a leadership, which is also a lease. Closing it releases the lock.

    `token` is a fencing token: it is greater than that of every earlier holder.
    """

    key: Key
    token: int

    def _claim(self, key: Key, fields: Json, deadline: float) -> bool:
        request = fields | {"lease": self.id, "claim": str(uuid.uuid4())}
        while self.held:
            wait = min(max(0, deadline - time.monotonic()), WAIT_SECONDS)
            waiting = {"wait": encode_duration(wait)} if wait else {}
            response = self._transport.call("campaign", request | waiting, wait=wait).first
            if response["acquired"]:
                self.key, self.token = key, int(response["token"])
                self._locks = [encode_key(key) | {"token": response["token"]}]
                if self.held:
                    return True
            elif time.monotonic() >= deadline:
                return False
        raise LostError("LEASE_ENDED", "the lease ended before the lock was acquired")


def acquire(transport: Transport, key: Key, value: Value, ttl: float, wait: float) -> Lock | None:
    fields = encode_key(key) | encode_value(value)
    deadline = time.monotonic() + wait
    while True:
        try:
            # Ending the lease also ends a claim whose outcome is unknown.
            with ExitStack() as cleanup:
                lock = cleanup.enter_context(Lock(transport, ttl))
                if not lock._claim(key, fields, deadline):
                    return None
                cleanup.pop_all()
                return lock
        except (LostError, UnavailableError):
            if time.monotonic() >= deadline:
                raise
