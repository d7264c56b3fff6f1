package io.flowcut.activities.assembly;

import io.flowcut.activities.assembly.DatasetVideos.IndexedVideo;
import io.flowcut.activities.assembly.SegmentSelector.SelectedSegment;
import io.flowcut.activities.dataset.FrameNames;
import io.flowcut.activities.dataset.labels.Label;
import io.flowcut.activities.dataset.labels.LabelReader;
import io.flowcut.activities.dataset.labels.VisLabels;
import io.flowcut.activities.dataset.labels.YoloLabels;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.step.StepProgress;
import io.flowcut.activities.storage.ComputedList;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.Storage;
import io.flowcut.activities.storage.WorkFolder;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.StillImage;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.activities.video.input.VideoIds;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.SelectRequest;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes the segments of a YOLO, COCO or YouTube-VIS dataset. Its masks have the score 1, like corrected tracks, and pass no filter: an object
 * that was left out would be learned as background. An image is a video of one frame. Good for one dataset.
 */
final class AnnotatedSelector {
    static final String LABELLED_BY = "annotated dataset";

    private static final int NAMED = 3;

    private final Storage storage;
    private final SelectRequest request;
    private final Location place;
    private final StepProgress progress;
    private final Set<String> classes = new LinkedHashSet<>();
    private final List<String> missing = new ArrayList<>();
    private int read;
    private long segments;
    private long empty;
    private long incomplete;
    private long withoutMask;

    AnnotatedSelector(Storage storage, SelectRequest request, StepProgress progress) {
        this.storage = storage;
        this.request = request;
        this.progress = progress;
        place = Location.of(request.labels());
    }

    /** @throws FlowCutException of type BadInput when it is malformed or of another format, or has no masks or no images */
    SegmentSelection process() {
        try (WorkFolder copies = new WorkFolder();
                SelectionWriter writer = new SelectionWriter(storage.artifacts())) {
            DatasetFiles files = new DatasetFiles(storage.files(), place, copies.path());
            try {
                select(files, writer);
            } catch (FlowCutException e) {
                throw files.ofOriginals(e);
            }
            ClassNames.check(
                    classes.stream()
                            .filter(name -> !name.equals(ClassNames.NONE))
                            .toList(),
                    place.toString());
            return writer.commit(
                    request.labels(), new Dropped(0, 0, 0, 0, empty, 0, 0), warnings(), List.copyOf(classes));
        }
    }

    private void select(DatasetFiles files, SelectionWriter writer) {
        boolean masks = false;
        for (LabelReader reader : files.readers()) {
            if (reader.json().isEmpty() && !(reader instanceof YoloLabels)) {
                throw needsPrompts("holds " + reader.format() + ", not a YOLO, COCO or YouTube-VIS dataset");
            }
            try (LabelsByImage labels = new LabelsByImage()) {
                reader.read(label -> {
                    labels.add(label);
                    progress.finished(++read);
                });
                if (!labels.hasMasks()) {
                    continue;
                }
                masks = true;
                reader.classes().stream().filter(name -> !name.isBlank()).forEach(classes::add);
                classes.addAll(labels.classes());
                for (Map<Label.Image, Location> video : videos(files, reader, labels)) {
                    String split = files.split(video.values().iterator().next());
                    if (video.size() == 1) {
                        video.forEach((image, file) -> addImage(file, labels.of(image), split, writer));
                    } else {
                        addVideo(video, labels, split, writer);
                    }
                }
            }
        }
        if (!masks) {
            throw needsPrompts("has no masks to train on, only boxes or upright rectangles");
        }
        if (segments == 0 && !missing.isEmpty()) {
            throw FlowCutException.badInput(
                    place.toString(),
                    "its images were not found in it or beside it: " + FolderListing.some(missing, NAMED));
        }
    }

    private FlowCutException needsPrompts(String cause) {
        return FlowCutException.badInput(
                place.toString(),
                cause + "; make mask tracks of them with flowcut label --prompts, and assemble its output");
    }

    /** The frames of each video with their files. In YouTube-VIS a video is a folder. */
    private Collection<Map<Label.Image, Location>> videos(
            DatasetFiles files, LabelReader reader, LabelsByImage labels) {
        Map<Location, Map<Label.Image, Location>> videos = new LinkedHashMap<>();
        for (Label.Image image : labels.images()) {
            files.image(reader, image)
                    .ifPresentOrElse(
                            file -> videos.computeIfAbsent(
                                            reader instanceof VisLabels
                                                            && image.name().contains("/")
                                                    ? file.parent()
                                                    : file,
                                            any -> new LinkedHashMap<>())
                                    .put(image, file),
                            () -> missing.add(FlowCutException.oneLine(image.name())));
            progress.finished(++read);
        }
        return videos.values();
    }

