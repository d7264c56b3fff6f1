package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.objects.TrackSheet;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Role;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.propose.prompts.ViewPrompts.Prompt;
import io.flowcut.activities.segment.FinalMasks;
import io.flowcut.activities.segment.KeyFrameSegmenter;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.segment.sam.BoxSegmenter;
import io.flowcut.activities.segment.sam.Click;
import io.flowcut.activities.segment.sam.ClickTracker;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.IdentityAnchors;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoPlan.Scope;
import io.flowcut.workflows.video.Warning;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Proposes the labels that a model learns from, in their own frames alone. Beside that model, they give its tracks their numbers and classes.
 *
 * @param sam has no network where all labels are masks
 */
public record GivenProposer(PipelineConfig config, ModelRuntime runtime, KeyFrameSegmenter sam) implements Proposer {

    private static final String STAGE = "given";

    /** To be raised whenever the same prompts and frames give other masks. */
    private static final int VERSION = 1;

    static GivenProposer of(PipelineConfig config, ModelRuntime runtime) {
        boolean exact =
                config.prompts().labels().map(PromptsConfig.Labels::exact).orElse(true);
        KeyFrameSegmenter sam =
                exact ? KeyFrameSegmenter.ofMasks(runtime) : KeyFrameSegmenter.ofBoxes(config.outline(), runtime);
        return new GivenProposer(config, runtime, sam);
    }

    /** The frames of a video whose prompts are taken to have all objects. */
    public static List<FrameRange> completeFrames(VideoInfo video, ArtifactStore store, StepProgress progress) {
        if (video.source().prompts().isEmpty()) {
            return List.of();
        }
        try (VideoPrompts prompts = new VideoPrompts(video, store, progress)) {
            return prompts.frames().stream()
                    .filter(frame -> prompts.isComplete() || prompts.frames().size() == 1)
                    .filter(video.labelled()::contains)
                    .map(frame -> new FrameRange(frame, frame + 1))
                    .toList();
        }
    }

    @Override
    public Factory traits() {
        return new PromptFactory();
    }

    @Override
    public List<Stage> stages() {
        String queue = sam.sam().isPresent() ? TaskQueues.GPU : TaskQueues.CPU;
        Stage stage = Stage.of(STAGE, Scope.VIDEO, queue, (keys, chunk) -> List.of(key(keys, chunk)), this::segment);
        return List.of(stage.reading(config.prompts()).using(sam.models()));
    }

