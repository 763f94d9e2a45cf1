"""Repeats requests across gateways, and applies each write at most once."""

import logging
import math
import random
import threading
import time
import uuid
from collections.abc import Callable, Coroutine, Iterator
from contextlib import suppress
from typing import Any, Protocol
from weakref import WeakValueDictionary

from ._data import Json, encode_duration
from ._errors import MeridianError, UnknownOutcomeError, error_of
from ._gateway import AttemptFailed, Exchange, Gateway
from ._limits import UNLIMITED, Cancellation, Limits, within
from ._runtime import Runtime
from ._selector import PROBE_SECONDS, Selector

# Well within the hour for which the cluster recognizes a repeated write.
TIMEOUT_SECONDS_MAX = 1800
FIRST_ATTEMPT_SECONDS = 3.0
ATTEMPT_SECONDS_MAX = 60.0
# The gateway gets less time than the attempt, so that its answer can still arrive.
GATEWAY_SHARE = 0.8
UNDO_SECONDS = 0.5
# For so long, the version of a write lets the gateway commit later ones without a receipt.
RECENT_SECONDS = 10
# A large commit gets more time, as if it were applied at this rate.
BYTES_PER_SECOND_MIN = 250_000

log = logging.getLogger("meridian_client")


def pauses() -> Iterator[float]:
    """Exponential backoff with jitter, in seconds."""
    limit = 0.01
    while True:
        yield random.uniform(limit / 2, limit)
        limit = min(2 * limit, 0.5)


class Resource(Protocol):
    async def close(self) -> None: ...


