package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.PlanVersion;
import io.flowcut.workflows.upgrade.Strict;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A video to label.
 *
 * @param videoId unique in its dataset; letters, digits, dot, dash and underscore, safe as a folder name
 * @param uri a folder of frames or a video file
 * @param frameList names of the frames to use, in order, as a JSON array; empty: all, sorted by name
 * @param choice empty where the settings are the defaults, so that manifests of earlier releases keep their digests
 * @param planVersion the {@link PlanVersion} of the workers that label it, in the requests of its workflow; 0 in manifests and results
 * @param listOnly whether the probe lists the frames without decoding them, and so takes them as they are; false in manifests and results
 */
public record VideoSource(
        String videoId,
        String uri,
        Optional<ArtifactRef> frameList,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Choice> choice,
        @Added Optional<PromptsConfig.Labels> prompts,
        @Added int planVersion,
        @Added boolean listOnly,
        @Added Membership membership)
        implements Strict {

    public VideoSource {
        PlanVersion.requireKnown(planVersion);
        // Earlier releases wrote none.
        choice = choice == null ? Optional.empty() : choice.filter(one -> !one.equals(Choice.DEFAULT));
        prompts = prompts == null ? Optional.empty() : prompts;
        membership = membership == null ? Membership.DEFAULT : membership;
    }

    /** A video outside of its workflow. */
    public VideoSource(
            String videoId,
            String uri,
            Optional<ArtifactRef> frameList,
            Optional<Choice> choice,
            Optional<PromptsConfig.Labels> prompts) {
        this(videoId, uri, frameList, choice, prompts, 0, /* listOnly= */ false, Membership.DEFAULT);
    }

    /** A video with the default settings. */
    public VideoSource(String videoId, String uri, Optional<ArtifactRef> frameList) {
        this(videoId, uri, frameList, Optional.empty(), Optional.empty());
    }

    /**
     * What the user wants labelled of a video.
     *
     * @param settings those of the run, and over them those of the video's line in a manifest
     * @param masks the mask images that the settings name, in the store
     * @param stack whether the video is a TIFF stack
     * @param earlier whether a stack or a folder is read as it was before masks, channels and the planes of OME were told from frames. That is
     *     asked only for labels that were made then
     * @param fault why the row of a list that it stands for cannot be labelled; else empty
     */
    public record Choice(
            FootageConfig settings,
            Map<String, ArtifactRef> masks,
            @Added boolean stack,
            @Added boolean earlier,
            @Added String fault)
            implements Strict {
        public static final Choice DEFAULT =
                new Choice(FootageConfig.DEFAULT, Map.of(), /* stack= */ false, /* earlier= */ false, "");

        public Choice {
            fault = fault == null ? "" : fault;
            masks = Collections.unmodifiableMap(new TreeMap<>(masks));
        }
    }

    /** Stands for a faulty row of a list, which so is counted and reported like any video that is skipped. */
    public static VideoSource faulty(String videoId, String uri, String fault) {
        Choice choice = new Choice(FootageConfig.DEFAULT, Map.of(), /* stack= */ false, /* earlier= */ false, fault);
        return new VideoSource(videoId, uri, Optional.empty(), Optional.of(choice), Optional.empty());
    }

    public FootageConfig settings() {
        return choice.orElse(Choice.DEFAULT).settings();
    }

    /** Whether its probe decodes every frame, and so finds all damage. */
    public boolean probeDecodesAll() {
        return !settings().restricts() && !listOnly;
    }

    /** This video with other settings, which name no other mask images. */
    public VideoSource with(FootageConfig settings) {
        return with(settings, choice.orElse(Choice.DEFAULT).stack(), readsAsEarlier());
    }

    public VideoSource asStack() {
        return with(settings(), /* stack= */ true, readsAsEarlier());
    }

    /** This video, {@linkplain Choice#earlier read as earlier releases did}. */
    public VideoSource asEarlier() {
        return with(settings(), choice.orElse(Choice.DEFAULT).stack(), /* earlier= */ true);
    }

    public boolean readsAsEarlier() {
        return choice.orElse(Choice.DEFAULT).earlier();
    }

    private VideoSource with(FootageConfig settings, boolean stack, boolean earlier) {
        Choice changed = new Choice(
                settings,
                choice.orElse(Choice.DEFAULT).masks(),
                stack,
                earlier,
                choice.orElse(Choice.DEFAULT).fault());
        return new VideoSource(
                videoId, uri, frameList, Optional.of(changed), prompts, planVersion, listOnly, membership);
    }

    public VideoSource with(PromptsConfig.Labels labels) {
        return new VideoSource(videoId, uri, frameList, choice, Optional.of(labels), planVersion, listOnly, membership);
    }

    public VideoSource with(Membership other) {
        return new VideoSource(videoId, uri, frameList, choice, prompts, planVersion, listOnly, other);
    }

    public VideoSource withPlanVersion(int version) {
        return new VideoSource(videoId, uri, frameList, choice, prompts, version, listOnly, membership);
    }

    public VideoSource withListOnly(boolean only) {
        return new VideoSource(videoId, uri, frameList, choice, prompts, planVersion, only, membership);
    }
}
