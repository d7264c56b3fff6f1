package io.flowcut.activities.assembly;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.flowcut.activities.assembly.AnnotatedImages.Source;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.labels.Label;
import io.flowcut.activities.formats.labels.LabelFile;
import io.flowcut.activities.formats.labels.LabelSet;
import io.flowcut.activities.formats.labels.LabelSpill;
import io.flowcut.activities.formats.labels.LabelSummary;
import io.flowcut.activities.formats.labels.ReadOptions;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.StillImage;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.input.VideoIds;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.SelectRequest;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Makes the segments of a YOLO, COCO, YouTube-VIS, LabelMe or Pascal VOC dataset. Its masks have the score 1, like corrected tracks, and pass no filter: an object
 * that was left out would be learned as background. An image is a video of one frame, also if it shows only background. Good for one dataset.
 */
final class AnnotatedSelector {

    private final Storage storage;
    private final SelectRequest request;
    private final Location place;
    private final StepProgress progress;
    private final Set<String> classes = new LinkedHashSet<>();
    private final AnnotatedImages images;

    private int read;
    private long empty;
    private long background;
    private long withoutFile;
    private long incomplete;
    private long withoutMask;

    private AnnotatedSelector(Storage storage, SelectRequest request, StepProgress progress, AnnotatedImages images) {
        this.images = images;
        this.storage = storage;
        this.request = request;
        this.progress = progress;
        place = Location.of(request.labels());
    }

    /** @throws FlowCutException of type BadInput when it is malformed or of another format, or has no masks or no images */
    static SegmentSelection process(Storage storage, SelectRequest request, StepProgress progress) {
        Location place = Location.of(request.labels());
        ReadOptions options =
                ReadOptions.parse("assembly.format", request.config().format(), List.of(), "--set assembly.format=");
        return LabelSet.with(storage, place, options, folder -> false, progress, set -> {
            if (!AnnotatedImages.FORMATS.contains(set.format())) {
                throw needsPrompts(
                        place,
                        "holds " + set.format().title()
                                + ", not a YOLO, COCO, YouTube-VIS, LabelMe or Pascal VOC dataset");
            }
            if (set.folder().isZipped()) {
                throw badInput(place, "is a zip, and training cannot read images from a zip; unpack it");
            }
            try (SelectionWriter writer = new SelectionWriter(storage.artifacts(), request.config());
                    LabelSpill spill = new LabelSpill(storage.artifacts())) {
                AnnotatedImages images = new AnnotatedImages(storage.files(), place, set, spill);
                return new AnnotatedSelector(storage, request, progress, images).process(set, writer);
            }
        });
    }

    private SegmentSelection process(LabelSet set, SelectionWriter writer) {
        select(set, writer);
        ClassNames.check(List.copyOf(Sets.difference(classes, Set.of(ClassNames.NONE))), place.toString());
        LabelSummary summary = set.summary(List.of(backgroundImages()));
        long leftOut = summary.leftOut().values().stream().reduce(0L, Long::sum);
        Dropped dropped = new Dropped(
                0,
                0,
                0,
                0,
                empty + images.unlabelled(),
                0,
                0,
                0,
                new AssemblyResult.LeftOut(0, 0, 0, 0, 0, 0, leftOut));
        return writer.commit(
                request.labels(), dropped, warnings(), List.copyOf(classes), summary.line(), searchedClasses(set));
    }

    /** The classes that the dataset lists. Without a list of its own, these are the classes of its masks, and those in a file beside its labels. */
    private List<String> searchedClasses(LabelSet set) {
        return set.classes().isEmpty()
                ? Stream.concat(classes.stream(), set.classesBeside().stream())
                        .distinct()
                        .toList()
                : set.classes();
    }

    /** A clause of the summary; empty where there are none. */
    private String backgroundImages() {
        return background == 0
                ? ""
                : Markdown.count(background, "background image")
                        + (withoutFile == 0 ? "" : ", " + withoutFile + " of them without a label file");
    }

    private void select(LabelSet set, SelectionWriter writer) {
        if (images.classesWithMasks().isEmpty()) {
            throw needsPrompts(place, "has no masks to train on, only boxes or upright rectangles");
        }
        classes.addAll(set.classes());
        classes.addAll(images.classesWithMasks());
        // Several files of labels may name one image.
        Map<FileSystem.Entry, List<Source>> stills = new LinkedHashMap<>();
        for (Map<Source, LabelFile> video : images.videos()) {
            if (video.size() > 1) {
                addVideo(set, video, writer);
            } else {
                video.forEach((image, file) -> stills.computeIfAbsent(file.entry(), none -> new ArrayList<>())
                        .add(image));
            }
        }
        stills.values().forEach(this::preferObjects);
        addImages(set, stills, writer);
        if (!writer.hasObjects()) {
            images.requireFiles();
        }
    }

    /** An image that one file lists without objects is no background if another file labels it. */
    private void preferObjects(List<Source> ofOneImage) {
        if (ofOneImage.stream().anyMatch(source -> !images.labels(source).isEmpty())) {
            ofOneImage.removeIf(source -> images.labels(source).isEmpty());
        }
    }

    private record Measured(FrameSize size, String digest) {}