class Transport:
    """The state that all calls of a client share."""

    def __init__(self, runtime: Runtime, gateways: list[Gateway], timeout: float) -> None:
        self.runtime = runtime
        self.timeout = timeout
        # The open leases and streams by id. Weak, so that an abandoned stream ends.
        self.resources: WeakValueDictionary[int, Resource] = WeakValueDictionary()
        self._gateways = gateways
        self._mutex = threading.RLock()
        self._selector = Selector(len(gateways))
        self._session = ""
        self._epoch = ""
        self._last_write = "", -math.inf  # its version, and when it was sent
        self._closing = Cancellation()

    async def write(self, call: str, body: Json, limits: Limits) -> Json:
        if not self._epoch:  # a repeat must name the epoch of the first attempt
            await self.call("status", {}, limits)
        request = body | {"requestId": str(uuid.uuid4())}
        # The wall clock, because the monotonic one stops while the machine is suspended.
        now, (version, sent) = time.time(), self._last_write
        if call in ("put", "delete") and 0 <= now - sent < RECENT_SECONDS:
            request["recentVersion"] = version
        response = (await self.call(call, request, limits)).first
        if int(response.get("version", 0)) > 0:
            self._last_write = response["version"], now
        return response

    async def call(
        self, call: str, body: Json, limits: Limits, budget: float | None = None, wait: float = 0
    ) -> Exchange:
        exchange = await self.open(call, body, limits, budget, wait)
        await exchange.finish(limits)
        return exchange

    def budget(self, limits: Limits) -> float:
        """Returns for how long a call is retried, unless its limits end it earlier."""
        left = 0 if limits.deadline == math.inf else limits.left()
        return min(max(self.timeout, left), TIMEOUT_SECONDS_MAX)

    async def open(
        self, call: str, body: Json, limits: Limits, budget: float | None = None, wait: float = 0
    ) -> Exchange:
        """Repeats a request until a gateway accepts it. Each attempt may take `wait` longer."""
        if self._refuses(call):
            raise MeridianError("CLOSED", "the client is closed")
        limits.check()
        budget = max(0.01, self.budget(limits) if budget is None else budget)
        more = sum(map(len, body.get("lines", ()))) / BYTES_PER_SECOND_MIN
        wait += more
        retries = limits.within(max(budget, min(budget + more, TIMEOUT_SECONDS_MAX)))
        patience = min(FIRST_ATTEMPT_SECONDS, budget / 3, max(1, limits.left() / 3))
        first_epoch = self._epoch
        in_doubt = False
        untrusted: set[Gateway] = set()
        backoff = pauses()
        while True:
            gateway, began = self._choose(), time.monotonic()
            limit = max(0.001, min(patience, retries.left()))
            is_hurried = limits.left() < patience + wait
            extra = {"session": self._session, "timeout": encode_duration(limit * GATEWAY_SHARE)}
            if in_doubt:
                extra["firstEpoch"] = first_epoch
            try:
                exchange = await gateway.send(call, body | extra, limits.within(limit + wait))
                self.remember(exchange.first)
                return exchange
            except AttemptFailed as failed:
                # A copy: the traceback would form a cycle, and keep an abandoned lock alive.
                failure = AttemptFailed(failed.fields)
            except BaseException:
                self._abandon(gateway)
                raise
            self.remember({"epoch": failure.epoch})
            in_doubt |= "requestId" in body and failure.reason == "OUTCOME_UNKNOWN"
            if failure.reason == "UNTRUSTED":
                untrusted.add(gateway)
            if not failure.resend or len(untrusted) == len(self._gateways):
                reason = failure.reason
                break
            was_slow = time.monotonic() - began > limit / 2
            if limits.is_cancelled() or (was_slow and is_hurried):
                self._abandon(gateway)
            else:
                self.avoid(gateway)
            if was_slow:
                patience = min(2 * patience, ATTEMPT_SECONDS_MAX)
            await self.runtime.sleep(retries.within(next(backoff)))
            if retries.is_reached():
                reason = "CANCELLED" if limits.is_cancelled() else "UNAVAILABLE"
                break
            if self._refuses(call):
                reason = "CLOSED"
                break
        # The refusal of a repeat says nothing about an earlier copy, unless it is stored.
        if in_doubt and not failure.aborted:
            raise UnknownOutcomeError(f"the write may or may not be applied: {failure}")
        raise error_of(reason, "the call was cancelled" if reason == "CANCELLED" else str(failure))

    async def clean_up(self, call: str, body: Json, lifetime: float) -> None:
        """Ends something that would otherwise expire within its lifetime."""
        with suppress(MeridianError):
            await self.call(call, body, UNLIMITED, min(lifetime, self.timeout))

    async def undo(self, cleanup: Coroutine[Any, Any, None]) -> None:
        """Cleans up after a failed call. It waits briefly, and the rest runs in the background."""
        done = Cancellation()

        async def run() -> None:
            await cleanup
            done.cancel()

        self.runtime.spawn(run())
        await self.runtime.sleep(within(UNDO_SECONDS, done))

    async def register(self, resource: Resource) -> None:
        self.resources[id(resource)] = resource
        if self._closing.cancelled:  # `close` may have missed it
            await resource.close()
            raise MeridianError("CLOSED", "the client is closed")

    def remember(self, message: Json) -> None:
        with self._mutex:
            self._epoch = message.get("epoch") or self._epoch
            tokens = (self._session, message.get("session", ""))
            self._session = max(tokens, key=lambda token: (len(token), token))

    def avoid(self, gateway: Gateway) -> None:
        self._report(self._selector.failed, gateway, "has failed")

    async def close(self) -> None:
        self._closing.cancel()
        for reference in self.resources.valuerefs():
            if resource := reference():
                await resource.close()
        for gateway in self._gateways:
            gateway.close()

    def _refuses(self, call: str) -> bool:
        return self._closing.cancelled and call not in ("revoke", "release")

    def _choose(self) -> Gateway:
        with self._mutex:
            due = () if self._closing.cancelled else self._selector.take_probes(time.monotonic())
        for index in due:
            with suppress(RuntimeError):  # no thread can start in an exit handler
                self.runtime.spawn(self._probe(self._gateways[index]))
        return self._gateways[self._selector.current]

    async def _probe(self, gateway: Gateway) -> None:
        # `status` needs no right, and fails if the gateway is cut off or reaches no node.
        request = {"timeout": encode_duration(PROBE_SECONDS)}
        limits = within(PROBE_SECONDS, self._closing)
        try:
            await (await gateway.send("status", request, limits)).finish(limits)
        except AttemptFailed as failure:
            if failure.resend and not self._closing.cancelled:
                self.avoid(gateway)
        else:
            self._report(self._selector.proved, gateway, "has recovered")

    def _abandon(self, gateway: Gateway) -> None:
        with self._mutex:
            self._selector.abandoned(self._gateways.index(gateway))

    def _report(self, event: Callable[[int, float], None], gateway: Gateway, text: str) -> None:
        with self._mutex:
            before = self._selector.current
            event(self._gateways.index(gateway), time.monotonic())
            after = self._selector.current
        if after != before:
            log.info("gateway %s %s: using %s", gateway, text, self._gateways[after])
