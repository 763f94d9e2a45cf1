"""Repeats requests across gateways, and applies each write at most once."""

import random
import threading
import time
import uuid
from collections.abc import Callable, Iterator

from ._data import Json, encode_duration
from ._errors import MeridianError, UnknownOutcomeError, error_of
from ._gateway import AttemptFailed, Exchange, Gateway

FIRST_ATTEMPT_SECONDS = 3.0
ATTEMPT_SECONDS_MAX = 60.0
# The gateway gets less time than the attempt, so that its answer can still arrive.
GATEWAY_SHARE = 0.8


def pauses() -> Iterator[float]:
    """Exponential backoff with jitter, in seconds."""
    limit = 0.01
    while True:
        yield random.uniform(limit / 2, limit)
        limit = min(2 * limit, 0.5)


class Transport:
    """The state that all calls of a client share."""

    def __init__(self, gateways: list[Gateway], headers: dict[str, str], timeout: float) -> None:
        self.timeout = timeout
        self.on_close: set[Callable[[], None]] = set()
        self._gateways = gateways
        self._headers = headers
        self._mutex = threading.Lock()
        self._current = 0
        self._session = ""
        self._epoch = ""
        self._closing = False

    def write(self, call: str, body: Json) -> Json:
        return self.call(call, body | {"requestId": str(uuid.uuid4())}).first

    def call(
        self, call: str, body: Json, timeout: float | None = None, wait: float = 0
    ) -> Exchange:
        exchange = self.open(call, body, timeout, wait)
        exchange.finish()
        return exchange

    def open(
        self,
        call: str,
        body: Json,
        timeout: float | None = None,
        wait: float = 0,
        cancel: threading.Event | None = None,
    ) -> Exchange:
        """Repeats a request until a gateway accepts it. Each attempt may take `wait` longer."""
        if self._closing and call != "revoke":
            raise MeridianError("CLOSED", "the client is closed")
        left = max(0.01, self.timeout if timeout is None else timeout)
        deadline = time.monotonic() + left
        patience = min(FIRST_ATTEMPT_SECONDS, left / 3)
        cancel = cancel or threading.Event()
        first_epoch = self._epoch
        in_doubt = False
        untrusted: set[Gateway] = set()
        backoff = pauses()
        while True:
            gateway, began = self._gateways[self._current], time.monotonic()
            limit = min(patience, left)
            extra = {"session": self._session, "timeout": encode_duration(limit * GATEWAY_SHARE)}
            if in_doubt:
                extra["firstEpoch"] = first_epoch
            try:
                exchange = Exchange(gateway, call, body | extra, self._headers, limit + wait)
                self.remember(exchange.first)
                return exchange
            except AttemptFailed as failed:
                failure = failed
            self.remember({"epoch": failure.epoch})
            in_doubt |= "requestId" in body and failure.reason == "OUTCOME_UNKNOWN"
            if failure.reason == "UNTRUSTED":
                untrusted.add(gateway)
            if not failure.resend or len(untrusted) == len(self._gateways):
                reason = failure.reason
                break
            self.avoid(gateway)
            if time.monotonic() - began > limit / 2:
                patience = min(2 * patience, ATTEMPT_SECONDS_MAX)
            pause = next(backoff)
            left = deadline - time.monotonic() - pause
            if left <= 0 or cancel.wait(pause) or time.monotonic() > deadline:
                reason = "UNAVAILABLE"
                break
            if self._closing and call != "revoke":
                reason = "CLOSED"
                break
        # The refusal of a repeat says nothing about an earlier copy, unless it is stored.
        if in_doubt and not failure.aborted:
            raise UnknownOutcomeError(f"the write may or may not be applied: {failure}")
        raise error_of(reason, str(failure))

    def remember(self, message: Json) -> None:
        with self._mutex:
            self._epoch = message.get("epoch") or self._epoch
            tokens = (self._session, message.get("session", ""))
            self._session = max(tokens, key=lambda token: (len(token), token))

    def avoid(self, gateway: Gateway) -> None:
        with self._mutex:
            if self._gateways[self._current] is gateway:
                self._current = (self._current + 1) % len(self._gateways)

    def close(self) -> None:
        self._closing = True
        for close in self.on_close.copy():
            close()
        for gateway in self._gateways:
            gateway.close()
