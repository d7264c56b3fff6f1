package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.KeptInputs;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Takes videos out of an output folder, and writes its labels anew. It reads no video, so the others may have expired.
 *
 * @param config says where the artifacts lie
 * @param out output folder of a labelling, or {@code s3://bucket/prefix}
 */
public record RemovalRun(FlowCutConfig config, String out) {
    /**
     * Returns the number of videos that are left. A removal that failed half way is finished.
     *
     * @throws FlowCutException of type BadInput when the folder lacks one of them, or would be left without any; nothing is removed then
     */
    public int run(Set<String> ids) {
        try (Storage storage = CorrectedOutput.storage(config, out)) {
            CorrectedOutput output = new CorrectedOutput(config, out, storage);
            try (CorrectedOutput.Writer writer = output.lock()) {
                CorrectedOutput.Start start = output.start();
                Set<String> unknown = new LinkedHashSet<>(ids);
                start.removed().forEach(unknown::remove);
                Outcomes outcomes = new Outcomes(storage.artifacts());
                Outcomes.Writer rest = outcomes.writer(Optional.empty());
                int position = 0;
                int labelled = 0;
                for (VideoOutcome outcome : (Iterable<VideoOutcome>) outcomes.from(0, start.found())::iterator) {
                    String id = outcome.result()
                            .map(VideoResult::videoId)
                            .orElseGet(() -> outcome.failure().orElseThrow().videoId());
                    unknown.remove(id);
                    if (!ids.contains(id)) {
                        rest.put(new VideoOutcome(position++, outcome.result(), outcome.failure()));
                        labelled += outcome.result().isPresent() ? 1 : 0;
                    }
                }
                if (!unknown.isEmpty()) {
                    throw FlowCutException.badInput(
                            out, "has no video " + unknown.iterator().next() + "; its run.json lists the ids");
                }
                if (labelled == 0) {
                    throw FlowCutException.badInput(out, "would be left without a video; delete the folder instead");
                }
                // The list of the last job's videos and their prompts would outlast the garbage collection.
                KeptInputs.keep(storage.artifacts(), output.root().uri(), Map.of());
                List<String> removed = Stream.concat(start.removed().stream(), ids.stream())
                        .distinct()
                        .toList();
                writer.begin(new CorrectedOutput.Start(start.summary(), rest.flush(), removed));
                writer.finish();
                return labelled;
            }
        }
    }
}
