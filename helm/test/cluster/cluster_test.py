"""The chart on a real Kubernetes, by the commands of its README and under the Pod Security Standard `restricted`.

    tools/release/release && python3 helm/test/cluster/cluster_test.py

.ci/containers installs and names what it needs. Where no kubelet can run, the API server alone gets the chart.
"""

import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request

import namespaces
from cluster import Cluster, answers, wait

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
sys.path.insert(0, str(ROOT / "tools/docs"))

import run_commands  # noqa: E402 (the folder has to be known first)

PREPARE, INSTALL, UPGRADE, REMOVE = (
    "\n".join(block.commands)
    for block in run_commands.blocks(ROOT / "helm/flowcut/README.md")
    if "helm/test/cluster" in block.why
)
NODE = namespaces.ADDRESS
KUBECTL = "kubectl -n flowcut"
# Whatever a release could leave.
KINDS = "all,configmaps,secrets,serviceaccounts,networkpolicies,poddisruptionbudgets"
LEFT = f"{KUBECTL} get {KINDS} -l 'app.kubernetes.io/instance=flowcut' -o name"

# Two videos, in each of which a box moves across a background. The camera pans: a fixed one is labelled in seconds,
# before a worker can be deleted.
VIDEOS = """
import cv2, numpy
random = numpy.random.default_rng(1)
def texture(width, height, low, high):
    return cv2.resize(random.integers(low, high, (height // 8, width // 8, 3), numpy.uint8), (width, height))
for name in ("first", "second"):
    ground, box = texture(416, 240, 30, 120), texture(80, 64, (20, 120, 200), 255)
    out = cv2.VideoWriter(f"videos/{name}.mp4", cv2.VideoWriter_fourcc(*"mp4v"), 24, (320, 240))
    for index in range(48):
        frame = ground[:, 2 * index:320 + 2 * index].copy()
        frame[60 + index:124 + index, 20 + 4 * index:100 + 4 * index] = box
        out.write(frame)
    out.release()
"""


def get(url):
    with urllib.request.urlopen(url, timeout=60) as answer:
        return answer.read().decode()


def files(folder):
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


class ChartTest(unittest.TestCase):
    """A folder as the README takes it for granted."""

    def open_cluster(self, folder, address):
        cluster = self.enterContext(Cluster(folder, address))
        shutil.copytree(ROOT / "helm", folder / "helm", ignore=shutil.ignore_patterns("test"))
        (folder / "bin").mkdir()
        (folder / "bin/helm").symlink_to(os.environ["HELM_BIN"])
        cluster.environment |= {
            "PATH": f"{folder}/bin:{os.environ['KUBERNETES_BIN']}:{os.environ['PATH']}",
            "IMAGE": "localhost/flowcut",
            "S3_ENDPOINT": f"http://{address}:9000",
            "MLFLOW_TRACKING_URI": f"http://{address}:5000",
            "MLFLOW_SERVER_ENABLE_JOB_EXECUTION": "false",
            "MLFLOW_DISABLE_TELEMETRY": "true",
        }
        cluster.start_api_server()
        return cluster


class ApiServerTest(ChartTest):
    def test_the_release_is_admitted_upgraded_and_removed(self):
        cluster = self.open_cluster(pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())), "127.0.0.1")
        # Without a node nothing becomes ready, so nothing can be waited for.
        cluster.shell(PREPARE.rpartition("\n")[0])
        cluster.shell(INSTALL.partition("worker=")[0].replace("--wait", "--no-hooks"))
        cluster.shell(UPGRADE.replace("--wait", "--no-hooks"))
        template = cluster.json(f"{KUBECTL} get deploy/flowcut-cpu -o json")["spec"]["template"]
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "worker"}, "spec": template["spec"]}
        cluster.shell(f"{KUBECTL} create --dry-run=server -f -", json.dumps(pod))
        cluster.shell(REMOVE.partition("\n")[0])
        self.assertEqual(cluster.shell(LEFT), "")


