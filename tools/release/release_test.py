"""What tools/release/release has built, used as others will use it.

    tools/release/release && python3 -m unittest discover -v -s tools/release -p release_test.py

Needs FLOWCUT_RELEASE, JAPICMP_JAR, TEMPORAL_CLI and FLOWCUT_REFERENCE_PYTHON, as .ci/run sets them.
"""

import html
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest
import zipfile
from xml.etree import ElementTree

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "docs"))

import run_commands
from run_commands import ROOT

RELEASE = ROOT / "target/release"
VERSION = re.search("<revision>(.*)</revision>", (ROOT / "pom.xml").read_text())[1]
EXAMPLES = run_commands.blocks(ROOT / "docs/applications.md")
IMAGE = ROOT / "worker/target/image/rootfs"
MODULES = ("workflows", "mlflow", "activities", "worker")
QUICK = "-XX:TieredStopAtLevel=1"
NO_ACCOUNT = 54321
# All that the archive may ask of a Linux: glibc, the C++ runtime, zlib and libudev.
SYSTEM_LIBRARIES = r"lib(c|m|dl|rt|pthread|stdc\+\+|gcc_s|z|udev)\.so\.\d+"
LAUNCHER_TOOLS = ("dirname", "head", "locale", "readlink", "sed")

# "What is public" of docs/applications.md, as japicmp's filters.
PUBLIC = [
    "io.flowcut.workflows.api",
    "io.flowcut.workflows.TaskQueues",
    "io.flowcut.worker.plugin.FlowCutPlugin",
    # What the workflows inherit, and the types of their results and queries.
    "io.flowcut.workflows.ArtifactRef",
    "io.flowcut.workflows.GpuUse",
    "io.flowcut.workflows.Progress",
    "io.flowcut.workflows.assembly.AssemblyResult$Dropped",
    "io.flowcut.workflows.assembly.AssemblyResult$Split",
    "io.flowcut.workflows.dataset.FailureReport",
    "io.flowcut.workflows.dataset.LabellingControls",
    "io.flowcut.workflows.dataset.RunningVideo",
    "io.flowcut.workflows.dataset.VideoOutcome$FailedVideo",
    "io.flowcut.workflows.training.ContestScores",
    "io.flowcut.workflows.training.StepReport",
    "io.flowcut.workflows.training.TrainingControls",
    "io.flowcut.workflows.training.TrainingProgress",
    "io.flowcut.workflows.training.Validation",
]
# The signal by which FlowCut's own videos report to their parent.
INTERNAL = "io.flowcut.workflows.dataset.LabellingControls#videoEnded(io.flowcut.workflows.video.VideoEnd,{})"


def run(*command, **options):
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=600, **options)


def machine(header):
    """The format, word size and processor in the first bytes of an ELF file."""
    return header[:5], header[18:20]


def compare(old, new):
    """Runs japicmp on two folders of the program; it fails where a caller would no longer compile or link."""
    arguments = [
        "--include",
        ";".join(PUBLIC),
        "--error-on-binary-incompatibility",
        "--error-on-source-incompatibility",
    ]
    signals = map(INTERNAL.format, ("java.lang.Object", "io.flowcut.workflows.video.VideoEnd"))
    arguments += ["--exclude", ";".join(signals)]
    for side, home in (("old", old), ("new", new)):
        jars = [*home.glob("flowcut-worker-*.jar"), *home.glob("lib/flowcut-workflows-*.jar")]
        arguments += [f"--{side}", ";".join(map(str, jars))]
        arguments += [f"--{side}-classpath", os.pathsep.join(map(str, home.glob("lib/*.jar")))]
    return run("java", "-XX:TieredStopAtLevel=1", "-jar", os.environ["JAPICMP_JAR"], *arguments)


def beside(module, kind):
    """The sources or the Javadoc of a module, in the Maven repository of the release."""
    return RELEASE / f"maven/io/flowcut/flowcut-{module}/{VERSION}/flowcut-{module}-{VERSION}-{kind}.jar"


