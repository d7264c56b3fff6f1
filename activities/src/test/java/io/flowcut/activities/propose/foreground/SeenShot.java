package io.flowcut.activities.propose.foreground;

import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.flow.FlowStep;
import io.flowcut.activities.flow.FramePairing;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.shots.TokensStep;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bytedeco.opencv.global.opencv_imgcodecs;
import org.bytedeco.opencv.opencv_core.Mat;

/** A shot of real images, as the steps before the search for objects leave it with the default settings. */
record SeenShot(List<FlowPair> cells, List<FrameTokens> tokens, Background background) {
    static List<Path> sorted(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    private record Clip(List<RgbImage> images) implements FrameSource {
        @Override
        public RgbImage read(int frame) {
            return images.get(frame);
        }

        @Override
        public String name(int frame) {
            return "frame" + frame;
        }

        @Override
        public void close() {}
    }

    private static Clip read(List<Path> files) {
        List<RgbImage> images = new ArrayList<>();
        for (Path file : files) {
            try (Mat image = opencv_imgcodecs.imread(file.toString(), opencv_imgcodecs.IMREAD_COLOR_RGB)) {
                byte[] pixels = new byte[3 * image.cols() * image.rows()];
                image.data().get(pixels);
                images.add(new RgbImage(image.cols(), image.rows(), pixels));
            }
        }
        return new Clip(images);
    }

    static SeenShot of(List<Path> images) {
        return of(images, Runtimes.OBJECTNESS);
    }

    static SeenShot of(List<Path> images, ObjectnessNetwork objectness) {
        Clip clip = read(images);
        FrameRange all = new FrameRange(0, clip.images().size());
        VideoInfo video = new VideoInfo(
                new VideoSource("clip", "file:/clip", Optional.empty()),
                "0".repeat(64),
                all.size(),
                clip.read(0).width(),
                clip.read(0).height(),
                new ArtifactRef("file:/index", "application/json", "1".repeat(64), 1),
                List.of());
        FramePairing pairing = new FramePairing(video.frames(), 1, false);
        List<byte[]> flow = StepRecords.of(
                new FlowStep(video, all, pairing, clip, () -> new DisFlow(PipelineConfig.DEFAULT.flow())), all);
        List<FlowPair> cells = StepRecords.of(new CoarseFlow(StepRecords.open(flow), pairing), all).stream()
                .map(record -> CoarseFlow.decode(record).flow())
                .toList();
        TokensStep looking = new TokensStep(video, all, pairing, clip, StepRecords.open(flow), Optional.of(objectness));
        List<FrameTokens> tokens =
                StepRecords.of(looking, all).stream().map(FrameTokens::decode).toList();
        Background background =
                new Background(tokens.get(0).rows(), tokens.get(0).columns());
        clip.images().forEach(background::add);
        return new SeenShot(cells, tokens, background);
    }
}
