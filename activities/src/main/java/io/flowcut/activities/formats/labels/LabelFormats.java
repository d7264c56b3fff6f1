package io.flowcut.activities.formats.labels;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.google.common.collect.Lists;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.formats.json.JsonFile;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Recognises the format of a file or a folder of labels. Files are fetched kind by kind, and frames never are. */
final class LabelFormats {
    /** Rows that tell MOTChallenge's text from YOLO's. */
    private static final int SAMPLED = 50;

    /** What COCO keeps beside its instances. */
    private static final String COCO_COMPANIONS = "(captions|image_info|stuff|panoptic|labels)_.*";

    private final LabelFolder folder;
    private final ReadOptions options;
    private final Predicate<Location> isVideo;
    private final StepProgress progress;
    private final Map<LabelFormat, List<LabelFile>> found = new EnumMap<>(LabelFormat.class);

    /** What was recognised and cannot be read. */
    private final Set<String> foreign = new LinkedHashSet<>();

    private final Set<LabelFile> seen = new HashSet<>();

    LabelFormats(LabelFolder folder, ReadOptions options, Predicate<Location> isVideo, StepProgress progress) {
        this.folder = folder;
        this.options = options;
        this.isVideo = isVideo;
        this.progress = progress.tally("label files checked");
    }

    /** @throws FlowCutException of type BadInput when there are no labels, or labels of several formats */
    LabelFormat choose() {
        recognise();
        // Beside other labels, a zip is more likely their copy or the frames. CVAT's tasks come as either.
        List<LabelFile> zips = folder.matching(".*\\.zip");
        if (!zips.isEmpty() && found.keySet().stream().allMatch(LabelFormat.CVAT::equals)) {
            folder.unpack(zips);
            recognise();
        }
        // Beside other labels, regions are more likely their copy or a part of the scene.
        if (found.isEmpty() || options.formats().contains(LabelFormat.IMAGEJ)) {
            folder.unpack(folder.matching(".*\\.zip"));
            folder.fetch(fresh(".*\\.roi")).forEach(file -> add(LabelFormat.IMAGEJ, file));
        }
        List<LabelFormat> allowed =
                found.keySet().stream().filter(options::allows).toList();
        if (allowed.size() == 1) {
            return allowed.get(0);
        }
        String held = found.keySet().stream().map(LabelFormat::title).collect(Collectors.joining(" and "));
        String cause;
        if (allowed.size() > 1) {
            cause = "holds " + held + "; name the folder or the file of one of them, or choose with "
                    + options.choosing(allowed.get(0));
        } else if (!found.isEmpty()) {
            cause = "holds " + held + ", and not the format that was chosen";
        } else if (!foreign.isEmpty()) {
            cause = "holds " + foreign.iterator().next() + "; FlowCut reads " + LabelFormat.ALL;
        } else {
            cause = "no labels; expected " + LabelFormat.ALL;
        }
        throw FlowCutException.badInput(folder.root(), cause);
    }

    List<LabelReader> readers(LabelFormat format) {
        List<LabelFile> files = found.getOrDefault(format, List.of());
        return switch (format) {
            // A sequence of MOTChallenge has detections beside its ground truth.
            case MOT -> List.of(MotLabels.of(preferring(files, "/gt/"), folder, options, progress));
            case YOLO -> List.of(new YoloLabels(files, LabelClasses.find(folder), options, progress));
            case COCO -> List.of(new CocoLabels(withoutCompanions(files), options, progress));
            case YTVIS -> files.stream().<LabelReader>map(VisLabels::new).toList();
            case PACKED ->
                files.stream()
                        .<LabelReader>map(file -> new PackedLabels(file, folder.packed(file)))
                        .toList();
            case CVAT -> files.stream().<LabelReader>map(CvatLabels::new).toList();
            case LABELME -> List.of(new LabelMeLabels(files, folder, options, progress));
            case VOC -> List.of(new VocLabels(files, folder, progress));
            case IMAGEJ -> List.of(new ImageJLabels(files, folder, options, progress));
            case PNG, TIFF -> List.of(new PngLabels(format, folder.fetch(files), folder));
        };
    }

