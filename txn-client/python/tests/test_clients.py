"""The blocking and the asyncio client, against mock gateways."""

import asyncio
import gc
import os
import ssl
import threading
import unittest
from contextlib import suppress
from unittest.mock import patch

from mock_gateway import ACQUIRED, FOUND, LEASE, ROW, Json, MockGateway, failure, until

import meridian_client as meridian

CUT_OFF = failure("UNAVAILABLE", "resend")


def revision_after(request: Json) -> Json:
    version = str(int(request.get("after", 0)) + 1)
    return {
        "token": version,
        "version": version,
        "changes": [],
        "snapshot": False,
        "partial": False,
    }


class BlockingTest(unittest.TestCase):
    def setUp(self) -> None:
        self.gateway = MockGateway(self)
        self.answers, self.requests = self.gateway.answers, self.gateway.requests
        self.db = self.enterContext(meridian.Client([self.gateway.address]))

    def cancel_at(self, call: str) -> meridian.Cancellation:
        cancel = meridian.Cancellation()
        self.answers[call] = lambda _: cancel.cancel()
        return cancel

    def test_a_cancelled_write_is_in_doubt_only_if_it_was_sent(self) -> None:
        cancel = self.cancel_at("put")
        self.assertRaises(meridian.UnknownOutcomeError, self.db.put, "k", 1, cancel=cancel)
        self.assertRaisesRegex(
            meridian.MeridianError, "CANCELLED", self.db.delete, "k", cancel=cancel
        )
        self.assertEqual([], self.requests["delete"])

    def test_a_cancelled_wait_ends_its_claim(self) -> None:
        with self.assertRaisesRegex(meridian.MeridianError, "CANCELLED"):
            self.db.lock("k", cancel=self.cancel_at("campaign"))
        until(lambda: self.requests["revoke"])

    def test_calls_end_at_their_own_timeout(self) -> None:
        self.assertRaises(TimeoutError, self.db.lock, "k", timeout=0.01)
        for call in "get", "get_number", "get_rows", "leader", "watch", "observe":
            self.assertRaises(meridian.UnavailableError, getattr(self.db, call), "k", timeout=0.01)
            for request in self.requests[call]:
                self.assertLessEqual(int(request["timeout"].removesuffix("ms")), 10)

    def test_an_interrupted_transaction_releases_its_hold(self) -> None:
        def interrupted(tx: meridian.Transaction) -> None:
            tx.put("k", tx.get_number("k", for_update=True))
            raise KeyboardInterrupt

        self.answers["get"] = FOUND
        self.assertRaises(KeyboardInterrupt, self.db.transact, interrupted)
        until(lambda: self.requests["release"])
        self.assertEqual([], self.requests["commit"])

    def test_a_transaction_passes_on_stop_iteration(self) -> None:
        self.assertRaises(StopIteration, self.db.transact, lambda _: next(iter(())))

    def test_a_lease_that_arrives_after_close_is_refused(self) -> None:
        def grant(_: Json) -> Json:
            self.db.close()
            return LEASE

        self.answers["grant"] = grant
        self.assertRaisesRegex(meridian.MeridianError, "CLOSED", self.db.lease)
        self.assertEqual([], self.requests["keepalive"])

    def test_a_lock_that_nobody_receives_is_released(self) -> None:
        async def give_up() -> None:
            waiter = asyncio.create_task(asyncio.to_thread(self.db.lock, "k"))
            await asyncio.to_thread(until, lambda: self.requests["campaign"])
            waiter.cancel()
            await asyncio.wait([waiter])
            del waiter
            self.answers["campaign"] = ACQUIRED
            await asyncio.to_thread(until, lambda: self.requests["revoke"])

        gc.disable()  # an idle process collects no cycles
        self.addCleanup(gc.enable)
        self.answers["campaign"] = CUT_OFF
        with self.assertLogs("meridian_client", "WARNING"):
            asyncio.run(give_up())

    def test_a_lease_lasts_while_it_has_a_caller_a_reference_or_keys(self) -> None:
        def await_renewals() -> None:
            self.requests["keepalive"].clear()
            until(lambda: len(self.requests["keepalive"]) > 12 or self.requests["revoke"])

        def job() -> meridian.Lock:
            self.db.put("k", 1, lease=self.db.lease())
            return self.db.lock("referenced")

        self.answers |= {"campaign": ACQUIRED, "put": {}}
        self.db.lock("main")
        lock = asyncio.run(asyncio.to_thread(job))
        await_renewals()
        self.assertTrue(lock.held)

        def work_without_a_reference() -> None:
            self.db.lock("job")
            await_renewals()
            self.assertEqual([], self.requests["revoke"])
            self.db.close()

        asyncio.run(asyncio.to_thread(work_without_a_reference))

    def test_a_watch_resumes_under_short_timeouts_until_another_thread_closes_it(self) -> None:
        def poll() -> bool:
            with suppress(TimeoutError):
                return watch.next(timeout=0).version == 2
            return False

        self.answers["watch"] = revision_after
        watch = self.db.watch("k")
        self.assertEqual(1, next(watch).version)
        self.assertRaises(TimeoutError, watch.next, 0.01)
        self.gateway.push(CUT_OFF)
        until(poll)
        threading.Timer(0.01, watch.close).start()
        self.assertEqual([], list(watch))

    @patch("meridian_client._selector.PROBE_SECONDS", 0)
    def test_only_good_probes_bring_the_client_back(self) -> None:
        near, far = MockGateway(self), MockGateway(self)
        far.answers["get"] = FOUND
        with meridian.Client([near.address, far.address]) as db:
            near.answers |= {"get": CUT_OFF, "status": CUT_OFF}
            until(lambda: db.get_rows("k") and len(near.requests["status"]) > 12)
            self.assertLess(len(near.requests["get"]), 3)
            near.answers |= {"get": FOUND, "status": {}}
            near.requests["get"].clear()
            until(lambda: db.get_rows("k") and near.requests["get"])


