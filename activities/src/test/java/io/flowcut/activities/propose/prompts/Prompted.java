package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.formats.labels.LabelSummary;
import io.flowcut.activities.formats.labels.Shape;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FixedConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Videos of 20 frames at 80x60 with a store, for reading prompts as a job does. */
final class Prompted implements AutoCloseable {
    static final int FRAMES = 20;

    final Storage storage;
    private final Path folder;

    /** Of the labels that were read last. */
    LabelSummary summary;

    Prompted(Path folder) {
        this.folder = folder;
        storage = new Storage(new StorageOptions(
                folder.resolve("store").toString(),
                "",
                "",
                false,
                "",
                0,
                folder.resolve("scratch"),
                1 << 30,
                Set.of()));
    }

    /** A folder of frames whose names are no numbers of them. */
    VideoSource video(String name) {
        Path frames = folder.resolve("videos").resolve(name);
        for (int i = 0; i < FRAMES && Files.notExists(frames.resolve("still" + (char) ('a' + i) + ".png")); i++) {
            TestImages.write(
                    TestImages.moving(80, 60, i, 2, 0),
                    file("videos/" + name + "/still" + (char) ('a' + i) + ".png", ""));
        }
        return new VideoSource(name, Location.of(frames).uri(), Optional.empty());
    }

    Path file(String name, String content) {
        try {
            Files.createDirectories(folder.resolve(name).getParent());
            return Files.writeString(folder.resolve(name), content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    List<VideoSource> read(String path, String firstFrame, String size, List<String> classes, VideoSource... videos) {
        return read(
                new PromptsConfig(
                        folder.resolve(path).toString(),
                        firstFrame,
                        size,
                        false,
                        Optional.empty(),
                        "",
                        0,
                        /* learn= */ false),
                classes,
                videos);
    }

    /** With the options --prompts-format and --prompts-step. */
    VideoSource read(String path, String format, double step, List<String> classes, VideoSource video) {
        return read(
                        new PromptsConfig(
                                folder.resolve(path).toString(),
                                "auto",
                                "",
                                false,
                                Optional.empty(),
                                format,
                                step,
                                false),
                        classes,
                        video)
                .get(0);
    }

    private List<VideoSource> read(PromptsConfig prompts, List<String> classes, VideoSource... videos) {
        PipelineConfig d = PipelineConfig.DEFAULT;
        PipelineConfig config = new PipelineConfig(
                d.chunk(),
                d.flow(),
                d.features(),
                d.ncut(),
                d.crf(),
                d.matching(),
                d.prediction(),
                d.dataset(),
                d.outline(),
                d.footage(),
                d.classes(),
                d.instances(),
                d.detector(),
                prompts,
                FixedConfig.DEFAULT);
        PromptReader reader = new PromptReader(
                storage,
                config,
                classes.stream().map(ClassDefinitions.Definition::of).toList(),
                any -> {});
        List<VideoSource> prompted = reader.process(List.of(videos), Map.of());
        summary = reader.summaries().get(0);
        return prompted;
    }

    /** Each object as its frame, its identity, its class and its box, and its kind unless that is a box. */
    List<String> objects(VideoSource video) {
        try (VideoPrompts prompts = open(video)) {
            return prompts.frames().stream()
                    .flatMap(frame -> prompts.at(frame).stream().map(one -> {
                        Box box = one.pixels().box();
                        return "%d: %d %s %d,%d %dx%d%s"
                                .formatted(
                                        frame,
                                        one.id(),
                                        one.category(),
                                        box.left(),
                                        box.top(),
                                        box.width(),
                                        box.height(),
                                        one.kind() == Shape.Kind.BOX ? "" : " " + one.kind());
                    }))
                    .toList();
        }
    }

    VideoInfo probe(VideoSource video) {
        return new VideoProber(storage).probe(video);
    }

    VideoPrompts open(VideoSource video) {
        return new VideoPrompts(probe(video), storage.artifacts(), done -> {});
    }

    @Override
    public void close() {
        storage.close();
    }
}
