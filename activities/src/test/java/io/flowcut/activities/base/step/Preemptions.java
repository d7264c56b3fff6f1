package io.flowcut.activities.base.step;

import java.util.Optional;
import java.util.function.Function;

/** Runs a step on workers that are each drained after a few reports, so that it ends only if it resumes. */
public final class Preemptions {
    private static final int MOST_ATTEMPTS = 10;

    private Preemptions() {}

    /** @param reports what one worker lives for, which must be too little for the step */
    public static <T> T survive(int reports, Function<StepProgress, T> step) {
        Optional<String> cursor = Optional.empty();
        for (int attempt = 1; attempt <= MOST_ATTEMPTS; attempt++) {
            Worker worker = new Worker(reports, cursor);
            try {
                T result = step.apply(worker);
                if (attempt == 1) {
                    throw new AssertionError("the step was never stopped");
                }
                return result;
            } catch (StepStoppedException e) {
                cursor = worker.cursor();
            }
        }
        throw new AssertionError("the step does not resume");
    }

    private static final class Worker implements StepProgress {
        private int reports;
        private Optional<String> cursor;

        Worker(int reports, Optional<String> cursor) {
            this.reports = reports;
            this.cursor = cursor;
        }

        @Override
        public void finished(int frames) {
            if (--reports <= 0) {
                throw new StepStoppedException(StepStoppedException.Reason.DRAINING, "drained");
            }
        }

        @Override
        public void storedUpTo(String next) {
            cursor = Optional.of(next);
        }

        @Override
        public Optional<String> cursor() {
            return cursor;
        }
    }
}
