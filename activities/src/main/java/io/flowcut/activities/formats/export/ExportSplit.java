package io.flowcut.activities.formats.export;

import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.workflows.config.AssemblyConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Which videos of an export are for validation: those of an assembled dataset's own split, or else those that {@link Split} chooses. */
final class ExportSplit {

    private static final double VAL_SHARE = 0.2;

    private ExportSplit() {}

    /** @param hasObjects whether the format keeps any object of a video */
    static Predicate<LabelledVideo> validation(
            Export export, DatasetImages images, Predicate<LabelledVideo> hasObjects) {
        LabelledDataset dataset = export.dataset();
        if (dataset.isAssembled()) {
            if (dataset.videos().stream().noneMatch(dataset::validates)) {
                export.note(
                        "nothing is kept for validation, since the dataset has all these videos on its training side");
            }
            return dataset::validates;
        }
        List<Split.Video> videos = new ArrayList<>();
        for (LabelledVideo video : dataset.videos()) {
            // Segments of one video are videos of their own in a training dataset, but their frames share a folder.
            String first = dataset.frameNames(video).get(0);
            String folder = first.contains("/") ? first.substring(0, first.lastIndexOf('/')) : "/" + video.name();
            Optional<SourceVideo> source = images.source(video);
            videos.add(new Split.Video(
                    source.map(SourceVideo::digest).orElse(folder),
                    source.map(SourceVideo::uri).orElse(folder),
                    video.frames(),
                    hasObjects.test(video),
                    Optional.empty(),
                    () -> images.sample(video),
                    source.map(one -> new Split.LabelledFile(one.sharesSide(), () -> images.ends(one)))));
        }
        Set<String> chosen = new Split(VAL_SHARE, AssemblyConfig.DEFAULT.seed(), export::note).validation(videos);
        if (chosen.isEmpty()) {
            export.note(Split.whyNone(
                    videos.stream().filter(Split.Video::hasObjects).count()));
        }
        return video -> chosen.contains(videos.get(video.index()).content());
    }
}
