"""The runtime of the asyncio client."""

import asyncio
import ssl
import weakref
from collections.abc import Callable, Coroutine
from contextlib import suppress
from typing import Any, TypeVar

from ._limits import Limits
from ._runtime import RECEIVE_BYTES, Connection

T = TypeVar("T")


class TaskRuntime:
    def __init__(self) -> None:
        self._tasks: set[asyncio.Task[None]] = set()  # the loop has only weak references

    async def connect(
        self, host: str, port: int, tls: ssl.SSLContext | None, limits: Limits
    ) -> Connection:
        return _Streams(*await _bounded(asyncio.open_connection(host, port, ssl=tls), limits))

    async def sleep(self, limits: Limits) -> None:
        with suppress(TimeoutError):
            await _bounded(asyncio.Event().wait(), limits)

    def spawn(self, work: Coroutine[Any, Any, None]) -> None:
        task = asyncio.create_task(work, name="meridian")
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    def caller(self) -> Callable[[], bool]:
        task = weakref.ref(asyncio.current_task())  # weak, because the task may hold the result
        return lambda: (running := task()) is not None and not running.done()


class _Streams:
    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self._reader = reader
        self._writer = writer
        self._loop = asyncio.get_running_loop()

    async def send(self, data: bytes, limits: Limits) -> None:
        await asyncio.sleep(0)  # a task that is already cancelled must send nothing
        self._writer.write(data)
        await _bounded(self._writer.drain(), limits)

    async def receive(self, limits: Limits) -> bytes:
        return await _bounded(self._reader.read(RECEIVE_BYTES), limits)

    def protocol(self) -> str | None:
        tls: ssl.SSLObject | None = self._writer.get_extra_info("ssl_object")
        return tls.selected_alpn_protocol() if tls else None

    def is_reusable(self) -> bool:
        is_closed = self._reader.at_eof() or self._writer.is_closing()
        return self._loop is asyncio.get_running_loop() and not is_closed

    def close(self) -> None:
        # The garbage collector calls this on any thread, and even after the loop has closed.
        with suppress(RuntimeError):
            self._loop.call_soon_threadsafe(_abort, self._writer)

    __del__ = close


def _abort(writer: asyncio.StreamWriter) -> None:
    if not writer.is_closing():
        writer.transport.abort()


async def _bounded(work: Coroutine[Any, Any, T], limits: Limits) -> T:
    """Raises TimeoutError at the limits.

    In Python 3.11.2, asyncio.timeout raises CancelledError instead during a task's cleanup.
    """
    loop, task = asyncio.get_running_loop(), asyncio.current_task()
    assert task is not None
    cancellations, interrupt = task.cancelling(), task.cancel
    is_waiting = True

    def expire() -> None:
        nonlocal is_waiting
        if is_waiting:
            is_waiting = False
            interrupt()

    timer = loop.call_later(limits.left(), expire)
    try:
        with limits.on_cancel(lambda: loop.call_soon_threadsafe(expire)):
            return await work
    except asyncio.CancelledError:
        if not is_waiting and task.uncancel() <= cancellations:
            raise TimeoutError from None
        raise
    finally:
        is_waiting = False
        timer.cancel()
