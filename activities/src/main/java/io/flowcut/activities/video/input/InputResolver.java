package io.flowcut.activities.video.input;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.Redaction;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.Tiff;
import io.flowcut.activities.image.TiffStack;
import io.flowcut.activities.video.decode.Fragments;
import io.flowcut.activities.video.input.LeftOutFiles.Reason;
import io.flowcut.activities.video.input.VideoIds.Candidate;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the videos that inputs name. An input is a folder of jpg/jpeg/png frames, a video file, a folder of such folders
 * and files, or a list. Ids come from the list, or from {@link VideoIds}.
 */
public final class InputResolver {
    private static final Logger LOG = LoggerFactory.getLogger(InputResolver.class);

    private final Storage storage;
    private final FootageConfig footage;
    private final CountLimit limit;

    private final Map<String, String> prompts = new HashMap<>();

    private final Map<String, String> faults = new LinkedHashMap<>();

    /** The prompts that an earlier list has given videos of a collection, by their ids. */
    private final Map<String, PromptsConfig.Labels> keptPrompts = new HashMap<>();

    private UnusedInputs unused = UnusedInputs.NONE;
    private boolean photographs;
    private boolean singleImages;

    /** @param footage what is labelled of each video, unless its line in a manifest says otherwise */
    public InputResolver(Storage storage, FootageConfig footage) {
        this(storage, footage, CountLimit.ofThisProcess());
    }

    InputResolver(Storage storage, FootageConfig footage, CountLimit limit) {
        this.limit = limit;
        this.footage = footage;
        this.storage = storage;
    }

    /** Has it take single images, and those of a folder of {@link Photographs}, each as a video of one frame. */
    public InputResolver takingPhotographs(boolean taken) {
        photographs = taken;
        return takingSingleImages(taken);
    }

    /** Lets an image that is named by itself be a video of one frame, while folders stay videos. */
    public InputResolver takingSingleImages(boolean taken) {
        singleImages |= taken;
        return this;
    }

    /**
     * All videos of some inputs, in order. A few hundred bytes of each are held in memory; lists of frames go to the store.
     *
     * @param inputs paths, {@code file:} URIs or {@code s3://bucket/key}
     * @param known the ids that videos have in the output folder; the new ones are added
     * @throws FlowCutException of type BadInput that names the input and what was looked for
     */
    public List<VideoSource> resolve(List<String> inputs, KnownVideos known, StepProgress progress) {
        if (inputs.isEmpty()) {
            throw FlowCutException.badInput("inputs", "none given; looked for " + InputKind.LOOKED_FOR);
        }

        Choices choices = new Choices(storage, footage);
        Optional<VideoSource.Choice> usual = Optional.of(choices.usual());
        ListedIds ids = new ListedIds();
        InputAccount account = new InputAccount();
        List<Candidate> found = find(inputs, choices, ids, account, known, progress);
        List<String> uris = found.stream().map(Candidate::uri).distinct().toList();
        known.published().ifPresent(output -> output.recognise(uris));
        if (known.collection().isPresent()) {
            found = inCollection(found, known.collection().get());
        }
        int rows = found.size();
        found = ClipIds.assign(found, footage, known);
        List<String> assigned = new VideoIds(found, known).assign();
        for (Candidate video : found) {
            known.published()
                    .filter(videos -> videos.isSuccessor(video.uri())
                            || !videos.idsAt(video.uri()).isEmpty())
                    .ifPresent(any -> known.vacate(video.uri()));
        }
        List<VideoSource> videos = new ArrayList<>();
        for (String id : assigned) {
            Candidate video = found.get(videos.size());

            video.prompts().ifPresent(path -> prompts.put(id, path));
            VideoSource source = new VideoSource(
                            id,
                            video.uri(),
                            video.frameList(),
                            video.choice().or(() -> usual),
                            Optional.ofNullable(keptPrompts.get(id)))
                    .with(video.membership());
            known.put(source);
            videos.add(asItsKind(source));
        }
        unused = new UnusedInputs(standIns(known), ids.duplicates() + rows - found.size(), account.without(found));
        return videos;
    }

