package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * How a video of an output was labelled. The videos of a collection come from many jobs, each with settings of its own.
 *
 * @param labelledBy what found the objects and made their masks, in words
 * @param settings those that differed from the defaults, by their keys
 * @param request a digest of all that was asked for: the settings, the place and the part of the video, its prompts and the classes. Empty where it was
 *     not recorded
 * @param file the size and the time of change of its file. Empty where it is no single file, or that was not recorded
 * @param kept present where the last job into the output has not labelled it
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record VideoOrigin(
        String labelledBy, Map<String, Object> settings, String request, String file, Optional<Kept> kept) {

    /** These sections say how a job is run, and not what it finds. */
    private static final Pattern OF_THE_JOB = Pattern.compile("(dataset|chunk)[.].*");

    private static final Map<String, Object> DEFAULTS = Settings.values(PipelineConfig.DEFAULT);

    public VideoOrigin {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    /**
     * What is known of a video that was kept from an earlier job.
     *
     * @param startedAt when that job started, ISO 8601 in UTC; empty where its run.json was gone
     * @param ignored the run lengths of the pixels that the user left out, so that listing a video takes no request. The text is empty where there are none, and
     *     absent where no run.json has told
     * @param restored whether its stored results were lost, and were read back from the published labels
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Kept(String startedAt, Optional<String> ignored, boolean restored) {}

    /** Of the values of some settings, those that shape the labels and are not the defaults. */
    public static Map<String, Object> changed(Map<String, Object> values) {
        Map<String, Object> changed = new TreeMap<>(values);
        changed.keySet()
                .removeIf(key ->
                        !DEFAULTS.containsKey(key) || OF_THE_JOB.matcher(key).matches());
        DEFAULTS.forEach(changed::remove);
        if (!changed.containsKey("detector.model")) {
            // Stored settings may have another default of it, which has no effect without a detector.
            changed.remove("detector.rate");
        }
        return changed;
    }

    public VideoOrigin with(Kept earlier) {
        return new VideoOrigin(labelledBy, settings, request, file, Optional.of(earlier));
    }

    /** How its training segments were made, which a correction makes again. */
    public MatchingConfig matching() {
        Map<String, Object> own = new TreeMap<>();
        for (String name : List.of("maxGap", "minIou")) {
            Optional.ofNullable(settings.get("matching." + name)).ifPresent(value -> own.put(name, value));
        }
        return Settings.with(MatchingConfig.DEFAULT, own);
    }

    /** Whether its tracks are named after clusters. */
    public boolean clustered() {
        return settings.containsKey("classes.clusters");
    }
}
