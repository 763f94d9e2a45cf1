"""Checks the objects that the chart renders, and the values that it refuses."""

import json
import re
import shutil
import tempfile
import unittest
from pathlib import Path

import yaml
from chart import CHART, TERRAFORM, ZONES, Refused, pod_templates, render
from pods import Pods


def chart_that_finds(installed, scratch):
    """Returns a copy of the chart whose lookups read a file instead of asking Kubernetes."""
    chart = shutil.copytree(CHART, Path(scratch, "chart"))
    (chart / "installed").write_text(json.dumps(installed))
    rules = chart / "templates/validation.yaml"
    rules.write_text(re.sub(r"\(lookup (?:[^()]|\([^()]*\))*\)", '($.Files.Get "installed" | fromJson)', rules.read_text()))
    return chart


def server_sets(objects):
    return [objects[f"StatefulSet/shop-server-{zone}"]["spec"] for zone in ZONES]


def gateway_pod(**values):
    return pod_templates(render(gateway=values))["Deployment/shop-gateway"]["spec"]


class RenderingTest(unittest.TestCase):
    def test_scaling_out_fills_the_zones_in_turn_and_restarts_nothing(self):
        before, after = render("--no-hooks", "--is-upgrade"), render("--no-hooks", "--is-upgrade", servers=8)
        self.assertEqual([3, 3, 2], [each["replicas"] for each in server_sets(after)])
        self.assertEqual(pod_templates(before), pod_templates(after))
        self.assertEqual({"region": "b"}, yaml.safe_load(after["ConfigMap/shop"]["data"]["shop-server-b-2.yaml"]))

    def test_servers_stay_in_their_zones_under_one_budget(self):
        objects = render()
        budget = objects["PodDisruptionBudget/shop-servers"]["spec"]
        for zone, each in zip(ZONES, server_sets(objects)):
            pod = each["template"]
            self.assertLessEqual(budget["selector"]["matchLabels"].items(), pod["metadata"]["labels"].items())
            required = pod["spec"]["affinity"]["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]
            self.assertEqual([zone], required["nodeSelectorTerms"][0]["matchExpressions"][0]["values"])

    def test_the_budget_does_not_depend_on_the_pods_that_exist(self):
        for servers in 3, 7:
            budget = render(servers=servers)["PodDisruptionBudget/shop-servers"]["spec"]
            self.assertEqual(servers - 1, budget["minAvailable"])
            self.assertNotIn("maxUnavailable", budget)

    def test_a_rollback_must_keep_the_number_of_servers(self):
        pods = Pods(engine=None)
        pods.objects = render("--is-upgrade", servers=6)
        refusal = "$(USE_HELM_UPGRADE_TO_CHANGE_SERVERS)"
        for target, argument in (3, refusal), (6, "--version"), (7, refusal):
            hook = render(servers=target)["Job/shop-same-server-count"]
            self.assertEqual("pre-rollback", hook["metadata"]["annotations"]["helm.sh/hook"])
            [container] = hook["spec"]["template"]["spec"]["containers"]
            self.assertEqual([argument], pods.command("hook", container)[0])

    def test_a_stopping_gateway_has_time_to_leave_its_service_and_to_drain(self):
        for delay, pod in (5, gateway_pod()), (40, gateway_pod(shutdownDelaySeconds=40)):
            self.assertIn(f"--shutdown-delay={delay}s", pod["containers"][0]["args"])
            self.assertGreater(pod["terminationGracePeriodSeconds"], delay + 5)
        self.assertNotIn("--shutdown-delay", str(gateway_pod(shutdownDelaySeconds=0)))

    def test_read_committed_is_offered_but_off(self):
        compose, option = (TERRAFORM / "compose/compose.yaml").read_text(), "--read-committed"
        self.assertNotIn(option, gateway_pod()["containers"][0]["args"])
        self.assertIn(option, gateway_pod(readCommitted=True)["containers"][0]["args"])
        self.assertNotIn(option, yaml.safe_load(compose)["services"]["gateway"]["command"])
        self.assertIn(option, yaml.safe_load(compose.replace("# - ", "- "))["services"]["gateway"]["command"])

    def test_the_etcd_api_is_offered_but_off(self):
        compose = (TERRAFORM / "compose/compose.yaml").read_text()
        self.assertNotIn("etcd", str(render()) + str(yaml.safe_load(compose)))
        objects = render(gateway={"etcd": True})
        self.assertIn({"name": "etcd", "port": 2379}, objects["Service/shop-gateway"]["spec"]["ports"])
        arguments = gateway_pod(etcd=True)["containers"][0]["args"]
        self.assertIn("--etcd=0.0.0.0:2379", arguments)
        self.assertIn("--etcd-advertise=https://shop-gateway.prod.svc.cluster.local:2379", arguments)
        self.assertIn("--etcd-advertise=https://db:1", gateway_pod(etcd=True, etcdAdvertise="https://db:1")["containers"][0]["args"])
        gateway = yaml.safe_load(compose.replace("# - ", "- "))["services"]["gateway"]
        self.assertIn("--etcd=0.0.0.0:2379", gateway["command"])
        self.assertIn("127.0.0.1:2379:2379", gateway["ports"])

    def test_an_upgrade_restarts_one_zone_and_creates_no_cluster(self):
        objects = render("--is-upgrade", updateZone="b", server={"settings": {"log-format": "json"}})
        sets = server_sets(objects)
        self.assertEqual(["OnDelete", "RollingUpdate", "OnDelete"], [each["updateStrategy"]["type"] for each in sets])
        self.assertNotEqual(server_sets(render())[1]["template"], sets[1]["template"])
        self.assertNotIn("Job/shop-init", objects)
        self.assertNotIn("Job/shop-init", render(init=False))

    def test_init_awaits_every_further_server(self):
        arguments = pod_templates(render(servers=5))["Job/shop-init"]["spec"]["initContainers"][0]["args"]
        awaited = [each.split(".")[0] for each in arguments if each.startswith("--await-empty=")]
        self.assertEqual(["--await-empty=shop-server-a-1", "--await-empty=shop-server-b-1"], awaited)

    def test_prefixes_stay_text(self):
        objects = render(initialUsers=[{"name": "app", "read": ["a: #b", "$(MERIDIAN_PASSWORD)"]}])
        arguments = pod_templates(objects)["Job/shop-init"]["spec"]["containers"][0]["args"]
        self.assertEqual(["--read=a: #b", "--read=$$(MERIDIAN_PASSWORD)"], arguments[-3:-1])

    def test_cert_manager_issues_every_mounted_certificate(self):
        objects = render(tls={"issuerRef": {"name": "ca"}})
        issued = {each["spec"]["secretName"] for each in objects.values() if each["kind"] == "Certificate"}
        self.assertEqual(set(re.findall(r"shop-tls-[\w-]+", json.dumps(pod_templates(objects)))), issued)
        self.assertEqual(["meridian:shop/node/b"], objects["Certificate/shop-server-b"]["spec"]["uris"])

    def test_backups_use_a_role_only_on_request(self):
        for login, uses_role in ("serviceAccount", True), ("credentialsSecret", False):
            objects = render(backup={"to": "s3://backups/shop", "keySecret": "key", "s3": {login: "backups"}})
            container = pod_templates(objects)["Deployment/shop-backup"]["spec"]["containers"][0]
            self.assertEqual(uses_role, "--s3-machine-role" in container["args"])
            self.assertEqual(uses_role, "envFrom" not in container)

    def test_backups_are_encrypted_unless_that_is_declined(self):
        for values, secret in ({}, "shop-backup-key"), ({"keySecret": "own"}, "own"), ({"unencrypted": True}, None):
            pod = pod_templates(render(backup={"claim": "backups"} | values))["Deployment/shop-backup"]["spec"]
            keys = {each["name"]: each.get("secret", {}).get("secretName") for each in pod["volumes"]}
            self.assertEqual(secret, keys.get("key"))
            self.assertEqual(bool(secret), "--key-file=/etc/backup/key" in pod["containers"][0]["args"])

    def test_a_server_gets_only_the_storage_key_of_its_zone(self):
        for zone, each in zip(ZONES, server_sets(render(server={"storageKeySecret": "keys"}))):
            [volume] = [one for one in each["template"]["spec"]["volumes"] if one["name"] == "storage-key"]
            self.assertEqual([{"key": zone, "path": "key"}], volume["secret"]["items"])

    def test_an_upgrade_does_not_change_what_is_encrypted_by_itself(self):
        installed = render()["ConfigMap/shop"]
        del installed["data"]["encrypted"]
        with tempfile.TemporaryDirectory() as scratch:
            chart = chart_that_finds(installed, scratch)
            with self.assertRaisesRegex(Refused, "storageKeySecret"):
                render(chart=chart, server={"storageKeySecret": "keys"})
            with self.assertRaisesRegex(Refused, "backup.unencrypted=true"):
                render(chart=chart, backup={"claim": "backups"})
            render(chart=chart, backup={"claim": "backups", "unencrypted": True})

    def test_invalid_values_are_refused(self):
        for message, values in {
            "3 replicas require as many zones": {"zones": []},
            "at least 3": {"servers": 2},
            "sevrers": {"sevrers": 4},
            "remove this value": {"gateway": {"postgresConventions": True}},
            "one of a, b, c": {"updateZone": "d"},
            "52 characters": {"release": "s" * 44},
            "remove data": {"server": {"settings": {"data": "/tmp"}}},
            "root would be created twice": {"initialUsers": [{"name": "root"}]},
            "s3://": {"backup": {"to": "/tmp/backups"}},
            "not both": {"backup": {"to": "s3://backups", "claim": "backups"}},
            "credentialsSecret or serviceAccount": {"backup": {"to": "s3://backups"}},
        }.items():
            with self.subTest(message), self.assertRaisesRegex(Refused, message):
                render(**values)

    def test_an_upgrade_keeps_the_cluster_file_and_undrained_servers(self):
        with tempfile.TemporaryDirectory() as scratch:
            chart = chart_that_finds(render(servers=5)["ConfigMap/shop"], scratch)
            with self.assertRaisesRegex(Refused, "fixed at installation"):
                render(chart=chart, servers=5, zones=["b", "a", "c"])
            with self.assertRaisesRegex(Refused, "Drain and retire"):
                render(chart=chart, servers=3, retiredDownTo=4)
            render(chart=chart, servers=4, retiredDownTo=4)
            render(chart=chart, servers=6)

    def test_no_cluster_is_created_beside_a_volume_that_init_does_not_check(self):
        claims = [{"metadata": {"name": name}} for name in ("data-shop-server-a-0", "data-shop-server-b-1")]
        with tempfile.TemporaryDirectory() as scratch:
            chart = chart_that_finds({"items": claims}, scratch)
            with self.assertRaisesRegex(Refused, "server-b-1 may hold a cluster"):
                render(chart=chart)
            render(chart=chart, init=False)

    def test_the_chart_and_the_compose_file_name_the_same_image(self):
        image = server_sets(render())[0]["template"]["spec"]["containers"][0]["image"]
        self.assertIn(f":-{image}}}", (TERRAFORM / "compose/compose.yaml").read_text())


if __name__ == "__main__":
    unittest.main()
