package io.flowcut.activities.assembly;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.labels.Label;
import io.flowcut.activities.formats.labels.LabelFile;
import io.flowcut.activities.formats.labels.LabelFormat;
import io.flowcut.activities.formats.labels.LabelSet;
import io.flowcut.activities.formats.labels.LabelSpill;
import io.flowcut.activities.formats.labels.LabelSummary;
import io.flowcut.activities.formats.labels.ReadOptions;
import io.flowcut.activities.formats.labels.Shape;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.StillImage;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.activities.video.input.NaturalOrder;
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
import java.util.Collection;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the segments of a YOLO, COCO, YouTube-VIS, LabelMe or Pascal VOC dataset. Its masks have the score 1, like corrected tracks, and pass no filter: an object
 * that was left out would be learned as background. An image is a video of one frame, also if it shows only background. Good for one dataset.
 */
final class AnnotatedSelector {
    private static final Set<LabelFormat> FORMATS =
            EnumSet.of(LabelFormat.YOLO, LabelFormat.COCO, LabelFormat.YTVIS, LabelFormat.LABELME, LabelFormat.VOC);
    private static final int NAMED = 3;

    private final Storage storage;
    private final SelectRequest request;
    private final Location place;
    private final StepProgress progress;
    private final Set<String> classes = new LinkedHashSet<>();
    private final List<String> missing = new ArrayList<>();

    /** The labels of each image, in the order in which the images were named. */
    private final Map<Source, List<Label>> byImage = new LinkedHashMap<>();

    private final Map<Source, @Nullable String> sides = new HashMap<>();
    private final List<String> warningsOfSplit = new ArrayList<>();
    private int read;
    private long empty;
    private long background;
    private long withoutFile;
    private long incomplete;
    private long withoutMask;

    /** An image with the file that labels it. Two files may give different images one name. */
    private record Source(LabelFile file, Label.Image image) {}

    AnnotatedSelector(Storage storage, SelectRequest request, StepProgress progress) {
        this.storage = storage;
        this.request = request;
        this.progress = progress;
        place = Location.of(request.labels());
    }

