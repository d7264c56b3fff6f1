package io.flowcut.mlflow;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What came out of a push.
 *
 * @param pages page of each run that was sent, by the run's key in the outbox
 * @param events number of events that were sent
 * @param troubles what was not sent and why, a line each; it stays in the outbox
 */
public record Pushed(Map<String, String> pages, int events, List<String> troubles) {
    /** So many of them are told; the log has all. */
    private static final int TOLD = 3;

    public Pushed {
        pages = Map.copyOf(pages);
        troubles = List.copyOf(troubles);
    }

    /** What came out of this push and another one together. */
    public Pushed plus(Pushed other) {
        Map<String, String> all = new HashMap<>(pages);
        all.putAll(other.pages);
        return new Pushed(
                all,
                events + other.events,
                Stream.concat(troubles.stream(), other.troubles.stream()).toList());
    }

    /** What was not sent and why, in one line; empty when the server has everything. */
    public Optional<String> trouble() {
        if (troubles.isEmpty()) {
            return Optional.empty();
        }
        String told = String.join("; ", troubles.subList(0, Math.min(TOLD, troubles.size())));
        return Optional.of(troubles.size() > TOLD ? told + "; and " + (troubles.size() - TOLD) + " more" : told);
    }
}
