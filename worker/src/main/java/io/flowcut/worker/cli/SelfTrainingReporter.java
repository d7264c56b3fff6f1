package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Says what came out of a self-training. */
record SelfTrainingReporter(Terminal terminal, OutputOptions output) {
    private static final int LISTED_VIDEOS = 20;

    /**
     * Returns the exit code.
     *
     * @param registered the model's versions in MLflow's registry
     */
    int report(SelfTrainResult result, List<String> registered) {
        output.report(terminal, result, () -> print(result, registered));
        return result.comparison()
                .verdict()
                .filter(verdict -> !verdict.passed())
                .map(verdict -> terminal.failedCheck(String.format(
                        Locale.ROOT,
                        "%s: the model fails its check, with a score of %.3f on held-back tracks",
                        Location.of(result.comparison().file()),
                        verdict.score().orElseThrow())))
                .orElseGet(() -> ExitCode.of(result.state()));
    }

    private void print(SelfTrainResult result, List<String> registered) {
        print("first labels", result.labels());
        terminal.out().println("model: " + Location.of(result.training().model()));
        registered.forEach(version -> terminal.out().println("registered: " + version));
        print("the model's labels", result.predicted());

        Comparison comparison = result.comparison();
        terminal.printf("%n%23s  %29s%n", "TRACKS", "MASKS");
        terminal.out().println("  ADDED DROPPED    KEPT      ADDED   DROPPED      KEPT  VIDEO");
        comparison.videos().stream().limit(LISTED_VIDEOS).forEach(video -> print(video.counts(), video.videoId()));
        boolean more = comparison.videos().size() > LISTED_VIDEOS;
        print(comparison.total(), more ? "(all, also those not listed)" : "(all)");
        terminal.out().println("");
        terminal.warn(result.warnings());
        Stream<FailedVideo> failures =
                Stream.of(result.labels(), result.predicted()).flatMap(labels -> labels.failures().stream());
        terminal.failures("skipped", failures.distinct());
        comparison.verdict().ifPresent(verdict -> print(comparison.videos(), verdict));
        result.runUrl().ifPresent(url -> terminal.out().println("MLflow: " + url));
        terminal.out().println("comparison: " + Location.of(comparison.file()));
    }

    private void print(List<Comparison.Video> videos, Comparison.Verdict verdict) {
        terminal.out().println("USE        VIDEO");
        videos.stream()
                .limit(LISTED_VIDEOS)
                .forEach(video -> video.advice()
                        .ifPresent(advice ->
                                terminal.printf("%-9s  %s: %s%n", advice.use(), video.videoId(), advice.reason())));
        terminal.out().println("");
        verdict.score()
                .ifPresentOrElse(
                        score -> terminal.printf(
                                "the model %s its check, with a score of %.3f on held-back tracks%n",
                                verdict.passed() ? "passes" : "fails", score),
                        () -> terminal.out()
                                .println("the model was not checked, since no confirmed track was held back"));
        String neither = verdict.useNeither() == 0 ? "" : ", neither for " + verdict.useNeither();
        terminal.printf(
                "estimated without ground truth: use predicted/ for %s, labels/ for %d%s%n",
                Markdown.count(verdict.usePredicted(), "video"), verdict.useLabels(), neither);
        if (!verdict.unlike().isEmpty()) {
            terminal.out()
                    .println("a further round (--rounds) samples these first: "
                            + FolderListing.some(verdict.unlike(), LISTED_VIDEOS));
        }
    }

    private void print(Comparison.Counts counts, String video) {
        terminal.printf("%7d %7d %7d  ", counts.addedTracks(), counts.droppedTracks(), counts.keptTracks());
        terminal.printf("%9d %9d %9d  %s%n", counts.addedMasks(), counts.droppedMasks(), counts.keptMasks(), video);
    }

    private void print(String title, LabelResult labels) {
        String masks = Markdown.count(labels.counts().masks(), "mask");
        String tracks = Markdown.count(labels.counts().tracks(), "track");
        terminal.printf(
                "%s: %s in %s, %s%n",
                title, masks, tracks, Location.of(labels.annotations()).parent());
    }
}
