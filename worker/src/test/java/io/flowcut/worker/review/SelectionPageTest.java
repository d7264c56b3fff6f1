package io.flowcut.worker.review;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.select.ClipChooser;
import io.flowcut.activities.select.Scans;
import io.flowcut.worker.report.SelectionReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The report of a selection in Chromium. */
@Tag("slow")
class SelectionPageTest {
    @Test
    void theTimelineHasTimesAndNumbersAndAMarkLeadsToItsClip(@TempDir Path folder) throws Exception {
        ClipChooser chooser = new ClipChooser(3);
        chooser.add("gate.mp4", Scans.of(1, "aaa......".repeat(70)));
        Path report = folder.resolve("report.html");
        new SelectionReport("chosen", chooser.choose(65), List.of(), clip -> Optional.empty())
                .write(Files.newOutputStream(report));

        try (Browser browser = new Browser()) {
            browser.open(report.toUri());
            assertThat(browser.texts("#cards .card")).contains("1recording", "65clips");
            assertThat(browser.texts(".axis span"))
                    .startsWith("0:00:00", "0:02:00")
                    .endsWith("0:10:00");
            assertThat(browser.texts(".marks b")).hasSize(65).doesNotHaveDuplicates();

            assertThat(browser.texts("#clip-64")).as("it is not drawn yet").isEmpty();
            browser.click(".marks button[title^='64. '] b");
            browser.await("figure:focus", "64. ");
            assertThat(browser.errors()).isEmpty();
        }
    }
}
