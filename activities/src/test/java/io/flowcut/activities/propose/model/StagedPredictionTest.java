package io.flowcut.activities.propose.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import ai.djl.inference.Predictor;
import com.google.common.primitives.Floats;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.InstanceModel.Summary;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.testing.FakeVideo;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.workflows.request.SelfTrainActivities.Stages;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StagedPredictionTest {
    private static final Texture SCENE = new Texture(400, 128);

    /** A frame of 8x16 tokens in a pan of half a token a frame. */
    private static RgbImage panned(int index) {
        return SCENE.part(8 * index, 0, 256, 128, false);
    }

    /** Each of its tokens says in which column of the panned scene it lies. It notes what it is given. */
    private record Columns(
            List<RgbImage> frames, BatchSize batch, List<List<Integer>> encoded, List<List<Float>> middles)
            implements InstanceModel, InstanceModel.Stages {
        @Override
        public List<Tensor> tokens(List<RgbImage> images) {
            List<Integer> indices = images.stream().map(frames::indexOf).toList();
            encoded.add(indices);
            return indices.stream().map(Columns::tokensOf).toList();
        }

        private static Tensor tokensOf(int index) {
            float[] tokens = new float[8 * 16 * 2];
            for (int i = 0; i < 8 * 16; i++) {
                tokens[2 * i] = i % 16 + index / 2f;
                tokens[2 * i + 1] = 1;
            }
            return new Tensor(new long[] {8, 16, 2}, tokens);
        }

        @Override
        public List<List<FrameObject>> objects(List<Encoded> images, Reading reading) {
            int middle = 2 * (4 * 16 + 8);
            middles.add(images.stream()
                    .map(image ->
                            image.tokens().values()[middle] / image.tokens().values()[middle + 1])
                    .toList());
            return Collections.nCopies(images.size(), List.of());
        }

        @Override
        public Optional<Stages> stages() {
            return Optional.of(this);
        }

        @Override
        public int height() {
            return 128;
        }

        @Override
        public int width() {
            return 256;
        }

        @Override
        public Summary summary() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<ObjectnessNetwork> objectness() {
            return Optional.empty();
        }

        @Override
        public Predictor<?> predictor(VideoInfo video, IntFunction<RgbImage> source, double minScore) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<List<FrameObject>> predict(ClipFrames clip, int width, int height, double minScore) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    /** Seven frames with the key frames 1 and 5 and the spare one 3, on a device that takes them all at once. */
    private static Columns predict(IntFunction<RgbImage> images) {
        List<RgbImage> frames = IntStream.range(0, 7).mapToObj(images).toList();
        Columns model = new Columns(frames, new BatchSize("images", 16), new ArrayList<>(), new ArrayList<>());
        VideoInfo any = new FakeVideo(7).info();
        VideoInfo video = new VideoInfo(any.source(), any.digest(), 7, 256, 128, any.index(), List.of());
        try (StagedPrediction step = new StagedPrediction(
                Runtimes.CPU.trained(UUID.randomUUID().toString(), () -> model),
                frames::get,
                video,
                StagedPrediction.KeyFrames.atMost(new TreeSet<>(List.of(1, 3, 5))),
                new InstanceModel.Reading(0.3, true),
                (frame, image, flow) -> {})) {
            assertThat(step.batch()).isEqualTo(16);
            step.compute(IntStream.range(0, 7).mapToObj(step::read).toList());
        }
        return model;
    }

    @Test
    void tokensFollowTheFlowAndBothHalvesOfTheModelGetBatches() {
        Columns model = predict(StagedPredictionTest::panned);

        assertThat(model.encoded()).containsExactly(List.of(1, 5));
        assertThat(Floats.toArray(model.middles().get(0)))
                .containsExactly(new float[] {8, 8.5f, 9, 9.5f, 10, 10.5f, 11}, within(0.1f));
    }

    @Test
    void aFlashGetsItsOwnTokensAndMakesTheSpareKeyFrameNeeded() {
        Columns model = predict(index -> index == 2 ? new RgbImage(256, 128, new byte[3 * 256 * 128]) : panned(index));

        assertThat(model.encoded()).containsExactly(List.of(1, 2, 3, 5));
        assertThat(model.middles().get(0).get(1)).isCloseTo(8.5f, within(0.1f));
    }

    @Test
    void theFirstAndTheLastKeyFrameOfABlockAreNeverSpare() {
        assertThat(StagedPrediction.KeyFrames.atMost(new TreeSet<>(List.of(1, 4, 8, 11, 14, 18, 22, 26, 30)))
                        .firm())
                .containsExactly(1, 8, 14, 18, 26, 30);
    }

    @Test
    void keyFramesSpanAVideoOfAnyLength() {
        assertThat(StagedPrediction.keyFrames(new FrameRange(16, 32), 40, frame -> frame / 24.0, 8))
                .containsExactly(17, 20, 24, 27, 30);
        assertThat(StagedPrediction.keyFrames(new FrameRange(0, 3), 3, frame -> frame, 8))
                .containsExactly(0, 1, 2);
        assertThat(StagedPrediction.keyFrames(new FrameRange(16, 17), 17, frame -> frame, 8))
                .containsExactly(16);
    }

    @Test
    void keyFramesDoNotDependOnTheLengthOfChunks() {
        NavigableSet<Integer> whole = StagedPrediction.keyFrames(new FrameRange(0, 70), 70, frame -> frame / 30.0, 8);
        for (int first = 0; first < 70; first += 5) {
            NavigableSet<Integer> own =
                    StagedPrediction.keyFrames(new FrameRange(first, first + 5), 70, frame -> frame / 30.0, 8);
            assertThat(own).isEqualTo(whole.subSet(first / 16 * 16, (first + 4) / 16 * 16 + 16));
        }
    }
}