    /** The tracks of the whole video are stored together. */
    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        Optional<String> prompts =
                config.prompts().labels().map(labels -> labels.stored().sha256());
        return StepKey.of(STAGE, VERSION)
                .input(prompts.orElse(""))
                .input(keys.video().digest())
                .input(sam.identity());
    }

    @Override
    public Segmenter segmenter() {
        return FinalMasks.BY_CHUNK;
    }

    @Override
    public boolean isRefinedBySam() {
        return false;
    }

    @Override
    public TrackingRules tracking() {
        return TrackingRules.PROMPTS;
    }

    @Override
    public Needs needs() {
        return Needs.NOTHING;
    }

    @Override
    public Classes classes(ArtifactStore store) {
        List<String> names = config.prompts().labels().stream()
                .flatMap(labels -> StoredPrompts.read(store, labels).classes().stream())
                .toList();
        return new Classes(PipelineConfig.PROMPTS, names);
    }

    @Override
    public Role role() {
        return new Role.Revises(this::revision);
    }

    private Role.Revision revision(VideoKeys keys, Host host, StepProgress progress) {
        StepKey key = key(keys, keys.wholeVideo());
        StepProgress frames = progress.tally("frames combined");
        return new Role.Revision(key.hex() + IdentityAnchors.VERSION, (found, spill) -> {
            if (config.prompts().labels().isEmpty()) {
                return found;
            }
            List<Track> given = given(keys, host);
            try (VideoPrompts prompts = VideoPrompts.ofView(keys.video(), host.store(), progress)) {
                int lastId = prompts.lastId();
                return new IdentityAnchors(given, found, id -> id <= lastId).process(spill, () -> frames.finished(0));
            }
        });
    }

    /** Says where {@link IdentityAnchors} has not taken the given numbers for identities. */
    @Override
    public VideoInfo describe(VideoInfo video, ArtifactRef tracks, VideoKeys keys, Host host, StepProgress progress) {
        Map<Integer, Track> numbered = new HashMap<>();
        given(keys, host).stream()
                .filter(track -> track.masks().size() > 1)
                .forEach(track -> numbered.put(track.id(), track));
        if (!numbered.isEmpty()) {
            VideoTracks.forEach(host.store(), tracks, progress, track -> {
                Track own = numbered.get(track.id());
                if (own != null && hasAllMasks(track, own)) {
                    numbered.remove(track.id());
                }
            });
        }
        return numbered.isEmpty()
                ? video
                : video.withWarning(
                        Warning.OTHER,
                        "the same number in two labelled frames often belongs to objects that never meet, so"
                                + " the numbers were not used as track ids. If that is right, confirm it with"
                                + " --prompts-format no-identities; if not, correct the tracks in the review");
    }

    private static boolean hasAllMasks(Track finished, Track given) {
        return given.masks().stream()
                .allMatch(mask -> TrackMask.at(finished.masks(), mask.frame())
                        .filter(own -> own.mask().equals(mask.mask()))
                        .isPresent());
    }

    private List<Track> given(VideoKeys keys, Host host) {
        ArtifactRef stored = StoredJson.require(host.store(), key(keys, keys.wholeVideo()));
        return JsonLines.read(host.store(), stored, Track.class);
    }

    private StepStats segment(VideoKeys keys, FrameRange video, Host host, StepProgress progress) {
        try (SharedTime.Share time = SharedTime.PROCESS.begin();
                MaskSpill spill = MaskSpill.beside(host.store(), progress)) {
            List<Track> tracks = List.of();
            if (config.prompts().labels().isPresent()) {
                try (VideoPrompts prompts = VideoPrompts.ofView(keys.video(), host.store(), progress)) {
                    tracks = tracks(prompts, keys, host, spill, progress.tally("prompted frames segmented"));
                }
            }
            host.store().link(key(keys, video).hex(), JsonLines.store(host.store(), tracks));
            return new StepStats(STAGE, video.size(), 0, time.seconds());
        }
    }

    /**
     * The prompts as tracks that have masks in the prompted frames alone, in frames and pixels of the whole video. Each object without an identity is
     * a track, with a number above the identities. What SAM makes of a frame is stored, so that a kill costs one frame.
     */
    private List<Track> tracks(VideoPrompts given, VideoKeys keys, Host host, MaskSpill spill, StepProgress done) {
        VideoInfo video = keys.video();
        View view = View.ofView(video, host.store());
        ViewPrompts prompts = new ViewPrompts(given, view, WorkingFrames.of(video));
        TrackSheet sheet = new TrackSheet(spill);
        StepKey key = key(keys, keys.wholeVideo());
        int last = given.lastId();
        try (FrameSource source = host.videos().apply(video)) {
            for (int frame : prompts.frames()) {
                // GivenMasks adds the others, pixel for pixel.
                List<Prompt> open = prompts.at(frame).stream()
                        .filter(prompt -> prompt.isVisible() && prompt.object().boxOnly())
                        .toList();
                if (open.isEmpty() || sam.sam().isEmpty()) {
                    continue;
                }
                String own = key.input("frame " + frame).hex();
                Supplier<Rle[]> compute = () -> masks(source.read(frame), open, done);
                Rle[] masks = StoredJson.computeIfAbsent(host.store(), own, Rle[].class, compute);
                for (int i = 0; i < masks.length; i++) {
                    Identity identity = open.get(i).identity();
                    String category = open.get(i).object().category();
                    Rle mask = view.inWhole(masks[i].resized(video.width(), video.height()), frame);
                    int id = Identity.isGiven(identity) ? identity.number() : ++last;
                    TrackClass named = category == null ? null : new TrackClass(category, null);
                    sheet.add(id, named, new TrackMask(prompts.wholeFrame(frame), mask, KeyFrameSegmenter.GIVEN_BOX));
                }
            }
        }
        return new GivenMasks(given, host.store()).process(sheet.tracks(), spill, done);
    }

    /** The masks that SAM makes of boxes and points. */
    private Rle[] masks(RgbImage image, List<Prompt> open, StepProgress done) {
        String model = sam.sam().orElseThrow();
        List<BoxSegmenter.Boxed> boxes = open.stream()
                .filter(prompt -> prompt.points().isEmpty())
                .map(prompt -> prompt.object().mask().box())
                .map(box -> new BoxSegmenter.Boxed(box, box))
                .toList();
        try (BoxSegmenter boxed = new BoxSegmenter(runtime, model, sam.quality());
                ClickTracker clicked = new ClickTracker(runtime, model, any -> image, image.width(), image.height())) {
            Iterator<Rle> ofBoxes = boxed.ofObjects(image, boxes).iterator();
            Rle[] masks = new Rle[open.size()];
            for (int i = 0; i < masks.length; i++) {
                List<Click> points = open.get(i).points();
                ClickTracker.Clicks clicks = new ClickTracker.Clicks(0, points, List.of(), Optional.empty(), 0);
                masks[i] = points.isEmpty()
                        ? ofBoxes.next()
                        : clicked.mask(clicks, /* quick= */ false)
                                .map(ClickTracker.Answer::mask)
                                .orElseGet(() -> Rle.empty(image.width(), image.height()));
                done.finished(0);
            }
            return masks;
        }
    }
}