    private void recognise() {
        folder.fetch(fresh(".*\\.json")).forEach(this::json);
        folder.fetch(fresh(".*\\.xml")).forEach(this::xml);
        text(folder.fetch(fresh("(?!.*/(man|res)_track\\.txt$).*\\.(txt|csv|tsv)")));
        fresh(".*/" + VocLabels.INSTANCES + "/.*\\.png").forEach(file -> add(LabelFormat.VOC, file));
        // Cellpose puts its masks beside the frames.
        if (found.keySet().stream().noneMatch(options::allows)) {
            fresh(".*_cp_masks\\.png").forEach(file -> add(LabelFormat.PNG, file));
            fresh(".*_cp_masks\\.tiff?").forEach(file -> add(LabelFormat.TIFF, file));
        }
        masks(fresh(".*\\.png"));
        if (found.keySet().stream().noneMatch(options::allows)) {
            tiffs(fresh(".*\\.tiff?"));
        }
        fresh(".*\\.(npy|h5|slp)");
    }

    /** The files of a kind that have not been looked at, without those that their path shows to be of a foreign format. */
    private List<LabelFile> fresh(String pattern) {
        List<LabelFile> files = new ArrayList<>();
        for (LabelFile file : folder.matching(pattern)) {
            if (seen.add(file)) {
                ForeignFormats.ofPath(file)
                        .filter(name -> options.formats().isEmpty())
                        .ifPresentOrElse(foreign::add, () -> files.add(file));
            }
        }
        return files;
    }

    private void add(LabelFormat format, LabelFile file) {
        found.computeIfAbsent(format, none -> new ArrayList<>()).add(file);
    }

    /** Reads the keys at the top of the file, for as long as they leave the format open. */
    private void json(LabelFile file) {
        progress.finished(0);
        Set<String> keys = new HashSet<>();
        boolean list;
        try (InputStream in = file.open();
                JsonParser parser = JsonFile.parser(in)) {
            list = parser.nextToken() == JsonToken.START_ARRAY;
            boolean isObject = (list ? parser.nextToken() : parser.currentToken()) == JsonToken.START_OBJECT;
            while (isObject && !keys.contains("images") && parser.nextToken() == JsonToken.FIELD_NAME) {
                String key = parser.currentName();
                // YouTube-VOS's meta.json has its videos in an object.
                if (parser.nextToken() == JsonToken.START_ARRAY || !key.matches("images|videos|shapes")) {
                    keys.add(key);
                }
                if (!keys.contains("images")) {
                    parser.skipChildren();
                }
            }
        } catch (JsonProcessingException e) {
            int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
            throw file.broken("not JSON: line " + line + ": " + FlowCutException.oneLine(e.getOriginalMessage()));
        } catch (IOException e) {
            throw file.unreadable(e);
        }
        if (!list && keys.contains("images")) {
            add(LabelFormat.COCO, file);
        } else if (!list && keys.containsAll(Set.of("videos", "annotations"))) {
            add(LabelFormat.YTVIS, file);
        } else if (keys.contains("parts")
                && !file.zipped()
                && file.location().name().equals(OutputNames.PACKED)) {
            add(LabelFormat.PACKED, file);
        } else if (!list && keys.contains("shapes")) {
            add(LabelFormat.LABELME, file);
        } else {
            ForeignFormats.ofJson(keys, list).ifPresent(foreign::add);
        }
    }

    private static List<LabelFile> withoutCompanions(List<LabelFile> files) {
        Predicate<String> any = pattern ->
                files.stream().anyMatch(file -> file.location().name().matches(pattern));
        String beside = any.test("person_keypoints_.*") ? COCO_COMPANIONS : "";
        String companions = any.test(".*instances.*") ? COCO_COMPANIONS + "|person_keypoints_.*" : beside;
        return files.stream()
                .filter(file -> !file.location().name().matches("(?!.*instances)(" + companions + ")"))
                .toList();
    }

    private void xml(LabelFile file) {
        progress.finished(0);
        String root = XmlNode.rootName(file);
        switch (root) {
            case "annotations" -> add(LabelFormat.CVAT, file);
            case "annotation" ->
                add(LabelMePage.isRoot(XmlNode.read(file)) ? LabelFormat.LABELME : LabelFormat.VOC, file);
            default -> foreign.add("XML that begins with <" + root + ">");
        }
    }

