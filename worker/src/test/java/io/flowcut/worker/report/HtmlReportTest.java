package io.flowcut.worker.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.api.LabelResult.Counts;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HtmlReportTest {
    private static final int WIDTH = 1000;
    private static final int HEIGHT = 500;
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path out;

    private FileArtifactStore store;
    private ArtifactRef any;

    @BeforeEach
    void open() {
        store = new FileArtifactStore(out.resolve("store"));
        any = store.put("application/json", new byte[] {'[', ']'});
    }

    /** A grey video; the square of frame t begins at column 10 t. */
    private static final class GreyFrames implements FrameSource {
        @Override
        public RgbImage read(int index) {
            byte[] pixels = new byte[3 * WIDTH * HEIGHT];
            Arrays.fill(pixels, (byte) 90);
            return new RgbImage(WIDTH, HEIGHT, pixels);
        }

        @Override
        public String name(int index) {
            return String.format("%05d", index);
        }

        @Override
        public void close() {}
    }

    private static Rle square(int frame) {
        BinaryMask mask = BinaryMask.empty(WIDTH, HEIGHT);
        for (int y = 100; y < 200; y++) {
            Arrays.fill(mask.pixels(), y * WIDTH + 10 * frame, y * WIDTH + 10 * frame + 100, (byte) 1);
        }
        return Rle.encode(mask);
    }

    private VideoResult video(String id, int frames) throws Exception {
        List<TrackMask> masks = IntStream.range(0, frames)
                .mapToObj(t -> new TrackMask(t, square(t % 50), 0.8))
                .toList();
        return video(id, frames, List.of(new Track(1, 0.8, masks)));
    }

    /** A file with 10 frames a second. */
    private VideoResult video(String id, int frames, List<Track> all) {
        return video(new VideoSource(id, "/videos/" + id, Optional.empty()), frames, all, List.of());
    }

    private VideoResult video(VideoSource source, int frames, List<Track> all, List<String> warnings) {
        VideoTracks tracks = new VideoTracks(source.videoId(), frames, WIDTH, HEIGHT, all);
        long[] stamps = LongStream.range(0, frames).toArray();
        VideoIndex index =
                new VideoIndex.File(0, 0, 1, 10, stamps, new int[] {0}, true, null, false, 0, null, new int[0]);
        VideoInfo info =
                new VideoInfo(source, "0".repeat(64), frames, WIDTH, HEIGHT, StoredJson.write(store, index), warnings);
        ArtifactRef ref = JsonLines.store(store, tracks.tracks());
        return new VideoResult(
                info,
                any,
                ref,
                any,
                frames,
                1,
                0,
                List.of(),
                List.of(0, frames / 2),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static OutputSummary summary(String name, List<VideoResult> videos) {
        List<OutputSummary.Video> lines = videos.stream()
                .map(v -> new OutputSummary.Video(
                        v.info().source().videoId(),
                        v.info().source().uri(),
                        v.info().digest(),
                        v.info().frames(),
                        WIDTH,
                        HEIGHT,
                        v.maskCount(),
                        1,
                        0,
                        List.of(),
                        null,
                        List.of(0),
                        List.of(),
                        v.info().footage(),
                        null,
                        List.of(),
                        List.of(),
                        List.of(),
                        null,
                        null,
                        "",
                        ""))
                .toList();
        String digest = "0".repeat(64);
        return new OutputSummary(
                OutputSummary.FORMAT_VERSION,
                name,
                "doneWithSkippedVideos",
                "motion",
                new OutputSummary.Versions("0.1.0", "abc", "17", "4.13.0", "1.38.0"),
                "2026-11-24T00:00:00Z",
                12.5,
                3.2,
                null,
                new Counts(videos.size(), 1, 40, 40, 1, 0),
                null,
                null,
                null,
                null,
                null,
                null,
                new OutputSummary.Digests(digest, digest, digest, digest),
                List.of(),
                List.of(new OutputSummary.Step("flow", 40, 0, 3.5), new OutputSummary.Step("crf", 30, 10, 7.5)),
                GpuUse.NONE,
                List.of("one oddity"),
                null,
                DoubtRanking.NONE,
                List.of(new FailedVideo("bad", "BadInput", "bad.mp4: has no frames")),
                0,
                /* leftOut= */ null,
                lines,
                Map.of("ncut", Map.of("tau", 0.2)));
    }

    private static JsonNode data(Path page) throws Exception {
        String html = Files.readString(page);
        int start = html.indexOf("<script type=\"application/json\" id=\"data\">");
        String rest = html.substring(html.indexOf('>', start) + 1);
        return JSON.readTree(rest.substring(0, rest.indexOf("</script>")));
    }

    @Test
    void everyFrameAndMaskIsOnThePage() throws Exception {
        List<VideoResult> videos = List.of(video("walk", 40));
        Path page = new HtmlReport(info -> new GreyFrames(), id -> Corrections.NONE, done -> {})
                .write(out, Optional.empty(), summary("test", videos), videos, store);

        JsonNode video = data(page).at("/videos/0");
        assertThat(video.get("frames")).hasSize(40);
        assertThat(video.get("shots").toString()).isEqualTo("[0,20]");
        assertThat(video.at("/tracks/0/seen")).hasSize(40);
        JsonNode frame = video.at("/frames/7");
        byte[] jpeg =
                Base64.getDecoder().decode(frame.get("image").asText().substring("data:image/jpeg;base64,".length()));
        assertThat(ImageIO.read(new ByteArrayInputStream(jpeg)).getWidth()).isEqualTo(640);
        int inside = 0;
        int position = 0;
        int first = -1;
        JsonNode runs = frame.at("/masks/0/1");
        for (int i = 0; i < runs.size(); i++) {
            if (i % 2 == 1) {
                inside += runs.get(i).asInt();
                first = first < 0 ? position : first;
            }
            position += runs.get(i).asInt();
        }
        assertThat(position).isEqualTo(640 * 320);
        assertThat(inside).isBetween(64 * 64 - 130, 64 * 64 + 130);
        assertThat(first % 640).isBetween(44, 46);
        assertThat(data(page).at("/histogram/16").asInt()).isEqualTo(40);
        // Twelve frames, four in a row.
        BufferedImage sheet = ImageIO.read(out.resolve("labels.png").toFile());
        assertThat(sheet.getWidth()).isGreaterThan(4 * 320);
        assertThat(sheet.getHeight()).isBetween(3 * 180, 4 * 180);
    }

    private static Track track(int id, IntStream frames) {
        return new Track(
                id, 0.8, frames.mapToObj(t -> new TrackMask(t, square(t), 0.8)).toList());
    }

    @Test
    void pathsGoThroughTheCentroidsAndBreakAtGapsAndObjectsAreCountedOverTime() throws Exception {
        List<VideoResult> videos =
                List.of(video("walk", 8, List.of(track(1, IntStream.of(0, 1, 6)), track(2, IntStream.of(1)))));
        Path page = new HtmlReport(info -> new GreyFrames(), id -> Corrections.NONE, done -> {})
                .write(out, Optional.empty(), summary("test", videos), videos, store);
        JsonNode overview = data(page).at("/videos/0/overview");
        assertThat(overview.at("/paths/0/pieces")).hasToString("[[100,300,120,300],[220,300]]");
        assertThat(overview.findValuesAsText("most")).containsExactly("1", "2", "0", "0", "0", "0", "1", "0");
        assertThat(overview.at("/counts/6/seconds").asDouble()).isEqualTo(0.6);
    }

    @Test
    void theOverviewOfALongVideoIsSmallAndKeepsAMomentWithMoreObjects() throws Exception {
        Rle square = square(0);
        List<TrackMask> always = new ComputedList<>(200_000, t -> new TrackMask(t, square, 0.8));
        List<Track> tracks = List.of(new Track(1, 0.8, always), track(2, IntStream.of(7)));
        Overview overview = Overview.of(tracks, tracks, LabelledFrames.all(200_000), FrameClock.USUAL, 20);
        assertThat(JSON.writeValueAsString(overview).length()).isLessThan(80_000);
        assertThat(overview.counts().get(0).most()).isEqualTo(2);
        assertThat(overview.paths().get(0).pieces()).hasSize(1);
    }

    @Test
    void thePageNeedsNothingFromOutside() throws Exception {
        List<VideoResult> videos = List.of(video("walk", 3));
        Path page = new HtmlReport(info -> new GreyFrames(), id -> Corrections.NONE, done -> {})
                .write(out, Optional.empty(), summary("test", videos), videos, store);
        String html = Files.readString(page);
        assertThat(html).doesNotContain("@@").doesNotContain("http://").doesNotContain("https://");
        assertThat(html).doesNotContainPattern("<(link|script)[^>]+(src|href)=");
    }

    @Test
    void aVideoThatAnAppendHasKeptIsShownWithItsFileNameAndItsWarnings() throws Exception {
        VideoSource source = new VideoSource("cage_1", "file:///monday/cage%201.mp4", Optional.empty());
        VideoOrigin.Kept kept = new VideoOrigin.Kept("2026-11-17T00:00:00Z", Optional.empty(), false);
        List<VideoResult> videos = List.of(video(source, 2, List.of(), List.of("the file is damaged"))
                .with(new VideoOrigin("flowcut", Map.of(), "", "", Optional.of(kept))));

        JsonNode data = data(new HtmlReport(info -> new GreyFrames(), id -> Corrections.NONE, done -> {})
                .write(out, Optional.empty(), summary("test", videos), videos, store));

        assertThat(data.at("/sources/cage_1/file").asText()).isEqualTo("/monday/cage 1.mp4");
        assertThat(data.get("warnings"))
                .extracting(JsonNode::asText)
                .containsExactly("one oddity", "cage_1: the file is damaged");
    }

    @Test
    void aNameCannotEndTheScript() throws Exception {
        List<VideoResult> videos = List.of(video("walk", 2));
        String evil = "</script><img src=x onerror=alert(1)>";
        Path page = new HtmlReport(info -> new GreyFrames(), id -> Corrections.NONE, done -> {})
                .write(out, Optional.empty(), summary(evil, videos), videos, store);
        assertThat(Files.readString(page)).doesNotContain(evil);
        assertThat(data(page).at("/summary/name").asText()).isEqualTo(evil);
    }

    @Test
    void aLongVideoIsSampledEvenly() throws Exception {
        List<VideoResult> videos = List.of(video("long", 1000));
        Path page = new HtmlReport(info -> new GreyFrames(), id -> Corrections.NONE, done -> {})
                .write(out, Optional.empty(), summary("test", videos), videos, store);
        JsonNode frames = data(page).at("/videos/0/frames");
        assertThat(frames).hasSize(HtmlReport.MAX_IMAGES_A_VIDEO);
        assertThat(frames.get(120).get("index").asInt()).isEqualTo(500);
        assertThat(data(page).at("/videos/0/totalFrames").asInt()).isEqualTo(1000);
    }

    @Test
    void ofManyTracksThoseInTheImagesAreListedBesideTheFirst() {
        Rle mask = Rle.ofCounts(1, 1, new int[] {0, 1});
        List<Track> tracks = IntStream.range(0, 3000)
                .mapToObj(i -> new Track(i + 1, 0.5, List.of(new TrackMask(i, mask, 0.5))))
                .toList();

        assertThat(VideoSection.listed(tracks, List.of(5, 2500)))
                .extracting(Track::id)
                .hasSize(VideoSection.MOST_TRACKS + 1)
                .endsWith(VideoSection.MOST_TRACKS, 2501);
    }

    @Test
    void theVideosAfterMillionsOfMasksAreListedButNotRead() throws Exception {
        List<VideoResult> videos = Stream.of(video("a", 2), video("b", 2), video("c", 2))
                .map(one -> one.with(one.tracks(), one.segments(), HtmlReport.MAX_MASKS / 2, 1, 0, one.naming()))
                .toList();

        JsonNode data = data(new HtmlReport(info -> new GreyFrames(), id -> Corrections.NONE, done -> {})
                .write(out, Optional.empty(), summary("test", videos), videos, store));

        assertThat(data.get("videos")).hasSize(2);
        assertThat(data.at("/summary/videos")).hasSize(3);
        assertThat(data.at("/notes/0").asText()).startsWith("images of the first 2 of 3 videos");
    }
}
