"""Runs the commands of the chart and the Compose file as local processes: processes_test.py [ChartTest | ComposeTest]

MERIDIAN names the executable (default: this release's).
"""

import base64
import json
import shutil
import signal
import ssl
import subprocess
import tempfile
import unittest
from pathlib import Path

import yaml
from chart import TERRAFORM, ZONES, parse, render
from engine import MERIDIAN, WAIT_SECONDS, Engine
from pods import DOMAIN, Pods

FOUNDERS = [f"shop-server-{zone}-0" for zone in ZONES]
JOINER = "shop-server-a-1"
GATEWAY = "shop-gateway-0"
APP_PASSWORD = "tea for two"
VALUES = {
    "shards": 2,
    "initialUsers": [{"name": "app", "write": ["cart/"]}],
    "server": {"settings": {"nodes-per-server": 1}, "storageKeySecret": "shop-storage-keys"},
    "gateway": {"count": 1, "etcd": True},
    "backup": {"claim": "backups"},
}


class ChartTest(unittest.TestCase):
    def test_start_scale_out_and_lost_volumes(self):
        with tempfile.TemporaryDirectory() as scratch, Engine(Path(scratch)) as self.engine:
            self.pods = Pods(self.engine)
            self.certs = Path(scratch, "certs")
            self.create_secrets()
            self.install()
            self.scrape()
            self.write_through_the_gateway()
            self.back_up()
            self.scale_out()
            self.run_rollback_hooks()
            self.lose_volume(FOUNDERS[2], "n3")
            self.lose_volume(JOINER, "n4")
            self.read_from_the_replacements()
            self.lose_everything()

    def create_secrets(self):
        self.certs.mkdir()
        (self.certs / "app.password").write_text(APP_PASSWORD + "\n")
        script = ["bash", TERRAFORM / "helm/secrets.sh", self.certs, "prod", "shop", *ZONES]
        secrets = subprocess.check_output(script, env=self.engine.environment)
        self.assertEqual(secrets, subprocess.check_output(script, env=self.engine.environment))
        self.pods.apply(parse(secrets))
        (self.certs / "init-until").write_text("2020-01-01T00:00:00Z\n")
        self.later_secrets = parse(subprocess.check_output(script, env=self.engine.environment))
        (self.certs / "ca.key").unlink()  # no later step may need it

    def install(self):
        self.pods.apply(render(**VALUES))
        for pod in *FOUNDERS, GATEWAY:
            self.pods.start(pod)
        self.pods.await_probe("startup", *FOUNDERS)
        self.pods.await_probe("liveness", *FOUNDERS, GATEWAY)
        self.assertEqual([503] * 3, [self.pods.probe(pod, "readiness") for pod in FOUNDERS])
        for _ in range(2):  # Kubernetes replaces an evicted pod of a Job
            self.pods.start("shop-init-0")
            self.engine.await_success("shop-init-0")
        self.pods.await_probe("readiness", *FOUNDERS, GATEWAY)
        self.pods.await_probe("liveness", *FOUNDERS)  # now with users

    def scrape(self):
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.load_verify_locations(self.certs / "ca.crt")
        for pod, holder, context in (FOUNDERS[0], "server", tls), (GATEWAY, "gateway", None):
            token = {"Authorization": "Bearer " + (self.certs / f"{holder}.token").read_text().strip()}
            for headers, status in ({}, 401), (token, 200):
                self.assertEqual(status, self.engine.request(pod, 8101, "/metrics", None, headers, context, "shop")[0])
        self.assertIn("is encrypted", (self.engine.directory / f"{FOUNDERS[0]}.log").read_text())

    def write_through_the_gateway(self):
        self.engine.wait_until("app has written", lambda: self.call("put", key="cart/1", value="tea")[0] == 200)
        self.assertEqual(403, self.call("put", key="price/tea", value="0")[0])
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.load_verify_locations(self.certs / "ca.crt")
        login = json.dumps({"name": "app", "password": APP_PASSWORD})
        self.assertIn('"token"', self.engine.request(GATEWAY, 2379, "/v3/auth/authenticate", login, {}, tls, f"shop-gateway.{DOMAIN}")[1])

    def back_up(self):
        self.pods.start("shop-backup-0")
        check = ["restore", "--check", f"--from={self.engine.volume('backups')}/shop", f"--key-file={self.certs}/backup.secret"]
        self.engine.wait_until("a backup is restorable", lambda: "is intact" in self.meridian(*check).stdout, pause_seconds=5)
        self.assertIn("specify the --key-file", self.meridian(*check[:-1]).stderr)

    def scale_out(self):
        # The test moves the shard of cart/ itself, so that it knows which servers hold that key.
        self.admin("auto", "--balance=off")
        self.pods.apply(render("--is-upgrade", servers=4, **VALUES))
        self.pods.start(JOINER)
        self.pods.await_probe("readiness", JOINER)
        self.await_node(node="n4", region="a", host=f"{JOINER}.shop-servers.{DOMAIN}", up=True)
        self.admin("move", "s2", "n1", "n4")

    def run_rollback_hooks(self):
        for target, is_allowed in (3, False), (4, True):
            hook = render(servers=target, **VALUES)["Job/shop-same-server-count"]
            arguments, _ = self.pods.command("hook", hook["spec"]["template"]["spec"]["containers"][0])
            self.assertEqual(is_allowed, self.meridian(*arguments).returncode == 0)

    def lose_volume(self, pod, node):
        self.engine.kill(pod)
        shutil.rmtree(self.engine.volume(f"data-{pod}"))
        self.pods.start(pod)
        self.pods.await_probe("readiness", pod)
        self.await_node(node=node, state="retired")

    def read_from_the_replacements(self):
        """Restarts both replacements, and stops the key's only other replica."""
        for pod in FOUNDERS[1], FOUNDERS[2], JOINER:
            self.engine.kill(pod)
        for pod in FOUNDERS[2], JOINER:
            self.pods.start(pod)
        self.pods.await_probe("readiness", FOUNDERS[2], JOINER)
        self.engine.wait_until("app has read its value", lambda: '"tea"' in self.call("get", keys=["cart/1"])[1])

    def lose_everything(self):
        """Runs the Job of the first revision again, as a rollback does, when its deadline has passed."""
        for pod in FOUNDERS[0], FOUNDERS[2], JOINER:
            self.engine.kill(pod)
        for pod in FOUNDERS:
            shutil.rmtree(self.engine.volume(f"data-{pod}"))
            self.pods.start(pod)
        self.pods.await_probe("startup", *FOUNDERS)
        self.pods.apply(self.later_secrets)
        job = render(**VALUES)["Job/shop-init"]["spec"]["template"]["spec"]
        arguments, _ = self.pods.command("shop-init-0", job["initContainers"][0])
        self.assertIn("no cluster is created", self.meridian(*arguments).stdout)
        self.assertEqual([503] * 3, [self.pods.probe(pod, "readiness") for pod in FOUNDERS])

    def await_node(self, **fields):
        def is_listed():
            return any(fields.items() <= node.items() for node in json.loads(self.admin("nodes", "--format=json")))

        self.engine.wait_until(f"admin nodes lists {fields}", is_listed, pause_seconds=3)

    def admin(self, *arguments):
        result = self.meridian("admin", *arguments, f"--at=https://shop.{DOMAIN}:7101")
        self.assertEqual(0, result.returncode, result.stderr)
        return result.stdout

    def meridian(self, *arguments):
        root = {
            "MERIDIAN_TLS": str(self.certs / "client"),
            "MERIDIAN_USER": "root",
            "MERIDIAN_PASSWORD": (self.certs / "root.password").read_text().strip(),
        }
        result = subprocess.run(
            [MERIDIAN, *arguments], env=self.engine.environment | root,
            capture_output=True, text=True, timeout=WAIT_SECONDS, check=False,
        )
        self.engine.log(" ".join([*arguments, "->", *result.stdout.split(), *result.stderr.split()]))
        return result

    def call(self, name, **body):
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.load_verify_locations(self.certs / "ca.crt")
        login = {"Authorization": "Basic " + base64.b64encode(f"app:{APP_PASSWORD}".encode()).decode()}
        return self.engine.request(GATEWAY, 6101, f"/v1/{name}", json.dumps(body), login, tls, f"shop-gateway.{DOMAIN}")


