"""The graphs that export_shipped.py writes, and those that ship: python -m unittest discover tools/models"""

import json
import tempfile
import unittest
from pathlib import Path

import numpy as np
import onnx
import onnxruntime
import torch
from onnx import numpy_helper
from PIL import Image

import export_shipped
import model_folder
import train_look
from export_shipped import SHIPPED

PHOTOGRAPH = Path(__file__).resolve().parents[2] / "docs/labels.jpg"


class ExportShipped(unittest.TestCase):
    def setUp(self) -> None:
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.folder = Path(temporary.name)

    def test_the_shipped_graph_and_a_new_export_compute_what_the_checkpoints_do(self) -> None:
        export_shipped.main(["--out", str(self.folder), "objectness"])
        with Image.open(PHOTOGRAPH) as opened:
            frame = opened.convert("RGB").resize((518, 196))
        image = np.array(frame, np.float32).transpose(2, 0, 1)[None] / 255
        with torch.no_grad():
            tokens = train_look.Stored(train_look.OBJECTNESS).features(frame).flatten(0, 1)
            heads = export_shipped.Objectness(train_look.OBJECTNESS, export_shipped.HEADS_FILE)
            objectness = heads.objectness(tokens).numpy()
        for folder in (self.folder, SHIPPED):
            with self.subTest(folder=folder):
                found = onnxruntime.InferenceSession(folder / "objectness/model.onnx").run(None, {"image": image})
                self.assertGreater(torch.cosine_similarity(torch.from_numpy(found[0][0]), tokens).mean(), 0.98)
                self.assertGreater(np.corrcoef(found[1].ravel(), objectness.ravel())[0, 1], 0.97)
                card = json.loads((folder / "objectness/card.json").read_text())
                self.assertEqual(model_folder.sha256(train_look.OBJECTNESS), card["weightsSha256"])

    def test_two_products_fit_into_16_bits_on_cpus_without_vnni(self) -> None:
        graph = onnx.load(SHIPPED / "objectness/model.onnx").graph
        weights = {one.name: one for one in graph.initializer}
        products = [node for node in graph.node if node.op_type == "MatMulInteger"]
        self.assertEqual(40, len(products))
        largest = max(np.abs(numpy_helper.to_array(weights[node.input[1]]).astype(int)).max() for node in products)
        self.assertLess(2 * 255 * largest, 2**15)

    def test_the_fusion_graph_gets_the_card_that_ships(self) -> None:
        export_shipped.main(["--out", str(self.folder), "fusion", str(SHIPPED / "fusion/model.onnx")])
        self.assertEqual((SHIPPED / "fusion/card.json").read_text(), (self.folder / "fusion/card.json").read_text())

    def test_a_file_that_is_no_graph_is_refused_in_one_line(self) -> None:
        with self.assertRaisesRegex(SystemExit, r"^\S*labels.jpg: not an ONNX graph: [^\n]*$"):
            export_shipped.main(["--out", str(self.folder), "fusion", str(PHOTOGRAPH)])


if __name__ == "__main__":
    unittest.main()
