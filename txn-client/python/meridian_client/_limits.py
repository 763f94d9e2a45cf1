"""Deadlines and cancellation."""

import math
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass

from ._errors import MeridianError, UnavailableError


class Cancellation:
    """Ends the calls that got it as `cancel`, and refuses later ones."""

    def __init__(self) -> None:
        self._cancelled = False
        self._callbacks: list[Callable[[], object]] = []
        self._mutex = threading.RLock()

    @property
    def cancelled(self) -> bool:
        return self._cancelled

    def cancel(self) -> None:
        """Any thread may call it."""
        with self._mutex:
            self._cancelled = True
            for callback in self._callbacks:
                callback()

    @contextmanager
    def _calling(self, callback: Callable[[], object]) -> Iterator[None]:
        with self._mutex:
            self._callbacks.append(callback)
            if self._cancelled:
                callback()
        try:
            yield
        finally:
            with self._mutex:
                self._callbacks.remove(callback)


@dataclass(frozen=True)
class Limits:
    """What ends a wait: a time of the monotonic clock, or any of some cancellations."""

    deadline: float = math.inf
    cancellations: tuple[Cancellation, ...] = ()

    def within(self, timeout: float | None, cancel: Cancellation | None = None) -> "Limits":
        if timeout is not None and math.isnan(timeout):
            raise ValueError("timeout: expected seconds or None, not NaN")
        if not isinstance(cancel, Cancellation | None):
            raise TypeError(f"cancel: expected a Cancellation, not {type(cancel).__name__}")
        return Limits(
            self.deadline if timeout is None else min(self.deadline, time.monotonic() + timeout),
            (*self.cancellations, cancel) if cancel else self.cancellations,
        )

    def left(self) -> float:
        """Returns the remaining seconds, as a number that every system's timers accept."""
        return min(max(0, self.deadline - time.monotonic()), 1_000_000)

    def is_cancelled(self) -> bool:
        return any(each.cancelled for each in self.cancellations)

    def is_reached(self) -> bool:
        return self.is_cancelled() or not self.left()

    def check(self) -> None:
        if self.is_cancelled():
            raise MeridianError("CANCELLED", "the call was cancelled")
        if not self.left():
            raise UnavailableError("UNAVAILABLE", "the call's timeout has passed")

    @contextmanager
    def on_cancel(self, callback: Callable[[], object]) -> Iterator[None]:
        with ExitStack() as stack:
            for each in self.cancellations:
                stack.enter_context(each._calling(callback))
            yield


UNLIMITED = Limits()
within = UNLIMITED.within
