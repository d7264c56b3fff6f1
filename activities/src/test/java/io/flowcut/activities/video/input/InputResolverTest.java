package io.flowcut.activities.video.input;

import static io.flowcut.activities.video.VideoFileTest.badInput;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InputResolverTest {
    @TempDir
    Path root;

    private final MemoryStore store = new MemoryStore();
    private final InputResolver resolver = new InputResolver(new LocalStorage(store), FootageConfig.DEFAULT);

    @Test
    void aFolderOfFramesIsOneVideo() throws IOException {
        frames("clip a/x.JPG", "clip a/.hidden.png", "clip a/notes.txt");
        assertThat(ids("clip a")).containsExactly("clip_a");
        assertThat(resolve("clip a").get(0).uri()).isEqualTo(uri("clip a"));
    }

    @Test
    void aVideoFileIsOneVideoWhateverItsEndingsCase() throws IOException {
        file("Some Clip.v2.MP4");
        assertThat(ids("Some Clip.v2.MP4")).containsExactly("Some_Clip.v2");
        assertThat(resolver.resolve(List.of(uri("Some Clip.v2.MP4")), new KnownVideos(), soFar -> {}))
                .hasSize(1);
    }

    @Test
    void aFolderOfManyComesInNaturalOrderWithUniqueIds() throws IOException {
        frames("set/clip10/0.jpg", "set/clip2/0.jpg", "set/clip2/1.jpg");
        file("set/clip2.mp4");
        file("set/clip2.avi");
        Files.createDirectory(root.resolve("set/empty"));
        file("set/readme.md");
        assertThat(ids("set")).hasSize(4).doesNotHaveDuplicates().endsWith("clip10");
        assertThat(ids("set").subList(0, 3)).allMatch(id -> id.matches("set_clip2-[0-9a-f]{7}"));
        assertThat(resolve("set").stream().map(VideoSource::uri))
                .containsExactly(uri("set/clip2"), uri("set/clip2.avi"), uri("set/clip2.mp4"), uri("set/clip10"));
        assertThat(resolve("set")).isEqualTo(resolve("set"));
    }

    @Test
    void imagesBesideVideosAreFramesOnlyIfTheyAreASequenceOfTheirOwn() throws IOException {
        frames(
                "set/cover.jpg",
                "set/a/one.mp4",
                "set/a/one.jpg",
                "set/a/folder.png",
                "set/b/preview.mp4",
                "set/c/IMG_9.mov");
        for (int i = 0; i < 6; i++) {
            frames("set/b/" + i + ".jpg", "set/c/IMG_" + i + ".jpg", "set/thumbnails/" + i + ".jpg");
        }

        assertThat(ids("set")).containsExactly("one", "b", "preview", "IMG_9");
    }

    @Test
    void whatAShellsPatternNamesBesideTheVideosIsLeftOut() throws IOException {
        String[] names = {"a.jpg", "a.mp4", "a.srt", "a.txt", "a.json"};
        frames(names);
        List<String> inputs = Stream.of(names).map(this::uri).toList();

        assertThat(resolver.resolve(inputs, new KnownVideos(), done -> {}))
                .map(VideoSource::uri)
                .containsExactly(uri("a.mp4"));
    }

    @Test
    void besideVideoIdAndUriOnlyFootageGivesSettings() throws IOException {
        manifest("m.jsonl", """
                {"video_id": "a", "uri": "a.mp4", "fps": 30, "footage": {"start": 2}}
                {"video_id": "b", "path": "b.mp4", "fps": 30, "start": NaN, "frames": 250, "region": "EU"}
                """);

        assertThat(resolve("m.jsonl"))
                .map(video -> video.settings().fps() + " " + video.settings().start())
                .containsExactly("0.0 2", "30.0 ");
    }

    @Test
    void masksBesideFramesAreNoVideo() throws IOException {
        frames(
                "davis/bear/frames/0.jpg",
                "davis/bear/masks/0.png",
                "davis/cow/frames/0.jpg",
                "davis/cow/Annotations/0.png");
        assertThat(ids("davis")).containsExactly("bear", "cow");
        assertThat(ids("davis/bear")).containsExactly("bear");
        assertThat(ids("davis/bear/frames")).containsExactly("bear");
        frames("DAVIS/JPEGImages/480p/dog/0.jpg", "DAVIS/Annotations/480p/dog/0.png");
        assertThat(ids("DAVIS")).containsExactly("dog");
    }

    @Test
    void severalInputsKeepTheirOrderAndGetUniqueIds() throws IOException {
        frames("b/clip/0.jpg", "a/clip/0.jpg");
        List<VideoSource> sources = resolver.resolve(
                List.of(
                        root.resolve("b/clip").toString(),
                        root.resolve("a/clip").toString()),
                new KnownVideos(),
                found -> {});
        assertThat(sources.stream().map(VideoSource::videoId)).containsExactly("b_clip", "a_clip");
    }

    @Test
    void namesInAnyScriptGiveSafeIds() throws IOException {
        frames("set/Café/0.jpg", "set/走る/0.jpg", "set/видео/0.jpg", "set/_-x/0.jpg");
        for (String id : ids("set")) {
            assertThat(id).matches(VideoIds.VALID);
        }
        assertThat(ids("set")).hasSize(4).contains("Cafe", "x").doesNotHaveDuplicates();
    }

    @Test
    void whatHoldsNoVideoIsRefused() throws IOException {
        Files.createDirectory(root.resolve("empty"));
        file("text.txt");
        file("noending");
        file("one.png");
        badInput(() -> resolve("empty"), "empty", "looked for", "mp4");
        badInput(() -> resolve("missing"), "missing", "no such file", "looked for");
        badInput(() -> resolve("text.txt/frames"), "no such file");
        badInput(() -> resolve("text.txt"), "unknown kind");
        badInput(() -> resolve("noending"), "unknown kind");
        badInput(() -> resolve("one.png"), "single image");
        badInput(
                () -> resolver.resolve(List.of("s3:/clip.mp4"), new KnownVideos(), soFar -> {}),
                "s3:/clip.mp4",
                "s3://bucket/prefix");
        badInput(
                () -> resolver.resolve(
                        List.of("https://me:secret@host/clip.mp4?X-Amz-Signature=f00"), new KnownVideos(), soFar -> {}),
                "only local paths",
                "https://...@host/clip.mp4?...");
        badInput(
                () -> resolver.resolve(List.of("http://host/clip.mp4"), new KnownVideos(), soFar -> {}),
                "only local paths");
        badInput(() -> resolver.resolve(List.of("file://host/clip%zz"), new KnownVideos(), soFar -> {}), "not a path");
        badInput(() -> resolver.resolve(List.of("a\0b"), new KnownVideos(), soFar -> {}), "not a path");
        badInput(() -> resolver.resolve(List.of(""), new KnownVideos(), soFar -> {}), "empty path");
        badInput(() -> resolver.resolve(List.of(), new KnownVideos(), soFar -> {}), "none given");
    }

    @Test
    void aFileNamedLikeAFolderAndAFolderNamedLikeAFileAreWhatTheyAre() throws IOException {
        file("frames");
        badInput(() -> resolve("frames"), "unknown kind");
        frames("x.mp4/0.jpg");
        assertThat(ids("x.mp4")).containsExactly("x.mp4");
        frames("set/y.jpg/0.jpg");
        assertThat(ids("set")).containsExactly("y.jpg");
    }

    @Test
    void linksThatLeadBackAreNotFollowed() throws IOException {
        frames("set/clip/0.jpg");
        Files.createSymbolicLink(root.resolve("set/loop"), root.resolve("set"));
        Files.createDirectories(root.resolve("only"));
        Files.createSymbolicLink(root.resolve("only/self"), root.resolve("only"));
        Files.createSymbolicLink(root.resolve("dangling"), root.resolve("nowhere"));
        Files.createSymbolicLink(root.resolve("linked"), root.resolve("set/clip"));
        assertThat(ids("set")).containsExactly("clip");
        badInput(() -> resolve("only"), "no video");
        badInput(() -> resolve("dangling"), "broken symbolic link");
        assertThat(ids("linked")).containsExactly("linked");
    }

    @Test
    void aManifestNamesVideosAndFrames() throws IOException {
        frames("data/a/0.jpg");
        manifest("data/m.jsonl", """
            \ufeff{"video_id": "a", "uri": "a"}

            {"video_id": "b-1.x", "uri": "clips/../b.mp4", "note": 3}
            {"video_id": "c", "uri": "/abs/c.mp4", "frames": null}
            {"video_id": "d", "uri": "file:///abs/d%20e", "frames": ["2.jpg", "1.jpg"]}
            """);
        List<VideoSource> sources = resolve("data/m.jsonl");
        assertThat(sources.stream().map(VideoSource::videoId)).containsExactly("a", "b-1.x", "c", "d");
        assertThat(sources.stream().map(VideoSource::uri))
                .containsExactly(uri("data/a"), uri("data/b.mp4"), "file:///abs/c.mp4", "file:///abs/d%20e");
        assertThat(sources.get(0).frameList()).isEmpty();
        byte[] list = store.read(sources.get(3).frameList().orElseThrow());
        assertThat(new String(list, StandardCharsets.UTF_8)).isEqualTo("[\"2.jpg\",\"1.jpg\"]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"video_id\": \"a\", \"uri\": \"../a\"}",
                "{\"video_id\": \"a\", \"uri\": \"b/../../a\"}",
                "{\"video_id\": \"a\", \"uri\": \"s3:bucket/a\"}",
                "{\"video_id\": \"a\", \"uri\": \"a\\u0000b\"}",
                "{\"video_id\": \"a\", \"uri\": \"\"}",
                "{\"video_id\": \"a\"}",
                "{\"video_id\": \"a\", \"uri\": \"a\", \"frames\": [\"../0.jpg\"]}",
                "{\"video_id\": \"a\", \"uri\": \"a\", \"frames\": [\"x\\\\0.jpg\"]}",
                "{\"video_id\": \"a\", \"uri\": \"a\", \"frames\": [\"..\"]}",
                "{\"video_id\": \"a\", \"uri\": \"a\", \"frames\": [\"0.jpg\", \"0.jpg\"]}",
                "{\"video_id\": \"a\", \"uri\": \"a\", \"frames\": [1]}",
                "{\"video_id\": \"a\", \"uri\": \"a\", \"frames\": []}",
                "{\"video_id\": \"a\", \"uri\": \"a\"} x",
                "{\"video_id\": \"a\", \"uri\": \"a\", \"frames\": \"0.jpg\"}",
                "{\"video_id\": \"a\", \"uri\": \"a\", \"footage\": \"1:30\"}",
                "[1, 2]",
                "not json",
                "{",
            })
    void aBadLineCostsOnlyItselfAndIsNamedByFileAndLine(String line) throws IOException {
        manifest("m.jsonl", "{\"video_id\": \"ok\", \"uri\": \"a\"}\n" + line + "\n");
        assertThat(ids("m.jsonl")).containsExactly("ok");
        manifest("m.jsonl", "\n" + line);
        badInput(() -> resolve("m.jsonl"), "m.jsonl line 2");
    }

    @Test
    void aPlainListNamesAVideoALine() throws IOException {
        frames("data/walk/frames/0.jpg", "data/odd name");
        String list = """
            # of Monday
            clips/a.mp4
            clips/b.mp4\r

            /abs/a.MOV
            walk/frames
            odd name
            s3://bucket/c.mp4
            {"video_id": "own", "uri": "d.mp4"}
            """;
        for (String name : List.of("data/list.txt", "data/list.manifest")) {
            manifest(name, list);
            List<VideoSource> sources = resolve(name);
            assertThat(sources.stream().map(VideoSource::videoId))
                    .containsExactly("clips_a", "b", "abs_a", "walk", "odd_name", "c", "own");
            assertThat(sources.stream().map(VideoSource::uri))
                    .containsExactly(
                            uri("data/clips/a.mp4"),
                            uri("data/clips/b.mp4"),
                            "file:///abs/a.MOV",
                            uri("data/walk/frames"),
                            uri("data/odd name"),
                            "s3://bucket/c.mp4",
                            uri("data/d.mp4"));
        }
        manifest("data/list.txt", "\n../a.mp4\n");
        badInput(() -> resolve("data/list.txt"), "list.txt line 2", "leads out");
    }

    /** As a Mac, or an archive that one made, leaves them on a disk that tells the spellings apart. */
    @Test
    void aNameTypedComposedFindsTheFileThatIsStoredDecomposed() throws IOException {
        String composed = "\u00dcbung \u00e9/caf\u00e9.mp4";
        String decomposed = Normalizer.normalize(composed, Normalizer.Form.NFD);
        file(decomposed);
        manifest("list.txt", composed + "\n");
        manifest("m.jsonl", "{\"video_id\": \"cafe\", \"uri\": \"" + composed + "\"}\n");
        for (String input : List.of(composed, decomposed, "\u00dcbung \u00e9", "list.txt", "m.jsonl")) {
            assertThat(resolve(input)).singleElement().satisfies(video -> {
                assertThat(video.videoId()).isEqualTo("cafe");
                assertThat(video.uri()).isEqualTo(uri(decomposed));
            });
        }
    }

    @Test
    void aManifestThatIsNoneIsRefused() throws IOException {
        manifest("empty.jsonl", "\n\n");
        badInput(() -> resolve("empty.jsonl"), "no lines");
        Files.write(root.resolve("latin.jsonl"), new byte[] {'{', '"', (byte) 0xe9, '"', '\n'});
        badInput(() -> resolve("latin.jsonl"), "line 1", "JSON object");
        manifest("annotations.json", "{\n \"info\": {}\n}\n");
        badInput(() -> resolve("annotations.json"), "line 1", "JSON object");
    }

    @Test
    @Tag("slow")
    void aManifestOfAHundredThousandLinesKeepsItsOrder() throws IOException {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 100_000; i++) {
            lines.append("{\"video_id\": \"v")
                    .append(i)
                    .append("\", \"uri\": \"v")
                    .append(i)
                    .append("\"}\n");
        }
        manifest("m.manifest", lines.toString());
        assertThat(ids("m.manifest"))
                .isEqualTo(IntStream.range(0, 100_000).mapToObj(i -> "v" + i).toList());
    }

    @Test
    void namesAreOrderedByNumber() {
        assertThat(List.of("f10.png", "f2.png", "f02.png", "f1.png", "f1b.png", "f.png", "F3.png").stream()
                        .sorted(new NaturalOrder()))
                .containsExactly("F3.png", "f.png", "f1.png", "f1b.png", "f02.png", "f2.png", "f10.png");
    }

    private List<VideoSource> resolve(String input) {
        return resolver.resolve(List.of(root.resolve(input).toString()), new KnownVideos(), soFar -> {});
    }

    private List<String> ids(String input) {
        return resolve(input).stream().map(VideoSource::videoId).toList();
    }

    private String uri(String path) {
        return root.resolve(path).toUri().toString();
    }

    private void frames(String... names) throws IOException {
        for (String name : names) {
            Path file = root.resolve(name);
            Files.createDirectories(file.getParent());
            Files.write(file, new byte[] {1});
        }
    }

    private void file(String name) throws IOException {
        frames(name);
    }

    private void manifest(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
