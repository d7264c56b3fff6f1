package io.flowcut.activities.formats.export;

import com.google.common.collect.Streams;
import io.flowcut.activities.classes.CropFiles;
import io.flowcut.activities.classes.ExampleFolder;
import io.flowcut.activities.classes.TrackEmbeddings;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.FramesOrGrey;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.SafeNames;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Crops of tracks as examples of their classes: for a person to sort, or for {@code flowcut label --examples}. */
public record ExampleExport(LabelledDataset dataset, DatasetImages images) {

    /** Tracks of a class that are written: as many as a person looks through at a glance. */
    private static final int MOST = 30;

    private static final Logger LOG = LoggerFactory.getLogger(ExampleExport.class);

    private record View(LabelledVideo video, long track, int category, double score, TrackMask mask) {}

    static long write(Export export) {
        return export.toImageFolder(
                (images, pipeline, folder) -> new ExampleExport(export.dataset(), images).writeBest(folder));
    }

    /** Writes {@code CLASS/VIDEO_TRACK.png} for the best tracks of each class; returns how many. */
    private long writeBest(OutputFolder output) {
        Comparator<View> bestFirst = Comparator.comparingDouble(View::score).reversed();
        Comparator<View> bySize =
                Comparator.comparingLong(view -> view.mask().mask().area());
        Map<Integer, List<View>> best = new TreeMap<>();
        for (LabelledVideo video : dataset.videos()) {
            for (LabelledTrack track : dataset.eachTrack(video)) {
                List<View> ofClass = best.computeIfAbsent(track.category(), category -> new ArrayList<>());
                views(video, track).max(bySize).ifPresent(ofClass::add);
                ofClass.sort(bestFirst);
                if (ofClass.size() > MOST) {
                    ofClass.remove(MOST);
                }
            }
        }
        List<View> chosen = best.values().stream().flatMap(List::stream).toList();
        cut(chosen, (view, crop) -> {
            String folder = SafeNames.require(ExampleFolder.folderOf(name(view)), "a class");
            String file = SafeNames.require(view.video().name().replace('/', '_') + "_" + view.track(), "a video");
            output.write(folder + "/" + file + ".png", CropFiles.encode(crop));
        });
        return chosen.size();
    }

    /** Tells the class and the crops of each track that a person named. */
    public void namedByPeople(BiConsumer<String, ObjectCrop> found) {
        for (LabelledVideo video : dataset.videos()) {
            Set<Long> named = dataset.namedByPeople(video);
            if (!named.isEmpty()) {
                List<View> views = Streams.stream(dataset.eachTrack(video))
                        .filter(track -> named.contains(track.id()))
                        .flatMap(track -> views(video, track))
                        .toList();
                try {
                    cut(views, (view, crop) -> found.accept(name(view), crop));
                } catch (FlowCutException e) {
                    if (!FramesOrGrey.isMissing(e) || dataset.videos().size() == 1) {
                        throw e;
                    }
                    LOG.warn("the named tracks of {} cannot be used as examples: {}", video.name(), e.getMessage());
                }
            }
        }
    }

    private String name(View view) {
        String name = dataset.classNames().getOrDefault(view.category(), ClassNames.NONE);
        return name.isEmpty() ? String.valueOf(view.category()) : name;
    }

    private static Stream<View> views(LabelledVideo video, LabelledTrack track) {
        List<TrackMask> seen =
                track.masks().stream().filter(mask -> mask.mask().area() > 0).toList();
        return TrackEmbeddings.views(seen).stream()
                .map(mask -> new View(video, track.id(), track.category(), track.score(), mask));
    }

    /** Reads each video once, from its start to its end. */
    private void cut(List<View> views, BiConsumer<View, ObjectCrop> cropped) {
        Map<LabelledVideo, List<View>> byVideo = views.stream()
                .sorted(Comparator.comparingInt(view -> view.mask.frame()))
                .collect(Collectors.groupingBy(View::video, LinkedHashMap::new, Collectors.toList()));
        byVideo.forEach((video, ofVideo) -> {
            try (DatasetImages.Frames frames = images.open(video)) {
                for (View view : ofVideo) {
                    cropped.accept(
                            view, ObjectCrop.of(frames.read(view.mask.frame()).get(), view.mask.mask()));
                }
            }
        });
    }
}
