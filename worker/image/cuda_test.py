"""The images for GPUs on a machine without NVIDIA's driver, where they must work on the CPU.

sudo tools/release/image build cuda && sudo tools/release/image build python
sudo python3 -m unittest -v worker/image/cuda_test.py
"""

import pathlib
import re
import subprocess
import textwrap
import unittest

IMAGE = pathlib.Path(__file__).resolve().parents[2] / "tools/release/image"


def versions(requirements):
    """The versions by the normalised names of their packages, without a local part such as +cu128."""
    lines = re.findall(r"^([\w.-]+)==([^+\s]+)", requirements, re.MULTILINE)
    return {re.sub(r"[_.]", "-", name).lower(): version for name, version in lines}


class CudaImageTest(unittest.TestCase):
    def shell(self, commands, image="cuda"):
        done = subprocess.run(
            [IMAGE, "run", image, "sh", "-ec", textwrap.dedent(commands)],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=600,
            check=False,
        )
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def test_it_labels_with_onnx_runtime_and_trains_with_pytorch_on_the_cpu(self):
        self.shell("""
            flowcut demo --frames 6 --size 160x120 --quiet --out demo
            flowcut self-train "$(find demo -type d -name frames | head -n 1)" --quiet --out loop \
                --set training.steps=2 --set training.batch=1 --set rounds.minScore=0
            grep -q segmentation loop/labels/annotations.json
            test -s loop/training/model/model.onnx
            """)

    def test_the_image_with_python_has_our_cuda_and_only_pinned_packages(self):
        commands = """
            test "$(ls /opt/torch | grep ^nvidia_cuda_runtime)" = \\
                "$(ls /opt/python/lib/python3*/site-packages | grep ^nvidia_cuda_runtime)"
            pip check
            pip freeze --all --exclude pip
            """
        installed = versions(self.shell(commands, image="python"))
        pinned = versions(pathlib.Path(__file__).with_name("requirements.txt").read_text())
        # PyTorch pins these itself.
        of_pytorch = {name for name in installed.keys() - pinned.keys() if re.fullmatch(r"nvidia-.*-cu12|triton", name)}
        self.assertEqual({name: installed[name] for name in installed.keys() - of_pytorch}, pinned)

    def test_the_image_with_python_has_the_libraries_of_the_adapters_and_labels_with_ultralytics(self):
        commands = """
            python3 -c 'import scipy, timm
            from transformers import DetrForObjectDetection, GroundingDinoForObjectDetection, GroundingDinoProcessor
            from transformers import Mask2FormerForUniversalSegmentation, Mask2FormerImageProcessor
            from transformers import Owlv2ForObjectDetection, Owlv2Processor, Sam3Model, Sam3Processor'
            python3 -c 'from ultralytics import YOLO; YOLO("yolo11n-seg.yaml").save("random.pt")'
            flowcut demo --frames 6 --size 160x120 --quiet --out demo
            flowcut models add random.pt
            flowcut label "$(find demo -type d -name frames | head -n 1)" --quiet --out labels --detector random
            cat labels/run.json
            """
        self.assertIn("ultralytics 8.", self.shell(commands, image="python"))

    def test_the_image_with_python_trains_with_ultralytics_and_runs_the_model(self):
        commands = """
            flowcut generate --clips 2 --frames 6 --size 96x64 --out clips
            flowcut dataset assemble clips --out data
            flowcut train --data data --trainer yolo11n-seg.yaml --param epochs=1 --param imgsz=64 --quiet --out own
            test -s own/model/detector.onnx
            flowcut predict clips/frames --model own --quiet --out predicted
            """
        self.shell(commands, image="python")

    def test_the_test_of_a_gpu_fails_without_one_and_a_worker_that_needs_one_does_not_start(self):
        said = self.shell("""
            flowcut doctor --benchmark --set models.device=gpu || echo "doctor $?"
            flowcut worker --set models.device=gpu || echo "worker $?"
            """)
        self.assertRegex(said, r"(?s)FAILED +train r50 .*doctor 1\n.*gpu is not available.*worker 2")

    def test_the_driver_is_the_only_library_that_the_engines_miss(self):
        listed = self.shell("""
            ldd /opt/torch/torch/lib/libtorch_cuda.so /opt/torch/on-demand/lib/*.so
            ldconfig -p
            """)
        missing = {line.split()[0] for line in listed.splitlines() if "not found" in line}
        self.assertEqual(missing, {"libcuda.so.1"})
        # What ONNX Runtime's CUDA provider links, and what PyTorch loads when a GPU needs it.
        for name in ("cublasLt.so.12", "cudnn.so.9", "cufft.so.11", "curand.so.10", "cudart.so.12", "caffe2_nvrtc.so"):
            self.assertRegex(listed, rf"lib{name} \(libc6")