    /** A file that is given without a range or a region stands for the views of it that a list has added to the collection. */
    private List<Candidate> inCollection(List<Candidate> found, KnownVideos.Published collection) {
        Set<String> listed = new HashSet<>();
        Set<String> chosenIds = new HashSet<>();
        for (Candidate video : found) {
            if (video.chosen() || video.choice().isPresent()) {
                listed.add(video.uri());
            }
            if (video.chosen()) {
                chosenIds.add(video.name());
            }
        }
        List<Candidate> all = new ArrayList<>();
        for (Candidate video : found) {
            List<VideoSource> rows =
                    footage.restricts() || listed.contains(video.uri()) ? List.of() : collection.rowsAt(video.uri());
            if (rows.isEmpty()) {
                all.add(video);
            }
            for (VideoSource row : rows) {
                if (chosenIds.add(row.videoId())) {
                    row.prompts().ifPresent(labels -> keptPrompts.put(row.videoId(), labels));
                    all.add(new Candidate(
                            row.videoId(),
                            video.uri(),
                            video.depth(),
                            /* chosen= */ true,
                            row.frameList(),
                            row.choice(),
                            Optional.empty(),
                            video.membership()));
                }
            }
        }
        return all;
    }

    /** A list may name an image too, which only a model can label. */
    private VideoSource asItsKind(VideoSource source) {
        Location place = Location.of(source.uri());
        if (Tiff.isNamedLikeOne(source.uri())) {
            return singleImages && Photographs.isImage(storage.files(), place) ? source : source.asStack();
        }
        return !singleImages && Photographs.isImage(storage.files(), place)
                ? VideoSource.faulty(
                        source.videoId(),
                        source.uri(),
                        place + ": a single image; give the folder that holds the frames")
                : source;
    }

    /** Each is named after its list and its row. */
    private List<VideoSource> standIns(KnownVideos known) {
        Set<String> taken = new HashSet<>(known.ids());
        List<VideoSource> standIns = new ArrayList<>();
        faults.forEach((where, fault) -> {
            Location row = Location.of(where);
            String id = VideoIds.safe(row.name());
            for (int number = 2; !taken.add(id); number++) {
                id = VideoIds.safe(row.name()) + "-" + number;
            }
            standIns.add(VideoSource.faulty(id, row.uri(), fault));
        });
        return standIns;
    }

    public UnusedInputs unused() {
        return unused;
    }

    /** The labels that manifests name for the videos found so far, by their ids. */
    public Map<String, String> prompts() {
        return prompts;
    }

    private List<Candidate> find(
            List<String> inputs,
            Choices choices,
            ListedIds ids,
            InputAccount account,
            KnownVideos known,
            StepProgress progress) {
        StackSets sets = new StackSets(storage.files());
        StepProgress counted = progress.counting("videos found", 0);
        List<Candidate> found = new ArrayList<>();
        Map<FlowCutException, Location> unusable = new LinkedHashMap<>();
        Map<FlowCutException, Location> images = new LinkedHashMap<>();
        for (String input : inputs) {
            Consumer<Candidate> sink = video -> {
                found.add(video);
                limit.check(input, found.size());
                counted.finished(found.size());
            };
            String shown = shown(input);
            Location place = Location.of(input, shown);
            FileSystem.Entry entry = storage.files()
                    .stat(place)
                    .orElseThrow(() -> FlowCutException.badInput(
                            shown, "no such file or folder; looked for " + InputKind.LOOKED_FOR));
            // A shell's pattern names these too. One that is given alone is meant.
            if (entry.folder() && inputs.size() > 1 && FolderListing.isSystemFolder(place.name())) {
                account.add(place, Reason.system);
                continue;
            }
            if (entry.folder()) {
                FolderScan scan = new FolderScan(storage.files(), place, account, limit, progress);
                // The inbox of a collection may be empty for a night.
                List<Candidate> scanned = known.collection().isPresent() ? scan.scanForAny() : scan.scan();
                List<Candidate> below = photographs ? withPhotographs(scanned, place, known, progress) : scanned;
                below.forEach(video -> sink.accept(scan.seriesOf(video)
                        .map(series -> asSeries(video, series, account, known))
                        .orElse(video)));
                continue;
            }
            int before = found.size();
            // A shell's pattern names all files of a set, and whatever lies beside the videos.
            try {
                if (sets.isNew(place)) {
                    resolveFile(shown, entry, new ManifestReader(storage, choices, ids, place, sink), sink);
                }
            } catch (FlowCutException e) {
                if (e.type() != ErrorType.BAD_INPUT || found.size() > before) {
                    throw e;
                }
                unusable.put(e, place);
                if (singleImages && Photographs.isImage(storage.files(), place)) {
                    images.put(e, place);
                }
            }
        }
        // An image with the name of a video is its thumbnail.
        Set<String> ofVideos = images.isEmpty()
                ? Set.of()
                : found.stream()
                        .flatMap(video -> Stream.of(video.uri().replaceFirst("/$", ""), Location.stem(video.uri())))
                        .collect(Collectors.toSet());
        images.values().removeIf(image -> ofVideos.contains(Location.stem(image.uri())));
        images.values().forEach(image -> found.add(Candidate.at(image, Location.stem(image.name()), image)));
        unusable.keySet().removeAll(images.keySet());
        if (found.isEmpty() && !unusable.isEmpty()) {
            throw unusable.keySet().iterator().next();
        }
        unusable.forEach((fault, place) -> {
            LOG.warn("not labelled: {}", fault.getMessage());
            account.add(place, Reason.notAVideo);
        });
        found.replaceAll(ids::withOwnId);
        ids.warnOfChanges();
        return found;
    }

