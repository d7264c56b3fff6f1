package io.flowcut.worker.jobs.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.Work;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.endtoend.Outputs;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.worker.request.RequestPipeline;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.worker.service.Pipeline;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.worker.service.StandardPipeline;
import io.flowcut.worker.service.StopSignal;
import io.flowcut.workflows.dataset.DatasetActivities;
import io.flowcut.workflows.video.VideoActivities;
import io.temporal.activity.Activity;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobProgressTest {
    private static final int FRAMES = 12;

    @TempDir
    Path folder;

    private final List<Long> shown = new ArrayList<>();
    private final Semaphore halfShown = new Semaphore(0);

    private final List<String> works = new ArrayList<>();

    @Test
    @Tag("slow")
    void goesOnWhileAVideoIsProbedItsObjectsAreLookedForAndItsMasksAreWritten() {
        Path clip = Outputs.clip(folder.resolve("clip"), FRAMES);
        FlowCutConfig config = new ConfigLoader(Map.of())
                .load(
                        Optional.empty(),
                        List.of("features.model=motion", "storage.scratch=" + folder.resolve("scratch")));

        new JobLauncher(EmbeddedService::new, new RunTracking(Map.of()), new Display())
                .run(
                        new LabelJob(List.of(clip.toString()), "t"),
                        config,
                        folder.resolve("out").toString(),
                        Optional.empty(),
                        new RequestPipeline(new HalfWay(), Map.of()),
                        new StopSignal());

        // Flow is the first third, and objects are the second.
        assertThat(shown).contains(FRAMES / 2L);
        assertThat(works).contains("probe: 6 of 12 frames of probe", "export: 6 of 12 frames of exportMasks");
    }

    private final class Display implements JobListener {
        @Override
        public void progress(JobStatus status) {
            shown.add(status.done());
            Work work = status.work();
            if (work != null
                    && work.what().startsWith("frames of")
                    && !works.contains(status.stage() + ": " + work.inWords())) {
                works.add(status.stage() + ": " + work.inWords());
                halfShown.release();
            }
            if (status.stage().equals("objects")
                    && status.done() == FRAMES / 2
                    && Collections.frequency(shown, status.done()) == 1) {
                halfShown.release();
            }
        }

        @Override
        public void opened(Path own) {}

        @Override
        public void note(String line) {}

        @Override
        public void ended() {}
    }

    /** The real steps, but the long ones say that they are half done, and wait until that is shown. */
    private final class HalfWay implements Pipeline {
        @Override
        public Steps open(Storage storage, FlowCutConfig config) {
            Steps real = new StandardPipeline(Map.of()).open(storage, config);
            return new Steps(
                    storage.artifacts(),
                    real.activities().stream()
                            .map(one -> one instanceof VideoActivities || one instanceof DatasetActivities
                                    ? held(one)
                                    : one)
                            .toList(),
                    real.hostQueue(),
                    run -> {},
                    real.release());
        }

        private Object held(Object real) {
            InvocationHandler holding = (proxy, method, arguments) -> {
                if (method.getName().equals("findObjects")) {
                    Activity.getExecutionContext().heartbeat(FRAMES / 2);
                    halfShown.tryAcquire(10, TimeUnit.SECONDS);
                } else if (method.getName().matches("probe|exportMasks")) {
                    Activity.getExecutionContext()
                            .heartbeat(new Work("frames of " + method.getName(), FRAMES / 2, FRAMES));
                    halfShown.tryAcquire(10, TimeUnit.SECONDS);
                }
                return method.invoke(real, arguments);
            };
            return Proxy.newProxyInstance(
                    getClass().getClassLoader(), real.getClass().getInterfaces(), holding);
        }
    }
}
