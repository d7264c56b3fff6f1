package io.flowcut.activities.label;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.dataset.ClassCounts;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.Naming;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.Warning;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Adds up what the videos of a dataset report. */
final class DatasetTotals {
    /** Failures and warnings beyond so many are counted, but not listed. */
    private static final int MAX_LISTED = 100;

    private static final int NAMED = 3;

    private final List<FailedVideo> failures = new ArrayList<>();
    private final List<Warning> warnings = new ArrayList<>();
    private final List<String> byAssumedRate = new ArrayList<>();
    private final Map<String, StepStats> stats = new LinkedHashMap<>();
    private final Map<String, Long> byClass = new HashMap<>();
    private final Map<String, Map<String, Long>> byBatch = new TreeMap<>();
    private Optional<Naming> naming = Optional.empty();
    private final Set<ArtifactRef> classLists = new LinkedHashSet<>();
    private boolean unnamed;
    private boolean prompted;
    private long leftOut;
    private int first;
    private int videos;
    private int failed;
    private int unlistedWarnings;
    private long frames;
    private long masks;
    private long tracks;
    private long segments;

    void add(VideoOutcome outcome) {
        videos++;
        failed += outcome.failure().isPresent() ? 1 : 0;
        outcome.failure().filter(any -> failures.size() < MAX_LISTED).ifPresent(failures::add);
        outcome.result().ifPresent(this::add);
    }

    private void add(VideoResult video) {

        frames += video.info().labelled().count();
        masks += video.maskCount();
        tracks += video.trackCount();
        segments += video.segmentCount();
        naming = naming.or(video::naming);
        video.naming().ifPresent(named -> classLists.add(named.classes()));
        unnamed |= video.naming().isEmpty() && video.trackCount() > 0;
        prompted |= video.info().source().prompts().isPresent();
        leftOut += video.naming().map(Naming::leftOut).orElse(0);
        if (video.kept().isEmpty()) {
            video.stats().forEach(step -> stats.merge(step.step(), step, StepStats::plus));
            video.info().warningsAsData().forEach(this::warn);
            if (wasChosenByAssumedRate(video.info())) {
                byAssumedRate.add(video.videoId());
            }
        } else {
            unnamed |= video.origin().orElseThrow().settings().containsKey("classes.keepUnnamed");
        }
    }

    /** Whether seconds or a rate chose the frames of a video that has no timestamps. */
    private static boolean wasChosenByAssumedRate(VideoInfo video) {
        FootageConfig settings = video.source().settings();
        boolean inSeconds = Stream.of(settings.start(), settings.end())
                .anyMatch(time -> !FootageConfig.isFrame(time) && FootageConfig.value(time) > 0);
        return (inSeconds || settings.fps() > 0)
                && video.frames() > 1
                && video.footage().timeSource().equals(Footage.ASSUMED);
    }

    /** A PNG has no room for all ids. */
    void warnOfHiddenTracks(VideoResult video) {
        if (video.trackCount() > MaskExport.MAX_ID) {
            warn(Warning.ofVideo(
                    Warning.HIDDEN_TRACKS,
                    video.videoId(),
                    video.trackCount() + " tracks; masks/ shows the best " + MaskExport.MAX_ID));
        }
    }

    void countTracks(String className, long count) {
        byClass.merge(className, count, Long::sum);
    }

    /** Counts the tracks of a batch of the packed layout. */
    void countTracks(String batch, Map<String, Long> byItsClasses) {
        byItsClasses.forEach(this::countTracks);
        byBatch.put(batch, byItsClasses);
    }

    Map<String, Map<String, Long>> tracksByBatch() {
        return byBatch;
    }

    /** The classes that tracks were named by. Videos differ in them only by their prompts; "object" is among them if some track has none. */
    List<String> classes(ArtifactStore store) {
        return Stream.concat(
                        classLists.stream().flatMap(list -> ClassDefinitions.read(store, list).names().stream()),
                        unnamed ? Stream.of(ClassNames.NONE) : Stream.empty())
                .distinct()
                .sorted(Comparator.comparing(name -> prompted && name.equals(ClassNames.NONE)))
                .toList();
    }

    boolean hasPrompts() {
        return prompted;
    }

    /** How the first video's tracks were named. */
    Optional<Naming> naming() {
        return naming;
    }

    /** A warning that no number of warnings about videos crowds out. */
    void warnFirst(Warning warning) {
        if (first < MAX_LISTED) {
            warnings.add(first++, warning);
        } else {
            unlistedWarnings++;
        }
    }

    private void warn(Warning warning) {
        if (warnings.size() < MAX_LISTED) {
            warnings.add(warning);
        } else {
            unlistedWarnings++;
        }
    }

    boolean isEmpty() {
        return videos == 0;
    }

    /** @throws FlowCutException of type BadInput when no video has a result */
    void requireLabelled(String dataset) {
        if (failed == videos) {
            String what = failed == 1
                    ? "its only video could not be labelled: "
                    : "none of its " + failed + " videos could be labelled; the first: ";
            throw FlowCutException.badInput(
                    dataset,
                    what
                            + (failures.isEmpty()
                                    ? "there was no video"
                                    : failures.get(0).message()));
        }
    }

    List<Warning> warnings() {
        List<Warning> listed = new ArrayList<>(warnings);
        if (!byAssumedRate.isEmpty()) {
            listed.add(new Warning(
                    Warning.OTHER,
                    byAssumedRate.stream().limit(MAX_LISTED).toList(),
                    FolderListing.some(byAssumedRate, NAMED) + ": " + FrameClock.ASSUMPTION
                            + " for the start, the end and --fps; a range can be given in frames, such as 250f"));
        }
        if (unlistedWarnings > 0) {
            listed.add(Warning.ofOutput(Warning.OTHER, unlistedWarnings + " more warnings"));
        }
        return listed;
    }

    DatasetResult result(ArtifactRef outcomes, String digest, List<String> classes) {
        Map<String, Long> counted = new LinkedHashMap<>();
        classes.forEach(name -> counted.put(name, byClass.getOrDefault(name, 0L)));
        return new DatasetResult(
                outcomes,
                digest,
                videos,
                failed,
                frames,
                masks,
                tracks,
                segments,
                failures,
                List.copyOf(stats.values()),
                Warning.messages(warnings()),
                naming.map(first -> new ClassCounts(first.model(), counted, leftOut)));
    }
}
