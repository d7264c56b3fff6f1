package io.flowcut.activities.video.arena;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The scale, zones, lines and regions of one set-up.
 *
 * @param size that of the frames which it was drawn on; without one, it holds for frames of any size
 * @param frameRate in place of the videos' own times
 */
public record Arena(
        Optional<FrameSize> size,
        Optional<Scale> scale,
        Optional<FrameRate> frameRate,
        List<Figure> zones,
        List<Figure> lines,
        List<Figure> regions) {
    public static final Arena NONE =
            new Arena(Optional.empty(), Optional.empty(), Optional.empty(), List.of(), List.of(), List.of());

    /** An arena as a file and the review's page write it. Each value is written as for the option of that name. */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public record Written(
            @Nullable String size,
            @Nullable String scale,
            @Nullable String frameRate,
            @Nullable Map<String, String> zones,
            @Nullable Map<String, String> lines,
            @Nullable Map<String, String> regions) {
        /** @throws FlowCutException of type Config that names the wrong part, and says what is allowed */
        public Arena parse() {
            Arena arena = new Arena(
                    given(size).map(Written::frameSize),
                    given(scale).map(text -> Scale.parse("scale", text)),
                    given(frameRate).map(text -> FrameRate.parse("frameRate", text)),
                    Figure.areas("zones", texts(zones)),
                    Figure.lines("lines", texts(lines)),
                    Figure.areas("regions", texts(regions)));
            if (arena.size.isEmpty() && !arena.regions.isEmpty()) {
                throw FlowCutException.config("regions need the size of the frames, such as size: 640x480");
            }
            return arena;
        }

        private static Optional<String> given(@Nullable String text) {
            return Optional.ofNullable(text).filter(value -> !value.isEmpty());
        }

        private static FrameSize frameSize(String text) {
            if (!text.matches("[1-9]\\d{0,4}x[1-9]\\d{0,4}")) {
                throw Settings.invalid("size", text, "WIDTHxHEIGHT in pixels, such as 640x480");
            }
            String[] sides = text.split("x", -1);
            FrameSize size = new FrameSize(Integer.parseInt(sides[0]), Integer.parseInt(sides[1]));
            size.check("size");
            return size;
        }

        private static List<String> texts(@Nullable Map<String, String> figures) {
            return Objects.requireNonNullElse(figures, Map.<String, String>of()).entrySet().stream()
                    .map(figure -> figure.getKey() + "=" + figure.getValue())
                    .toList();
        }
    }

    public Written written() {
        return new Written(
                size.map(FrameSize::toString).orElse(null),
                scale.map(Scale::text).orElse(null),
                frameRate.map(FrameRate::text).orElse(null),
                byName(zones),
                byName(lines),
                byName(regions));
    }

    private static Map<String, String> byName(List<Figure> figures) {
        Map<String, String> numbers = new LinkedHashMap<>();
        figures.forEach(figure -> numbers.put(figure.name(), figure.numbers()));
        return numbers;
    }

    public boolean isEmpty() {
        return scale.isEmpty()
                && frameRate.isEmpty()
                && Stream.of(zones, lines, regions).allMatch(List::isEmpty);
    }

    public boolean fits(FrameSize frames) {
        return size.isEmpty() || size.get().equals(frames);
    }

    /** This one, with what some options say added. Their zones and lines take the place of those of the same name. */
    public Arena with(Arena options) {
        return new Arena(
                size,
                options.scale.or(() -> scale),
                options.frameRate.or(() -> frameRate),
                merged(zones, options.zones),
                merged(lines, options.lines),
                regions);
    }

    private static List<Figure> merged(List<Figure> own, List<Figure> stronger) {
        List<Figure> all = new ArrayList<>(own);
        all.removeIf(figure -> stronger.stream().anyMatch(figure::hasNameOf));
        all.addAll(stronger);
        return all;
    }
}
