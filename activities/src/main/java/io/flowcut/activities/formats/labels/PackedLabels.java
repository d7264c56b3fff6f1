package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.labels.LabelReader.LabelSink;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.TrackMask;
import java.util.List;

/** An output of FlowCut's in the packed layout. */
record PackedLabels(LabelFile manifest, LabelledDataset dataset) implements LabelReader {
    @Override
    public List<String> classes() {
        return dataset.categories().stream().map(VisFile.Category::name).toList();
    }

    @Override
    public void read(LabelSink sink) {
        List<String> classes = classes();
        for (LabelledVideo video : dataset.videos()) {
            List<Label.Image> images = ComputedList.of(
                    dataset.frameNames(video), name -> Label.Image.named(name, video.width(), video.height()));
            images.forEach(image -> sink.accept(manifest, Label.of(image)));
            for (LabelledTrack track : dataset.eachTrack(video)) {
                String name = classes.get(track.category() - 1);
                for (TrackMask mask : track.masks()) {
                    Label label = new Label(images.get(mask.frame()), track.id(), name, Shape.of(mask.mask()));
                    sink.accept(manifest, Scores.isChecked(mask.score()) ? label : label.predicted(mask.score()));
                }
            }
        }
    }
}