class KubeletTest(ChartTest):
    """Runs inside the namespaces."""

    def setUp(self):
        self.began = time.monotonic()
        self.folder = pathlib.Path(os.environ["FLOWCUT_NODE"])
        self.cluster = self.open_cluster(self.folder, NODE)
        self.assertEqual(self.cluster.shell("ip route show default"), "")
        [image] = ROOT.glob("target/release/flowcut-*-image.tar")
        stand_ins = {f"localhost/{name}": self.folder / f"{name}.tar" for name in ("pause", "temporal")}
        self.cluster.start_node({"localhost/flowcut": image, **stand_ins})
        services = self.folder / "helm/trial/services.yaml"
        services.write_text(services.read_text().replace("image: temporalio/", "image: localhost/"))

        # What a StorageClass would provide.
        (self.folder / "disk").mkdir()
        os.chown(self.folder / "disk", 65532, 65532)
        disk = {"capacity": {"storage": "10Gi"}, "accessModes": ["ReadWriteOnce"]}
        disk["hostPath"] = {"path": str(self.folder / "disk")}
        volume = {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "disk"}, "spec": disk}
        self.cluster.shell("kubectl create -f -", json.dumps(volume))

        (self.folder / "videos").mkdir()
        self.cluster.shell('"$FLOWCUT_REFERENCE_PYTHON" -', VIDEOS)
        self.say("the node is ready")

    def say(self, text):
        print(f"{time.monotonic() - self.began:4.0f} s: {text}", file=sys.stderr, flush=True)

    def test_from_an_empty_cluster_through_lost_workers_and_an_upgrade_to_nothing(self):
        try:
            self.label_on_a_shared_disk()
            self.move_to_s3_and_mlflow()
            self.self_train_while_workers_go()
            self.fail_a_hook_and_uninstall()
        except AssertionError, OSError, subprocess.TimeoutExpired:
            logs = f"{KUBECTL} logs -l app.kubernetes.io/instance=flowcut --prefix --tail 40"
            print(self.cluster.shell(f"{KUBECTL} get pods,events || true; {logs} || true"), file=sys.stderr)
            raise

    def label_on_a_shared_disk(self):
        self.cluster.shell(PREPARE)
        self.cluster.start_dns("flowcut", "temporal")
        self.cluster.shell(INSTALL)
        self.assertTrue(json.loads((self.folder / "labels/annotations.json").read_text())["annotations"])
        self.assertTrue((self.folder / "labels/report.html").exists())
        self.assertIn("FlowCutStage", json.dumps(self.temporal("operator search-attribute list")))
        self.say("the README has led to labels")

    def move_to_s3_and_mlflow(self):
        shutil.copytree(self.folder / "videos", self.folder / "s3/flowcut/videos")
        (self.folder / "s3proxy.properties").write_text(
            f"s3proxy.endpoint=http://{NODE}:9000\ns3proxy.authorization=aws-v2-or-v4\ns3proxy.identity=test\n"
            f"s3proxy.credential=test-key\njclouds.provider=filesystem-nio2\njclouds.filesystem.basedir={self.folder}/s3\n"
        )
        java = "java -Xmx256m -XX:TieredStopAtLevel=1"
        self.cluster.start("s3", f'{java} -jar "$S3PROXY_JAR" --properties s3proxy.properties')
        self.cluster.start(
            "mlflow",
            f'"$MLFLOW_BIN" server --host {NODE} --port 5000 --workers 1 --allowed-hosts {NODE}:5000'
            " --backend-store-uri sqlite:///mlflow.db --artifacts-destination mlflow",
        )
        wait("S3 and MLflow", lambda: answers(NODE, 9000) and answers(NODE, 5000))
        keys = "--from-literal=access-key-id=test --from-literal=secret-access-key=test-key"
        self.cluster.shell(f"{KUBECTL} create secret generic flowcut-s3 {keys}")
        self.cluster.shell(UPGRADE)
        self.say("upgraded to S3 and MLflow")

    def self_train_while_workers_go(self):
        # The node has no room for two such workers, and a training outlasts such a grace period.
        self.upgrade("--set poolDefaults.resources.requests.cpu=1500m --set config.worker.gracePeriod=1")
        request = {"inputs": ["s3://flowcut/videos"], "output": "s3://flowcut/loop", "registerAs": "boxes"}
        request["settings"] = {"training.steps": 60, "training.batch": 1, "training.checkpointSteps": 5}
        start = "workflow start --type SelfTrain --task-queue flowcut-cpu --workflow-id loop"
        self.temporal(f"{start} --input '{json.dumps(request)}'")
        out = self.folder / "s3/flowcut/loop"

        wait("labelled frames", lambda: re.search(r"^flowcut_frames_total\S* [1-9]", self.metrics(), re.MULTILINE))
        self.delete_the_worker()
        self.assertFalse((out / "labels/annotations.json").exists(), "the labelling had ended")
        self.say("deleted a worker during labelling")

        wait("a step of training", self.is_training)
        self.delete_the_worker()
        self.assertFalse((out / "training/training.json").exists(), "the training had ended")
        self.say("deleted a worker during training")

        self.upgrade("--set config.worker.gracePeriod=30")
        self.say("upgraded during the job")
        result = self.temporal("workflow result --workflow-id loop")["result"]
        self.assertEqual(result["state"], "done", result)
        self.assertTrue(files(self.folder / "labels/masks"))
        self.assertTrue(files(out / "labels/masks") == files(self.folder / "labels/masks"), "the masks differ")
        undisturbed, disturbed = (
            json.loads((folder / "labels/annotations.json").read_text())["annotations"] for folder in (self.folder, out)
        )
        self.assertEqual(disturbed, undisturbed)
        model = json.loads(get(f"http://{NODE}:5000/api/2.0/mlflow/registered-models/get?name=boxes"))
        self.assertEqual([each["version"] for each in model["registered_model"]["latest_versions"]], ["1"])
        self.say("the same labels, and a registered model")

    def fail_a_hook_and_uninstall(self):
        with self.assertRaisesRegex(AssertionError, "post-upgrade hooks failed"):
            self.cluster.shell(
                "helm upgrade flowcut helm/flowcut -n flowcut --reuse-values --set temporal.namespace=missing"
                " --set temporal.init.backoffLimit=0"
            )
        self.cluster.shell(REMOVE)
        wait("the last object of the release to go", lambda: not self.cluster.shell(LEFT), 120)
        self.assertEqual(self.cluster.shell(f"{KUBECTL} get secrets -o name"), "secret/flowcut-s3\n")
        self.say("uninstalled")

    def upgrade(self, options):
        before = self.worker()["metadata"]["name"]
        self.cluster.shell(f"helm upgrade flowcut helm/flowcut -n flowcut --wait --reuse-values {options}")
        self.assertNotEqual(self.worker()["metadata"]["name"], before)

    def temporal(self, arguments):
        address = self.cluster.shell(f"{KUBECTL} get pods -l app=temporal -o jsonpath='{{.items[0].status.podIP}}'")
        return self.cluster.json(f'"$TEMPORAL_CLI" {arguments} --address {address}:7233 -o json')

    def worker(self):
        """The pod of the worker, once it is ready."""
        self.cluster.shell(f"{KUBECTL} rollout status deploy/flowcut-cpu --timeout 600s")
        ready = []

        def find():
            pods = self.cluster.json(f"{KUBECTL} get pods -l app.kubernetes.io/component=worker -o json")["items"]
            staying = (pod for pod in pods if "deletionTimestamp" not in pod["metadata"])
            ready.extend(pod for pod in staying if any(c["ready"] for c in pod["status"].get("containerStatuses", [])))
            return ready

        wait("a worker", find)
        return ready[0]

    def metrics(self):
        return get(f"http://{self.worker()['status']['podIP']}:9464/metrics")

    def is_training(self):
        running = self.temporal("workflow list --query 'ExecutionStatus=\"Running\"'")
        self.assertTrue(running, "the job has ended")
        for each in running:
            if each["execution"]["workflowId"].startswith("loop/training"):
                described = self.temporal(f"workflow describe --workflow-id '{each['execution']['workflowId']}'")
                for step in described.get("pendingActivities", []):
                    if step["activityType"]["name"] == "TrainLeg" and "heartbeatDetails" in step:
                        return True
        return False

    def delete_the_worker(self):
        name = f"pod/{self.worker()['metadata']['name']}"
        # A finalizer keeps the pod until its exit code has been read.
        patch = f"{KUBECTL} patch {name} --type merge -p"
        self.cluster.shell(f"""{patch} '{{"metadata": {{"finalizers": ["flowcut.io/test"]}}}}'""")
        self.cluster.shell(f"{KUBECTL} delete {name} --wait=false")
        code = f"{KUBECTL} get {name} -o jsonpath='{{.status.containerStatuses[0].state.terminated.exitCode}}'"
        wait("the worker to exit", lambda: self.cluster.shell(code))
        self.assertEqual(self.cluster.shell(code), "0")
        self.cluster.shell(f"""{patch} '{{"metadata": {{"finalizers": null}}}}'""")


def main():
    if "FLOWCUT_NODE" in os.environ:
        unittest.main(defaultTest="KubeletTest", verbosity=2)
    # So that the cgroups are removed.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with tempfile.TemporaryDirectory(prefix="flowcut-node-") as name:
        folder = pathlib.Path(name)
        obstacle = namespaces.obstacle(folder)
        if obstacle:
            print(f"No kubelet can run here, because {obstacle}. The API server alone is tested.", file=sys.stderr)
            unittest.main(defaultTest="ApiServerTest", verbosity=2)
        subprocess.run([HERE / "images"], cwd=folder, check=True)
        code = namespaces.run(folder, ["env", f"FLOWCUT_NODE={folder}", sys.executable, "-B", __file__])
        if code != 0:
            subprocess.run("tail -n 15 ./*.log | cut -c -300", shell=True, cwd=folder, check=False)
        sys.exit(code)


if __name__ == "__main__":
    main()