    /** @throws FlowCutException of type BadInput when it is malformed or of another format, or has no masks or no images */
    SegmentSelection process() {
        ReadOptions options =
                ReadOptions.parse("assembly.format", request.config().format(), List.of(), "--set assembly.format=");
        return LabelSet.with(storage, place, options, folder -> false, progress, set -> {
            try (SelectionWriter writer = new SelectionWriter(storage.artifacts(), request.config());
                    LabelSpill spill = new LabelSpill(storage.artifacts())) {
                select(set, spill, writer);
                ClassNames.check(List.copyOf(Sets.difference(classes, Set.of(ClassNames.NONE))), place.toString());
                LabelSummary summary = set.summary(List.of(backgroundImages()));
                long leftOut = summary.leftOut().values().stream().reduce(0L, Long::sum);
                Dropped dropped =
                        new Dropped(0, 0, 0, 0, empty, 0, 0, 0, new AssemblyResult.LeftOut(0, 0, 0, 0, 0, 0, leftOut));
                return writer.commit(
                        request.labels(),
                        dropped,
                        warnings(),
                        List.copyOf(classes),
                        summary.line(),
                        searchedClasses(set));
            }
        });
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

    private void select(LabelSet set, LabelSpill spill, SelectionWriter writer) {
        if (!FORMATS.contains(set.format())) {
            throw needsPrompts(
                    "holds " + set.format().title() + ", not a YOLO, COCO, YouTube-VIS, LabelMe or Pascal VOC dataset");
        }
        if (set.folder().isZipped()) {
            throw badInput(place, "is a zip, and training cannot read images from a zip; unpack it");
        }
        Set<String> withMasks = new TreeSet<>(new NaturalOrder());
        set.read((file, label) -> {
            List<Label> ofImage = byImage.computeIfAbsent(new Source(file, label.image()), image -> spill.newList());
            if (label.shape().kind() != Shape.Kind.NONE) {
                ofImage.add(label);
            }
            if (label.shape().givesMask()) {
                withMasks.add(Objects.requireNonNullElse(label.category(), ClassNames.NONE));
            }
        });
        if (withMasks.isEmpty()) {
            throw needsPrompts("has no masks to train on, only boxes or upright rectangles");
        }
        if (set.format() == LabelFormat.COCO || set.format() == LabelFormat.YTVIS) {
            leaveOutUnlabelledFiles();
        }
        classes.addAll(set.classes());
        classes.addAll(withMasks);
        // Several files of labels may name one image.
        Map<FileSystem.Entry, List<Source>> stills = new LinkedHashMap<>();
        for (Map<Source, LabelFile> video : videos(set)) {
            if (video.size() > 1) {
                addVideo(set, video, writer);
            } else {
                video.forEach((image, file) -> stills.computeIfAbsent(file.entry(), none -> new ArrayList<>())
                        .add(image));
            }
        }
        stills.values().forEach(this::preferObjects);
        addImages(set, stills, writer);
        if (!writer.hasObjects() && !missing.isEmpty()) {
            throw badInput(
                    place, "its images were not found in it or beside it: " + FolderListing.some(missing, NAMED));
        }
    }

    /** A file of many images without a single object is a test side whose labels are withheld, and no list of background. */
    private void leaveOutUnlabelledFiles() {
        Set<LabelFile> labelled = byImage.keySet().stream()
                .filter(source -> !labels(source).isEmpty())
                .map(Source::file)
                .collect(Collectors.toSet());
        int all = byImage.size();
        byImage.keySet().removeIf(source -> !labelled.contains(source.file()));
        empty += all - byImage.size();
    }

    private List<Label> labels(Source image) {
        return byImage.getOrDefault(image, List.of());
    }

    /** An image that one file lists without objects is no background if another file labels it. */
    private void preferObjects(List<Source> ofOneImage) {
        if (ofOneImage.stream().anyMatch(source -> !labels(source).isEmpty())) {
            ofOneImage.removeIf(source -> labels(source).isEmpty());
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
                        .anyMatch(image -> !labels(image).isEmpty());
                measure(file, hasLabels).ifPresent(image -> measured.put(file, image));
            });
            for (FileSystem.Entry file : group) {
                for (Source image : stills.getOrDefault(file, List.of())) {
                    Optional.ofNullable(measured.get(file))
                            .ifPresentOrElse(
                                    found -> addImage(set, file.location(), found, image, writer),
                                    () -> miss(set, image));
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

    private FlowCutException needsPrompts(String cause) {
        return badInput(
                place, cause + "; convert them to mask tracks with flowcut label --prompts, and assemble its output");
    }

    /** The frames of each video with their files. In YouTube-VIS a video is a folder. */
    private Collection<Map<Source, LabelFile>> videos(LabelSet set) {
        Map<Object, Map<Source, LabelFile>> videos = new LinkedHashMap<>();
        for (Source source : byImage.keySet()) {
            boolean frame =
                    set.format() == LabelFormat.YTVIS && source.image().name().contains("/");
            Optional<LabelFile> file = set.image(source.file(), source.image());
            if (file.isPresent()) {
                Object key =
                        frame ? List.of(source.file(), file.get().location().parent()) : source;
                videos.computeIfAbsent(key, any -> new LinkedHashMap<>()).put(source, file.get());
            } else {
                miss(set, source);
            }
            progress.finished(++read);
        }
        if (set.format() == LabelFormat.YOLO) {
            // YOLO's trainers take an image without a label file as background.
            List<LabelFile> labelled = videos.values().stream()
                    .flatMap(video -> video.values().stream())
                    .toList();
            for (LabelFile file : set.imagesBeside(labelled)) {
                Source source = new Source(file, new Label.Image(file.name(), /* frame= */ -1, 1, 1));
                videos.put(source, new HashMap<>(Map.of(source, file)));
            }
        }
        return onTheirSides(set, videos.values());
    }

    /** Notes the side of each image, and leaves out those that the dataset's own split does. */
    private Collection<Map<Source, LabelFile>> onTheirSides(LabelSet set, Collection<Map<Source, LabelFile>> videos) {
        List<Location> images = videos.stream()
                .flatMap(video -> video.values().stream())
                .map(LabelFile::location)
                .toList();
        GivenSplit split = new GivenSplit(storage.files(), place, set.folder().root(), images);
        warningsOfSplit.addAll(split.warnings());
        for (Map<Source, LabelFile> video : videos) {
            video.forEach((image, file) -> {
                if (split.leavesOut(file.location())) {
                    set.counter().leaveOut("objects outside the split", objects(labels(image)));
                } else {
                    sides.put(image, split.side(file.location(), image.file().location()));
                }
            });
            video.keySet().retainAll(sides.keySet());
        }
        videos.removeIf(Map::isEmpty);
        return videos;
    }

    private void miss(LabelSet set, Source source) {
        missing.add(FlowCutException.oneLine(source.image().name()));
        set.counter().leaveOut("objects whose images are missing", objects(labels(source)));
    }

    private static long objects(List<Label> labels) {
        return labels.stream().filter(label -> label.shape().showsObject()).count();
    }

    /** Counts a frame that is used, and each of its objects; returns whether it has any. */
    private boolean count(LabelSet set, AnnotatedFrame frame, List<Label> labels) {
        long masks = labels.stream().filter(label -> label.shape().givesMask()).count();
        withoutMask += objects(labels) - masks;
        set.counter().leaveOut("objects without a mask", objects(labels) - masks);
        set.counter().leaveOut("empty or repeated masks", masks - frame.labels().size());
        frame.labels().forEach(set.counter()::add);
        set.counter().addFrames(frame.labels().isEmpty() ? 0 : 1);
        empty += frame.objects().isEmpty() ? 1 : 0;
        return !frame.objects().isEmpty();
    }

    private void addImage(LabelSet set, Location file, Measured measured, Source image, SelectionWriter writer) {
        List<Label> labels = List.copyOf(labels(image));
        progress.finished(++read);
        FrameSize size = measured.size();
        AnnotatedFrame frame = AnnotatedFrame.of(0, file, size, labels, /* tracked= */ false);
        if (labels.isEmpty()) {
            background++;
            withoutFile += byImage.containsKey(image) ? 0 : 1;
        }
        if (labels.isEmpty() || count(set, frame, labels)) {
            writer.add(frame.with(frame));
            String id = VideoIds.safe(Location.stem(file.name()));
            String split = sides.get(image);
            writer.endVideo(
                    id, file.uri(), measured.digest(), 1, size, Provenance.ANNOTATED_DATASET, frame.ignored(), split);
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
        inOrder(set, video, files).forEach((index, image) -> {
            List<Label> given = List.copyOf(labels(image));
            AnnotatedFrame frame = AnnotatedFrame.of(
                    index, Objects.requireNonNull(files.get(image)).location(), size, given, /* tracked= */ true);
            if (frame.ignored() != null) {
                // Training hides the same pixels in all frames of a video.
                incomplete++;
                set.counter().leaveOut("objects in video frames with a crowd", objects(given));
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
        String split = sides.get(files.keySet().iterator().next());
        writer.endVideo(
                video.source().videoId(),
                folder.uri(),
                video.digest(),
                video.frames(),
                size,
                Provenance.ANNOTATED_DATASET,
                null,
                split);
    }

    /** The annotated frames by their places among all frames of their folder. */
    private SortedMap<Integer, Source> inOrder(LabelSet set, VideoInfo video, Map<Source, LabelFile> files) {
        SortedMap<Integer, Source> ordered = new TreeMap<>();
        try (FrameSource frames = VideoIndex.open(video, storage)) {
            ToIntFunction<String> places = FrameNames.index(new ComputedList<>(video.frames(), frames::name));
            files.forEach((image, file) -> {
                int index = places.applyAsInt(Location.stem(file.location().name()));
                if (index < 0) {
                    miss(set, image);
                } else {
                    ordered.put(index, image);
                }
            });
        }
        return ordered;
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>(warningsOfSplit);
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