def for_this_version(example: str) -> str:
    """An example with the version that was built, so that a page with an old one fails a single test, which says so."""
    return re.sub(r"(flowcut-worker</artifactId>\s*<version>)[^<]+", rf"\g<1>{VERSION}", example)


class ReleaseTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        [archive] = RELEASE.glob(f"flowcut-{VERSION}-linux-*.tar.gz")
        subprocess.run(["tar", "-xzf", archive, "-C", cls.folder], check=True)
        cls.program = cls.folder / f"flowcut-{VERSION}"
        cls.java = cls.program / "java"
        cls.jars = [jar for jar in cls.program.rglob("*.jar") if cls.java not in jar.parents]
        cls.last = pathlib.Path(os.environ["FLOWCUT_RELEASE"]).parent

        # A machine without Java: it has what the launcher asks of any Unix, and an empty home.
        tools = cls.folder / "bin"
        tools.mkdir()
        for name in LAUNCHER_TOOLS:
            (tools / name).symlink_to(shutil.which(name))
        cls.folder.chmod(0o755)
        home = cls.folder / "home"
        home.mkdir()
        cls.bare = {"PATH": str(tools), "HOME": str(home), "FLOWCUT_JAVA_OPTS": QUICK}

        cls.flowcut("demo", "--frames", "6", "--size", "160x120", "--quiet", "--out", "demo")
        frames = next(path for path in sorted((cls.folder / "demo").rglob("frames")) if path.is_dir())
        (cls.folder / "videos").mkdir()
        python = os.environ["FLOWCUT_REFERENCE_PYTHON"]
        subprocess.run([python, "-c", run_commands.PICTURES, frames, cls.folder / "videos/clip.mp4"], check=True)

    @classmethod
    def flowcut(cls, *arguments):
        done = run(cls.program / "flowcut", *arguments, cwd=cls.folder, env=cls.bare)
        assert done.returncode == 0, done.stdout

    def assert_labelled(self, output):
        self.assertTrue(json.loads((output / "annotations.json").read_text())["annotations"])
        self.assertEqual(json.loads((output / "run.json").read_text())["versions"]["flowcut"], VERSION)

    def root_without_java(self) -> pathlib.Path:
        """A file system with the archive, a video, the launcher's tools and the libraries of any Linux, and no /etc."""
        root = self.folder / "root"
        for name in ("dev", "proc", "sys", "tmp", "home"):
            (root / name).mkdir(parents=True)
        self.addCleanup(shutil.rmtree, root)
        files = ["/bin/sh", *(f"/usr/bin/{name}" for name in LAUNCHER_TOOLS)]
        known = re.findall(r"=> (\S+)", run("/sbin/ldconfig", "-p").stdout)
        files += [path for path in known if re.fullmatch(SYSTEM_LIBRARIES, os.path.basename(path))]
        for path in {*files, *re.findall(r"(/\S+) \(0x", run("ldd", *files).stdout)}:
            (root / path[1:]).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(path, root / path[1:])
        shutil.copytree(self.program, root / "my programs", symlinks=True, copy_function=os.link)
        shutil.copy(self.folder / "videos/clip.mp4", root)
        return root

    @unittest.skipUnless(os.getuid() == 0, "only root can change the root folder")
    def test_the_archive_labels_and_trains_on_a_machine_without_java(self) -> None:
        root = self.root_without_java()
        # The mounts end with the command.
        enter = "for each in dev proc sys; do mount --rbind /$each $each; done; PATH=/usr/bin exec /usr/sbin/chroot ."
        flowcut = ["unshare", "--mount", "sh", "-ec", f'{enter} "$@"', "sh", "/my programs/flowcut"]
        environment = {"PATH": os.defpath, "HOME": "/home", "FLOWCUT_JAVA_OPTS": QUICK}
        for command in (
            "label clip.mp4 --out labels",
            "dataset assemble labels --out dataset",
            "train --data dataset --out training --set training.steps=2 --set training.batch=1",
            # Java writes its frames, with libjpeg and Little CMS.
            "export labels --format yolo --out yolo",
        ):
            done = run(*flowcut, *command.split(), cwd=root, env=environment)
            self.assertEqual(done.returncode, 0, done.stdout)
        self.assert_labelled(root / "labels")
        self.assertTrue((root / "training/model/model.onnx").stat().st_size)
        self.assertTrue(list((root / "yolo").rglob("*.jpg")))
        self.assertTrue(list((root / "home/.cache/flowcut/javacpp").rglob("libonnxruntime.so")))

    def test_the_runtime_has_the_modules_of_the_image_which_has_no_second_one(self) -> None:
        own, of_image = (
            re.search('MODULES="(.*)"', (java / "release").read_text())[1] for java in (self.java, IMAGE / "opt/java")
        )
        self.assertCountEqual(own.split(), of_image.split())
        self.assertFalse((IMAGE / "opt/flowcut/java").exists())

    def test_the_runtime_is_whole_after_unpacking(self) -> None:
        for path in self.java.rglob("*"):
            self.assertIn(self.java.resolve(), path.resolve(strict=True).parents)
        # Java starts other programs through it, such as nvidia-smi.
        self.assertTrue(os.access(self.java / "lib/jspawnhelper", os.X_OK))
        self.assertIn("sharing", run(self.java / "bin/java", "-version").stdout)

    def test_the_runtime_has_public_authorities_and_not_the_trust_store_of_this_machine(self) -> None:
        listed = run(self.java / "bin/keytool", "-list", "-v", "-cacerts", "-storepass", "changeit").stdout
        for authority in ("ISRG Root X1", "Amazon Root CA 1"):
            self.assertTrue(f"CN={authority}" in listed, authority)
        local = pathlib.Path("/etc/ssl/certs/java/cacerts")
        self.assertFalse(local.exists() and local.read_bytes() == (self.java / "lib/security/cacerts").read_bytes())

    def test_the_runtime_needs_no_newer_glibc_than_ffmpeg_and_opencv(self) -> None:
        for path in (self.java / "bin/java", *self.java.rglob("*.so*")):
            minors = map(int, re.findall(rb"\0GLIBC_2\.(\d+)", path.read_bytes()))
            self.assertLessEqual(max(minors, default=0), 35, f"{path.name}: build with the JDK of an older system")

    def test_the_runtime_has_its_licences_and_names_its_build(self) -> None:
        legal = self.java / "legal"
        self.assertIn('"CLASSPATH" EXCEPTION', (legal / "java.base/LICENSE").read_text())
        self.assertIn("Runtime Environment", (legal / "VERSIONS").read_text())
        for library in ("jpeg", "lcms"):
            self.assertTrue([*legal.glob(f"*{library}*/*"), *legal.glob(f"java.desktop/{library}.md")], library)
        for name in ("NOTICE", "THIRD-PARTY.txt"):
            self.assertIn("Classpath Exception", (self.program / name).read_text())

    def without_account(self, name, command, **variables):
        """Runs as `docker run --user` does, in a new folder that `{}` stands for; returns that folder."""
        if os.getuid() != 0:
            self.skipTest("only root can take another user id")
        folder = self.folder / name
        folder.mkdir()
        os.chown(folder, NO_ACCOUNT, NO_ACCOUNT)
        self.addCleanup(shutil.rmtree, folder)
        variables = {key: value.format(folder) for key, value in variables.items()}
        environment = self.bare | {"HOME": "/"} | variables
        done = run(*command, cwd=folder, env=environment, user=NO_ACCOUNT, group=NO_ACCOUNT, extra_groups=[])
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertFalse((folder / "?").exists())
        return folder

    def test_plain_java_unpacks_all_engines_into_xdg_cache_home(self):
        command = [self.java / "bin/java", QUICK, "-jar", self.program / f"flowcut-worker-{VERSION}.jar", "doctor"]
        folder = self.without_account("xdg", command, XDG_CACHE_HOME="{}/cache", HOME="{}/home")
        self.assertEqual([path.name for path in folder.iterdir()], ["cache"])
        for library in ("javacpp/**/libavcodec.so*", "javacpp/**/libonnxruntime.so", "djl/**/libtorch_cpu.so"):
            self.assertTrue(list((folder / "cache/flowcut").glob(library)), library)

    def test_a_user_without_account_and_home_can_label(self):
        command = [self.program / "flowcut", "label", self.folder / "videos/clip.mp4", "--out", "labels", "--quiet"]
        folder = self.without_account("homeless", command, FLOWCUT_JAVA_OPTS=QUICK + " -Djava.io.tmpdir={}")
        self.assert_labelled(folder / "labels")
        self.assertTrue((folder / f"flowcut-cache-{NO_ACCOUNT}/javacpp").is_dir())

    def test_models_in_the_home_of_the_account_are_still_found(self):
        # That is where the last release stored them. The property stands in for an account with this home.
        account = self.folder / "account"
        with zipfile.ZipFile(self.program / f"lib/flowcut-activities-{VERSION}.jar") as jar:
            jar.extractall(account, [name for name in jar.namelist() if name.startswith("model/fusion/")])
        (account / ".cache/flowcut/models").mkdir(parents=True)
        (account / "model/fusion").rename(account / ".cache/flowcut/models/flowcut-fusion")
        environment = self.bare | {"FLOWCUT_JAVA_OPTS": f"{QUICK} -Duser.home={account}"}
        done = run(self.program / "flowcut", "models", "list", "--json", env=environment)
        listed = json.loads(done.stdout.splitlines()[-1])
        self.assertEqual(listed["cache"], str(self.folder / "home/.cache/flowcut/models"))
        self.assertEqual([model["name"] for model in listed["models"]], ["flowcut-fusion"])

    def test_the_archive_names_every_third_party_with_its_licence(self):
        text = (self.program / "THIRD-PARTY.txt").read_text()
        listed = re.findall(r"^  [\w.-]+:([\w.-]+):(\S+) .*\n +\S", text, re.MULTILINE)
        names = ("flowcut-", *(f"{name}-{version}" for name, version in listed))
        self.assertEqual([jar.name for jar in self.jars if not jar.name.startswith(names)], [])
        self.assertNotIn("Unknown license", text)
        for licence in re.findall(r"licenses/[\w.-]+\.txt", text):
            self.assertTrue((self.program / licence).exists(), licence)

    def test_ffmpeg_has_the_licence_that_the_archive_states(self):
        [path] = self.program.glob("lib/ffmpeg-*-linux-*.jar")
        with zipfile.ZipFile(path) as jar:
            [library] = [name for name in jar.namelist() if "/libavutil.so" in name]
            self.assertTrue(b"license: LGPL version 3 or later" in jar.read(library))
        for name in ("NOTICE", "THIRD-PARTY.txt"):
            words = " ".join((self.program / name).read_text().split())
            self.assertRegex(words, "FFmpeg.{0,60} under the GNU Lesser General Public License, version 3")

    def test_our_jars_have_the_licence_and_the_notice(self):
        jars = list(self.program.rglob("flowcut-*.jar"))
        self.assertEqual(len(jars), len(MODULES))
        for path in jars:
            with zipfile.ZipFile(path) as jar:
                for name in ("LICENSE", "NOTICE"):
                    self.assertEqual(jar.read(f"META-INF/{name}"), (self.program / name).read_bytes(), path.name)

    def test_the_archive_has_native_code_for_its_own_platform_alone(self):
        with open(self.java / "bin/java", "rb") as java:
            own = machine(java.read(20))
        found = []
        for path in self.jars:
            with zipfile.ZipFile(path) as jar:
                for name in jar.namelist():
                    if re.search(r"\.(so[.\d]*|dll|dylib|jnilib|a)$", name):
                        with jar.open(name) as library:
                            self.assertEqual(machine(library.read(20)), own, f"{path.name}: {name}")
                        self.assertNotRegex(name, "(?i)bsd|sunos")
                        found.append(name)
        for library in ("onnxruntime.so", "tokenizers", "djl_torch", "jnidispatch", "tcnative", "epoll", "jlinenative"):
            self.assertTrue(any(library in name for name in found), library)

    def test_the_documents_of_the_archive_have_no_dead_links(self):
        links = [
            page.parent / target
            for page in self.program.rglob("*.md")
            for target in re.findall(r"]\(([^):#\s]+)[)#]", page.read_text())
        ]
        self.assertTrue(links)
        self.assertEqual([link for link in links if not link.exists()], [])

    def repository(self):
        """Maven's options for a local repository with the libraries of others, but no FlowCut installed here."""
        local, known = self.folder / "m2", pathlib.Path.home() / ".m2/repository"
        if not local.exists():
            (local / "io").mkdir(parents=True)
            for path in {*known.glob("*"), *known.glob("io/*")} - {known / "io", known / "io/flowcut"}:
                (local / path.relative_to(known)).symlink_to(path)
        return f"{QUICK} -Dmaven.repo.local={local}"

    def test_applications_get_the_jackson_that_flowcut_is_tested_with(self):
        jackson = re.search("<jackson.version>(.*)</jackson.version>", (ROOT / "pom.xml").read_text())[1]
        [example] = ["\n".join(block.commands) for block in EXAMPLES if block.file == "app/pom.xml"]
        environment = os.environ | {"MAVEN_REPOSITORY": (RELEASE / "maven").as_uri(), "MAVEN_OPTS": self.repository()}
        for module in ("workflows", "worker"):
            pom = self.folder / f"uses-{module}.xml"
            pom.write_text(for_this_version(example).replace("flowcut-worker", f"flowcut-{module}"))
            goal = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:list"
            done = run(ROOT / "mvnw", "-B", "-ntp", "-f", pom, goal, env=environment)
            self.assertEqual(done.returncode, 0, done.stdout)
            versions = dict(re.findall(r"com\.fasterxml\.jackson\.\w+:([\w-]+):jar:([\d.]+)", done.stdout))
            # The annotations have no patch releases.
            self.assertEqual(versions.pop("jackson-annotations"), jackson.rsplit(".", 1)[0], module)
            self.assertEqual(set(versions.values()), {jackson}, versions)

    def test_the_documented_pom_names_this_version(self) -> None:
        [example] = ["\n".join(block.commands) for block in EXAMPLES if block.file == "app/pom.xml"]
        self.assertTrue(f"<version>{VERSION}</version>" in example, f"set {VERSION} in the POM of docs/applications.md")

    def test_the_poms_name_no_publisher_unless_one_is_given(self):
        poms = list((RELEASE / "maven").rglob("*.pom"))
        self.assertEqual(len(poms), len(MODULES) + 1)
        for pom in poms:
            self.assertNotIn("${publisher", pom.read_text())

    @unittest.skipUnless(shutil.which("gpg"), "needs GnuPG")
    def test_a_publisher_can_complete_and_sign_the_pom_for_maven_central(self):
        folder = self.folder / "central"
        (folder / "keys").mkdir(0o700, parents=True)
        shutil.copy(ROOT / "pom.xml", folder)
        for module in MODULES:
            (folder / module).mkdir()
            shutil.copy(ROOT / module / "pom.xml", folder / module)
        keys = os.environ | {"GNUPGHOME": str(folder / "keys")}
        self.addCleanup(run, "gpgconf", "--kill", "gpg-agent", env=keys)
        made = run("gpg", "--batch", "--passphrase", "", "--quick-generate-key", "Test", "ed25519", env=keys)
        self.assertEqual(made.returncode, 0, made.stdout)
        command = [ROOT / "mvnw", "-q", "-B", "-N", "-Pcentral", "-Dspotless.check.skip", "-Dmaven.install.skip"]
        command += [f"-DaltDeploymentRepository=folder::{(folder / 'maven').as_uri()}", "deploy"]
        self.assertIn("publisher.url", run(*command, cwd=folder, env=keys).stdout)

        given = {
            "url": "https://example.com/flowcut",
            "git": "https://example.com/flowcut.git",
            "name": "Test",
            "email": "test@example.com",
        }
        done = run(*command, *(f"-Dpublisher.{key}={value}" for key, value in given.items()), cwd=folder, env=keys)
        self.assertEqual(done.returncode, 0, done.stdout)
        [pom] = (folder / "maven").rglob("*.pom")
        self.assertEqual(run("gpg", "--verify", f"{pom}.asc", pom, env=keys).returncode, 0)
        paths = ("url", "scm/connection", "developers/developer/name", "developers/developer/email")
        found = [ElementTree.parse(pom).findtext("{*}" + path.replace("/", "/{*}")) for path in paths]
        self.assertEqual(found, [given["url"], "scm:git:" + given["git"], given["name"], given["email"]])

    def test_the_documented_application_runs_on_the_maven_repository_alone(self):
        self.assertFalse(run_commands.answers(7233), "another Temporal server has the port")
        for block in EXAMPLES:
            if block.file.startswith("app/"):
                (self.folder / block.file).parent.mkdir(parents=True, exist_ok=True)
                (self.folder / block.file).write_text(for_this_version("\n".join(block.commands)))
        shutil.copy(ROOT / "mvnw", self.folder)
        shutil.copytree(ROOT / ".mvn/wrapper", self.folder / ".mvn/wrapper")
        (self.folder / "temporal").symlink_to(os.environ["TEMPORAL_CLI"])

        environment = {
            "PATH": f"{self.folder}:{os.environ['PATH']}",
            "MAVEN_REPOSITORY": (RELEASE / "maven").as_uri(),
            "MAVEN_OPTS": self.repository(),
        }
        [block] = [block for block in EXAMPLES if "release_test.py" in block.why]
        problem = run_commands.run_block(block.commands, self.folder, os.environ | environment)
        self.assertIsNone(problem, problem)
        self.assert_labelled(self.folder / "out/java")
        self.assertTrue((self.folder / f"m2/io/flowcut/flowcut-worker/{VERSION}/flowcut-worker-{VERSION}.jar").exists())

    def test_programs_for_the_last_release_still_compile_and_link(self):
        done = compare(self.last, self.program)
        self.assertEqual(done.returncode, 0, done.stdout)
        for name in PUBLIC:
            self.assertIn(name, done.stdout, "it was not compared")

    def test_the_comparison_notices_a_type_that_is_gone(self):
        broken = self.folder / "broken"
        shutil.copytree(self.program, broken, copy_function=os.symlink)
        name = f"lib/flowcut-workflows-{VERSION}.jar"
        (broken / name).unlink()
        with zipfile.ZipFile(self.program / name) as whole, zipfile.ZipFile(broken / name, "w") as rest:
            for entry in set(whole.namelist()) - {"io/flowcut/workflows/TaskQueues.class"}:
                rest.writestr(entry, whole.read(entry))
        done = compare(self.last, broken)
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stdout, "REMOVED CLASS.*TaskQueues")

    def test_the_java_examples_use_only_what_is_public(self):
        code = "\n".join(line for block in EXAMPLES if block.file.endswith(".java") for line in block.commands)
        imported = re.findall(r"^import (?:static )?(io\.flowcut\.[\w.]+)\.([\w*]+);", code, re.MULTILINE)
        self.assertTrue(imported)
        for package, name in imported:
            self.assertTrue(package in PUBLIC or f"{package}.{name}" in PUBLIC, f"{package}.{name} is not public")

    def test_every_jar_has_its_sources_and_javadoc(self):
        for module in MODULES:
            with zipfile.ZipFile(beside(module, "sources")) as jar:
                self.assertTrue(any(re.fullmatch(rf"io/flowcut/{module}/.*\.java", one) for one in jar.namelist()))
            with zipfile.ZipFile(beside(module, "javadoc")) as jar:
                self.assertIn("index.html", jar.namelist(), module)

    def test_the_javadoc_shows_what_is_public_and_nothing_else(self):
        shown = set()
        for module in MODULES:
            with zipfile.ZipFile(beside(module, "javadoc")) as jar:
                pages = (re.fullmatch(r"(io/flowcut/.*)/([A-Z][\w.]*)\.html", entry) for entry in jar.namelist())
                shown |= {f"{page[1].replace('/', '.')}.{page[2].replace('.', '$')}" for page in pages if page}
        self.assertIn("io.flowcut.workflows.api.LabelVideos", shown)
        self.assertEqual({name for name in PUBLIC if name not in shown}, {"io.flowcut.workflows.api"})
        # A nested type has no page without that of the type around it.
        allowed = {name.partition("$")[0] for name in PUBLIC}
        for name in shown:
            self.assertTrue({name.partition("$")[0], name.rpartition(".")[0]} & allowed, f"{name} is not public")

    def test_the_examples_of_the_javadoc_compile(self):
        packages = "java.util io.flowcut.workflows io.flowcut.workflows.api io.flowcut.worker.plugin"
        packages += " io.temporal.client io.temporal.serviceclient io.temporal.worker"
        imports = "".join(f"import {package}.*;" for package in packages.split())
        for module in ("workflows", "worker"):
            with zipfile.ZipFile(beside(module, "javadoc")) as jar:
                [example] = re.findall("<pre><code>(.*?)</code></pre>", jar.read("index.html").decode(), re.DOTALL)
            source = self.folder / "Example.java"
            source.write_text(f"{imports} class Example {{ void run() {{ {html.unescape(example)} }} }}")
            done = run("javac", "-proc:none", "-cp", f"{self.program}/*:{self.program}/lib/*", source)
            self.assertEqual(done.returncode, 0, done.stdout)

    def test_the_chart_asks_for_the_image_of_this_version(self):
        with tarfile.open(RELEASE / f"flowcut-{VERSION}-image.tar") as image:
            [manifest] = json.load(image.extractfile("index.json"))["manifests"]
        self.assertEqual(manifest["annotations"]["org.opencontainers.image.ref.name"], VERSION)
        with tarfile.open(RELEASE / f"flowcut-{VERSION}-chart.tgz") as chart:
            self.assertIn(
                f"appVersion: {VERSION}", chart.extractfile("flowcut/Chart.yaml").read().decode().splitlines()
            )

    def test_the_bill_of_materials_lists_every_jar_of_the_archive_and_is_in_the_image(self):
        bill = json.loads((RELEASE / "flowcut-sbom.json").read_text())
        # The image is a build of its own, so the checksums of our jars may differ.
        of_image = json.loads((IMAGE / "opt/flowcut/flowcut-sbom.json").read_text())
        self.assertCountEqual(*([component["purl"] for component in each["components"]] for each in (bill, of_image)))
        self.assertEqual((bill["specVersion"], bill["metadata"]["component"]["version"]), ("1.6", VERSION))
        listed = tuple(f"{component['name']}-{component['version']}" for component in bill["components"])
        self.assertEqual([jar.name for jar in self.jars if not jar.name.startswith(listed)], [])

    def test_every_file_has_its_checksum(self):
        checked = run("sha256sum", "--check", "SHA256SUMS", cwd=RELEASE, env=os.environ | {"LC_ALL": "C"})
        files = {path.name for path in RELEASE.iterdir()} - {"SHA256SUMS", "maven"}
        self.assertEqual(set(checked.stdout.splitlines()), {f"{name}: OK" for name in files})