    private void addImage(Location file, List<Label> labels, @Nullable String split, SelectionWriter writer) {
        progress.finished(++read);
        if (labels.isEmpty()) {
            empty++;
            return;
        }
        try (StillImage image = new StillImage(storage, file)) {
            FrameSize size = image.size();
            AnnotatedFrame frame = AnnotatedFrame.of(0, file, size, labels, false);
            withoutMask += labels.stream()
                    .filter(label ->
                            label.shape().showsObject() && !label.shape().givesMask())
                    .count();
            if (frame.objects().isEmpty()) {
                empty++;
                return;
            }
            add(frame.with(frame), writer);
            writer.endVideo((offset, count) -> new IndexedVideo(
                    VideoIds.safe(Location.stem(file.name())),
                    file.uri(),
                    image.digest(),
                    1,
                    size.width(),
                    size.height(),
                    LABELLED_BY,
                    offset,
                    count,
                    frame.ignored(),
                    split));
        }
    }

    /** Frames with the same objects are paired as FlowCut's are. A frame without such a partner is a still image. */
    private void addVideo(
            Map<Label.Image, Location> files, LabelsByImage labels, @Nullable String split, SelectionWriter writer) {
        Location folder = files.values().iterator().next().parent();
        VideoInfo video = new VideoProber(storage)
                .probe(
                        new VideoSource(VideoIds.safe(folder.name()), folder.uri(), Optional.empty()),
                        any -> progress.finished(++read));
        FrameSize size = new FrameSize(video.width(), video.height());
        Deque<AnnotatedFrame> window = new ArrayDeque<>();
        Map<Integer, AnnotatedFrame> unpaired = new TreeMap<>();
        inOrder(video, files).forEach((index, image) -> {
            AnnotatedFrame frame =
                    AnnotatedFrame.of(index, Objects.requireNonNull(files.get(image)), size, labels.of(image), true);
            if (frame.ignored() != null) {
                // Training hides the same pixels in all frames of a video.
                incomplete++;
            } else if (frame.objects().isEmpty()) {
                empty++;
            } else {
                unpaired.put(index, frame);
                window.stream().filter(frame::pairsWith).forEach(earlier -> {
                    add(earlier.with(frame), writer);
                    unpaired.remove(earlier.index());
                    unpaired.remove(index);
                });
            }
            window.addFirst(frame);
            if (window.size() > request.config().maxGap()) {
                window.removeLast();
            }
            progress.finished(++read);
        });
        unpaired.values().forEach(frame -> add(frame.with(frame), writer));
        writer.endVideo((offset, count) -> new IndexedVideo(
                video.source().videoId(),
                folder.uri(),
                video.digest(),
                video.frames(),
                size.width(),
                size.height(),
                LABELLED_BY,
                offset,
                count,
                null,
                split));
    }

    /** The annotated frames by their places among all frames of their folder. */
    private SortedMap<Integer, Label.Image> inOrder(VideoInfo video, Map<Label.Image, Location> files) {
        SortedMap<Integer, Label.Image> ordered = new TreeMap<>();
        try (FrameSource frames = VideoIndex.open(video, storage)) {
            ToIntFunction<String> places = FrameNames.index(new ComputedList<>(video.frames(), frames::name));
            files.forEach((image, file) -> {
                int index = places.applyAsInt(Location.stem(file.name()));
                if (index < 0) {
                    missing.add(FlowCutException.oneLine(image.name()));
                } else {
                    ordered.put(index, image);
                }
            });
        }
        return ordered;
    }

    private void add(SelectedSegment segment, SelectionWriter writer) {
        writer.add(segment);
        segments++;
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (!missing.isEmpty()) {
            warnings.add(place + ": left out, since their images are missing or damaged: "
                    + FolderListing.some(missing, NAMED));
        }
        if (withoutMask > 0) {
            warnings.add(place + ": " + withoutMask + " objects have a box but no mask; training hides their pixels");
        }
        if (incomplete > 0) {
            warnings.add(place + ": " + incomplete + " video frames with a crowd are left out");
        }
        return warnings;
    }
}
