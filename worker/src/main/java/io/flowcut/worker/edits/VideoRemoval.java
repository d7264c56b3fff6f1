package io.flowcut.worker.edits;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.output.OutputWriter;
import io.flowcut.worker.output.Revision;
import java.util.Set;

/**
 * Takes videos out of an output folder, and writes its labels again. It reads no video, so the others may have expired.
 *
 * @param config says where the artifacts lie
 * @param out output folder of a labelling, or {@code s3://bucket/prefix}
 */
public record VideoRemoval(FlowCutConfig config, String out) {
    /**
     * Returns the number of videos that are left.
     *
     * @throws FlowCutException of type BadInput when the folder lacks one of them, or would be left without any; nothing is removed then
     */
    public int run(Set<String> ids) {
        try (Storage storage = Output.openStorage(config, out)) {
            return run(ids, storage);
        }
    }

    /** Removes the videos through a store that is open already. */
    public int run(Set<String> ids, Storage storage) {
        try (OutputWriter writer = new Output(config, out, storage).write(Output.PATIENCE)) {
            Revision revision = new Revision(writer);
            int left = revision.remove(ids);
            revision.commit();
            return left;
        }
    }
}
