package io.flowcut.worker.cli;

import com.google.common.collect.ImmutableMap;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.evaluation.Predictions;
import io.flowcut.activities.evaluation.TrackEvaluation;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.MaskFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "evaluate",
        description = {
            "Score labels against the ground truth.",
            "",
            "If the labels are in an output folder, the metrics are also logged to their MLflow run."
        },
        subcommands = {
            EvaluateDavisCommand.class,
            EvaluateYtvisCommand.class,
            EvaluateMotCommand.class,
            EvaluateCommand.Tracks.class
        })
final class EvaluateCommand extends BaseCommand {
    /** Prints J of every object, and the mean. */
    static void printObjects(Terminal terminal, TrackEvaluation.Result found) {
        for (TrackEvaluation.ObjectScore score : found.objects()) {
            String track = score.track().isPresent() ? "track " + score.track().getAsInt() : "no track";
            terminal.printf("object %d: J %.3f (%s)%n", score.object(), score.meanJ(), track);
        }
        terminal.printf(
                "mean J %.3f over %d objects%n", found.meanJ(), found.objects().size());
    }

    /** J by the label of each object, for {@code --json}. */
    static Map<Integer, Double> perObject(TrackEvaluation.Result found) {
        Map<Integer, Double> perObject = new LinkedHashMap<>();
        found.objects().forEach(score -> perObject.put(score.object(), score.meanJ()));
        return perObject;
    }

    @Command(
            name = "tracks",
            description = {
                "Score the tracks of one or more videos against their ground-truth masks.",
                "",
                "For one video, prints the mean IoU between the union of the ground-truth objects"
                        + " and the best single track (one identity for the whole clip), and the same for the"
                        + " union of all tracks. It also matches objects and tracks one to one, and prints"
                        + " J for each object. Frames without ground truth do not count. Two empty masks have"
                        + " an IoU of 1, and a missing mask has 0. Ground truth of another size is scaled to"
                        + " the size of the tracks.",
                "",
                "For several videos, prints for each the mean IoU between the top-ranked track and the union of the"
                        + " ground-truth objects, and the mean J of these objects. The means over all videos follow, with the"
                        + " number of tracks that match an object (rightTracks) or lie on none (strayTracks), the IoU of the"
                        + " unions, and the track AP. Pixels marked in a folder Ignore beside Annotations do not count."
            },
            footer = {
                "",
                "Example:",
                "  flowcut evaluate tracks --gt clip/masks --pred out/clip/masks/clip",
                "  flowcut evaluate tracks --gt clips --pred out/clips/masks"
            })
    static final class Tracks extends BaseCommand {
        @Option(
                names = "--gt",
                required = true,
                paramLabel = "DIR",
                description =
                        "Ground-truth masks of the video: label images named like its frames, or a stack. For several"
                                + " videos: a folder with one such folder for each, or a DAVIS root with Annotations.")
        private Path truth;

        @Option(
                names = "--pred",
                required = true,
                paramLabel = "DIR",
                description = "Tracks of the video: OUT/masks/VIDEO of flowcut label; for several videos: OUT/masks.")
        private Path predicted;

        @Mixin
        private OutputOptions.Json json;

        @Override
        void execute() {
            if (!MaskFolder.isOne(truth) && Files.isDirectory(truth)) {
                ClipScores scores = new ClipScores(DatasetFinder.clips(truth), predicted);
                scores.print(terminal());
                json.print(terminal(), scores.json());
                track("tracks", truth, predicted, scores.metrics());
                return;
            }
            TrackEvaluation.Result found;
            try (Predictions predictions = new Predictions()) {
                found = TrackEvaluation.of(
                        truth, Optional.empty(), predictions.masksOfVideo(predicted), predictions.pairing());
                predictions.pairing().notes().forEach(this::note);
            }
            printf("%d frames with ground truth%n", found.frames());
            Object best = found.bestTrack().isPresent() ? found.bestTrack().getAsInt() : "none";
            printf("best single track: IoU %.3f (track %s)%n", found.bestTrackIou(), best);
            printf("all tracks: IoU %.3f%n", found.allTracksIou());
            printObjects(terminal(), found);
            Map<String, Double> metrics = ImmutableMap.of(
                    "bestTrackIou", found.bestTrackIou(),
                    "firstTrackIou", found.firstTrackIou(),
                    "allTracksIou", found.allTracksIou(),
                    "meanJ", found.meanJ());
            Map<Integer, Integer> assigned = new LinkedHashMap<>();
            found.objects().forEach(score -> score.track().ifPresent(track -> assigned.put(score.object(), track)));
            Map<String, Object> result = new LinkedHashMap<>(Map.of("frames", found.frames()));
            result.putAll(metrics);
            result.put("perObject", perObject(found));
            result.put("trackOfObject", assigned);
            json.print(terminal(), result);
            // MLflow takes few characters in a key.
            String video = Location.of(predicted).name().replaceAll("[^A-Za-z0-9_-]", "_");
            track("video/" + video, truth, predicted, metrics);
        }
    }
}
