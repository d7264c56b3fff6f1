package io.flowcut.activities.label;

import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.activities.output.packed.PackedManifest;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the labels of a dataset say of themselves, in either layout.
 *
 * @param namedBy the model that gave the tracks their classes, if one did
 */
record LabelHeader(String name, String labelledBy, @Nullable String namedBy, List<String> classes) {
    /** @param content what the file holds, such as "segments" */
    YouTubeVisWriter begin(String content, OutputStream out) throws IOException {
        return new YouTubeVisWriter(out, "FlowCut " + content + " of " + name, labelledBy, namedBy, classes);
    }

    PackedManifest manifest(List<PackedManifest.Part> parts, List<PackedManifest.Video> videos) {
        return new PackedManifest(
                PackedManifest.FORMAT, name, labelledBy, namedBy == null ? "" : namedBy, classes, parts, videos);
    }
}