class AsyncTest(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        asyncio.get_running_loop().set_debug(False)
        self.gateway = MockGateway(self)
        self.answers, self.requests = self.gateway.answers, self.gateway.requests
        self.db = await self.enterAsyncContext(meridian.AsyncClient(self.gateway.address))

    async def arrival(self, call: str) -> None:
        await asyncio.to_thread(until, lambda: self.requests[call])

    async def test_a_transaction_runs_again_after_a_conflict(self) -> None:
        outcomes = [{}, failure("CONDITION_FAILED", "restart")]

        async def double(tx: meridian.AsyncTransaction) -> int:
            self.answers["commit"] = outcomes.pop()
            tx.add("k", number := await tx.get_number("k"))
            return number

        self.answers["get"] = FOUND
        self.assertEqual((5, []), (await self.db.transact(double), outcomes))
        self.assertEqual(["seen"], self.requests["commit"][-1]["unchanged"])

    async def test_a_long_scan_continues_from_its_token(self) -> None:
        self.answers["scan"] = lambda r: {"rows": [ROW]} | ({} if "after" in r else {"next": "n"})
        rows = [row async for row in self.db.scan(meridian.Range())]
        self.assertEqual([None, "n"], [request.get("after") for request in self.requests["scan"]])
        self.assertEqual(2, len(rows))
        with meridian.Client(self.gateway.address) as blocking:
            self.assertEqual(rows, list(blocking.scan(meridian.Range())))

    async def test_a_cancelled_task_ends_its_claim(self) -> None:
        waiter = asyncio.create_task(self.db.lock("k"))
        await self.arrival("campaign")
        waiter.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await waiter
        await self.arrival("revoke")

    async def test_a_cancelled_transaction_writes_nothing_and_releases_its_hold(self) -> None:
        async def stall(tx: meridian.AsyncTransaction) -> None:
            tx.put("k", await tx.get_number("k", for_update=True))
            task.cancel()

        self.answers["get"] = FOUND
        task: asyncio.Task[None] = asyncio.create_task(self.db.transact(stall))
        with self.assertRaises(asyncio.CancelledError):
            await task
        await self.arrival("release")
        self.assertEqual([], self.requests["commit"])

    async def test_a_cancellation_reports_a_write_in_doubt(self) -> None:
        cancel = meridian.Cancellation()
        self.answers["add"] = lambda _: cancel.cancel()
        with self.assertRaises(meridian.UnknownOutcomeError):
            await self.db.add("k", 1, cancel=cancel)

    async def test_a_lock_is_renewed_until_it_is_lost(self) -> None:
        self.answers["campaign"] = ACQUIRED
        async with await self.db.lock("k") as lock:
            await self.arrival("keepalive")
            self.assertEqual((True, 7), (lock.held, lock.token))
            self.answers["keepalive"] = failure("LOCK_LOST")
            self.assertTrue(await lock.wait_lost())
        self.assertTrue(self.requests["revoke"])

    async def test_a_cancelled_wait_loses_no_revision(self) -> None:
        self.answers["watch"] = revision_after
        watch = await self.db.watch("k")
        self.assertEqual(1, (await anext(watch)).version)
        with self.assertRaises(TimeoutError):
            await asyncio.wait_for(anext(watch), 0.01)
        self.gateway.push(revision_after({"after": 1}))
        self.assertEqual(2, (await anext(watch)).version)
        await self.db.close()
        self.assertEqual([], [revision async for revision in watch])

    async def test_impatient_callers_leave_a_gateway_that_cannot_serve(self) -> None:
        far = MockGateway(self)
        self.answers["status"] = CUT_OFF
        async with (
            meridian.AsyncClient([self.gateway.address, far.address]) as db,
            asyncio.timeout(60),
        ):
            while not far.requests["get"]:
                with suppress(TimeoutError):
                    await asyncio.wait_for(db.get("k"), 0.05)

    async def test_tls_is_verified_and_never_negotiates_http2(self) -> None:
        served = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        served.load_cert_chain(os.environ["TEST_CERTIFICATE"], os.environ["TEST_KEY"])
        served.set_alpn_protocols(["h2", "http/1.1"])
        gateway = MockGateway(self, served)
        gateway.answers["get"] = FOUND
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        with self.assertRaisesRegex(meridian.MeridianError, "UNTRUSTED"):
            meridian.Client(gateway.address, tls=tls)
        with self.assertRaisesRegex(meridian.MeridianError, "UNTRUSTED"):
            await meridian.AsyncClient(gateway.address, tls=tls).get("k")
        tls.load_verify_locations(os.environ["TEST_CERTIFICATE"])
        tls.set_alpn_protocols(["h2", "http/1.1"])
        with meridian.Client(gateway.address, tls=tls) as blocking:
            self.assertEqual(b"5", blocking.get("k"))
        tls.set_alpn_protocols(["h2", "http/1.1"])
        async with meridian.AsyncClient(gateway.address, tls=tls) as db:
            self.assertEqual(b"5", await db.get("k"))
