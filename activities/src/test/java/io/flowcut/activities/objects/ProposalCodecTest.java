package io.flowcut.activities.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProposalCodecTest {
    @ParameterizedTest
    @CsvSource({"1, 1, 1", "3, 5, 0", "7, 9, 3", "60, 60, 2"})
    void readsWhatItWrote(int rows, int columns, int count) {
        List<FrameObject> frame = frame(rows, columns, count);

        List<FrameObject> back = ProposalCodec.decode(ProposalCodec.encode(columns, rows, frame));
        assertThat(back).usingRecursiveComparison().isEqualTo(frame);
    }

    @ParameterizedTest
    @CsvSource({"0", "3", "11", "40"})
    void refusesEveryCutOffRecord(int length) {
        byte[] bytes = ProposalCodec.encode(9, 7, frame(7, 9, 2));
        assertThatThrownBy(() -> ProposalCodec.decode(Arrays.copyOf(bytes, length)))
                .isInstanceOf(FlowCutException.class)
                .hasMessageStartingWith("token masks: ");
    }

    @Test
    void aKeyFrameKeepsBoxesClassesAndEmbeddings() {
        List<FrameObject> objects = List.of(
                FrameObject.ofBox(new Box(1, 2, 3, 4), 9, 7, 0.5)
                        .with(new Identity(0, 1, false), "car", Embedding.of(new float[] {3, 4})),
                frame(7, 9, 1).get(0).with(new Identity(0, 2, false), null, Embedding.of(new float[] {1, 0})));

        KeyFrameCodec codec = new KeyFrameCodec();
        List<FrameObject> back = codec.decode(codec.encode(Optional.of(new FrameObjects(0, 9, 7, objects))))
                .orElseThrow()
                .objects();

        assertThat(codec.decode(codec.encode(Optional.empty()))).isEmpty();
        assertThat(back).usingRecursiveComparison().isEqualTo(objects);
        assertThat(back.get(0).mask().box()).isEqualTo(new Box(1, 2, 3, 4));
    }

    @Test
    void aRefinedMaskIsStoredWithTheFieldsThatReleasesRead() {
        byte[] record = new FrameObjectsCodec().encode(new FrameObjects(0, 9, 7, frame(7, 9, 1)));

        assertThat(new String(record, StandardCharsets.UTF_8))
                .matches(
                        "\\{\"frame\":0,\"width\":9,\"height\":7,\"masks\":\\[\\{\"mask\":\\{.*},\"score\":[0-9.]+,\"colours\":\"[^\"]+\"}]}");
    }

    @Test
    void binaryEmbeddingsComeBackExactly() {
        Embedding embedding = Embedding.of(new float[] {0, 3, 0, -4, 1e-20f, 0});
        List<FrameObject> objects = new ArrayList<>(frame(7, 9, 3));
        objects.set(1, objects.get(1).with(null, "zero \0 inside", embedding));
        KeyFrameCodec codec = new KeyFrameCodec();
        Optional<FrameObjects> found = Optional.of(new FrameObjects(5, 9, 7, objects, true));

        assertThat(codec.encode(codec.decode(codec.encodeBinary(found)))).isEqualTo(codec.encode(found));
        assertThat(codec.decode(codec.encodeBinary(Optional.empty()))).isEmpty();
    }

    private static List<FrameObject> frame(int rows, int columns, int count) {
        Random random = new Random(9);
        List<FrameObject> masks = new ArrayList<>();
        for (int m = 0; m < count; m++) {
            byte[] tokens = new byte[rows * columns];
            for (int i = 0; i < tokens.length; i++) {
                tokens[i] = (byte) random.nextInt(2);
            }
            masks.add(new FrameObject(Rle.encode(new BinaryMask(columns, rows, tokens)), random.nextDouble())
                    .with(rows == 60 ? new Identity(240, m, false) : null, m == 1 ? "car" : null, null));
        }
        return masks;
    }
}
