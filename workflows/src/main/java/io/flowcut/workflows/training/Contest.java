package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.List;
import java.util.Optional;

/**
 * The comparison of a new model with the version that had the alias {@code champion} when its job was opened. That version was copied into the
 * artifact store then, so the worker that scores it needs no registry.
 *
 * @param version the champion's number; empty where the registry could not be asked
 * @param createdMillis tells it from a version that had its number before the model was deleted
 * @param folder has its files; empty where they could not be fetched
 * @param scores empty until the two are compared
 * @param obstacle why they cannot be compared, as a clause; else empty
 * @param warnings what makes the scores doubtful
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Contest(
        String version,
        long createdMillis,
        String folder,
        Optional<ContestScores> scores,
        String obstacle,
        List<String> warnings) {
    public Contest {
        warnings = List.copyOf(warnings);
    }

    /** One that is still to be held. */
    public static Contest against(String version, long createdMillis, String folder) {
        return new Contest(version, createdMillis, folder, Optional.empty(), "", List.of());
    }

    public Contest preventedBy(String cause) {
        return new Contest(version, createdMillis, folder, Optional.empty(), cause, List.of());
    }

    public Contest scored(ContestScores both, List<String> doubts) {
        return new Contest(version, createdMillis, folder, Optional.of(both), "", doubts);
    }
}
