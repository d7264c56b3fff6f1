package io.flowcut.activities.prompts;

import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.dataset.labels.Label;
import io.flowcut.activities.dataset.labels.LabelFormats;
import io.flowcut.activities.dataset.labels.LabelReader;
import io.flowcut.activities.dataset.labels.LocalLabels;
import io.flowcut.activities.dataset.labels.Shape;
import io.flowcut.activities.detection.DetectorClasses;
import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.activities.storage.Json;
import io.flowcut.activities.storage.JsonLines;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.SpillFile;
import io.flowcut.activities.storage.Storage;
import io.flowcut.activities.storage.StoredJson;
import io.flowcut.activities.storage.WorkFolder;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the prompts of a job before it begins, and gives each video its own in the store. Workers need not reach the files. */
public final class PromptReader {
    private static final Logger LOG = LoggerFactory.getLogger(PromptReader.class);
    private static final Pattern LABELS = Pattern.compile("(?is).*\\.(json|txt|[ct]sv|ya?ml|names|ini|xml|zip|png)");
    private static final int LISTED = 5;

    private final Storage storage;
    private final PipelineConfig config;
    private final List<ClassDefinitions.Definition> wanted;

    /** The labels of one video while the files are read. */
    private static final class Pile {
        private final LongStream.Builder offsets = LongStream.builder();
        private final Set<String> classes = new TreeSet<>();

        /** The full name of each image, by the name of its frame. */
        private final Map<String, String> images = new HashMap<>();

        private boolean hasObjects;

        /** Two files that label one frame; empty while there are none. */
        private String twice = "";
    }

    /** @param wanted the classes that the user listed; empty for all */
    public PromptReader(Storage storage, PipelineConfig config, List<ClassDefinitions.Definition> wanted) {
        this.storage = storage;
        this.config = config;
        this.wanted = wanted;
    }

