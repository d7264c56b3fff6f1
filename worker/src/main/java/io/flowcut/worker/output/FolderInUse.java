package io.flowcut.worker.output;

import com.google.common.base.Stopwatch;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** Another writer is changing an output folder. */
public final class FolderInUse extends FlowCutException {
    private static final Duration PAUSE = Duration.ofMillis(100);

    FolderInUse(Location folder) {
        super(ErrorType.STORAGE, folder + ": another run is using this folder");
    }

    /** Repeats an attempt for as long as it finds its folder in use, and throws that at the end of the patience. */
    public static <T> T waitingFor(Duration patience, Supplier<T> attempt) {
        Stopwatch waited = Stopwatch.createStarted();
        for (int refusals = 1; ; refusals++) {
            try {
                return attempt.get();
            } catch (FolderInUse e) {
                if (waited.elapsed().compareTo(patience) >= 0) {
                    throw e;
                }
            }
            SignOfLife.give();
            try {
                // A review leaves the folder free for at least a second between its commits.
                long longest = PAUSE.multipliedBy(Math.min(refusals, 5)).toMillis();
                // Writers that have asked at once have all withdrawn, and must not come back at once.
                Thread.sleep(ThreadLocalRandom.current().nextLong(longest / 4, longest));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw StepStoppedException.interrupted();
            }
        }
    }
}
