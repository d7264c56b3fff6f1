package io.flowcut.activities.assembly;

import com.google.common.collect.Sets;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.labels.Label;
import io.flowcut.activities.formats.labels.LabelFile;
import io.flowcut.activities.formats.labels.LabelFormat;
import io.flowcut.activities.formats.labels.LabelSet;
import io.flowcut.activities.formats.labels.LabelSpill;
import io.flowcut.activities.formats.labels.Shape;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.activities.video.input.NaturalOrder;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The images of a YOLO, COCO, YouTube-VIS, LabelMe or Pascal VOC dataset, with their labels and their splits. */
public final class AnnotatedImages {
    public static final Set<LabelFormat> FORMATS = Sets.immutableEnumSet(
            LabelFormat.YOLO, LabelFormat.COCO, LabelFormat.YTVIS, LabelFormat.LABELME, LabelFormat.VOC);

    private static final int NAMED = 3;

    private final FileSystem files;
    private final Location place;
    private final LabelSet set;

    /** The labels of each image, in the order in which the images were named. */
    private final Map<Source, List<Label>> byImage = new LinkedHashMap<>();

    private final Map<Source, @Nullable String> sides = new HashMap<>();
    private final Set<String> withMasks = new TreeSet<>(new NaturalOrder());
    private final List<String> missing = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private int unlabelled;

    /** An image with the file that labels it. Two files may give different images one name. */
    public record Source(LabelFile file, Label.Image image) {}

    /**
     * Reads all labels.
     *
     * @param place the file or folder that the user gave
     * @param spill holds the labels for as long as they are needed
     */
    public AnnotatedImages(FileSystem files, Location place, LabelSet set, LabelSpill spill) {
        this.files = files;
        this.place = place;
        this.set = set;
        set.read((file, label) -> {
            List<Label> ofImage = byImage.computeIfAbsent(new Source(file, label.image()), image -> spill.newList());
            if (label.shape().kind() != Shape.Kind.NONE) {
                ofImage.add(label);
            }
            if (label.shape().givesMask()) {
                withMasks.add(Objects.requireNonNullElse(label.category(), ClassNames.NONE));
            }
        });
        if (set.format() == LabelFormat.COCO || set.format() == LabelFormat.YTVIS) {
            leaveOutUnlabelledFiles();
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
        unlabelled = all - byImage.size();
    }

    public List<Label> labels(Source image) {
        return byImage.getOrDefault(image, List.of());
    }

    /** The classes of which some object has a mask. */
    Set<String> classesWithMasks() {
        return withMasks;
    }

    /** The number of images in files without any object. */
    int unlabelled() {
        return unlabelled;
    }

    /** Whether a file of labels names an image. */
    boolean isListed(Source image) {
        return byImage.containsKey(image);
    }

    /** The split of an image of {@link #videos}; null where the dataset does not say. */
    public @Nullable String side(Source image) {
        return sides.get(image);
    }

    /** The frames of each video with their files. In YouTube-VIS a video is a folder. */
    public Collection<Map<Source, LabelFile>> videos() {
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
                miss(source);
            }
            set.progress().finished(0);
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
        return onTheirSides(videos.values());
    }

    /** Notes the side of each image, and leaves out those that the dataset's own split does. */
    private Collection<Map<Source, LabelFile>> onTheirSides(Collection<Map<Source, LabelFile>> videos) {
        List<Location> images = videos.stream()
                .flatMap(video -> video.values().stream())
                .map(LabelFile::location)
                .toList();
        GivenSplit split = new GivenSplit(files, place, set.folder().root(), images);
        warnings.addAll(split.warnings());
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

    void miss(Source source) {
        missing.add(FlowCutException.oneLine(source.image().name()));
        set.counter().leaveOut("objects whose images are missing", objects(labels(source)));
    }

    static long objects(List<Label> labels) {
        return labels.stream().filter(label -> label.shape().showsObject()).count();
    }

    /** Fails if no image was usable because their files were not found. */
    public void requireFiles() {
        if (!missing.isEmpty()) {
            throw FlowCutException.badInput(
                    place, "its images were not found in it or beside it: " + FolderListing.some(missing, NAMED));
        }
    }

    public List<String> warnings() {
        List<String> all = new ArrayList<>(warnings);
        if (!missing.isEmpty()) {
            all.add(place + ": left out, since their images are missing or damaged: "
                    + FolderListing.some(missing, NAMED));
        }
        return all;
    }
}
