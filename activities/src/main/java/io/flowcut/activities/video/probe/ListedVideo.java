package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.video.FrameChecksums;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.ViewFrames;
import io.flowcut.activities.video.decode.VideoBytes;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.Map;
import java.util.Optional;

/**
 * A video whose frames can be read, for work that must cost less than a probe. Its packets are read once, and the store remembers them for all ranges and
 * regions. As a rule no frame is decoded, and a large file is not hashed.
 *
 * @param video the whole video, whose digest is not that of a probe
 * @param stored what the store has to keep so that the file is not read again
 */
public record ListedVideo(Storage storage, VideoInfo video, VideoIndex index, ArtifactRef stored) {

    /** It fails as {@link VideoProber#probe} does. */
    public static ListedVideo of(Storage storage, VideoSource source, StepProgress progress) {
        VideoProber prober = new VideoProber(storage);
        ArtifactStore store = storage.artifacts();
        FileSystem.Entry entry = prober.entry(source);
        VideoSource whole = whole(source);
        StackProbe stack = new StackProbe(storage, entry, prober.clock(), progress);
        FolderLayout.Frames files = entry.folder()
                ? new FolderVideos(storage, entry.location(), prober.clock(), progress).frames(whole)
                : FolderLayout.Frames.of(stack.files());
        ProbeCache cache = ProbeCache.of(store, prober.clock(), files.files(), whole.choice());
        String key = new Sha256().text("listed video").text(cache.key()).hex();
        Optional<ListedVideo> known = store.find(key).flatMap(stored -> {
            VideoInfo video = StoredJson.read(store, stored, VideoInfo.class).from(source);
            return store.present(video.index())
                    .map(any -> new ListedVideo(storage, video, VideoIndex.of(video, store), stored));
        });
        if (known.isPresent()) {
            return known.get();
        }
        VideoProber.Result found;
        if (entry.folder()) {
            found = FolderProbe.probe(storage, files, /* decodes= */ false, false, progress);
        } else if (stack.applies()) {
            found = stack.probe(whole, /* decodes= */ true);
        } else {
            // The digest of a small file finds its copy in scratch.
            found = new FileProbe(storage, entry, new Selection(whole, store), ProbeCache.unused(store), progress)
                    .probe(entry.size() > VideoBytes.LARGEST_COPY ? FileProbe.Effort.COUNT : FileProbe.Effort.LIST);
        }
        VideoInfo video = new VideoInfo(
                whole,
                Sha256.isDigest(found.digest())
                        ? found.digest()
                        : Sha256.of(FrameChecksums.of(found.index()).fingerprint()),
                found.index().frames(),
                found.size().width(),
                found.size().height(),
                StoredJson.write(store, found.index()),
                found.warnings());
        ArtifactRef stored = cache.settled() ? StoredJson.keep(store, key, video) : StoredJson.write(store, video);
        return new ListedVideo(storage, video.from(source), found.index(), stored);
    }

    /** The video with only those of its settings that decide how its frames are read. The start keeps the probe from surveying them. */
    private static VideoSource whole(VideoSource source) {
        FootageConfig given = source.settings();
        FootageConfig reading = Settings.with(
                FootageConfig.DEFAULT.inPlane(given.channel(), given.slice()),
                Map.of("start", "0f", "toneMap", given.toneMap()));
        VideoSource.Choice choice = source.choice().orElse(VideoSource.Choice.DEFAULT);
        return new VideoSource(
                source.videoId(),
                source.uri(),
                source.frameList(),
                Optional.of(
                        new VideoSource.Choice(reading, Map.of(), choice.stack(), choice.earlier(), choice.fault())),
                Optional.empty());
    }

    /** The frames that would be labelled. */
    public LabelledFrames labelled() {
        return selection().frames(index);
    }

    /** How many of these frames there are in a second. */
    public double rate() {
        return Selection.rate(labelled(), index.seconds());
    }

    /** The pixels that would be labelled, as the layout of a view without frames. */
    public View.Layout pixels() {
        return layout(LabelledFrames.all(0));
    }

    /** Opens these pixels of all frames, so that frames keep their numbers. The caller closes them. */
    public FrameSource open(int longest) {
        View.Layout layout = layout(LabelledFrames.all(video.frames()));
        return new ViewFrames(
                side -> VideoIndex.open(video, storage, side), new View(layout.starts(), layout), longest);
    }

    private View.Layout layout(LabelledFrames frames) {
        return selection().layout(frames, new FrameSize(video.width(), video.height()));
    }

    private Selection selection() {
        return new Selection(video.source(), storage.artifacts());
    }
}