    private void addImages(LabelSet set, Map<FileSystem.Entry, List<Source>> stills, SelectionWriter writer) {
        long largest =
                stills.keySet().stream().mapToLong(FileSystem.Entry::size).max().orElse(0);
        for (List<FileSystem.Entry> group : Iterables.partition(stills.keySet(), Parallel.filesInMemory(largest))) {
            Map<FileSystem.Entry, Measured> measured = new ConcurrentHashMap<>();
            Parallel.forEach(group.get(0).location(), group, file -> {
                boolean hasLabels = stills.getOrDefault(file, List.of()).stream()
                        .anyMatch(image -> !images.labels(image).isEmpty());
                measure(file, hasLabels).ifPresent(image -> measured.put(file, image));
            });
            for (FileSystem.Entry file : group) {
                for (Source image : stills.getOrDefault(file, List.of())) {
                    Optional.ofNullable(measured.get(file))
                            .ifPresentOrElse(
                                    found -> addImage(set, file.location(), found, image, writer),
                                    () -> images.miss(image));
                }
            }
        }
    }

    /** Empty for a damaged image without labels, which the dataset can do without. */
    private Optional<Measured> measure(FileSystem.Entry file, boolean hasLabels) {
        try (StillImage image = new StillImage(storage, file.location())) {
            return Optional.of(new Measured(image.size(), image.digest()));
        } catch (FlowCutException e) {
            FileSystem.rethrowUnlessOfFile(e);
            if (hasLabels) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static FlowCutException needsPrompts(Location place, String cause) {
        return badInput(
                place, cause + "; convert them to mask tracks with flowcut label --prompts, and assemble its output");
    }

    /** Counts a frame that is used, and each of its objects; returns whether it has any. */
    private boolean count(LabelSet set, AnnotatedFrame frame, List<Label> labels) {
        long masks = labels.stream().filter(label -> label.shape().givesMask()).count();
        withoutMask += AnnotatedImages.objects(labels) - masks;
        set.counter().leaveOut("objects without a mask", AnnotatedImages.objects(labels) - masks);
        set.counter().leaveOut("empty or repeated masks", masks - frame.labels().size());
        frame.labels().forEach(set.counter()::add);
        set.counter().addFrames(frame.labels().isEmpty() ? 0 : 1);
        empty += frame.objects().isEmpty() ? 1 : 0;
        return !frame.objects().isEmpty();
    }

    private void addImage(LabelSet set, Location file, Measured measured, Source image, SelectionWriter writer) {
        List<Label> labels = List.copyOf(images.labels(image));
        progress.finished(++read);
        FrameSize size = measured.size();
        AnnotatedFrame frame = AnnotatedFrame.of(0, file, size, labels, /* tracked= */ false);
        if (labels.isEmpty()) {
            background++;
            withoutFile += images.isListed(image) ? 0 : 1;
        }
        if (labels.isEmpty() || count(set, frame, labels)) {
            writer.add(frame.with(frame));
            String id = VideoIds.safe(Location.stem(file.name()));
            String split = images.side(image);
            writer.endVideo(id, file.uri(), measured.digest(), 1, size, frame.ignored(), split);
        }
    }

    /** Frames with the same objects are paired as FlowCut's are. A frame without such a partner is a still image. */
    private void addVideo(LabelSet set, Map<Source, LabelFile> files, SelectionWriter writer) {
        Location first = files.values().iterator().next().location();
        Location folder = first.parent();
        VideoSource source = new VideoSource(VideoIds.safe(folder.name()), folder.uri(), Optional.empty());
        VideoInfo video = new VideoProber(storage).probe(source, any -> progress.finished(++read));
        FrameSize size = new FrameSize(video.width(), video.height());
        Deque<AnnotatedFrame> window = new ArrayDeque<>();
        Map<Integer, AnnotatedFrame> unpaired = new TreeMap<>();
        inOrder(video, files).forEach((index, image) -> {
            List<Label> given = List.copyOf(images.labels(image));
            AnnotatedFrame frame = AnnotatedFrame.of(
                    index, Objects.requireNonNull(files.get(image)).location(), size, given, /* tracked= */ true);
            if (frame.ignored() != null) {
                // Training hides the same pixels in all frames of a video.
                incomplete++;
                set.counter().leaveOut("objects in video frames with a crowd", AnnotatedImages.objects(given));
            } else if (count(set, frame, given)) {
                unpaired.put(index, frame);
                window.stream().filter(frame::pairsWith).forEach(earlier -> {
                    writer.add(earlier.with(frame));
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
        unpaired.values().forEach(frame -> writer.add(frame.with(frame)));
        String split = images.side(files.keySet().iterator().next());
        writer.endVideo(video.source().videoId(), folder.uri(), video.digest(), video.frames(), size, null, split);
    }

    /** The annotated frames by their places among all frames of their folder. */
    private SortedMap<Integer, Source> inOrder(VideoInfo video, Map<Source, LabelFile> files) {
        SortedMap<Integer, Source> ordered = new TreeMap<>();
        try (FrameSource frames = VideoIndex.open(video, storage)) {
            ToIntFunction<String> places = FrameNames.index(new ComputedList<>(video.frames(), frames::name));
            files.forEach((image, file) -> {
                int index = places.applyAsInt(Location.stem(file.location().name()));
                if (index < 0) {
                    images.miss(image);
                } else {
                    ordered.put(index, image);
                }
            });
        }
        return ordered;
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>(images.warnings());
        if (withoutMask > 0) {
            warnings.add(place + ": " + withoutMask + " objects have a box but no mask; training hides their pixels");
        }
        if (incomplete > 0) {
            warnings.add(place + ": " + incomplete + " video frames with a crowd are left out");
        }
        return warnings;
    }
}
