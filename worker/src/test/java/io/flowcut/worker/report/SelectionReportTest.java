package io.flowcut.worker.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.select.ClipChooser;
import io.flowcut.activities.select.Scans;
import io.flowcut.activities.testing.TestImages;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.commons.lang3.StringUtils;
import org.junit.jupiter.api.Test;

class SelectionReportTest {
    @Test
    void allClipsAreListedTheBestHaveImagesAndNamesStayText() throws IOException {
        NativeLibraries.load();
        String name = "</script><b>&gate.mp4";
        ClipChooser chooser = new ClipChooser(3);
        chooser.add(name, Scans.of(1, "aaa......".repeat(400)));
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        new SelectionReport(
                        "chosen",
                        chooser.choose(1000),
                        List.of(),
                        clip -> Optional.of(TestImages.moving(16, 16, 0, 0, 0)))
                .write(out);

        String page = out.toString(StandardCharsets.UTF_8);
        JsonNode data = new ObjectMapper().readTree(StringUtils.substringBetween(page, "id=\"data\">", "</script>"));
        assertThat(data.at("/recordings/0/name").asText()).isEqualTo(name);
        assertThat(data.get("clips")).hasSize(1000);
        assertThat(data.findValues("image")).hasSize(SelectionReport.MOST_IMAGES);
        assertThat(data.at("/clips/0").has("image")).isTrue();
        assertThat(data.get("emptyShare").asDouble()).isBetween(0.66, 0.67);
    }
}