    /**
     * The same videos with their prompts.
     *
     * @param own what a manifest names for single videos, by their ids; the others get what the settings name
     * @throws FlowCutException of type BadInput when labels are malformed, or fit none of their videos
     */
    public List<VideoSource> process(List<VideoSource> videos, Map<String, String> own) {
        Map<String, List<VideoSource>> byPath = videos.stream()
                .collect(Collectors.groupingBy(
                        video -> own.getOrDefault(
                                video.videoId(), config.prompts().path()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        byPath.remove("");
        Map<String, VideoSource> prompted = new HashMap<>();
        byPath.forEach((path, some) -> {
            try (WorkFolder work = new WorkFolder();
                    SpillFile spill = new SpillFile(storage.artifacts().spills())) {
                Location place = Location.of(path);
                LocalLabels local = new LocalLabels(storage.files(), place, work.path(), LABELS);
                try {
                    read(place, local.path(), some, spill).forEach(video -> prompted.put(video.videoId(), video));
                } catch (FlowCutException e) {
                    throw local.ofOriginals(e);
                }
            }
        });
        return videos.stream()
                .map(video -> prompted.getOrDefault(video.videoId(), video))
                .toList();
    }

    private List<VideoSource> read(Location place, Path local, List<VideoSource> videos, SpillFile spill) {
        List<LabelReader> readers = LabelFormats.open(
                local, wanted.stream().map(ClassDefinitions.Definition::name).toList());
        LabelNames names = new LabelNames(storage.files(), videos);
        Map<List<Integer>, Pile> fitting = new HashMap<>();
        Map<String, Pile> others = new TreeMap<>();
        Map<String, Pile> byImage = new HashMap<>();
        for (LabelReader reader : readers) {
            reader.read(label -> {
                Label.Image image = label.image();
                Pile pile = byImage.get(image.name());
                if (pile == null) {
                    List<Integer> found = names.of(image);
                    pile = found.isEmpty()
                            ? others.computeIfAbsent(LabelNames.group(image), none -> new Pile())
                            : fitting.computeIfAbsent(found, none -> new Pile());
                    byImage.put(image.name(), pile);
                }
                add(label, pile, spill);
            });
        }
        others.values().removeIf(pile -> !pile.hasObjects);
        if (fitting.isEmpty()
                && others.size() == 1
                && videos.stream().map(VideoSource::uri).distinct().count() == 1) {
            fitting.put(
                    IntStream.range(0, videos.size()).boxed().toList(),
                    others.remove(others.keySet().iterator().next()));
        }
        fitting.values().removeIf(pile -> !pile.hasObjects);
        String unfit = others.keySet().stream().limit(LISTED).collect(Collectors.joining("\", \"", "\"", "\""))
                + (others.size() > LISTED ? " and " + (others.size() - LISTED) + " more" : "");
        if (fitting.isEmpty()) {
            throw FlowCutException.badInput(
                    place.toString(),
                    others.isEmpty()
                            ? "no object is labelled there"
                            : "the labels of " + unfit
                                    + " fit no video; name the files or their folders as the videos are named, such as "
                                    + videos.get(0).videoId());
        }
        if (!others.isEmpty()) {
            LOG.warn("{}: the labels of {} fit no video, and are not used", place, FlowCutException.oneLine(unfit));
        }
        Map<String, String> classes = classes(place, readers, fitting.values());
        Map<Integer, PromptsConfig.Labels> stored = new HashMap<>();
        fitting.forEach((places, pile) -> {
            PromptsConfig.Labels labels = store(place, readers, pile, classes, spill);
            places.forEach(video -> stored.put(video, labels));
        });
        // Its probe skips a video without labels, and says why.
        Optional<PromptsConfig.Labels> none = config.plan().proposers().equals(List.of(Plan.Proposer.PROMPTS))
                        || !config.prompts().given()
                ? Optional.of(store(place, readers, new Pile(), classes, spill))
                : Optional.empty();
        return IntStream.range(0, videos.size())
                .mapToObj(i -> Optional.ofNullable(stored.get(i))
                        .or(() -> none)
                        .map(videos.get(i)::with)
                        .orElse(videos.get(i)))
                .toList();
    }

    private static void add(Label label, Pile pile, SpillFile spill) {
        Label.Image image = label.image();
        String name = image.frame() < 0 ? LabelNames.plain(image.name()) : "";
        String other = pile.images.putIfAbsent(name, image.name());
        if (other != null && !other.equals(image.name())) {
            pile.twice = other + " and " + image.name();
        }
        pile.hasObjects |= label.shape().showsObject();
        if (label.shape().showsObject() && label.category() != null) {
            pile.classes.add(label.category());
        }
        pile.offsets.add(spill.append(Json.bytes(new Label(
                new Label.Image(name, image.frame(), image.width(), image.height()),
                label.identity(),
                label.category(),
                label.shape()))));
    }

    private static List<String> listed(List<LabelReader> readers) {
        return readers.stream()
                .flatMap(reader -> reader.classes().stream())
                .filter(name -> !name.isBlank() && !name.equals(ClassNames.NONE))
                .distinct()
                .toList();
    }

    /** The class of the output for each class of the labels that is wanted. */
    private Map<String, String> classes(Location place, List<LabelReader> readers, Collection<Pile> piles) {
        List<String> known = Stream.concat(
                        listed(readers).stream(),
                        piles.stream().flatMap(pile -> pile.classes.stream()).sorted())
                .distinct()
                .toList();
        ClassNames.check(known, place.toString());
        if (wanted.isEmpty() || known.isEmpty()) {
            return known.stream().collect(Collectors.toMap(name -> name, name -> name));
        }
        if (!config.prompts().addMissing() && !config.detector().named()) {
            DetectorClasses.unknown(wanted, known, place.toString()).ifPresent(cause -> {
                throw new FlowCutException(ErrorType.CONFIG, "classes.names: " + cause);
            });
        }
        return DetectorClasses.match(wanted, known);
    }

    private PromptsConfig.Labels store(
            Location place, List<LabelReader> readers, Pile pile, Map<String, String> classes, SpillFile spill) {
        if (!pile.twice.isEmpty()) {
            throw FlowCutException.badInput(
                    place.toString(),
                    pile.twice
                            + " label the same frames of one video; name only one of them, and export without augmentation");
        }
        ArtifactStore store = storage.artifacts();
        try (JsonLines lines = new JsonLines(store)) {
            pile.offsets.build().forEachOrdered(offset -> {
                Label label = VideoPrompts.decode(spill.read(offset));
                boolean unwanted = label.category() != null && !classes.containsKey(label.category());
                lines.write(
                        unwanted
                                ? new Label(label.image(), null, null, new Shape(Shape.Kind.IGNORED, List.of(), null))
                                : new Label(
                                        label.image(),
                                        label.identity(),
                                        label.category() == null ? null : classes.get(label.category()),
                                        label.shape()));
            });
            PromptsConfig prompts = config.prompts();
            StoredPrompts stored = new StoredPrompts(
                    lines.commit(),
                    wanted.isEmpty() || classes.isEmpty()
                            ? Stream.concat(listed(readers).stream(), pile.classes.stream())
                                    .distinct()
                                    .toList()
                            : wanted.stream()
                                    .map(ClassDefinitions.Definition::name)
                                    .toList(),
                    prompts.firstFrame().equals("auto") ? -1 : Integer.parseInt(prompts.firstFrame()),
                    readers.get(0).firstFrame().orElse(-1),
                    prompts.size(),
                    readers.get(0).marksOutside());
            return new PromptsConfig.Labels(place.name(), StoredJson.write(store, stored), !pile.classes.isEmpty());
        }
    }
}
