package io.flowcut.activities.classes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.encoder.Encoder;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.Naming;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TrackEmbeddingsTest {
    private static final int SIDE = 64;
    private static final Embedding EMBEDDING = Embedding.of(new float[] {1, 2});
    private static final List<Track> THREE = List.of(track(1, 0, 9, 10, 9), track(2, 500, 20, 21), track(3, 900, 5));

    private final List<Integer> framesRead = new ArrayList<>();
    private int batchesLeft;

    private final Encoder encoder = new Encoder() {
        @Override
        public String identity() {
            return "brightness";
        }

        @Override
        public ModelUse model() {
            return new ModelUse("brightness", "0".repeat(64), "none", "fp32", false);
        }

        @Override
        public List<Embedding> embedEach(List<List<ObjectCrop>> objects) {
            if (batchesLeft-- == 0) {
                throw new IllegalStateException("killed");
            }
            return objects.stream()
                    .map(views -> Embedding.of(new float[] {1, views.size()}))
                    .toList();
        }

        @Override
        public void close() {}
    };

    private FrameSource frames() {
        return new FrameSource() {
            @Override
            public RgbImage read(int index) {
                framesRead.add(index);
                return new RgbImage(SIDE, SIDE, new byte[3 * SIDE * SIDE]);
            }

            @Override
            public String name(int index) {
                return Integer.toString(index);
            }

            @Override
            public void close() {}
        };
    }

    /** Squares in the corner of the frame, of these sides, one a frame. */
    private static Track track(int id, int first, int... sides) {
        return new Track(
                id,
                0.5,
                IntStream.range(0, sides.length)
                        .mapToObj(i -> new TrackMask(
                                first + i,
                                Rle.encode(
                                        BinaryMask.where(SIDE, SIDE, new Box(0, 0, sides[i], sides[i]), pixel -> true)),
                                1))
                        .toList());
    }

    private TrackEmbeddings of(ArtifactStore store, List<Track> tracks) {
        return new TrackEmbeddings(store, video(store, tracks, 20), encoder, done -> {});
    }

    private static VideoResult video(ArtifactStore store, List<Track> tracks, int frames) {
        ArtifactRef stored = JsonLines.store(store, tracks);
        VideoInfo info = new VideoInfo(
                new VideoSource("v", "file:/v", Optional.empty()),
                "0".repeat(64),
                frames,
                SIDE,
                SIDE,
                stored,
                List.of());
        ArtifactRef embeddings = JsonLines.store(store, Collections.nCopies(tracks.size(), EMBEDDING));
        Optional<Naming> naming = Optional.of(new Naming("brightness", stored, embeddings, stored, 0));
        return new VideoResult(
                info,
                stored,
                stored,
                stored,
                0,
                tracks.size(),
                0,
                List.of(),
                List.of(0),
                naming,
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void afterAKillOnlyTheTracksThatWereNotStoredAreEmbeddedFromTheLargestMaskOfEachHalf() {
        ArtifactStore store = new MemoryStore();
        List<Track> early = IntStream.range(0, TrackEmbeddings.BATCH)
                .mapToObj(i -> track(2 + i, 0, 5, 9 + i, 9, 3))
                .toList();
        Track late = track(1, 10, 60, 4, 2, 7);
        TrackEmbeddings all =
                of(store, Stream.concat(Stream.of(late), early.stream()).toList());

        batchesLeft = 1;
        assertThatThrownBy(() -> all.compute(this::frames, frames -> {})).hasMessage("killed");

        assertThat(framesRead).containsExactly(1, 2, 10, 13);
        assertThat(all.areStored()).isFalse();
        assertThat(of(store, early).areStored()).isTrue();

        framesRead.clear();
        batchesLeft = 1;
        all.compute(this::frames, frames -> {});

        assertThat(framesRead).containsExactly(10, 13);
        assertThat(all.stored()).hasSize(early.size() + 1);
    }

    @Test
    void theTracksOfALongVideoAreNamedAfterTheirCluster() {
        Classifier centres = new Classifier(List.of(new Classifier.Prototype("cat", true, EMBEDDING)), 0, -1);
        ArtifactStore store = new MemoryStore();

        VideoResult named = new TrackNaming(store, PipelineConfig.DEFAULT, done -> {})
                .cluster(video(store, THREE, 1000), centres, StoredJson.write(store, centres));

        assertThat(VideoTracks.read(store, named).tracks())
                .extracting(Track::className)
                .containsExactly("cat", "cat", "cat");
    }
}
