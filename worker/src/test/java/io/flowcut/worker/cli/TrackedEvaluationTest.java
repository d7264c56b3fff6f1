package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.mlflow.Outbox;
import io.flowcut.mlflow.TrackingEvent.MetricPoint;
import io.flowcut.mlflow.TrackingEvent.MetricsLogged;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What {@code flowcut evaluate} leaves in the outbox of the labels. */
class TrackedEvaluationTest extends CommandTest {
    private Outbox outbox;

    @BeforeEach
    void label() throws IOException {
        for (String frame : List.of("00000.png", "00001.png", "00002.png")) {
            write("gt/a/" + frame, 4, 1, 1, 0, 0);
            write("other/a/" + frame, 4, 1, 0, 0, 0);
            write("out/masks/a/" + frame, 4, 1, 0, 0, 0);
        }
        summary("now");
        outbox = new Outbox(folder.resolve("out").resolve(OutputNames.TRACKING));
        outbox.append("label-9", started(9, "now"));
        outbox.append("label-10", started(10, "now"));
        outbox.append("label-11", started(11, "others"));
        outbox.runs().forEach(run -> outbox.append(run, new RunEnded(Status.FINISHED, 12)));
    }

    private void summary(String digest) throws IOException {
        Files.writeString(folder.resolve("out/run.json"), "{\"digests\": {\"dataset\": \"" + digest + "\"}}");
    }

    private static RunStarted started(long start, String digest) {
        return new RunStarted(
                "e",
                "r",
                start,
                Map.of(),
                Map.of("mlflow.source.name", "flowcut label", "flowcut.datasetDigest", digest));
    }

    private List<MetricPoint> points() {
        assertThat(outbox.all("label-9")).hasSize(2);
        assertThat(outbox.all("label-11")).hasSize(2);
        return outbox.all("label-10").stream()
                .map(Outbox.Entry::event)
                .filter(MetricsLogged.class::isInstance)
                .flatMap(event -> ((MetricsLogged) event).points().stream())
                .toList();
    }

    @Test
    void everyEvaluationGoesToTheLastRunThatMadeTheseLabels() throws IOException {
        succeed("evaluate", "davis", "--gt", path("gt"), "--pred", path("out/masks"));
        succeed("evaluate", "davis", "--year", "2016", "--gt", path("gt"), "--pred", path("out/masks"));
        succeed("evaluate", "tracks", "--gt", path("gt"), "--pred", path("out/masks"));
        succeed("evaluate", "tracks", "--gt", path("gt/a"), "--pred", path("out/masks/a"));
        succeed("export", path("out/masks"), "--format", "ytvis", "--out", path("vis.json"));
        assertThat(folder.resolve("vis.json")
                        .toFile()
                        .renameTo(folder.resolve("out/annotations.json").toFile()))
                .isTrue();
        succeed("evaluate", "ytvis", "--gt", path("out/annotations.json"), "--pred", path("out/annotations.json"));
        Files.writeString(folder.resolve("a.txt"), "1,1,1,1,2,1,1,1,1\n");
        succeed("evaluate", "mot", "--gt", path("gt"), "--pred", path("out/masks"));
        succeed("evaluate", "mot", "--gt", path("a.txt"), "--pred", path("out"));

        assertThat(points())
                .extracting(MetricPoint::key, MetricPoint::value)
                .contains(
                        tuple("mots/IDF1", 1.0),
                        tuple("mot/MOTA", 1.0),
                        tuple("davis/J-Mean", 0.5),
                        tuple("davis2016/first/J-Mean", 0.5),
                        tuple("tracks/meanJ", 0.5),
                        tuple("video/a/meanJ", 0.5),
                        tuple("ytvis/agnostic/AR10", 1.0));
        assertThat(points())
                .extracting(MetricPoint::key)
                .contains("davis/JF-Mean")
                .doesNotContain("ytvis/APl");
    }

    @Test
    void onlyAnotherValueTakesAnotherStep() {
        for (String truth : List.of("gt", "gt", "other")) {
            succeed("evaluate", "tracks", "--gt", path(truth), "--pred", path("out/masks"));
        }
        assertThat(points())
                .filteredOn(point -> point.key().equals("tracks/meanJ"))
                .extracting(MetricPoint::step, MetricPoint::value)
                .containsExactly(tuple(0L, 0.5), tuple(1L, 1.0));
    }

    @Test
    void labelsThatWereCorrectedSinceAreNotCreditedToTheRun() throws IOException {
        summary("corrected");
        succeed("evaluate", "tracks", "--gt", path("gt"), "--pred", path("out/masks"));
        assertThat(points()).isEmpty();
        assertThat(err.toString().strip()).hasLineCount(1).contains("not recorded", "have changed since their run");
    }

    @Test
    void masksFromElsewhereAreScoredInSilence() {
        succeed("evaluate", "tracks", "--gt", path("gt"), "--pred", path("other"));
        assertThat(points()).isEmpty();
        assertThat(err.toString()).isEmpty();
    }
}
