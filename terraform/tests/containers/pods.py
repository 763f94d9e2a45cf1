"""Interprets the Kubernetes objects of the chart, and runs their pods on an Engine."""

import base64
import re
import ssl

from chart import pod_templates

DOMAIN = "prod.svc.cluster.local"


class Pods:
    def __init__(self, engine):
        self.engine = engine
        self.objects = {}
        self.workloads = {}  # by pod

    def apply(self, objects):
        """Registers pods and DNS names, and starts nothing. A Service leads to the first of its pods."""
        self.objects |= objects
        for key in pod_templates(objects):
            for ordinal in range(objects[key]["spec"].get("replicas", 1)):
                self.workloads[f"{objects[key]['metadata']['name']}-{ordinal}"] = objects[key]["spec"]
        for each in objects.values():
            if each["kind"] == "Service":
                self._publish(each["metadata"]["name"], each["spec"])

    def _publish(self, name, service):
        pods = [
            pod for pod, workload in self.workloads.items()
            if service["selector"].items() <= workload["template"]["metadata"]["labels"].items()
        ]
        self.engine.add_host(f"{name}.{DOMAIN}", pods[0])
        for pod in pods:
            if self.workloads[pod].get("serviceName") == name and service.get("publishNotReadyAddresses"):
                self.engine.add_host(f"{pod}.{name}.{DOMAIN}", pod)

    def start(self, pod):
        spec = self.workloads[pod]["template"]["spec"]
        volumes = {each["name"]: self._volume(pod, each) for each in spec["volumes"]}
        for claim in self.workloads[pod].get("volumeClaimTemplates", []):
            name = claim["metadata"]["name"]
            volumes[name] = self.engine.volume(f"{name}-{pod}")
        for container in spec.get("initContainers", []):
            self._run(pod, container, volumes)
            self.engine.await_success(pod)
        [container] = spec["containers"]
        self._run(pod, container, volumes)

    def probe(self, pod, kind):
        """Returns the HTTP status. Like the kubelet, it presents no certificate and verifies none."""
        [container] = self.workloads[pod]["template"]["spec"]["containers"]
        get = container[f"{kind}Probe"]["httpGet"]
        [port] = [each["containerPort"] for each in container["ports"] if each["name"] == get["port"]]
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
        return self.engine.request(pod, port, get["path"], tls=tls if get.get("scheme") == "HTTPS" else None)[0]

    def await_probe(self, kind, *pods):
        self.engine.wait_until(
            f"the {kind} probe passes on {', '.join(pods)}", lambda: all(self.probe(pod, kind) == 200 for pod in pods)
        )

    def command(self, pod, container):
        """Returns the arguments and variables. Like the kubelet, it keeps a reference to an unset variable."""
        variables = {each["name"]: value for each in container["env"] if (value := self._value(pod, each)) is not None}
        arguments = [
            re.sub(r"\$\$|\$\((\w+)\)", lambda found: variables.get(found[1], found[0]) if found[1] else "$", each)
            for each in container["args"]
        ]
        return arguments, variables

    def _run(self, pod, container, volumes):
        arguments, variables = self.command(pod, container)
        mounts = {each["mountPath"]: volumes[each["name"]] for each in container["volumeMounts"]}
        self.engine.start(pod, arguments, variables, mounts)

    def _value(self, pod, variable):
        match variable:
            case {"value": value}:
                return value
            case {"valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}:
                return pod
            case {"valueFrom": {"secretKeyRef": {"name": name, "key": key}}}:
                return self._secret(name)[key]
            case {"valueFrom": {"configMapKeyRef": {"name": name, "key": key, "optional": True}}}:
                return self.objects[f"ConfigMap/{name}"]["data"].get(key)
        raise ValueError(f"unsupported variable: {variable}")

    def _volume(self, pod, volume):
        own = f"{volume['name']}-{pod}"
        match volume:
            case {"emptyDir": _}:
                return self.engine.volume(own)
            case {"secret": {"secretName": name, "items": items}}:
                return self.engine.volume(own, {each["path"]: self._secret(name)[each["key"]] for each in items})
            case {"secret": {"secretName": name}}:
                return self.engine.volume(own, self._secret(name))
            case {"configMap": {"name": name}}:
                return self.engine.volume(own, self.objects[f"ConfigMap/{name}"]["data"])
            case {"persistentVolumeClaim": {"claimName": name}}:
                return self.engine.volume(name)
        raise ValueError(f"unsupported volume: {volume}")

    def _secret(self, name):
        return {key: base64.b64decode(value).decode() for key, value in self.objects[f"Secret/{name}"]["data"].items()}
