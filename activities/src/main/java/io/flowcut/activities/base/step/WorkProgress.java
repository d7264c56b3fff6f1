package io.flowcut.activities.base.step;

import java.util.function.Consumer;

/** Hands the numbers of a step on as {@link Work}. */
public record WorkProgress(String what, long total, Consumer<Work> receiver) implements StepProgress {
    @Override
    public void finished(int done) {
        receiver.accept(new Work(what, done, total));
    }

    @Override
    public StepProgress counting(String other, long otherTotal) {
        return new WorkProgress(other, otherTotal, receiver);
    }
}
