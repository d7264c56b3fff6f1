package io.flowcut.activities.video.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.video.input.VideoIds.Candidate;
import io.flowcut.workflows.video.Membership;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VideoIdsTest {
    @TempDir
    Path output;

    private final FileSystem files = DiskFiles.FAST;

    /** The ids of videos below a folder, in an output folder that remembers those of earlier calls. */
    private List<String> label(String input, String... paths) {
        KnownVideos known = KnownVideos.read(files, Location.of(output)).orElseGet(KnownVideos::new);
        List<Candidate> videos = found(input, paths);
        List<String> ids = new VideoIds(videos, known).assign();
        for (int i = 0; i < ids.size(); i++) {
            known.put(ids.get(i), videos.get(i).uri());
        }
        known.write(files, Location.of(output));
        return ids;
    }

    private static List<String> fresh(String input, String... paths) {
        return new VideoIds(found(input, paths), new KnownVideos()).assign();
    }

    private static List<Candidate> found(String input, String... paths) {
        Location folder = Location.of(input);
        return Stream.of(paths)
                .map(folder::resolve)
                .map(video -> Candidate.at(video, Location.stem(FolderScan.nameOf(video)), folder))
                .toList();
    }

    @Test
    void videosOfOneNameAreNamedByTheirPathsWhateverTheOrderAndTheOtherInputs() {
        assertThat(fresh("/v", "day2/cam.mp4", "day3/cam.mp4", "day3/door.mp4"))
                .containsExactly("day2_cam", "day3_cam", "door");
        assertThat(fresh("s3://bucket/v", "day3/cam.mp4", "a/b/cam/frames", "day1/cam.mp4", "day2/cam.mp4"))
                .containsExactly("day3_cam", "a_b_cam", "day1_cam", "day2_cam");
    }

    @Test
    void videosOfOnePathAreToldApartByAHashThatNoOtherVideoChanges() {
        List<String> ids = fresh("/v", "走る.mp4", "歩く.mp4", "clip.mp4", "clip.mov");
        assertThat(ids).doesNotHaveDuplicates().allMatch(VideoIds.VALID.asMatchPredicate());
        assertThat(fresh("/other/v", "clip.avi", "clip.mov", "clip.mp4", "見る.mp4", "歩く.mp4", "走る.mp4"))
                .containsSubsequence(ids.get(3), ids.get(2), ids.get(1), ids.get(0));
        assertThat(fresh("/v", "a/" + "x".repeat(200), "a/" + "x".repeat(201)))
                .doesNotHaveDuplicates()
                .allMatch(id -> id.length() <= VideoIds.MAX_LENGTH);
    }

    @Test
    void aVideoKeepsItsIdWhateverComesAndGoes() {
        assertThat(label("/v", "day2/cam.mp4")).containsExactly("cam");
        assertThat(label("/v", "day1/cam.mp4", "day2/cam.mp4")).containsExactly("day1_cam", "cam");
        assertThat(label("/v", "day1/cam.mp4")).containsExactly("day1_cam");
        assertThat(label("/v", "day3/cam.mp4")).containsExactly("day3_cam");
        assertThat(label("/v", "day1/cam.mp4", "day2/cam.mp4", "day3/cam.mp4"))
                .containsExactly("day1_cam", "cam", "day3_cam");
    }

    @Test
    void videosThatWereMovedTogetherKeepTheirIds() {
        KnownVideos released = new KnownVideos();
        released.put("cam", "file:///srv/v/day2/cam.mp4");
        released.put("cam-2", "file:///srv/v/day3/cam.mp4");
        released.put("clip", "file:///srv/v/clip.avi");
        released.put("clip-2", "file:///srv/v/clip.mp4");
        released.write(files, Location.of(output));
        assertThat(label("s3://bucket/new", "clip.avi", "clip.mp4", "day1/cam.mp4", "day3/cam.mp4"))
                .containsExactly("clip", "clip-2", "day1_cam", "cam-2");
        assertThat(label("/back", "day2/cam.mp4", "day3/cam.mp4")).containsExactly("cam", "cam-2");
    }

    @Test
    void aVideoThatIsGivenByItselfHasItsNameInAnyOutputFolder() {
        assertThat(label("/monday", "clip.mp4")).containsExactly("clip");
        assertThat(label("/tuesday", "clip.mp4")).containsExactly("clip");
    }

    @Test
    void anIdThatTheUserChoseWinsAndAVideoNamedTwiceHasTwo() {
        List<Candidate> videos = new ArrayList<>(found("/v", "a.mp4", "b.mp4", "b.mp4"));
        videos.add(new Candidate(
                "a",
                "file:///other.mp4",
                1,
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Membership.DEFAULT));
        assertThat(new VideoIds(videos, new KnownVideos()).assign()).containsExactly("v_a", "b", "b-2", "a");
    }

    /** As cameras call them; each new one must not be compared with all before. */
    @Test
    @Tag("slow")
    void manyFilesOfOneNameTakeNoLongerThanAsManyOthers() {
        String[] paths =
                IntStream.range(0, 50_000).mapToObj(i -> i + "/video.mp4").toArray(String[]::new);
        Assertions.assertTimeoutPreemptively(Duration.ofSeconds(60), () -> {
            assertThat(label("/v", paths)).endsWith("49999_video");
            assertThat(label("/moved", paths)).endsWith("49999_video");
        });
    }
}
