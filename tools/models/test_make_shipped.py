"""The stages that make the shipped networks, on generated data: python -m unittest discover tools/models"""

import json
import tempfile
import unittest
from pathlib import Path

import cv2
import numpy as np
import torch
from PIL import Image

import composites
import cut_outs
import instance_dataset
import instance_embeddings
import make_shipped
import objectness
import shots
from composites import Composer, Material
from crowds import Crowd
from cut_outs import DOUBTFUL, CutOut
from export_shipped import SHIPPED
from shots import Frame, Shot

SHOT = Shot(Path("walker-1.mp4"), False)
RED = (220, 30, 30)


def frame():
    """Grey gravel with a red, upright object as track 1, and a blue one as track 2."""
    gravel = cv2.resize(np.random.default_rng(1).integers(60, 160, (90, 160), np.uint8), (640, 360))
    image, tracks = np.dstack([gravel] * 3), np.zeros((360, 640), np.uint8)
    image[100:220, 300:340], tracks[100:220, 300:340] = RED, 1
    image[20:60, 20:60], tracks[20:60, 20:60] = (0, 0, 255), 2
    return Frame(image, tracks)


def material():
    """Only the red object is whole."""
    box = np.s_[100:220, 300:340]
    whole = CutOut(SHOT, 1, box, frame().image[box], np.ones((120, 40), np.uint8), 0.9)
    return Material([cut_outs.checked(SHOT, frame(), [whole], np.zeros((9, 16), np.float32))], [whole])


class RedIsAnObject:
    """Stands for the backbone and for the objectness head."""

    def tokens(self, image, rows, columns):
        return 10 * objectness.coverage(image[..., 0] > 200, rows, columns)[..., None] - 5

    def __call__(self, tokens):
        return tokens


class WithFolder(unittest.TestCase):
    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.folder = Path(temporary.name)


class CheckingLabels(unittest.TestCase):
    def test_a_mask_is_whole_only_without_a_missing_part_and_without_a_shadow(self):
        def whole(rows, columns):
            tracks = np.zeros((360, 640), np.uint8)
            tracks[rows, columns] = 1
            return len(cut_outs.whole_objects(SHOT, Frame(frame().image, tracks), RedIsAnObject(), RedIsAnObject()))

        self.assertEqual(1, whole(slice(100, 220), slice(300, 340)))
        self.assertEqual(0, whole(slice(145, 175), slice(300, 340)))
        self.assertEqual(0, whole(slice(100, 220), slice(300, 380)))

    def test_a_track_that_is_no_whole_object_is_neither_object_nor_background(self):
        labels = material().frames[0].labels
        self.assertEqual([1, DOUBTFUL, 0], [labels[150, 320], labels[40, 40], labels[300, 500]])

    def test_what_other_subjects_speak_against_is_not_learned_from(self):
        torch.manual_seed(3)
        # The kinds of patches are an object, water and land.
        kinds, shown = torch.randn(3, 64), torch.arange(300) % 3

        def example(subject, labelled):
            label = (shown == labelled).float()
            return objectness.Example(subject, False, kinds[shown] + 0.3 * torch.randn(300, 64), label, label * 0 + 1)

        examples = [example("waves", 1), *(example(f"boat {number}", 0) for number in range(11))]
        resting = example("resting", -1)._replace(is_background=True)
        waves, boat, *_, resting = objectness.checked([*examples, resting])
        self.assertEqual(0, waves.weight.max())
        self.assertGreater(boat.weight.mean(), 0.8)
        self.assertLess(resting.weight[shown == 0].mean(), 0.1)
        self.assertGreater(resting.weight[shown == 2].mean(), 0.9)


class Composites(WithFolder):
    def test_the_same_seed_gives_the_same_composite(self):
        one, again, other = (Composer(material(), seed).compose() for seed in (3, 3, 4))
        np.testing.assert_array_equal(one.image, again.image)
        self.assertFalse(np.array_equal(one.image, other.image))

    def test_many_upright_objects_are_small_and_overlap(self):
        small_and_hidden = instances = 0
        for seed in range(20):
            composer = Crowd(material(), seed)
            numbers = composer.compose().instances
            for number in np.unique(numbers[numbers > 0]):
                mask = (numbers == number).astype(np.uint8)
                instances += 1
                is_small = cv2.boundingRect(mask)[3] < 6 * composites.PATCH
                small_and_hidden += is_small and mask.sum() < 0.9 * composer.areas[number]
        self.assertGreater(small_and_hidden, 0.1 * instances)

    def test_the_dataset_has_the_masks_of_its_composites(self):
        instance_dataset.write(material(), 2, self.folder)
        dataset = json.loads((self.folder / "annotations.json").read_text())
        first = dataset["annotations"][0]
        counts = first["segmentation"]["counts"]
        mask = np.repeat(np.arange(len(counts)) % 2, counts).reshape(first["segmentation"]["size"], order="F")
        expected = instance_dataset.composite(material(), first["image_id"]).instances
        np.testing.assert_array_equal(mask, expected == expected[mask > 0][0])
        with Image.open(self.folder / dataset["images"][1]["file_name"]) as image:
            self.assertEqual(mask.shape[::-1], image.size)

    def test_embeddings_learn_to_tell_neighbours_apart(self):
        torch.manual_seed(0)
        instances = np.ones((4, 8), np.uint8)
        instances[:, 4:] = 2
        tokens = torch.randn(3, 32)[torch.from_numpy(instances).long()] + 0.1 * torch.randn(4, 8, 32)
        example = instance_embeddings.example(tokens, instances)
        predicted = instance_embeddings.train([example], 60)(example.tokens)
        self.assertGreater(instance_embeddings.same_instance(predicted, example.places, example.together).mean(), 0)
        self.assertLess(instance_embeddings.same_instance(predicted, example.places, example.apart).max(), 0)


class Stages(WithFolder):
    def recipe(self):
        return make_shipped.Recipe([], Path("unused"), self.folder)

    def test_a_finished_stage_is_kept_and_an_interrupted_one_begins_anew(self):
        def interrupted(out):
            (out / "half").touch()
            raise KeyboardInterrupt

        with self.assertRaises(KeyboardInterrupt):
            self.recipe().stage("one", interrupted)
        self.recipe().stage("one", lambda out: (out / "whole").touch())
        folder = self.recipe().stage("one", interrupted)
        self.assertEqual(["whole"], [file.name for file in folder.iterdir()])

    def test_java_gets_an_empty_file_for_every_shipped_weight_that_no_stage_has_made(self):
        (self.folder / "stage/fusion").mkdir(parents=True)
        for name in ("card.json", "model.onnx"):
            (self.folder / "stage/fusion" / name).write_text("new")
        environment = self.recipe().using([self.folder / "stage"])
        self.assertIn(f"-Xbootclasspath/a:{self.folder / 'networks'}", environment["JDK_JAVA_OPTIONS"])
        shipped = [str(file.relative_to(SHIPPED)) for file in SHIPPED.glob("*/model.*")]
        found = {name: (self.folder / "networks/model" / name).read_text() for name in shipped}
        self.assertEqual(dict.fromkeys(shipped, "") | {"fusion/model.onnx": "new"}, found)

    def test_a_missing_shot_is_named_before_any_work(self):
        with self.assertRaisesRegex(SystemExit, r"^\S*airplane-dusk.mp4: no such file; \S*sources.csv says where"):
            shots.listed(self.folder)


if __name__ == "__main__":
    unittest.main()
