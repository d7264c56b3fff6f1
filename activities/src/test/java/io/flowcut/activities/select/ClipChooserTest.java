package io.flowcut.activities.select;

import static io.flowcut.activities.select.ClipChoice.Reason.NEW_OBJECT;
import static io.flowcut.activities.select.ClipChoice.Reason.NEW_SCENE;
import static io.flowcut.activities.select.ClipChoice.Reason.SPREAD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.select.ClipChoice.Clip;
import io.flowcut.workflows.video.FrameRange;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ClipChooserTest {
    private final ClipChooser chooser = new ClipChooser(3);

    @Test
    void eachKindOfObjectComesBeforeOtherScenesAndTheseBeforeRepeats() {
        chooser.add("gate", Scans.of(1, "....aaa.....aaa.....bbb.....aaa....."));
        chooser.add("gate again", Scans.of(1, "............"));
        chooser.add("yard", Scans.of(2, "............"));

        ClipChoice choice = chooser.choose(4);

        assertThat(choice.clips())
                .extracting(Clip::recording, Clip::reason)
                .containsExactly(tuple(0, NEW_OBJECT), tuple(0, NEW_OBJECT), tuple(2, NEW_SCENE), tuple(0, SPREAD));
        assertThat(choice.clips().get(1).start()).isCloseTo(20, within(0.2));
        assertThat(choice.clips().get(3).activity()).isEqualTo(0.75);
        assertThat(choice.emptyShare()).isCloseTo(48.0 / 60, within(1e-9));
        assertThat(choice.chosenSeconds()).isCloseTo(12, within(1e-9));
    }

    @Test
    void clipsOfAnEmptyRecordingAreSpreadOverItsTime() {
        chooser.add("night", Scans.of(1, ".".repeat(600)));

        assertThat(chooser.choose(4).clips().stream().map(clip -> (int) clip.start() / 150))
                .containsExactlyInAnyOrder(0, 1, 2, 3);
    }

    @Test
    void noClipSpansACutOrOverlapsAnother() {
        Random random = new Random(1);
        List<Scan.Shot> shots = List.of(0, 1, 2, 3).stream()
                .map(i -> Scans.shot(
                        i * i * 7,
                        (i + 1) * (i + 1) * 7,
                        Scans.signature(i),
                        second -> random.nextBoolean() ? Scans.signature(second) : null))
                .toList();
        chooser.add("film", new Scan(shots));

        List<Clip> clips = chooser.choose(1000).clips().stream()
                .sorted(Comparator.comparingDouble(Clip::start))
                .toList();

        assertThat(clips)
                .hasSizeGreaterThan(30)
                .allSatisfy(clip ->
                        assertThat(shots).anyMatch(shot -> shot.start() <= clip.start() && clip.end() <= shot.end()));
        for (int i = 1; i < clips.size(); i++) {
            assertThat(clips.get(i).start())
                    .isGreaterThanOrEqualTo(clips.get(i - 1).end());
            assertThat(clips.get(i).frames().first())
                    .isGreaterThanOrEqualTo(clips.get(i - 1).frames().end());
        }
    }

    @Test
    void aVideoThatIsShorterThanAClipIsTakenWhole() {
        chooser.add("short", Scans.of(1, "a"));

        assertThat(chooser.choose(5).clips()).extracting(Clip::frames).containsExactly(new FrameRange(0, 25));
    }

    @Test
    void aFewFramesBetweenTwoCutsAreAClipOnlyIfTheirRecordingHasNothingElse() {
        Scan.Sample active =
                new Scan.Sample(0, 0, List.of(new Scan.MovingObject(1, Scans.signature(3))), Scans.signature(2), false);
        Scan.Shot glimpse = new Scan.Shot(new FrameRange(0, 2), 0, 0.08, false, List.of(active));
        chooser.add("film", new Scan(List.of(glimpse, Scans.shot(1, 4, Scans.signature(1), second -> null))));
        chooser.add("glimpse", new Scan(List.of(glimpse)));

        assertThat(chooser.choose(5).clips())
                .extracting(Clip::recording, Clip::frames)
                .containsExactlyInAnyOrder(tuple(0, new FrameRange(25, 100)), tuple(1, new FrameRange(0, 2)));
    }

    @Test
    void aBlankTimeIsNeitherASceneNorAClipThatIsSpreadOverTime() {
        chooser.add("gate", Scans.of(1, "......####......"));
        chooser.add("dead camera", Scans.of(2, "#".repeat(20)));

        assertThat(chooser.choose(100).clips())
                .isNotEmpty()
                .allMatch(clip -> clip.recording() == 0 && (clip.end() <= 6 || clip.start() >= 10));
    }

    @Test
    void footageThatIsAllBlankStillGivesClips() {
        chooser.add("dish", Scans.of(1, "######"));

        assertThat(chooser.choose(5).clips()).hasSize(2);
    }

    @Test
    void aBriefObjectBeforeAPlainBackgroundIsStillAClip() {
        chooser.add("sky", Scans.of(1, "#####a#####"));

        assertThat(chooser.choose(100).clips()).extracting(Clip::bestFrame).containsExactly(135);
    }

    @Test
    void aSmallerObjectBesideAKnownOneIsNewAndABusyClipComesFirst() {
        chooser.add("meadow", Scans.of(1, "a".repeat(60), ".".repeat(40) + "bbb", ".".repeat(20) + "c".repeat(3)));

        List<Clip> clips = chooser.choose(3).clips();

        assertThat(clips).extracting(Clip::reason).containsExactly(NEW_OBJECT, NEW_OBJECT, SPREAD);
        assertThat(clips.subList(0, 2))
                .extracting(clip -> Math.round(clip.start()))
                .containsExactlyInAnyOrder(20L, 40L);
    }

    @Test
    void anObjectJustAfterAChosenOneComesAfterThoseOfOtherTimes() {
        chooser.add("gate", Scans.of(1, "aaa.bbb" + ".".repeat(30) + "ccc"));

        assertThat(chooser.choose(2).clips()).anyMatch(clip -> clip.start() > 30);
    }

    @Test
    @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void theTimeOfAChoiceFollowsFromTheSamplesAndNotFromTheirTimes() {
        List<Scan.Sample> samples = Stream.of(0, 3, 4)
                .map(i -> new Scan.Sample(25 * i, i < 4 ? i : 1e12, List.of(), Scans.signature(1), false))
                .toList();
        chooser.add("years", new Scan(List.of(new Scan.Shot(new FrameRange(0, 175), 0, 1e12 + 3, false, samples))));

        assertThat(chooser.choose(5).clips()).extracting(Clip::bestFrame).containsExactlyInAnyOrder(0, 100);
    }

    @Test
    void whatOtherFootageShowsIsNotNew() {
        chooser.avoid("last week", 0, 6, Scans.of(1, "aaa...").samples());
        chooser.add("this week", Scans.of(1, "...aaa......bbb..."));

        List<Clip> clips = chooser.choose(2).clips();

        assertThat(clips).extracting(Clip::reason).containsExactly(NEW_OBJECT, SPREAD);
        assertThat(clips.get(0).start()).isCloseTo(12, within(0.2));
    }

    @Test
    void aLabelledClipOfTheSameRecordingIsNeverOverlappedAndHidesNothingElse() {
        Scan scan = Scans.of(1, "...aaa......bbb...");
        chooser.avoid("gate", 3, 6, scan.between(3, 6));
        chooser.add("gate", scan);

        List<Clip> clips = chooser.choose(100).clips();

        assertThat(clips).noneMatch(clip -> clip.start() < 6 && clip.end() > 3);
        assertThat(clips.get(0).reason()).isEqualTo(NEW_OBJECT);
        assertThat(clips.get(0).start()).isCloseTo(12, within(0.2));
    }
}
