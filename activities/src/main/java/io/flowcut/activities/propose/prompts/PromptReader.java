package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.classes.DetectorClasses;
import io.flowcut.activities.formats.labels.Label;
import io.flowcut.activities.formats.labels.LabelSet;
import io.flowcut.activities.formats.labels.LabelSpill;
import io.flowcut.activities.formats.labels.LabelSummary;
import io.flowcut.activities.formats.labels.ReadOptions;
import io.flowcut.activities.formats.labels.Shape;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the prompts of a job before it begins, and gives each video its own in the store. Workers need not reach the files. */
public final class PromptReader {
    private static final Logger LOG = LoggerFactory.getLogger(PromptReader.class);
    private static final int LISTED = 5;

    private final Storage storage;
    private final PipelineConfig config;
    private final List<ClassDefinitions.Definition> wanted;
    private final StepProgress progress;
    private final List<LabelSummary> summaries = new ArrayList<>();

    /** @param wanted the classes that the user listed; empty for all */
    public PromptReader(
            Storage storage, PipelineConfig config, List<ClassDefinitions.Definition> wanted, StepProgress progress) {
        this.storage = storage;
        this.config = config;
        this.wanted = wanted;
        this.progress = progress;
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
        ReadOptions options = ReadOptions.parse(
                "prompts.format",
                config.prompts().format(),
                ClassDefinitions.Definition.names(wanted),
                "--prompts-format ");
        Set<List<String>> places =
                videos.stream().map(video -> Location.of(video.uri()).names()).collect(Collectors.toSet());
        Map<String, VideoSource> prompted = new HashMap<>();
        byPath.forEach((path, some) -> {
            try (LabelSpill spill = new LabelSpill(storage.artifacts())) {
                Location place = Location.of(path);
                Predicate<Location> isVideo = folder -> places.contains(folder.names());
                LabelSet.with(storage, place, options, isVideo, progress, labels -> read(place, labels, some, spill))
                        .forEach(video -> prompted.put(video.videoId(), video));
            }
        });
        return videos.stream()
                .map(video -> prompted.getOrDefault(video.videoId(), video))
                .toList();
    }

    /** What was read of each file or folder. */
    public List<LabelSummary> summaries() {
        return summaries;
    }

    private List<VideoSource> read(Location place, LabelSet labels, List<VideoSource> videos, LabelSpill spill) {
        Map<List<Integer>, VideoLabels> fitting = byVideo(place, labels, videos, spill);
        Map<String, String> classes = classes(place, labels, fitting.values());
        // A number 0 anywhere shows how all videos are counted, and Roboflow counts its samples from 0.
        boolean fromZero = fitting.values().stream()
                .anyMatch(given -> given.lowestNumber() == 0
                        || given.images().values().stream()
                                .limit(1)
                                .anyMatch(one ->
                                        LabelNames.isRoboflowSample(one.image().name())));
        OptionalInt firstFrame = labels.firstFrame().isEmpty() && fromZero ? OptionalInt.of(0) : labels.firstFrame();
        FrameSteps steps = new FrameSteps(storage, config.prompts(), labels, progress);
        Map<Integer, PromptsConfig.Labels> stored = new HashMap<>();
        fitting.forEach((places, given) -> {
            Optional<IntUnaryOperator> frames = steps.of(videos.get(places.get(0)), given, firstFrame);
            // Where its own numbers show that, the others' are left out of its prompts, and so of its keys.
            OptionalInt usual = given.lowestNumber() == 0 ? labels.firstFrame() : firstFrame;
            PromptsConfig.Labels ofVideo = store(place, labels, given, classes, frames, usual);
            places.forEach(video -> stored.put(video, ofVideo));
        });
        // Its probe skips a video without labels, and says why.
        Optional<PromptsConfig.Labels> none = !config.prompts().learn()
                        && (config.plan().proposers().equals(List.of(Plan.Proposer.PROMPTS))
                                || !config.prompts().given())
                ? Optional.of(
                        store(place, labels, new VideoLabels(spill), classes, Optional.empty(), labels.firstFrame()))
                : Optional.empty();
        String counted = config.prompts().firstFrame().equals("auto")
                ? firstFrame.stream().mapToObj(String::valueOf).findAny().orElse("")
                : config.prompts().firstFrame();
        summaries.add(labels.summary(Stream.concat(
                        counted.isEmpty() ? Stream.empty() : Stream.of("frames from " + counted),
                        steps.decisions().stream())
                .toList()));
        return IntStream.range(0, videos.size())
                .mapToObj(i -> Optional.ofNullable(stored.get(i))
                        .or(() -> none)
                        .map(videos.get(i)::with)
                        .orElse(videos.get(i)))
                .toList();
    }

