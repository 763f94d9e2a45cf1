"""Renders the Helm chart as the release `shop` in the namespace `prod`."""

import json
import subprocess
from pathlib import Path

import yaml

TERRAFORM = Path(__file__).resolve().parents[2]
CHART = TERRAFORM / "helm/meridian"
ZONES = ["a", "b", "c"]


class Refused(Exception):
    """Helm rejected the values."""


def parse(manifests):
    """Returns the objects by KIND/NAME."""
    return {f"{each['kind']}/{each['metadata']['name']}": each for each in yaml.safe_load_all(manifests) if each}


def render(*options, chart=CHART, release="shop", **values):
    helm = subprocess.run(
        ["helm", "template", release, chart, "--namespace=prod", "--kube-version=1.28.0", "--values=-", *options],
        input=json.dumps({"zones": ZONES} | values), capture_output=True, text=True, check=False,
    )
    if helm.returncode:
        raise Refused(helm.stderr)
    return parse(helm.stdout)


def pod_templates(objects):
    return {name: each["spec"]["template"] for name, each in objects.items() if "template" in each.get("spec", {})}