    /**
     * Restricts a folder to its series of frames. A folder that the output has with all its images keeps them, since its corrections belong to that
     * video. So does one of which the user chooses a channel or a slice, since a list of frames has neither.
     */
    private Candidate asSeries(Candidate video, FolderScan.Series series, InputAccount account, KnownVideos known) {
        int images = series.frames().size() + series.others().size();
        if (footage.channel() > 0 || footage.slice() > 0 || known.wasLabelledWith(video.uri(), images)) {
            return video;
        }
        account.add(Location.of(video.uri()), Reason.otherSeries, series.others());
        Optional<ArtifactRef> frames = Optional.of(StoredJson.write(storage.artifacts(), series.frames()));
        return new Candidate(
                video.name(),
                video.uri(),
                video.depth(),
                video.chosen(),
                frames,
                video.choice(),
                video.prompts(),
                video.membership());
    }

    /** A folder that the output has as a video stays one, since its corrections belong to that. */
    private List<Candidate> withPhotographs(
            List<Candidate> videos, Location input, KnownVideos known, StepProgress progress) {
        Map<Candidate, List<Location>> imagesOf = new ConcurrentHashMap<>();
        StepProgress compared = progress.tally("folders checked for photographs");
        Parallel.forEach(input, videos, video -> {
            Location place = Location.of(video.uri());
            if (known.id(video.uri()).isEmpty()
                    && InputKind.of(place.name()) == InputKind.OTHER
                    && !storage.files().isFile(place)) {
                imagesOf.put(video, new Photographs(storage).in(place, StepProgress.UNSHOWN));
                compared.finished(0);
            }
        });
        List<Candidate> all = new ArrayList<>();
        for (Candidate video : videos) {
            List<Location> images = imagesOf.getOrDefault(video, List.of());
            if (images.isEmpty()) {
                all.add(video);
            } else {
                LOG.warn(
                        "{}: its {} images show different scenes or are not numbered, so each is labelled by itself; if they are frames, name the folder in a list",
                        Location.of(video.uri()),
                        images.size());
                images.forEach(image -> all.add(Candidate.at(image, Location.stem(image.name()), input)));
            }
        }
        return all;
    }

    /** Whether an input has the name of a list. It is not opened. */
    public static boolean isList(String input) {
        return isList(Location.of(input, shown(input)));
    }

    private static String shown(String input) {
        return Redaction.of(input.isBlank() ? "input" : input);
    }

    private static boolean isList(Location file) {
        return ManifestReader.isPlainList(file) || InputKind.of(file.name()) == InputKind.MANIFEST;
    }

    private void resolveFile(String shown, FileSystem.Entry entry, ManifestReader list, Consumer<Candidate> sink) {
        Location place = entry.location();
        switch (isList(place) ? InputKind.MANIFEST : InputKind.of(storage.files(), place)) {
            case VIDEO, ANIMATION -> sink.accept(Candidate.at(place, Location.stem(place.name()), place));
            case MANIFEST -> list.read(faults);
            case IMAGE -> {
                int channels = Tiff.ask(storage.files(), entry, tiff -> Optional.of(TiffStack.channelsOfImage(tiff)))
                        .orElse(1);
                String pages = ", whose " + channels
                        + " pages are declared as channels; if they are frames, save it with the axes TYX, or else";
                throw FlowCutException.badInput(
                        shown,
                        "a single image" + (channels > 1 ? pages : ";") + " give the folder that holds the frames");
            }
            case FRAGMENT ->
                throw FlowCutException.badInput(shown, "one of the fragments of a recording; " + Fragments.REMEDY);
            case OTHER ->
                throw FlowCutException.badInput(shown, "a file of unknown kind; looked for " + InputKind.LOOKED_FOR);
        }
    }
}
