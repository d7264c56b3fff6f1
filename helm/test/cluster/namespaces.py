"""Runs a command in namespaces and cgroups of its own, where a kubelet can work without changing the machine.

The network there has no route out. When the command ends, so do all processes, mounts and interfaces inside.
"""

import contextlib
import os
import pathlib
import subprocess
import time

CONTROLLERS = ["cpu", "cpuacct", "cpuset", "memory", "devices", "freezer", "blkio", "pids"]
UNSHARE = ["unshare", "--user", "--net", "--mount", "--pid", "--uts", "--ipc", "--cgroup", "--fork", "--kill-child"]
# The address of the node on the bridge of the pods.
ADDRESS = "10.88.0.1"

# Process 1, which also reaps orphans. It waits for a line, by which time it has its users.
START = 'read line && exec sh -c "$0" setup "$@" </dev/null'
SETUP = f"""
set -eu
work=$1; shift
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -o bind,ro /proc/sys /proc/sys
mount -t tmpfs tmpfs /sys/fs/cgroup
for name in {" ".join(CONTROLLERS)}; do
    mkdir /sys/fs/cgroup/$name
    mount -t cgroup -o $name cgroup /sys/fs/cgroup/$name
done
for folder in /var/lib /var/log; do
    mkdir -p "$work$folder"
    mount --bind "$work$folder" $folder
done
mount -t tmpfs tmpfs /run
mount --make-rshared /
hostname node
ip link set lo up
ip link add cni0 type bridge
ip address add {ADDRESS}/24 dev cni0
ip link set cni0 up
"$@" || exit
"""


def obstacle(work: pathlib.Path) -> str | None:
    """Why this machine cannot hold a node, if it cannot."""
    if os.geteuid() != 0:
        return "the user is not root"
    if not set(CONTROLLERS) <= own_cgroups().keys():
        return "the kernel has no separate hierarchies of cgroup v1"
    try:
        return None if run(work, ["true"]) == 0 else "the kernel refuses the namespaces"
    except OSError as e:
        return f"the kernel refuses the namespaces or cgroups: {e}"


def own_cgroups() -> dict[str, str]:
    rows = (line.split(":", 2) for line in pathlib.Path("/proc/self/cgroup").read_text().splitlines())
    return {controllers: path for _, controllers, path in rows}


def run(work: pathlib.Path, command: list[str]) -> int:
    """Returns the command's exit code. `work` takes what it writes to /var/lib and /var/log."""
    with contextlib.ExitStack() as cleanup:
        groups = []
        for name in CONTROLLERS:
            # Below the caller's, whose limits then still hold.
            group = pathlib.Path(f"/sys/fs/cgroup/{name}{own_cgroups()[name]}", f"flowcut-node-{os.getpid()}")
            group.mkdir()
            cleanup.callback(remove, group)
            groups.append(group)
            if name == "cpuset":
                for file in ("cpuset.cpus", "cpuset.mems"):
                    (group / file).write_text((group.parent / file).read_text())

        def join() -> None:
            for group in groups:
                (group / "cgroup.procs").write_text(str(os.getpid()))

        arguments = [*UNSHARE, "sh", "-c", START, SETUP, str(work), *command]
        process = cleanup.enter_context(subprocess.Popen(arguments, stdin=subprocess.PIPE, preexec_fn=join))
        cleanup.callback(process.kill)
        while os.readlink(f"/proc/{process.pid}/ns/user") == os.readlink("/proc/self/ns/user"):
            time.sleep(0.05)
        for file in ("uid_map", "gid_map"):
            pathlib.Path(f"/proc/{process.pid}/{file}").write_text("0 0 65536")
        process.communicate(b"\n")
        return process.returncode


def remove(group: pathlib.Path) -> None:
    """Removes a cgroup and those below it, whose processes may still be ending."""
    end = time.monotonic() + 60
    for folder, _, _ in os.walk(group, topdown=False):
        while pathlib.Path(folder, "tasks").read_text() and time.monotonic() < end:
            time.sleep(0.1)
        os.rmdir(folder)
