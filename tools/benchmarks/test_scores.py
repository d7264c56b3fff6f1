import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from benchmark_runs import Runs
from benchmark_scores import PAGE, RECORDED, Comparison, Row, read, record, table
from benchmark_sets import Box, best_track_iou

J = Row("default", "davis17", "J")
BEST = J._replace(method="best")
# Their standard deviation is 0.03.
COPIES = {"original": 0.53, "mirrored": 0.50, "recoded": 0.47}


class ScoresTest(unittest.TestCase):
    def test_only_a_loss_beyond_the_noise_of_the_copies_fails(self):
        for score, failures in ((0.9, []), (0.51, []), (0.49, [J])):
            self.assertEqual(Comparison({J: {"original": score}}, {J: COPIES}).failures(), failures)

    def test_a_smaller_loss_fails_when_all_copies_have_it(self):
        lower = {copy: score - 0.02 for copy, score in COPIES.items()}
        self.assertEqual(Comparison({J: lower}, {J: COPIES}).failures(), [J])

    def test_a_score_that_was_never_recorded_fails(self):
        self.assertEqual(Comparison({BEST: COPIES}, {J: COPIES}).failures(), [BEST])

    def test_another_method_has_the_noise_of_the_default_and_is_compared_with_it(self):
        comparison = Comparison({BEST: {"original": 0.40}}, {J: COPIES, BEST: {"original": 0.42}})
        self.assertEqual(comparison.failures(), [])
        self.assertIn("  -0.130 against the recorded default", comparison.lines())

    def test_another_version_on_this_machine_takes_the_place_of_the_record_but_not_of_its_noise(self):
        for before, failures in ((0.44, []), (0.46, []), (0.48, [J])):
            comparison = Comparison({J: {"original": 0.44}}, {J: COPIES}, {J: {"original": before}})
            self.assertEqual(comparison.failures(), failures)

    def test_a_method_needs_no_record_to_be_compared_with_another_version(self):
        self.assertEqual(Comparison({BEST: COPIES}, {}, {BEST: COPIES}).failures(), [])

    def test_another_version_has_its_own_folders_and_none_of_the_settings_on_trial(self):
        runs = Runs(Path("data"), Path("out"))
        with mock.patch.dict(os.environ, FLOWCUT_INSTANCES_COARSE_ONLY="true", FLOWCUT_MODELS_CACHE="out/models"):
            release, other = runs.by("release/flowcut"), runs.by("other/flowcut")
        self.assertEqual(len({runs.out, release.out, other.out}), 3)
        self.assertNotIn("FLOWCUT_INSTANCES_COARSE_ONLY", release.environment)
        self.assertEqual(release.environment["FLOWCUT_MODELS_CACHE"], str(release.out / "models"))

    def test_the_clips_that_changed_most_are_named(self):
        now = {"all": 0.5, "cows": 0.5, "judo": 0.2, "pigs": 0.6, "libby": 0.51, "parkour": 0.7}
        measured = {J._replace(clip=clip): {"original": score} for clip, score in now.items()}
        lines = list(Comparison(measured, {row: {"original": 0.5} for row in measured}).lines())
        self.assertEqual(lines[1:], ["  -0.300 in judo", "  +0.200 in parkour", "  +0.100 in pigs"])

    def test_recording_replaces_one_set_in_the_file_and_on_the_page(self):
        with tempfile.TemporaryDirectory() as folder:
            file, page = Path(folder, "scores.csv"), Path(folder, "page.md")
            file.write_text(RECORDED.read_text())
            page.write_text(f"Before.\n\n{table(read())}\nAfter.\n")
            record({J: {"original": 0.123}}, file, page)
            others = {row: scores for row, scores in read().items() if row[:2] != J[:2]}
            self.assertEqual(read(file), others | {J: {"original": 0.123}})
            self.assertEqual(page.read_text(), f"Before.\n\n{table(read(file))}\nAfter.\n")

    def test_the_manual_has_the_recorded_scores(self):
        self.assertIn(f"\n{table(read())}\n", PAGE.read_text())

    def test_an_object_is_scored_by_one_track_in_the_frames_that_show_it(self):
        truth = [Box(frame, 1, 0, 0, 10, 10, frame < 4) for frame in (1, 2, 3, 4)]
        found = [Box(1, 7, 0, 0, 10, 10, 1), Box(2, 7, 0, 0, 10, 5, 1), Box(3, 8, 0, 0, 10, 10, 1)]
        self.assertEqual(best_track_iou(truth, found), 0.5)
