package io.flowcut.workflows.video;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.StagedWorkflow;
import io.temporal.workflow.Async;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

/** Gives the parts of a long video's probe to several workers, which would otherwise wait while one decodes all of it. */
final class ProbePass {
    private final StagedWorkflow workflow;
    private final ActivityStubs<VideoActivities> cpu;
    private final VideoSource video;

    ProbePass(StagedWorkflow workflow, ActivityStubs<VideoActivities> cpu, VideoSource video) {
        this.workflow = workflow;
        this.cpu = cpu;
        this.video = video;
    }

    /**
     * @param share how many parts may be in work now
     * @return the seconds of all parts
     */
    double run(IntSupplier share) {
        int parts = cpu.to("Divide the probe if the video is long").divideProbe(video);
        List<Promise<StepStats>> begun = new ArrayList<>();
        for (int part = 0; part < parts && begun.stream().noneMatch(ProbePass::hasFailed); part++) {
            workflow.awaitRunning();
            begun.add(Async.function(cpu.to("Probe part " + (part + 1) + " of " + parts)::probePart, video, part));
            int most = share.getAsInt();
            Workflow.await(
                    () -> begun.stream().filter(one -> !one.isCompleted()).count() < most);
        }
        double seconds =
                begun.stream().mapToDouble(part -> part.get().seconds()).sum();
        workflow.awaitRunning();
        return seconds;
    }

    private static boolean hasFailed(Promise<?> part) {
        return part.isCompleted() && part.getFailure() != null;
    }
}
