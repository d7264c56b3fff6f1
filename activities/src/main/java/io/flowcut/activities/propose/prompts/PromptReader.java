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
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.config.RequestedMethod;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
     * Returns the videos with their prompts.
     *
     * @param own what a manifest names for single videos, by their ids; the others get what the settings name
     * @throws FlowCutException of type BadInput when labels are malformed, or fit none of their videos
     */
    public List<VideoSource> process(List<VideoSource> videos, Map<String, String> own) {
        String usual = config.prompts().path();
        Map<String, List<VideoSource>> byPath = videos.stream()
                .collect(Collectors.groupingBy(
                        video -> own.getOrDefault(video.videoId(), usual), LinkedHashMap::new, Collectors.toList()));
        byPath.remove("");
        List<String> classes = ClassDefinitions.Definition.names(wanted);
        ReadOptions options =
                ReadOptions.parse("prompts.format", config.prompts().format(), classes, "--prompts-format ");
        Set<List<String>> places =
                videos.stream().map(video -> Location.of(video.uri()).names()).collect(Collectors.toSet());
        Predicate<Location> isVideo = folder -> places.contains(folder.names());
        Map<String, VideoSource> prompted = new HashMap<>();
        byPath.forEach((path, some) -> {
            try (LabelSpill spill = new LabelSpill(storage.artifacts())) {
                Location place = Location.of(path);
                prompted.putAll(LabelSet.with(
                        storage,
                        place,
                        options.with(named(some)),
                        isVideo,
                        progress,
                        labels -> read(place, labels, some, spill)));
            }
        });
        return videos.stream()
                .map(video -> prompted.getOrDefault(video.videoId(), video))
                .toList();
    }

    private static ReadOptions.Videos named(List<VideoSource> videos) {
        Set<String> names = videos.stream()
                .map(video -> Location.stem(Location.of(video.uri()).name()).replaceFirst("(?i)\\.ome$", ""))
                .collect(Collectors.toSet());
        FootageConfig first = videos.get(0).settings();
        return new ReadOptions.Videos(names, first.channel(), first.slice());
    }

    /** What was read of each file or folder. */
    public List<LabelSummary> summaries() {
        return summaries;
    }

    /** Those of the videos that get prompts, by their ids. */
    private Map<String, VideoSource> read(Location place, LabelSet labels, List<VideoSource> videos, LabelSpill spill) {
        Map<List<Integer>, VideoLabels> fitting = byVideo(place, labels, videos, spill);
        Map<String, String> classes = classes(place, labels, fitting.values());
        // One video shows how all are counted.
        boolean fromZero = fitting.values().stream().anyMatch(VideoLabels::countsFromZero);
        OptionalInt firstFrame = labels.firstFrame().isEmpty() && fromZero ? OptionalInt.of(0) : labels.firstFrame();
        FrameSteps steps = new FrameSteps(storage, config.prompts(), labels, progress);
        Map<String, VideoSource> prompted = new HashMap<>();
        fitting.forEach((places, given) -> {
            Optional<IntUnaryOperator> frames = steps.of(videos.get(places.get(0)), given, firstFrame);
            // Where its own numbers show that, the others' are left out of its prompts, and so of its keys.
            OptionalInt usual = given.lowestNumber == 0 ? labels.firstFrame() : firstFrame;
            PromptsConfig.Labels own = store(place, labels, given, classes, frames, usual);
            places.stream().map(videos::get).forEach(video -> prompted.put(video.videoId(), video.with(own)));
        });
        PromptsConfig prompts = config.prompts();
        if (!prompts.learn()
                && (config.method().proposers().equals(Set.of(RequestedMethod.Proposer.PROMPTS)) || !prompts.given())) {
            // Its probe skips a video without labels, and says why.
            PromptsConfig.Labels none =
                    store(place, labels, new VideoLabels(spill), classes, Optional.empty(), labels.firstFrame());
            videos.forEach(video -> prompted.putIfAbsent(video.videoId(), video.with(none)));
        }
        List<String> decisions = new ArrayList<>();
        FrameSteps.firstFrame(prompts, firstFrame).ifPresent(first -> decisions.add("frames from " + first));
        decisions.addAll(steps.decisions);
        summaries.add(labels.summary(decisions));
        return prompted;
    }

    /** The labels that have objects, by the places of their videos in the list. */
    private Map<List<Integer>, VideoLabels> byVideo(
            Location place, LabelSet labels, List<VideoSource> videos, LabelSpill spill) {
        LabelNames names = new LabelNames(storage.files(), videos, progress);
        Map<List<Integer>, VideoLabels> fitting = new LinkedHashMap<>();
        NavigableMap<String, VideoLabels> others = new TreeMap<>();
        Map<String, VideoLabels> byImage = new HashMap<>();
        labels.read((file, label) -> {
            VideoLabels given = byImage.computeIfAbsent(label.image().name(), name -> {
                List<Integer> found = names.of(label.image());
                return found.isEmpty()
                        ? others.computeIfAbsent(LabelNames.group(label.image()), none -> new VideoLabels(spill))
                        : fitting.computeIfAbsent(found, none -> new VideoLabels(spill));
            });
            given.add(file, label);
        });
        others.values().removeIf(given -> given.objects == 0);
        boolean oneFile = videos.stream().map(VideoSource::uri).distinct().count() == 1;
        if (fitting.isEmpty() && others.size() == 1 && oneFile) {
            List<Integer> all = IntStream.range(0, videos.size()).boxed().toList();
            fitting.put(all, others.pollFirstEntry().getValue());
        }
        fitting.values().removeIf(given -> given.objects == 0);
        String unfit = FolderListing.some(
                others.keySet().stream().map(name -> "\"" + name + "\"").toList(), LISTED);
        if (fitting.isEmpty() && others.isEmpty()) {
            String leftOut = labels.summary(List.of()).leftOutInWords();
            throw FlowCutException.badInput(place, "no object is labelled there; left out: " + leftOut);
        } else if (fitting.isEmpty()) {
            String advice = "name the files or their folders as the videos are named, such as "
                    + videos.get(0).videoId();
            throw FlowCutException.badInput(place, "the labels of " + unfit + " match no video; " + advice);
        }
        if (!others.isEmpty()) {
            LOG.warn("{}: the labels of {} match no video, and are not used", place, FlowCutException.oneLine(unfit));
        }
        others.values().forEach(given -> labels.counter().leaveOut("objects that match no video", given.objects));
        return fitting;
    }

    /** The classes that the files list, and then those that only their objects have. */
    private static List<String> known(LabelSet labels, Collection<VideoLabels> all) {
        Set<String> known = new LinkedHashSet<>(labels.classes());
        known.remove(ClassNames.NONE);
        all.stream().flatMap(given -> given.classes.stream()).sorted().forEach(known::add);
        return List.copyOf(known);
    }

    /** The class of the output for each class of the labels that is wanted. */
    private Map<String, String> classes(Location place, LabelSet labels, Collection<VideoLabels> all) {
        List<String> known = known(labels, all);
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
        if (given.twice.isPresent()) {
            String advice = "name only one of them, and export without augmentation";
            throw FlowCutException.badInput(
                    place, given.twice.get() + " label the same frames of one video; " + advice);
        }
        ArtifactStore store = storage.artifacts();
        StepProgress written = progress.tally("labels stored");
        Set<Label.Image> labelled = new HashSet<>();
        Set<Shape.Kind> kinds = EnumSet.noneOf(Shape.Kind.class);
        try (JsonLines lines = new JsonLines(store)) {
            given.labels.forEach(label -> {
                if (label.shape().ignoresWholeFrame()) {
                    return;
                }
                Label.Image named = label.image();
                Label.Image image = frames.map(frame -> new Label.Image(
                                "", frame.applyAsInt(FrameNumbers.number(named)), named.width(), named.height()))
                        .orElse(named);
                boolean unwanted = label.category() != null && !classes.containsKey(label.category());
                String category = label.category() == null ? null : classes.get(label.category());
                Label kept = unwanted
                        ? new Label(image, null, null, new Shape(Shape.Kind.IGNORED, List.of(), null))
                        : new Label(image, label.identity(), category, label.shape(), label.confidence());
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
            OptionalInt chosenFirstFrame = FrameSteps.firstFrame(prompts, OptionalInt.empty());
            boolean all = wanted.isEmpty() || classes.isEmpty();
            StoredPrompts stored = new StoredPrompts(
                    lines.commit(),
                    all ? known(labels, List.of(given)) : ClassDefinitions.Definition.names(wanted),
                    frames.isPresent() ? 0 : chosenFirstFrame.orElse(-1),
                    usualFirstFrame.orElse(-1),
                    prompts.size(),
                    labels.marksOutside(),
                    given.file.map(labels::parents).orElse(Map.of()));
            // A mask of a frame that --fps leaves out is only a box for the nearest one.
            boolean exact = prompts.learn()
                    && config.footage().fps() == FootageConfig.DEFAULT.fps()
                    && Set.of(Shape.Kind.MASK, Shape.Kind.POLYGONS).containsAll(kinds);
            boolean hasParents = !stored.parents().isEmpty();
            return new PromptsConfig.Labels(
                    place.name(), StoredJson.write(store, stored), !given.classes.isEmpty(), exact, hasParents);
        }
    }
}
