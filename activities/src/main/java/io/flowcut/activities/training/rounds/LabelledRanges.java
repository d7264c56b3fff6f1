package io.flowcut.activities.training.rounds;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.LabelRun;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The frames of a dataset's videos that the user had labelled. A dataset does not say it, but the label outputs that it names do. */
final class LabelledRanges {

    private final Map<String, List<LabelledFrames>> byDigest = new HashMap<>();

    LabelledRanges(AssembledDataset dataset, FileSystem files) {
        dataset.labels().stream()
                .filter(LabelRun::mayBeIn)
                .map(Location::of)
                .filter(files::isFolder)
                .flatMap(folder -> LabelRun.find(files, folder).stream())
                .flatMap(run -> run.videos().stream())
                .forEach(video -> byDigest.computeIfAbsent(video.digest(), none -> new ArrayList<>())
                        .add(video.coverage().frames()));
    }

    /** The ranges of a video; empty where no label output has it any more. */
    Optional<List<LabelledFrames>> of(DatasetVideo video) {
        return Optional.ofNullable(byDigest.get(video.digest()));
    }
}
