package io.flowcut.activities.video.input;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.image.Tiff;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.function.Consumer;

/** Reports a channel or a slice that was chosen for inputs that have neither. Only TIFF files and whole folders have them. */
public final class PlaneOptions {
    private PlaneOptions() {}

    /**
     * @param continues whether the job continues an output. Its settings then have to stay the same, whatever the inputs are
     * @param notes is told how many videos are labelled without the choice
     * @throws FlowCutException of type Config when the choice applies to no video of a new output
     */
    public static void check(FileSystem files, List<VideoSource> videos, boolean continues, Consumer<String> notes) {
        List<VideoSource> chosen = videos.stream()
                .filter(video ->
                        video.settings().channel() > 0 || video.settings().slice() > 0)
                .toList();
        List<VideoSource> unaffected =
                chosen.stream().filter(video -> !hasPlanes(files, video)).toList();
        if (unaffected.isEmpty()) {
            return;
        }
        VideoSource first = unaffected.get(0);
        String option = first.settings().channel() > 0 ? "--channel" : "--slice";
        String others = unaffected.size() == 1 ? "" : " and " + Markdown.count(unaffected.size() - 1, "other video");
        String message = option + " has no effect on " + Location.of(first.uri()) + others
                + "; it applies only to TIFF stacks and whole folders of images";
        if (unaffected.size() == chosen.size() && !continues) {
            throw FlowCutException.config(message);
        }
        notes.accept(message);
    }

    private static boolean hasPlanes(FileSystem files, VideoSource video) {
        Location place = Location.of(video.uri());
        if (video.frameList().isPresent() || InputKind.of(place.name()) == InputKind.VIDEO) {
            return false;
        }
        if (video.uri().endsWith("/") || Tiff.isNamedLikeOne(video.uri())) {
            return true;
        }
        // The probe reports a file that is missing.
        return files.stat(place)
                .map(entry -> entry.folder() || isTiff(files, entry))
                .orElse(true);
    }

    private static boolean isTiff(FileSystem files, FileSystem.Entry file) {
        try (Tiff tiff = Tiff.of(files, file)) {
            return tiff.isTiff();
        }
    }
}
