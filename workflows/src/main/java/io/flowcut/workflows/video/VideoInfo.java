package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.upgrade.Added;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the probe found out about a video.
 *
 * @param digest SHA-256 over the content of the video, 64 hexadecimal digits
 * @param frames number of frames, at least 1
 * @param index frame names and time stamps, as the video package writes them
 * @param distinct the frames and pixels that are worked on; empty where these are all, as they are
 * @param detected what is labelled of it, and what was detected; empty where earlier releases found plain footage
 * @param probeSeconds the time of the probe, in its answer to the workflow; 0 everywhere else
 * @param fixedCamera the shots whose objects background subtraction has found, once the video is labelled
 * @param doubts why its labels may be wrong, the most severe first
 * @param keyFrames a view of fewer frames, between which so little changes that masks can be interpolated; empty where there is none
 * @param warningKinds the kind of each warning that was recorded with one, by its text
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record VideoInfo(
        VideoSource source,
        String digest,
        int frames,
        int width,
        int height,
        ArtifactRef index,
        List<String> warnings,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Distinct> distinct,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Footage> detected,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) double probeSeconds,
        @Added List<FrameRange> fixedCamera,
        @Added List<Doubt> doubts,
        @Added Optional<Distinct> keyFrames,
        @Added Map<String, String> warningKinds) {
    public VideoInfo {
        warnings = List.copyOf(warnings);
        fixedCamera = fixedCamera == null ? List.of() : List.copyOf(fixedCamera);
        doubts = doubts == null ? List.of() : List.copyOf(doubts);
        // JSON from before repeats were looked for has none.
        distinct = distinct == null ? Optional.empty() : distinct;
        detected = detected == null ? Optional.empty() : detected;
        keyFrames = keyFrames == null ? Optional.empty() : keyFrames;
        warningKinds = warningKinds == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(warningKinds));
    }

    /** A video that is worked on as it is. */
    public VideoInfo(
            VideoSource source,
            String digest,
            int frames,
            int width,
            int height,
            ArtifactRef index,
            List<String> warnings) {
        this(
                source,
                digest,
                frames,
                width,
                height,
                index,
                warnings,
                Optional.empty(),
                Optional.empty(),
                0,
                List.of(),
                List.of(),
                Optional.empty(),
                Map.of());
    }

    /**
     * The view of a video: its chosen frames without those that repeat another one, or nearly so, cropped to the region.
     *
     * @param digest stands for them, as that of the video does for all frames
     * @param frames number of them, at least 1
     * @param index which they are, as the video package writes it
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Distinct(String digest, int frames, ArtifactRef index) {}

    /** This video at the place where it is stored now. */
    public VideoInfo at(String uri) {
        return from(new VideoSource(source.videoId(), uri, source.frameList(), source.choice(), source.prompts())
                .with(source.membership()));
    }

    public VideoInfo from(VideoSource other) {
        return new VideoInfo(
                other,
                digest,
                frames,
                width,
                height,
                index,
                warnings,
                distinct,
                detected,
                0,
                fixedCamera,
                doubts,
                keyFrames,
                warningKinds);
    }

    public VideoInfo probedIn(double seconds) {
        return new VideoInfo(
                source,
                digest,
                frames,
                width,
                height,
                index,
                warnings,
                distinct,
                detected,
                seconds,
                fixedCamera,
                doubts,
                keyFrames,
                warningKinds);
    }

    /** @param kind as in {@link Warning} */
    public VideoInfo withWarning(String kind, String text) {
        List<String> all = Stream.concat(warnings.stream(), Stream.of(text)).toList();
        Map<String, String> kinds = new TreeMap<>(warningKinds);
        if (!kind.equals(Warning.OTHER)) {
            kinds.put(text, kind);
        }
        return new VideoInfo(
                source,
                digest,
                frames,
                width,
                height,
                index,
                all,
                distinct,
                detected,
                probeSeconds,
                fixedCamera,
                doubts,
                keyFrames,
                kinds);
    }

    /** Its warnings as those of an output. */
    public List<Warning> warningsAsData() {
        return warnings.stream()
                .map(text -> Warning.ofVideo(
                        warningKinds.getOrDefault(text, WarningTexts.kindForAVideo(text)), source.videoId(), text))
                .toList();
    }

    /** @param kind as in {@link Warning} */
    public boolean warnsOf(String kind) {
        return warningsAsData().stream().anyMatch(warning -> warning.is(kind));
    }

    public VideoInfo withFixedCamera(List<FrameRange> shots) {
        return new VideoInfo(
                source,
                digest,
                frames,
                width,
                height,
                index,
                warnings,
                distinct,
                detected,
                probeSeconds,
                shots,
                doubts,
                keyFrames,
                warningKinds);
    }

    public VideoInfo withDoubts(List<Doubt> others) {
        return new VideoInfo(
                source,
                digest,
                frames,
                width,
                height,
                index,
                warnings,
                distinct,
                detected,
                probeSeconds,
                fixedCamera,
                others,
                keyFrames,
                warningKinds);
    }

    public VideoInfo withViews(Optional<Distinct> view, Optional<Distinct> ofKeyFrames) {
        return new VideoInfo(
                source,
                digest,
                frames,
                width,
                height,
                index,
                warnings,
                view,
                detected,
                probeSeconds,
                fixedCamera,
                doubts,
                ofKeyFrames,
                warningKinds);
    }

    /** The video with the view in which these settings look for objects: its key frames, where it has some and they are enough. */
    public VideoInfo searchedBy(PipelineConfig config) {
        return keyFrames.isPresent() && config.method().needsOnlyKeyFrames()
                ? withViews(keyFrames, Optional.empty())
                : this;
    }

    public Footage footage() {
        return detected.orElseGet(() -> Footage.plain(frames, width, height));
    }

    /** The frames that have labels. */
    public LabelledFrames labelled() {
        return footage().labelled();
    }

    /** The view as a video of its own: steps find objects in it, and know nothing of the rest. */
    public VideoInfo view() {
        Box region = footage().region();
        return distinct.map(left -> new VideoInfo(
                        source, left.digest(), left.frames(), region.width(), region.height(), left.index(), warnings))
                .orElse(this);
    }
}
