package io.flowcut.activities.formats.export;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.output.OutputFolder;
import java.io.IOException;
import java.io.UncheckedIOException;

/** A format that is one JSON file. Nothing but one object is in memory. Ids count from 1. */
abstract class JsonExport {
    static final String DESCRIPTION = "exported by FlowCut";

    final LabelledDataset dataset;

    /** The objects so far, with the one that is being written. */
    long objects;

    JsonExport(LabelledDataset dataset) {
        this.dataset = dataset;
    }

    abstract void content(JsonGenerator json) throws IOException;

    /** Writes the file, which appears when it is whole; returns how many objects it has. */
    final long writeFile(OutputFolder output, String file) {
        output.write(file, out -> {
            try (JsonGenerator json = YouTubeVisWriter.ELEMENTS.createGenerator(out)) {
                content(json);
            } catch (UncheckedIOException e) {
                throw new IOException(e.getMessage(), e);
            }
        });
        return objects;
    }

    interface TrackWriter {
        void write(LabelledTrack track) throws IOException;
    }

    /** Counts and writes the objects of a video. A failure to write passes where checked exceptions cannot. */
    final void tracks(LabelledVideo video, TrackWriter writer) {
        dataset.tracks(video, track -> {
            objects++;
            try {
                writer.write(track);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
