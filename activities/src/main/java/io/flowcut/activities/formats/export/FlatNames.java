package io.flowcut.activities.formats.export;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.output.SafeNames;
import java.util.HashSet;
import java.util.Set;

/** Names the frames of all videos {@code VIDEO_FRAME}, for formats that keep them in one folder. Not thread-safe. */
final class FlatNames {
    private final Set<String> taken = new HashSet<>();

    /** The name of a frame without its ending. */
    static String of(LabelledVideo video, String file) {
        return SafeNames.require(video.name().replace('/', '_') + "_" + Location.stemOfPath(file), video.name());
    }

    /** Like {@link #of}, but refuses a name that is taken, as that of the video "a" with its frame "b_1" is by "a_b" with "1". */
    String claim(LabelledVideo video, String file) {
        String name = of(video, file);
        if (!taken.add(name)) {
            throw badInput(video.name(), "another frame is called " + name + " as well");
        }
        return name;
    }
}