    /** The labels that have objects, by the places of their videos in the list. */
    private Map<List<Integer>, VideoLabels> byVideo(
            Location place, LabelSet labels, List<VideoSource> videos, LabelSpill spill) {
        LabelNames names = new LabelNames(storage.files(), videos, progress);
        Map<List<Integer>, VideoLabels> fitting = new LinkedHashMap<>();
        Map<String, VideoLabels> others = new TreeMap<>();
        Map<String, VideoLabels> byImage = new HashMap<>();
        labels.read((file, label) -> byImage.computeIfAbsent(label.image().name(), name -> {
                    List<Integer> found = names.of(label.image());
                    return found.isEmpty()
                            ? others.computeIfAbsent(LabelNames.group(label.image()), none -> new VideoLabels(spill))
                            : fitting.computeIfAbsent(found, none -> new VideoLabels(spill));
                })
                .add(file, label));
        others.values().removeIf(given -> given.objects() == 0);
        if (fitting.isEmpty()
                && others.size() == 1
                && videos.stream().map(VideoSource::uri).distinct().count() == 1) {
            fitting.put(
                    IntStream.range(0, videos.size()).boxed().toList(),
                    others.remove(others.keySet().iterator().next()));
        }
        fitting.values().removeIf(given -> given.objects() == 0);
        String unfit = FolderListing.some(
                others.keySet().stream().map(name -> "\"" + name + "\"").toList(), LISTED);
        if (fitting.isEmpty()) {
            throw FlowCutException.badInput(
                    place,
                    others.isEmpty()
                            ? "no object is labelled there; left out: "
                                    + labels.summary(List.of()).leftOutInWords()
                            : "the labels of " + unfit
                                    + " fit no video; name the files or their folders as the videos are named, such as "
                                    + videos.get(0).videoId());
        }
        if (!others.isEmpty()) {
            LOG.warn("{}: the labels of {} fit no video, and are not used", place, FlowCutException.oneLine(unfit));
        }
        others.values().forEach(given -> labels.counter().leaveOut("objects that fit no video", given.objects()));
        return fitting;
    }

    private static Stream<String> listed(LabelSet labels) {
        return labels.classes().stream().filter(name -> !name.equals(ClassNames.NONE));
    }

    /** The class of the output for each class of the labels that is wanted. */
    private Map<String, String> classes(Location place, LabelSet labels, Collection<VideoLabels> all) {
        List<String> known = Stream.concat(
                        listed(labels),
                        all.stream().flatMap(given -> given.classes().stream()).sorted())
                .distinct()
                .toList();
        ClassNames.check(known, place.toString());
        if (wanted.isEmpty() || known.isEmpty()) {
            return known.stream().collect(Collectors.toMap(name -> name, name -> name));
        }
        if (!config.prompts().addMissing() && !config.detector().named()) {
            DetectorClasses.unknown(wanted, known, place.toString()).ifPresent(cause -> {
                throw FlowCutException.config("classes.names: " + cause);
            });
        }
        return DetectorClasses.match(wanted, known);
    }

    /** @param frames the frame from 0 of each number, where the numbers are those of samples */
    private PromptsConfig.Labels store(
            Location place,
            LabelSet labels,
            VideoLabels given,
            Map<String, String> classes,
            Optional<IntUnaryOperator> frames,
            OptionalInt usualFirstFrame) {
        given.twice().ifPresent(files -> {
            throw FlowCutException.badInput(
                    place,
                    files
                            + " label the same frames of one video; name only one of them, and export without augmentation");
        });
        ArtifactStore store = storage.artifacts();
        StepProgress written = progress.tally("labels stored");
        Set<Label.Image> labelled = new HashSet<>();
        Set<Shape.Kind> kinds = EnumSet.noneOf(Shape.Kind.class);
        try (JsonLines lines = new JsonLines(store)) {
            given.labels().forEach(label -> {
                Label.Image named = label.image();
                Label.Image image = frames.map(frame -> new Label.Image(
                                "", frame.applyAsInt(FrameNumbers.number(named)), named.width(), named.height()))
                        .orElse(named);
                boolean unwanted = label.category() != null && !classes.containsKey(label.category());
                String category = label.category() == null ? null : classes.get(label.category());
                Label kept = unwanted
                        ? new Label(image, null, null, new Shape(Shape.Kind.IGNORED, List.of(), null))
                        : new Label(image, label.identity(), category, label.shape());
                lines.write(kept);
                labels.counter().add(kept);
                if (unwanted && label.shape().showsObject()) {
                    labels.counter().leaveOut("objects of other classes", 1);
                }
                if (kept.shape().showsObject()) {
                    labelled.add(image);
                    kinds.add(kept.shape().kind());
                }
                written.finished(0);
            });
            labels.counter().addFrames(labelled.size());
            PromptsConfig prompts = config.prompts();
            StoredPrompts stored = new StoredPrompts(
                    lines.commit(),
                    wanted.isEmpty() || classes.isEmpty()
                            ? Stream.concat(listed(labels), given.classes().stream())
                                    .distinct()
                                    .toList()
                            : ClassDefinitions.Definition.names(wanted),
                    frames.isPresent()
                            ? 0
                            : prompts.firstFrame().equals("auto") ? -1 : Integer.parseInt(prompts.firstFrame()),
                    usualFirstFrame.orElse(-1),
                    prompts.size(),
                    labels.marksOutside(),
                    given.file().map(labels::parents).orElse(Map.of()));
            // A mask of a frame that --fps leaves out is only a box for the nearest one.
            boolean exact = prompts.learn()
                    && config.footage().fps() == FootageConfig.DEFAULT.fps()
                    && Set.of(Shape.Kind.MASK, Shape.Kind.POLYGONS).containsAll(kinds);
            return new PromptsConfig.Labels(
                    place.name(),
                    StoredJson.write(store, stored),
                    !given.classes().isEmpty(),
                    exact,
                    !stored.parents().isEmpty());
        }
    }
}
