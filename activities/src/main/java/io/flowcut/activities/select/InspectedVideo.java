package io.flowcut.activities.select;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.ArtifactRef;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A scanned video whose samples a model looks at. The store keeps the signs of its errors for each part, under the keys of the scan and the model. */
public record InspectedVideo(ScannedVideo video, Model model) {
    private static final String MEDIA_TYPE = "application/vnd.flowcut.signs";

    /**
     * @param identity is equal for models that give the same detections
     * @param minScore the score from which a detection counts
     * @param open loads it; the caller closes it
     */
    public record Model(String identity, double minScore, Supplier<Detector> open) {}

    /** The numbers of the parts that the store lacks, ascending. */
    public int[] missing() {
        return video.missing(keys());
    }

    /** Runs the model in a part, unless the store has its results. */
    public void inspectPart(int part, StepProgress progress) {
        ArtifactRef scanned = video.scanPart(part, progress);
        String key = keys().get(part);
        if (store().find(key).isPresent()) {
            return;
        }
        Scan scan = ScannedVideo.Result.read(store(), List.of(scanned)).scan();
        ErrorFinder finder = new ErrorFinder(video.scanner().appearances(), model.minScore());
        NativeLibraries.load();
        try (Detector detector = model.open().get();
                FrameSource frames = video.listed().open(Integer.MAX_VALUE);
                ModelPass pass = new ModelPass(frames, video.listed().index().seconds(), detector, finder)) {
            List<ErrorSign> signs = pass.process(
                    scan, progress.counting("frames detected", scan.samples().size()));
            store().link(key, store().put(MEDIA_TYPE, ErrorSign.encode(signs)));
            progress.stored();
        }
    }

    /** The results that the store has, in the order of their parts. It lacks some if the file has changed since the model saw it. */
    public List<ArtifactRef> stored() {
        List<String> keys = keys();
        Map<String, ArtifactRef> found = store().findAll(keys);
        return keys.stream().flatMap(key -> Stream.ofNullable(found.get(key))).toList();
    }

    /** Reads what {@link #stored} has found. */
    public static List<ErrorSign> signs(ArtifactStore store, List<ArtifactRef> parts) {
        store.prefetch(parts);
        return parts.stream()
                .flatMap(part -> ErrorSign.decode(store.read(part)).stream())
                .toList();
    }

    private List<String> keys() {
        StepKey method = StepKey.of("signs of errors", ErrorFinder.VERSION)
                .input(model.identity())
                .input("from " + model.minScore());
        return video.keys().stream().map(scan -> method.input(scan).hex()).toList();
    }

    private ArtifactStore store() {
        return video.listed().storage().artifacts();
    }
}
