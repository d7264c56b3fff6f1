package io.flowcut.activities.propose.cuts.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.activities.flow.FlowCodec;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.flow.FramePairing;
import io.flowcut.activities.propose.foreground.MovingTokens;
import io.flowcut.activities.testing.FakeVideo;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FeaturesStepTest {
    /** Stands for a frame or a flow that is not there. */
    private static final float NONE = -1;

    private final FakeVideo video = new FakeVideo(12);
    private int extractorsOpen;

    /** Features of the image: the index of the frame; of the flow: where it leads. */
    private class FakeExtractor implements FeatureExtractor {
        FakeExtractor() {
            extractorsOpen++;
        }

        @Override
        public List<FrameFeatures> extractAll(List<FrameContext> contexts) {
            return contexts.stream().map(this::extract).toList();
        }

        public FrameFeatures extract(FrameContext context) {
            return new FrameFeatures(
                    1,
                    1,
                    new float[] {FakeVideo.index(context.frame())},
                    new float[] {
                        target(context.flow().backward()), target(context.flow().forward())
                    },
                    new float[1]);
        }

        private float target(Optional<FlowField> field) {
            return field.map(flow -> flow.vectors()[0]).orElse(NONE);
        }

        @Override
        public String identity() {
            return "fake";
        }

        @Override
        public void close() {
            extractorsOpen--;
        }
    }

    /** Flow whose fields are the vector (target, 0). */
    private static List<byte[]> flow(FramePairing pairing, FrameRange chunk) {
        List<byte[]> records = new ArrayList<>();
        for (int frame = chunk.first(); frame < chunk.end(); frame++) {
            records.add(FlowCodec.encode(new FlowPair(field(pairing.next(frame)), field(pairing.previous(frame)))));
        }
        return records;
    }

    private static Optional<FlowField> field(OptionalInt target) {
        return target.isPresent()
                ? Optional.of(new FlowField(1, 1, new float[] {target.getAsInt(), 0}))
                : Optional.empty();
    }

    private List<FrameFeatures> features(FakeVideo source, int first, int end, FramePairing pairing) {
        FrameRange chunk = new FrameRange(first, end);
        FeaturesStep step = new FeaturesStep(
                source.info(),
                source.open(),
                StepRecords.open(flow(pairing, chunk)),
                Collections.emptyIterator(),
                new FakeExtractor());
        List<FrameFeatures> features =
                StepRecords.of(step, chunk).stream().map(FrameFeatures::decode).toList();
        assertThat(source.stillOpen()).isZero();
        assertThat(extractorsOpen).isZero();
        return features;
    }

    @Test
    void givesEachFrameItsFlowDecodingEachFrameOnce() {
        List<FrameFeatures> features = features(video, 4, 8, new FramePairing(12, 1, false));
        assertThat(features).hasSize(4);
        for (int i = 0; i < 4; i++) {
            assertThat(features.get(i).rgb()).containsExactly(4 + i);
            assertThat(features.get(i).flow()).containsExactly(3 + i, 5 + i);
        }
        assertThat(video.decoded()).containsExactly(4, 5, 6, 7);
    }

    @Test
    void theEndsOfAVideoHaveOneSide() {
        FrameFeatures first =
                features(video, 0, 4, new FramePairing(12, 1, false)).get(0);
        assertThat(first.flow()).containsExactly(NONE, 1);
        FrameFeatures last =
                features(video, 8, 12, new FramePairing(12, 1, false)).get(3);
        assertThat(last.flow()).containsExactly(10, NONE);
    }

    @Test
    void theOnlyFrameOfAVideoHasNoFlow() {
        List<FrameFeatures> features = features(new FakeVideo(1), 0, 1, new FramePairing(1, 1, false));
        assertThat(features).hasSize(1);
        assertThat(features.get(0).flow()).containsOnly(NONE);
    }

    @Test
    void tellsTheExtractorWhatMovesInTheFrame() {
        List<Float> seen = new ArrayList<>();
        FrameRange chunk = new FrameRange(2, 5);
        List<MovingTokens> moving = IntStream.range(2, 5)
                .mapToObj(frame -> new MovingTokens(1, 1, new float[] {frame / 10f}))
                .toList();
        FakeExtractor extractor = new FakeExtractor() {
            @Override
            public FrameFeatures extract(FrameContext context) {
                assertThat(FakeVideo.index(context.frame())).isEqualTo(2 + seen.size());
                seen.add(context.moving().orElseThrow().values()[0]);
                return super.extract(context);
            }
        };
        List<byte[]> flow = flow(new FramePairing(12, 1, false), chunk);
        StepRecords.of(
                new FeaturesStep(video.info(), video.open(), StepRecords.open(flow), moving.iterator(), extractor),
                chunk);
        assertThat(seen).containsExactly(0.2f, 0.3f, 0.4f);
    }
}
