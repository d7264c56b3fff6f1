package io.flowcut.activities.label;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.step.FakeProgress;
import io.flowcut.activities.base.step.FrameRunner;
import io.flowcut.activities.base.step.FrameWorkers;
import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.motion.foreground.PannedShot;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.ChunkRequest;
import io.flowcut.workflows.video.FrameRange;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Today's steps take turns with those of a released worker, which does the same under its own keys. */
class ReleasedWorkTest {
    private final PannedShot shot = new PannedShot(2, 80, 83, 86, 89, 92, 95);
    private final FakeProgress progress = new FakeProgress(1);

    @AutoClose
    private final FrameWorkers workers = new FrameWorkers(1, Long.MAX_VALUE);

    private Host host;
    private VideoActivitiesImpl activities;
    private ChunkRequest video;
    private VideoKeys keys;
    private Proposer today;
    private Proposer released;

    @BeforeEach
    void storeTheFirstPass(@TempDir Path folder) {
        ObjectNode settings = Json.COMPACT.valueToTree(PipelineConfig.DEFAULT);
        settings.withObject("/chunk").put("frames", 3);
        settings.withObject("/features").put("model", "motion");
        settings.withObject("/fixed").put("camera", "never");
        PipelineConfig config = Json.COMPACT.convertValue(settings, PipelineConfig.class);
        Networks networks = Networks.of(Runtimes.CPU, List.of(), null);
        host = new Host(new FileArtifactStore(folder), null, new FrameRunner(workers), info -> shot.source());
        activities = new VideoActivitiesImpl(null, host, networks);
        VideoWork work = VideoWork.of(shot.info(), config, networks);
        keys = work.keys();
        video = new ChunkRequest(shot.info(), keys.wholeVideo(), config);
        today = work.proposers().get(0);
        released = today.released().orElseThrow();
        for (FrameRange chunk : keys.chunks()) {
            write(keys.coarseFlow(chunk), chunk, shot.coarseFlow());
            write(keys.tokens(chunk), chunk, shot.tokenRecords());
        }
    }

    private void write(StepKey key, FrameRange frames, List<byte[]> records) {
        host.store()
                .write(key.hex(), out -> out.write(StepRecords.file(records.subList(frames.first(), frames.end()))));
    }

    private void refineToday() {
        keys.chunks()
                .forEach(chunk ->
                        activities.refineMasks(new ChunkRequest(shot.info(), chunk, video.config()), progress));
    }

    private List<Optional<ArtifactRef>> masks(Proposer proposer) {
        return keys.chunks().stream()
                .map(chunk -> host.store()
                        .find(proposer.segmenter()
                                .key(proposer.proposals(keys), chunk)
                                .hex()))
                .toList();
    }

    @Test
    void aReleasedWorkerFindsTheMasksThatTodaysHasMade() {
        activities.findObjects(video, progress);
        refineToday();

        assertThat(masks(released)).allMatch(Optional::isPresent).isEqualTo(masks(today));
    }

    @Test
    void todaysWorkerMatchesTheMasksThatAReleasedOneHasMadeOfItsObjects() {
        activities.findObjects(video, progress);
        keys.chunks().forEach(chunk -> released.segmenter().run(released.proposals(keys), chunk, host, progress));

        assertThat(activities.matchMasks(video, progress).trackCount()).isOne();
    }

    @Test
    void aVideoIsFinishedWithTheObjectsThatAReleasedWorkerHasFound() {
        new Shots(host.store(), keys).find(host.videos(), progress);
        released.stages().get(0).run(keys, keys.wholeVideo(), host, progress);
        refineToday();

        assertThat(activities.matchMasks(video, progress).trackCount()).isOne();
        assertThat(masks(today)).allMatch(Optional::isEmpty);
    }

    @Test
    void otherObjectsOfAReleasedWorkerStayAndGetTheirOwnMasks() {
        FrameRange first = keys.chunks().get(0);
        byte[] nothing = ProposalCodec.encode(PannedShot.WIDTH, PannedShot.HEIGHT, List.of());
        write(released.key(keys, first), first, List.of(nothing, nothing, nothing));

        activities.findObjects(video, progress);
        refineToday();

        assertThat(masks(released)).allMatch(Optional::isPresent);
        assertThat(masks(released).get(0)).isNotEqualTo(masks(today).get(0));
        assertThat(masks(released).get(1)).isEqualTo(masks(today).get(1));
    }
}
