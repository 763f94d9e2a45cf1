"""The blocking client, which runs the coroutines of AsyncClient on the caller's thread."""

import functools
import ssl
from collections.abc import Callable, Coroutine, Iterator, Sequence
from typing import Any, Concatenate, ParamSpec, Self, TypeVar, cast

from ._async_client import AsyncClient
from ._data import Range, Row
from ._lease import AsyncLease, AsyncLock, Lease, Lock
from ._limits import Cancellation, within
from ._threads import ThreadRuntime, complete
from ._transaction import Transaction, transact
from ._watch import Observer, Watch

P = ParamSpec("P")
T = TypeVar("T")
U = TypeVar("U")


class _Calls(AsyncClient):
    _runtime_type = ThreadRuntime


def _converting(
    method: Callable[Concatenate[AsyncClient, P], Coroutine[Any, Any, T]], convert: Callable[[T], U]
) -> Callable[Concatenate["Client", P], U]:
    @functools.wraps(method, assigned=("__name__", "__doc__"))
    def call(self: "Client", /, *args: P.args, **kwargs: P.kwargs) -> U:
        return convert(complete(method(self._calls, *args, **kwargs)))

    return call


def _blocking(
    method: Callable[Concatenate[AsyncClient, P], Coroutine[Any, Any, T]],
) -> Callable[Concatenate["Client", P], T]:
    return _converting(method, lambda result: result)


def _lease(lease: AsyncLease) -> Lease:
    return Lease(lease._renewal)


def _lock(lock: AsyncLock) -> Lock:
    return Lock(lock._renewal, lock.key, lock.token)


def _optional_lock(lock: AsyncLock | None) -> Lock | None:
    return _lock(lock) if lock else None


class Client:
    """A connection to a cluster through its gateways. Threads may share it.

    Args:
        gateways: `[https://]HOST:PORT`, as a list or comma-separated, the nearest first.
        user: MERIDIAN_USER by default.
        password: A password or a token; MERIDIAN_PASSWORD by default.
        tls: The certificates. Without it, hosts beyond loopback get TLS with the system's.
        insecure: Uses no TLS beyond loopback either.
        timeout: For how many seconds a request or a transaction is retried.

    Each call also takes a `timeout` of its own, and a `Cancellation` as `cancel`.
    """

    def __init__(
        self,
        gateways: str | Sequence[str],
        *,
        user: str | None = None,
        password: str | None = None,
        tls: ssl.SSLContext | None = None,
        insecure: bool = False,
        timeout: float = 30,
    ) -> None:
        self._calls = _Calls(
            gateways, user=user, password=password, tls=tls, insecure=insecure, timeout=timeout
        )
        complete(self._calls.__aenter__())

    def transact(
        self,
        function: Callable[[Transaction], T],
        *,
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> T:
        """Runs the function as a strictly serializable transaction, which commits at most once.

        The function runs again after a conflict, so it should have no other effects. If it raises
        an exception, nothing is written, and you get that exception only if its reads were valid.
        """
        limits = within(timeout, cancel)
        result, raised = complete(transact(self._calls._transport, Transaction, function, limits))
        if raised is not None:
            raise raised
        return cast(T, result)

    def scan(
        self,
        keys: Range,
        *,
        limit: int | None = None,
        reverse: bool = False,
        keys_only: bool = False,
        delimiter: str | bytes | None = None,
        reads: str = "strict",
        timeout: float | None = None,
        cancel: Cancellation | None = None,
    ) -> Iterator[Row]:
        """Iterates over one snapshot of a range, and fetches pages as needed.

        With a `delimiter`, it lists the range like a directory: each key is cut after the first
        delimiter that follows the range's prefix, and appears once, without a value.
        """
        return self._calls.scan(
            keys,
            limit=limit,
            reverse=reverse,
            keys_only=keys_only,
            delimiter=delimiter,
            reads=reads,
            timeout=timeout,
            cancel=cancel,
        )._blocking()

    get = _blocking(AsyncClient.get)
    get_number = _blocking(AsyncClient.get_number)
    get_rows = _blocking(AsyncClient.get_rows)
    count = _blocking(AsyncClient.count)
    estimate_size = _blocking(AsyncClient.estimate_size)
    split_points = _blocking(AsyncClient.split_points)
    put = _blocking(AsyncClient.put)
    delete = _blocking(AsyncClient.delete)
    add = _blocking(AsyncClient.add)
    delete_range = _blocking(AsyncClient.delete_range)
    leader = _blocking(AsyncClient.leader)
    close = _blocking(AsyncClient.close)
    watch = _converting(AsyncClient.watch, Watch)
    observe = _converting(AsyncClient.observe, Observer)
    lease = _converting(AsyncClient.lease, _lease)
    lock = _converting(AsyncClient.lock, _lock)
    try_lock = _converting(AsyncClient.try_lock, _optional_lock)
    campaign = _converting(AsyncClient.campaign, _lock)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
