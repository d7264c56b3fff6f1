package io.flowcut.activities.formats.export;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import java.io.IOException;

/** YouTube-VIS: every video, then every object. */
final class YouTubeVisExport extends JsonExport {
    private YouTubeVisExport(LabelledDataset dataset) {
        super(dataset);
    }

    static long write(Export export) {
        export.noteIgnoredPixels();
        return export.toFile(new YouTubeVisExport(export.dataset())::writeFile);
    }

    @Override
    void content(JsonGenerator json) throws IOException {
        try (YouTubeVisWriter writer =
                new YouTubeVisWriter(json, DESCRIPTION, null, dataset.namedBy().orElse(null), dataset.categories())) {
            for (LabelledVideo video : dataset.videos()) {
                writer.video(video.width(), video.height(), dataset.frameNames(video), dataset.coverage(video));
            }
            for (LabelledVideo video : dataset.videos()) {
                long id = video.index() + 1L;
                tracks(video, track -> writer.annotation(id, video.frames(), video.width(), video.height(), track));
            }
        }
    }
}