    private void text(List<LabelFile> files) {
        List<LabelFile> labels = new ArrayList<>();
        List<NumberRow> sample = new ArrayList<>();
        for (LabelFile file : files) {
            progress.finished(0);
            if (LabelClasses.isNamedLikeOne(file)) {
                continue;
            }
            Optional<String> named = ForeignFormats.ofFirstLine(NumberRow.firstLine(file));
            if (named.isPresent()) {
                foreign.add(named.get());
                continue;
            }
            List<NumberRow> rows = new ArrayList<>();
            List<String> headings = NumberRow.read(file, row -> rows.add(row) && sample.size() + rows.size() < SAMPLED);
            Optional<String> other = ForeignFormats.ofTable(headings);
            other.ifPresent(foreign::add);
            // YOLO's file of an image without objects is empty, or nearly so. Pascal VOC lists its images in ImageSets.
            boolean usable =
                    (!rows.isEmpty() || file.size() < 5) && !file.name().contains("/ImageSets/");
            if (other.isEmpty() && usable) {
                sample.addAll(sample.size() < SAMPLED ? rows : List.of());
                labels.add(file);
            }
        }
        if (!sample.isEmpty()) {
            boolean mot = options.allows(LabelFormat.MOT) == options.allows(LabelFormat.YOLO)
                    ? 2 * sample.stream().filter(MotColumns::fits).count() > sample.size()
                    : options.allows(LabelFormat.MOT);
            labels.forEach(file -> add(mot ? LabelFormat.MOT : LabelFormat.YOLO, file));
        }
    }

    /** Frames may be PNG files as well, and lie beside labels of any format. One file of a folder tells what the folder holds. */
    private void masks(List<LabelFile> files) {
        Map<Location, List<LabelFile>> byFolder = byFolder(files);
        boolean alone = found.keySet().stream().noneMatch(options::allows);
        boolean told = options.formats().equals(Set.of(LabelFormat.PNG)) && byFolder.size() == 1;
        List<LabelFile> masks = new ArrayList<>();
        List<LabelFile> deep = new ArrayList<>();
        byFolder.forEach((place, all) -> {
            progress.finished(0);
            List<LabelFile> beside = alone ? besideFrames(all) : List.of();
            List<LabelFile> some = beside.isEmpty() ? all : beside;
            LabelFile file = some.get(some.size() / 2);
            // LabelMe's XML names its masks itself.
            if ((beside.isEmpty() && isVideo.test(place)) || (!alone && found.containsKey(LabelFormat.LABELME))) {
                return;
            }
            switch (PngLabels.contentOf(file)) {
                case PALETTE -> masks.addAll(some);
                case GREY -> masks.addAll(alone ? some : List.of());
                case DEEP -> {
                    if (place.name().equals("instances")
                            || place.parent().name().equals("instances")) {
                        foreign.add("MOTS's images of 16 bits, whose numbers hold classes as well");
                    } else if (alone) {
                        deep.addAll(some);
                    }
                }
                case COLOURS -> foreign.add("masks in RGB colours, without a palette");
                case FRAME -> masks.addAll(told ? some : List.of());
            }
        });
        // Beside other masks, images of 16 bits are more likely depths.
        preferring(preferring(masks.isEmpty() ? deep : masks, "/Annotations/"), "/480p/")
                .forEach(file -> add(LabelFormat.PNG, file));
    }

    /** Each stack tells what it holds itself, since those of frames and of labels often share a folder. */
    private void tiffs(List<LabelFile> files) {
        boolean told = options.formats().equals(Set.of(LabelFormat.TIFF));
        files.removeIf(file -> isVideo.test(file.location()));
        for (List<LabelFile> all : byFolder(files).values()) {
            List<LabelFile> beside = besideFrames(all);
            if (beside.isEmpty() && isVideo.test(all.get(0).location().parent())) {
                continue;
            }
            boolean stacks = PngLabels.isStack(all.get(all.size() / 2));
            List<LabelFile> some = stacks || beside.isEmpty() ? all : beside;
            for (List<LabelFile> alike : stacks ? Lists.partition(some, 1) : List.of(some)) {
                progress.finished(0);
                if (told || PngLabels.holdsLabels(alike.get(alike.size() / 2))) {
                    alike.forEach(file -> add(LabelFormat.TIFF, file));
                }
            }
        }
    }

    /** Those of the files of one folder that are named as the masks of images beside them. */
    private List<LabelFile> besideFrames(List<LabelFile> files) {
        Map<String, String> masks = folder.masksIn(files.get(0).location().parent());
        return files.stream()
                .filter(file -> masks.containsKey(file.location().name()))
                .toList();
    }

    private static Map<Location, List<LabelFile>> byFolder(List<LabelFile> files) {
        Function<LabelFile, Location> parent = file -> file.location().parent();
        return files.stream().collect(Collectors.groupingBy(parent, LinkedHashMap::new, Collectors.toList()));
    }

    /** Those in a folder of this name, if there are any. */
    private static List<LabelFile> preferring(List<LabelFile> all, String folder) {
        List<LabelFile> some =
                all.stream().filter(file -> file.name().contains(folder)).toList();
        return some.isEmpty() ? all : some;
    }
}
