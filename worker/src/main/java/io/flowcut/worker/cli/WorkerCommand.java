package io.flowcut.worker.cli;

import io.flowcut.activities.models.runtime.DeviceWatch;
import io.flowcut.activities.models.runtime.Devices;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.ModelsConfig;
import io.flowcut.worker.observability.Observability;
import io.flowcut.worker.service.FlowCutWorker.Drained;
import io.flowcut.worker.service.RemoteService;
import io.flowcut.worker.service.StopSignal;
import io.flowcut.worker.service.WorkerProcess;
import io.flowcut.worker.service.WorkerQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "worker",
        description = {
            "Run a worker that executes the steps of jobs.",
            "",
            "On SIGTERM or Ctrl-C, the worker stops taking new work, finishes its chunks, and exits within"
                    + " worker.gracePeriod seconds. Unfinished work moves to another worker immediately."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut worker --temporal localhost:7233 --set storage.uri=/shared/flowcut",
            "  flowcut worker --queues cpu --set storage.uri=/shared/flowcut",
            "",
            "Exit codes: 0 stopped, 1 failed or could not release its steps, 2 usage, 4 its GPU has failed."
        })
final class WorkerCommand extends BaseCommand {
    private static final long LOOK_MILLISECONDS = 200;

    /** Steps are handed back even where the grace period is shorter than that takes. */
    private static final int LEAST_GRACE_SECONDS = 5;

    @Option(
            names = "--queues",
            paramLabel = "cpu,gpu,ondemand,training",
            description =
                    "Task queues to poll: cpu (workflows and the default method), gpu (steps that run a network named in the"
                            + " settings), ondemand (chunks that were preempted chunk.maxPreemptions times), training (one training run"
                            + " at a time); default: all.")
    private String queues = "cpu,gpu,ondemand,training";

    @Option(
            names = "--make-current",
            description = "Make this build id the current version of worker.deployment as soon as the worker polls.")
    private boolean makeCurrent;

    @Option(
            names = "--until-idle",
            paramLabel = "SECONDS",
            description = "Exit after this many seconds without a step; for workers that an autoscaler starts.")
    private int untilIdle;

    @Mixin
    private ConfigOptions config;

    @Mixin
    private TemporalOptions temporal;

    @Override
    public Integer call() throws InterruptedException {
        FlowCutConfig loaded = config.load(environment());
        Set<WorkerQueue> polled = WorkerQueue.parse(queues);
        ModelsConfig models = loaded.models();
        Optional<String> broken = new Devices("models.device", models.device(), new Engines(models.threads())).fault();
        if (broken.isPresent()) {
            // A worker that is restarted on a broken GPU would otherwise do its share of a job on the CPU.
            terminal()
                    .say("flowcut: the GPU fails its test, and only models.device=cpu starts a worker without it: "
                            + broken.get());
            return ExitCode.DEVICE_FAILED;
        }
        StopSignal stop = Signals.install(terminal(), Signals.DRAINING);
        int grace = Math.max(LEAST_GRACE_SECONDS, loaded.worker().gracePeriod());
        try (Signals.GraceLimit limit = new Signals.GraceLimit();
                Observability observability = Observability.start(loaded.metrics(), environment());
                RemoteService service = temporal.connect(environment(), observability);
                WorkerProcess worker = new WorkerProcess(service, loaded, polled, program().pipeline, observability)) {
            Logging.forWorker(program().debug);
            worker.start();
            if (makeCurrent) {
                worker.makeCurrent();
            }
            // A container's log has both streams.
            String ready = "worker ready: " + worker.description();
            printf("%s", Terminal.jsonLog ? JsonLog.info(ready) : ready + System.lineSeparator());
            terminal().out().flush();
            boolean idle = false;
            while (!idle && DeviceWatch.PROCESS.failure().isEmpty() && !stop.await(LOOK_MILLISECONDS)) {
                idle = untilIdle > 0 && worker.idleFor(Duration.ofSeconds(untilIdle));
            }
            limit.begin(Duration.ofSeconds(grace), terminal());
            Drained drained = worker.drain();
            Optional<String> failure = DeviceWatch.PROCESS.failure();
            if (failure.isPresent()) {
                limit.drained(ExitCode.DEVICE_FAILED);
                terminal().say("flowcut: " + failure.get() + "; the worker's steps go to other workers");
                observability.awaitScrape();
                return ExitCode.DEVICE_FAILED;
            }
            if (drained == Drained.ABANDONED) {
                terminal().say(Signals.GraceLimit.TOO_LATE);
                return ExitCode.FAILED;
            }
            limit.drained(ExitCode.DONE);
            note("worker stopped"
                    + (drained == Drained.HANDED_BACK ? "; its unfinished steps go to other workers" : ""));
            return ExitCode.DONE;
        }
    }
}