class ComposeTest(unittest.TestCase):
    def test_start(self):
        compose = yaml.safe_load((TERRAFORM / "compose/compose.yaml").read_text().replace("# - ", "- "))  # with its options
        with tempfile.TemporaryDirectory() as scratch, Engine(Path(scratch)) as engine:
            configs = engine.volume("configs", {name: each["content"] for name, each in compose["configs"].items()})
            for name in compose["services"]:
                engine.add_host(name, name)

            def up():
                for name, service in compose["services"].items():
                    mounts = {each["target"]: configs / each["source"] for each in service.get("configs", [])}
                    for volume in service.get("volumes", []):
                        source, target = volume.split(":")
                        mounts[target] = engine.volume(source)
                    engine.start(name, service["command"], service.get("environment", {}), mounts)
                engine.await_success("init")

            up()
            put = '{"key": "cart/1", "value": "tea"}'
            engine.wait_until("a write succeeds", lambda: engine.request("gateway", 6101, "/v1/put", put)[0] == 200)
            self.assertIn('"tea"', engine.request("gateway", 6101, "/v1/get", '{"keys": ["cart/1"]}')[1])
            engine.wait_until("the etcd API answers", lambda: engine.request("gateway", 2379, "/v3/kv/put", '{"key": "YQ=="}')[0] == 200)

            for name in compose["services"]:
                engine.kill(name)
            for volume in "data1", "data2", "data3":
                shutil.rmtree(engine.volume(volume))
            up()
            engine.wait_until(
                "the empty servers wait for an operator",
                lambda: "all servers of the cluster file are empty" in engine.request("server1", 8101, "/healthz")[1],
            )


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the engine stops its processes
    unittest.main()
