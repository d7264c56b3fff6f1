"""Kubernetes from its programs: an API server alone, or with one node inside the namespaces of namespaces.py."""

import contextlib
import json
import os
import pathlib
import secrets
import socket
import subprocess
import time
from collections.abc import Callable
from typing import Any

PAUSE = "localhost/pause:1"


def wait(what: str, condition: Callable[[], object], seconds: int = 600) -> None:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise TimeoutError(f"waited {seconds} s for {what}")
        time.sleep(0.5)


def answers(host: str, port: int) -> bool:
    with socket.socket() as connection:
        return connection.connect_ex((host, port)) == 0


def free_port() -> int:
    with socket.socket() as opened:
        opened.bind(("127.0.0.1", 0))
        return int(opened.getsockname()[1])


class Cluster(contextlib.ExitStack):
    """Its files and logs are in `folder`, and its programs end when it is closed."""

    def __init__(self, folder: pathlib.Path, address: str) -> None:
        super().__init__()
        self.folder = folder
        self.address = address
        self.environment = os.environ | {"HOME": str(folder), "KUBECONFIG": str(folder / "kubeconfig")}

    def shell(self, commands: str, given: str = "") -> str:
        """Runs commands in the folder, with `given` as their input; returns their output."""
        done = subprocess.run(
            ["bash", "-euo", "pipefail", "-c", commands],
            cwd=self.folder,
            env=self.environment,
            input=given,
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )
        if done.returncode != 0:
            raise AssertionError(f"{commands}\nexit code {done.returncode}\n{done.stdout}{done.stderr}")
        return done.stdout

    def succeeds(self, commands: str) -> bool:
        return self.shell(f"if {commands} >/dev/null; then echo yes; fi") != ""

    def json(self, commands: str) -> Any:
        return json.loads(self.shell(commands))

    def write(self, name: str, content: object) -> None:
        (self.folder / name).write_text(json.dumps(content))

    def start(self, name: str, command: str) -> None:
        with (self.folder / f"{name}.log").open("w") as log:
            process = subprocess.Popen(
                ["bash", "-c", f"exec {command}"], cwd=self.folder, env=self.environment, stdout=log, stderr=log
            )
        self.callback(process.wait)
        self.callback(process.kill)

    def start_api_server(self) -> None:
        self.shell(
            f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=node -addext subjectAltName=IP:{self.address}"
            " -keyout key.pem -out cert.pem"
        )
        token = secrets.token_hex(16)
        (self.folder / "tokens.csv").write_text(f"{token},admin,1,system:masters\n")
        port, etcd, peer = free_port(), f"http://127.0.0.1:{free_port()}", f"http://127.0.0.1:{free_port()}"
        server = {"server": f"https://{self.address}:{port}", "certificate-authority": "cert.pem"}
        self.write(
            "kubeconfig",
            {
                "apiVersion": "v1",
                "kind": "Config",
                "current-context": "test",
                "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin"}}],
                "users": [{"name": "admin", "user": {"token": token}}],
                "clusters": [{"name": "test", "cluster": server}],
            },
        )
        (self.folder / "kubeconfig").chmod(0o600)
        self.start(
            "etcd",
            f"etcd --unsafe-no-fsync --listen-client-urls {etcd} --advertise-client-urls {etcd}"
            f" --listen-peer-urls {peer}",
        )
        self.start(
            "api-server",
            f"kube-apiserver --etcd-servers {etcd} --bind-address {self.address} --secure-port {port}"
            f" --advertise-address {self.address} --endpoint-reconciler-type none"
            " --service-cluster-ip-range 10.89.0.0/24 --tls-cert-file cert.pem --tls-private-key-file key.pem"
            " --token-auth-file tokens.csv --authorization-mode RBAC --service-account-issuer node"
            " --service-account-key-file cert.pem --service-account-signing-key-file key.pem"
            " --kubelet-preferred-address-types InternalIP",
        )
        wait("the API server", lambda: self.succeeds("kubectl get --raw /readyz"))

    def start_node(self, images: dict[str, pathlib.Path]) -> None:
        """Starts the node with OCI archives by the names of their repositories, of which one must be PAUSE."""
        (self.folder / "cni").mkdir()
        addresses = {"type": "host-local", "subnet": f"{self.address.rpartition('.')[0]}.0/24"}
        bridge = {"type": "bridge", "bridge": "cni0", "ipam": addresses}
        self.write("cni/pods.conflist", {"cniVersion": "1.0.0", "name": "pods", "plugins": [bridge]})
        (self.folder / "containerd.toml").write_text(f"""
            version = 2
            disabled_plugins = ["io.containerd.internal.v1.opt"]
            [plugins."io.containerd.grpc.v1.cri"]
            sandbox_image = "{PAUSE}"
            restrict_oom_score_adj = true
            disable_apparmor = true
            cni = {{bin_dir = "/usr/lib/cni", conf_dir = "{self.folder}/cni"}}
            """)
        self.start("containerd", "containerd --config containerd.toml")
        wait("containerd", pathlib.Path("/run/containerd/containerd.sock").exists)
        for name, archive in images.items():
            self.shell(f"ctr --namespace k8s.io images import --base-name {name} {archive}")
        self.write(
            "kubelet.json",
            {
                "apiVersion": "kubelet.config.k8s.io/v1beta1",
                "kind": "KubeletConfiguration",
                # The kubelet's mode for nodes that may not write sysctls.
                "featureGates": {"KubeletInUserNamespace": True},
                "containerRuntimeEndpoint": "unix:///run/containerd/containerd.sock",
                "cgroupsPerQOS": False,
                "enforceNodeAllocatable": [],
                # As on a node of two cores, whatever this machine has.
                "systemReserved": {"cpu": str(max(0, (os.cpu_count() or 2) - 2))},
                # The machine's disk may be full of other things.
                "evictionHard": {"memory.available": "0%", "nodefs.available": "0%", "imagefs.available": "0%"},
                "imageGCHighThresholdPercent": 100,
                "oomScoreAdj": 0,
                "makeIPTablesUtilChains": False,
                "resolvConf": "",
                "clusterDNS": [self.address],
                "clusterDomain": "cluster.local",
                "volumePluginDir": str(self.folder / "plugins"),
                # Nothing outside the namespaces reaches it.
                "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
                "authorization": {"mode": "AlwaysAllow"},
            },
        )
        self.start("kubelet", f"kubelet --config kubelet.json --kubeconfig kubeconfig --node-ip {self.address}")
        common = "--kubeconfig kubeconfig --leader-elect=false --secure-port 0"
        self.start("controllers", f"kube-controller-manager {common} --flex-volume-plugin-dir plugins")
        self.start("scheduler", f"kube-scheduler {common}")
        wait("the node", lambda: self.succeeds("kubectl get node/node serviceaccount/default"))
        self.shell("kubectl wait --for condition=Ready node/node --timeout 300s")

    def start_dns(self, namespace: str, service: str) -> None:
        """Answers for one headless Service with the address of its pod, as a cluster's DNS would."""
        query = f"kubectl -n {namespace} get endpointslices -l kubernetes.io/service-name={service}"
        query += " -o jsonpath='{.items[*].endpoints[*].addresses[0]}'"
        wait(f"an endpoint of {service}", lambda: self.shell(query))
        self.start(
            "dns",
            "dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/#/"
            f" --host-record={service}.{namespace}.svc.cluster.local,{self.shell(query)}",
        )
        wait("DNS", lambda: answers(self.address, 53))
