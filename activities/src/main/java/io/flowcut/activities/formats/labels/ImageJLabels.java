package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.labels.ImageJRoi.Mark;
import io.flowcut.activities.formats.labels.ImageJRoi.Place;
import io.flowcut.activities.formats.labels.ReadOptions.Variant;
import io.flowcut.activities.image.ImageNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The regions that ImageJ's ROI Manager saves: a zip or a folder of them for each video, or a zip for each frame as Cellpose writes it. Where people
 * gave the regions of several frames the same names, these are identities.
 */
final class ImageJLabels implements LabelReader {
    private static final String SET_SUFFIX = "(?i)(^|[-_. ]+)(roi_?set|rois?)";

    private final ReadOptions options;
    private final LabelFolder folder;
    private final List<RoiSet> sets = new ArrayList<>();
    private final Map<String, Long> identities = new HashMap<>();

    /** The names of the images in each folder, without their endings. */
    private final Map<Location, Set<String>> stems = new HashMap<>();

    private boolean splines;
    private boolean unplaced;

    /** Whether a region has a page, but no place on the axes of a hyperstack. */
    private boolean paged;

    /** The regions of one zip or folder, and what all of them show together. */
    private static final class RoiSet {
        final List<LabelFile> files = new ArrayList<>();
        final Set<Integer> channels = new HashSet<>();
        boolean placed;
        boolean timed;
        boolean beyondFirst;

        /** That of its video, or of its frame. */
        String name = "";

        boolean ofOneFrame;
    }

    ImageJLabels(List<LabelFile> files, LabelFolder folder, ReadOptions options, StepProgress progress) {
        this.options = options;
        this.folder = folder;
        Map<String, RoiSet> byOwner = new LinkedHashMap<>();
        files.forEach(file ->
                byOwner.computeIfAbsent(owner(file), none -> new RoiSet()).files.add(file));
        byOwner.forEach((owner, set) -> {
            for (LabelFile file : set.files) {
                ImageJRoi roi = new ImageJRoi(file);
                splines |= roi.isSpline();
                for (Mark mark : roi.marks()) {
                    Place place = mark.place();
                    set.placed |= place.page() > 0 || place.slice() > 0 || place.time() > 0;
                    paged |= place.page() > 0 && place.slice() <= 0 && place.time() <= 0;
                    set.beyondFirst |= place.page() > 1 || place.slice() > 1 || place.time() > 1;
                    set.timed |= place.time() > 1;
                    set.channels.add(place.channel());
                }
                progress.finished(0);
            }
            name(set, owner, byOwner.size() > 1);
            sets.add(set);
        });
        findIdentities();
    }

    /** The path of a region's zip or folder; its own where it is named after a video, or an image beside it. */
    private String owner(LabelFile file) {
        String stem = Location.stem(file.location().name());
        boolean named = !file.zipped()
                && (options.videos().names().contains(stem)
                        || stems(file.location().parent()).contains(stem));
        return named ? Location.stemOfPath(file.name()) : file.name().replaceFirst("(?i)(\\.zip)?/[^/]*$", "");
    }

    private Set<String> stems(Location place) {
        return stems.computeIfAbsent(
                place,
                any -> folder.in(place).keySet().stream()
                        .filter(ImageNames::isImage)
                        .map(Location::stem)
                        .collect(Collectors.toSet()));
    }

    /**
     * Regions that were drawn on a single image have no position, or the first. They belong to the frame that their zip is named after, unless that
     * name is a video's.
     */
    private void name(RoiSet set, String owner, boolean several) {
        int slash = owner.lastIndexOf('/');
        String stem = owner.substring(slash + 1).replaceFirst(SET_SUFFIX + (set.placed ? "[-_ (]*\\d*\\)?$" : "$"), "");
        set.name = stem.isEmpty() ? owner.substring(0, Math.max(0, slash)) : owner.substring(0, slash + 1) + stem;
        LabelFile file = set.files.get(0);
        Location place = file.zipped()
                ? file.location().parent().parent()
                : file.location().parent();
        boolean numbered = stem.matches("(?s).*\\d") && (several || !set.placed);
        set.ofOneFrame = !set.beyondFirst
                && !options.videos().names().contains(stem)
                && (numbered || stems(place).contains(stem));
        unplaced |= !set.placed && !set.ofOneFrame;
    }

    /** From 1; 0 where the region does not say. As in a stack, slices are frames where there are no times. */
    private int frame(RoiSet set, Place place) {
        int along = set.timed || options.videos().slice() > 0
                ? place.time()
                : place.slice() > 0 ? place.slice() : place.time();
        return along > 0 ? along : place.page();
    }

    /** Regions of another channel show the same objects, so they are used unless the chosen channel has its own. */
    private boolean isInPlane(RoiSet set, Place place) {
        int channel = options.videos().channel();
        int slice = options.videos().slice();
        boolean otherChannel =
                channel > 0 && set.channels.contains(channel) && place.channel() > 0 && place.channel() != channel;
        return !otherChannel && (slice == 0 || place.slice() <= 0 || place.slice() == slice);
    }

    private Label.Image image(RoiSet set, Place place) {
        Label.Image image = Label.Image.named(set.name, 0, 0);
        return set.ofOneFrame ? image : image.at(Math.max(1, frame(set, place)));
    }

    /** Names are identities if people chose all of them, none is given twice in a frame, and one comes again in another. */
    private void findIdentities() {
        Set<List<Object>> seen = new HashSet<>();
        Map<String, Long> numbers = new HashMap<>();
        for (RoiSet set : sets) {
            for (LabelFile file : set.files) {
                ImageJRoi roi = new ImageJRoi(file);
                for (Mark mark : roi.marks()) {
                    // Cellpose and scripts count the regions of each image again.
                    if (ImageJRoi.isOwnName(roi.name()) || roi.name().matches("[\\dF-]+")) {
                        return;
                    }
                    if (isInPlane(set, mark.place()) && !seen.add(List.of(roi.name(), image(set, mark.place())))) {
                        return;
                    }
                    numbers.putIfAbsent(roi.name(), numbers.size() + 1L);
                }
            }
        }
        if (seen.size() > numbers.size() && !options.has(Variant.NO_IDENTITIES)) {
            identities.putAll(numbers);
        }
    }

    @Override
    public List<String> variant() {
        return List.of(
                identities.isEmpty()
                        ? ""
                        : "names are identities, unless you pass " + options.choosing(Variant.NO_IDENTITIES),
                unplaced ? "regions without a position are assigned to the first frame" : "",
                paged && options.videos().channel() + options.videos().slice() > 0
                        ? "positions without a channel and a slice count frames, and not the pages of the hyperstack"
                        : "",
                splines ? "splines are read as the polygons of their points" : "");
    }

    @Override
    public OptionalInt firstFrame() {
        return sets.stream().anyMatch(set -> set.ofOneFrame) ? OptionalInt.empty() : OptionalInt.of(1);
    }

    @Override
    public void read(LabelSink sink) {
        for (RoiSet set : sets) {
            for (LabelFile file : set.files) {
                ImageJRoi roi = new ImageJRoi(file);
                roi.leftOut().ifPresent(sink::leaveOut);
                for (Mark mark : roi.marks()) {
                    if (!isInPlane(set, mark.place())) {
                        sink.leaveOut("regions of other channels or slices");
                    } else if (set.beyondFirst && frame(set, mark.place()) <= 0) {
                        sink.leaveOut("regions without a position among others that have one");
                    } else {
                        sink.accept(
                                file,
                                new Label(image(set, mark.place()), identities.get(roi.name()), null, mark.shape()));
                    }
                }
            }
        }
    }
}
