"""Checkpoints are read as torch wrote them, and malformed ones are refused."""

import argparse
import tempfile
import unittest
import zipfile
from pathlib import Path

import torch

import checkpoints


class PickledWeightsTest(unittest.TestCase):
    def setUp(self):
        self.file = Path(self.enterContext(tempfile.TemporaryDirectory()), "weights.pth")

    def rewrite(self, entry, change):
        torch.save({"weight": torch.ones(8)}, self.file)
        with zipfile.ZipFile(self.file) as archive:
            entries = {name: archive.read(name) for name in archive.namelist()}
        with zipfile.ZipFile(self.file, "w") as archive:
            for name, content in entries.items():
                archive.writestr(name, change(content) if name.endswith(entry) else content)

    def test_both_formats_of_torch_give_the_saved_tensors(self):
        weights = torch.nn.BatchNorm2d(3).state_dict()
        weights.update(
            view=torch.rand(4, 5).T[1:], short=torch.nn.Parameter(torch.rand(3).bfloat16()), empty=torch.empty(0, 2)
        )
        for zipped in (True, False):
            torch.save(
                {"model": weights, "args": argparse.Namespace(rate=1)}, self.file, _use_new_zipfile_serialization=zipped
            )
            torch.testing.assert_close(checkpoints.read(self.file), weights, rtol=0, atol=0)

    def test_a_tensor_that_is_larger_than_its_bytes_is_refused(self):
        self.rewrite("data/0", lambda content: content[:4])
        with self.assertRaisesRegex(checkpoints.BadCheckpoint, "reaches beyond"):
            checkpoints.read(self.file)

    def test_a_file_cannot_write_into_a_tensor(self):
        # Puts "tensor[0] = 1" before the last two opcodes, which put the tensor into its dictionary and stop.
        self.rewrite("data.pkl", lambda content: content[:-2] + b"K\x00K\x01s" + content[-2:])
        with self.assertRaisesRegex(checkpoints.BadCheckpoint, "item assignment"):
            checkpoints.read(self.file)

    def test_a_function_is_refused(self):
        torch.save({"weight": print}, self.file)
        with self.assertRaisesRegex(checkpoints.BadCheckpoint, "print"):
            checkpoints.read(self.file)
