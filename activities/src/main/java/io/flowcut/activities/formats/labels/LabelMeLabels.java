package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.labels.LabelMePage.Part;
import io.flowcut.activities.formats.labels.ReadOptions.Variant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * LabelMe: a JSON file for each image, or an XML file of the older web tool. Shapes with one label and one group are parts of one object.
 * Where all objects have a group, and no group has two labels, the groups are identities.
 */
final class LabelMeLabels implements LabelReader {
    private static final String IGNORE = "__ignore__";
    private static final String BACKGROUND = "_background_";

    private final List<LabelFile> files;
    private final LabelFolder folder;
    private final ReadOptions options;
    private final boolean identities;

    LabelMeLabels(List<LabelFile> files, LabelFolder folder, ReadOptions options, StepProgress progress) {
        this.files = files;
        this.folder = folder;
        this.options = options;
        if (files.stream().anyMatch(LabelMeLabels::isXml)) {
            folder.fetch(folder.matching(".*/Masks/.*\\.png"));
        }
        Map<Long, String> labels = new HashMap<>();
        boolean consistent = true;
        for (LabelFile file : files) {
            for (Part part : objects(page(file))) {
                if (isObject(part)) {
                    Long group = part.group();
                    consistent &=
                            group != null && part.label().equals(labels.computeIfAbsent(group, none -> part.label()));
                }
            }
            progress.finished(0);
        }
        identities = consistent && !labels.isEmpty() && !options.has(Variant.NO_IDENTITIES);
    }

    private static boolean isXml(LabelFile file) {
        return file.name().toLowerCase(Locale.ROOT).endsWith(".xml");
    }

    private static boolean isObject(Part part) {
        return !part.label().equals(IGNORE) && !part.label().equals(BACKGROUND);
    }

    private LabelMePage page(LabelFile file) {
        return isXml(file) ? LabelMePage.ofXml(file, folder) : LabelMePage.ofJson(file);
    }

    /** Joins the parts of each object. Points in the group of an area are its keypoints, and add nothing to it. */
    private static List<Part> objects(LabelMePage page) {
        Set<Long> areas = page.parts().stream()
                .filter(part -> part.group() != null && part.shape().kind() != Shape.Kind.POINTS)
                .map(Part::group)
                .collect(Collectors.toSet());
        Map<Object, Part> objects = new LinkedHashMap<>();
        for (Part part : page.parts()) {
            boolean points = part.shape().kind() == Shape.Kind.POINTS;
            if (!points || part.group() == null || !areas.contains(part.group())) {
                // The keypoints of one object have different labels.
                Object key = part.group() == null ? new Object() : List.of(part.group(), points ? "" : part.label());
                objects.merge(key, part, Part::with);
            }
        }
        return List.copyOf(objects.values());
    }

    @Override
    public List<String> variant() {
        String groups = "groups are identities, unless you pass " + options.choosing(Variant.NO_IDENTITIES);
        return isXml(files.get(0)) ? List.of("XML") : List.of("JSON", identities ? groups : "");
    }

    @Override
    public void read(LabelSink sink) {
        for (LabelFile labels : files) {
            LabelMePage page = page(labels);
            LabelFile file = elsewhere(labels, page.path()).orElse(labels);
            Label.Image image = Label.Image.named(file.name(), page.width(), page.height());
            sink.accept(file, Label.of(image));
            page.unread().forEach(sink::leaveOut);
            for (Part part : objects(page)) {
                if (isObject(part)) {
                    sink.accept(file, new Label(image, identities ? part.group() : null, part.label(), part.shape()));
                } else {
                    sink.leaveOut("shapes labelled " + part.label());
                    Label ignored = new Label(image, null, null, part.shape().ignored());
                    sink.accept(file, part.label().equals(IGNORE) ? ignored : Label.of(image));
                }
            }
        }
    }

    /** The image where it lies in another folder, whose name may be that of its video. */
    private Optional<LabelFile> elsewhere(LabelFile labels, String written) {
        String path = written.replace('\\', '/');
        if (!path.contains("/") || path.matches("(?s)(/|\\w:|.*\\p{Cc}).*")) {
            return Optional.empty();
        }
        Location image = LabelImages.follow(labels.location().parent(), path);
        return Optional.ofNullable(folder.in(image.parent()).get(image.name()));
    }
}
