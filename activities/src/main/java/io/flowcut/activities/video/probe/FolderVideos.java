package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.FrameTimes;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.activities.video.input.ImageSeries;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The videos that a folder of images can be: mostly one, but one for each channel and slice, the main series of its images, and the one that earlier releases made of all images. */
final class FolderVideos {
    private final Storage storage;
    private final Location folder;
    private final Clock clock;
    private final StepProgress progress;
    private final Map<String, FileSystem.Entry> found = new HashMap<>();

    FolderVideos(Storage storage, Location folder, Clock clock, StepProgress progress) {
        this.progress = progress;
        this.storage = storage;
        this.folder = folder;
        this.clock = clock;
        storage.files().list(folder, entry -> found.put(entry.location().name(), entry));
    }

    /** @throws FlowCutException of type BadInput when there are none, one is missing, or the source leaves open which are meant */
    FolderLayout.Frames frames(VideoSource source) {
        if (source.frameList().isPresent()) {
            String[] names =
                    StoredJson.read(storage.artifacts(), source.frameList().get(), String[].class);
            return FolderLayout.Frames.of(entries(List.of(names)));
        }
        return source.readsAsEarlier()
                ? FolderLayout.Frames.of(entries(listing().withMasks().frames(storage.files(), folder, progress)))
                : layout().choose(source.settings());
    }

    private FolderListing listing() {
        return FolderListing.of(storage.files(), folder, found.values());
    }

    private FolderLayout layout() {
        return new FolderLayout(storage.files(), folder, entries(listing().frames(storage.files(), folder, progress)));
    }

    private List<FileSystem.Entry> entries(List<String> names) {
        if (names.isEmpty()) {
            throw FlowCutException.badInput(folder, "no frames in this folder; looked for jpg, png, tif, bmp and webp");
        }
        List<FileSystem.Entry> frames = new ArrayList<>(names.size());
        Map<String, String> byStem = new HashMap<>();
        for (String name : names) {
            Location file = folder.resolve(name);
            // Masks are named by the frame without its ending, so that two such names would write the same file.
            String other = byStem.putIfAbsent(Location.stem(name), name);
            if (other != null) {
                throw FlowCutException.badInput(
                        file,
                        "has the same name as " + other
                                + " except for the extension; give each kind of image a folder of its own");
            }
            FileSystem.Entry frame = found.get(name);
            if (frame == null) {
                throw FlowCutException.badInput(file, "the frame is missing");
            }
            frames.add(frame);
        }
        return frames;
    }

    /** The names and times of the frames, without their contents. */
    VideoIndex unread(VideoSource source) {
        List<FileSystem.Entry> files = frames(source).files();
        List<VideoIndex.Frame> frames = files.stream()
                .map(file -> new VideoIndex.Frame(file.location().name(), ""))
                .toList();
        // Each photograph has to be read for its time, which only a range or a rate needs.
        FootageConfig settings = source.settings();
        boolean byTime = settings.fps() > 0 || !(settings.start() + settings.end()).isEmpty();
        FrameTimes times = (byTime ? FolderProbe.exifTimes(storage, files) : Optional.<FrameTimes>empty())
                .orElseGet(() -> new FolderCalibration(storage.files(), files, any -> {})
                        .times(IntStream.range(0, files.size()).boxed().toList()));
        return new VideoIndex.Folder(frames, null, 0, times.interval(), times.seconds(), 0);
    }

    /** The source with the series, or the channel and slice, that give a digest; read as earlier where none does. Only a folder that can be several videos is read. */
    VideoSource giving(String digest, VideoSource source) {
        if (source.frameList().isPresent() || isPlain()) {
            return source;
        }
        List<String> images = listing().frames(storage.files(), folder, progress);
        List<String> series = ImageSeries.main(images);
        if (series.size() < images.size() && gives(() -> FolderLayout.Frames.of(entries(series)), source, digest)) {
            Optional<ArtifactRef> list = Optional.of(StoredJson.write(storage.artifacts(), series));
            return new VideoSource(source.videoId(), source.uri(), list, source.choice(), source.prompts())
                    .with(source.membership());
        }
        FolderLayout layout = layout();
        for (int channel = 1; channel <= layout.channels(); channel++) {
            for (int slice = 1; slice <= layout.slices(); slice++) {
                VideoSource plane = source.with(source.settings()
                        .inPlane(layout.channels() == 1 ? 0 : channel, layout.slices() == 1 ? 0 : slice));
                if (gives(() -> layout.choose(plane.settings()), plane, digest)) {
                    return plane;
                }
            }
        }
        return source.asEarlier();
    }

    /** Whether the names show one video. That saves looking into each file that is neither JPEG nor PNG. */
    private boolean isPlain() {
        FolderListing listing = listing();
        List<String> names = listing.images().isEmpty()
                ? listing.others().stream()
                        .filter(name -> name.matches("(?is).+\\.(tiff?|bmp|webp)"))
                        .toList()
                : listing.images();
        return listing.masks().isEmpty()
                && ImageSeries.main(names).size() == names.size()
                && (names.isEmpty() || new FolderLayout(storage.files(), folder, entries(names)).isOneVideo());
    }

    private boolean gives(Supplier<FolderLayout.Frames> chosen, VideoSource plane, String digest) {
        try {
            FolderLayout.Frames frames = chosen.get();
            return ProbeCache.of(storage.artifacts(), clock, frames.files(), plane.choice())
                    .digest(() -> FolderProbe.probe(
                                    storage, frames, /* decodes= */ true, /* whole= */ false, StepProgress.UNSHOWN)
                            .digest())
                    .equals(digest);
        } catch (FlowCutException e) {
            // What is refused now was not labelled this way.
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return false;
        }
    }
}
