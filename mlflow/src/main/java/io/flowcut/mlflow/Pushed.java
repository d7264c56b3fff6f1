package io.flowcut.mlflow;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What came out of a push.
 *
 * @param pages page of each run that was sent, by the run's key in the outbox
 * @param events number of events that were sent
 * @param troubles what was not sent and why, a line each; it stays in the outbox
 * @param leftOut what was not done as a user would expect and what to use instead, a line each; no later push tries it again
 */
public record Pushed(Map<String, String> pages, int events, List<String> troubles, List<String> leftOut) {
    public static final Pushed NOTHING = new Pushed(Map.of(), 0, List.of(), List.of());

    /** So many of them are told; the log has all. */
    private static final int TOLD = 3;

    public Pushed {
        pages = Map.copyOf(pages);
        troubles = List.copyOf(troubles);
        leftOut = List.copyOf(leftOut);
    }

    /** What came out of this push and another one together. */
    public Pushed plus(Pushed other) {
        Map<String, String> all = new HashMap<>(pages);
        all.putAll(other.pages);
        return new Pushed(
                all,
                events + other.events,
                Stream.concat(troubles.stream(), other.troubles.stream()).toList(),
                Stream.concat(leftOut.stream(), other.leftOut.stream()).toList());
    }

    /** What was not sent and why, in one line; empty when the server has everything. */
    public Optional<String> trouble() {
        if (troubles.isEmpty()) {
            return Optional.empty();
        }
        String told = String.join("; ", troubles.subList(0, Math.min(TOLD, troubles.size())));
        return Optional.of(troubles.size() > TOLD ? told + "; and " + (troubles.size() - TOLD) + " more" : told);
    }

    /**
     * What a user is to know of this push, in one line.
     *
     * @param later adds to a trouble how it is sent later
     */
    public Optional<String> warning(UnaryOperator<String> later) {
        return Stream.concat(leftOut.stream().map(line -> "tracking: " + line), trouble().map(later).stream())
                .reduce((first, second) -> first + "; " + second);
    }
}
