package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.worker.cli.RootCommand;
import io.flowcut.worker.cli.Terminal;
import io.flowcut.worker.request.RequestPipeline;
import io.flowcut.worker.service.Pipeline;
import io.flowcut.worker.service.StandardPipeline;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.commons.lang3.ArrayUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stored objects vanish just before a step of a job, which still ends with the same bytes. */
@Tag("slow")
@Tag("extended")
class LostObjectsTest {
    @TempDir
    Path folder;

    /** Runs a command, and calls back before each of its activities. */
    private void run(Path out, Consumer<String> before, String... arguments) {
        Pipeline watched = (storage, config) -> {
            Pipeline.Steps real = new RequestPipeline(new StandardPipeline(Map.of()), Map.of()).open(storage, config);
            return new Pipeline.Steps(
                    storage.artifacts(),
                    real.activities().stream().map(one -> watched(one, before)).toList(),
                    real.hostQueue(),
                    real.check(),
                    real.release());
        };
        StringWriter printed = new StringWriter();
        Terminal terminal = new Terminal(new PrintWriter(printed), new PrintWriter(printed), false);
        String[] all = ArrayUtils.addAll(
                arguments, "--name=t", "--out=" + out, "--set=storage.scratch=" + folder.resolve("scratch"));
        assertThat(RootCommand.commandLine(terminal, Map.of(), watched).execute(all))
                .as(() -> out + ": " + printed)
                .isZero();
    }

    private static Object watched(Object real, Consumer<String> before) {
        return Proxy.newProxyInstance(
                real.getClass().getClassLoader(), real.getClass().getInterfaces(), (proxy, method, arguments) -> {
                    if (method.getDeclaringClass() != Object.class) {
                        before.accept(method.getName());
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static void collectGarbage(Path out) {
        assertThat(Outputs.run(List.of("gc", out.toString(), "--older-than=0")).exitCode())
                .isZero();
    }

    /** Unlike gc, this spares nothing, and leaves the keys of what it removes. */
    private static void remove(Path out, double share, Random random) {
        DiskFiles.FAST.walk(Location.of(out.resolve(OutputNames.ARTIFACTS).resolve("objects")), file -> {
            if (random.nextDouble() < share) {
                DiskFiles.FAST.delete(file.location());
            }
        });
    }

    private String mice() {
        Path mice = folder.resolve("mice");
        Outputs.run(List.of("generate", "--kind=mice", "--clips=2", "--objects=2", "--size=160x120", "--out=" + mice));
        return mice.resolve("frames").toString();
    }

    @ParameterizedTest
    @CsvSource({"motion, gc", "fixed, all", "fixed, half"})
    void aLabellingOutlivesALossBeforeEachOfItsSteps(String method, String loss) throws Exception {
        String videos = method.equals("fixed")
                ? mice()
                : Outputs.clip(folder.resolve("clip"), 4).toString();
        Set<String> steps = new ConcurrentSkipListSet<>();
        run(folder.resolve("plain"), steps::add, "label", videos);
        assertThat(steps).contains("indexManifest", "matchMasks", "assemble", "publishLabels");
        Random random = new Random(1);
        for (String step : steps) {
            Path out = folder.resolve(step);
            AtomicBoolean lost = new AtomicBoolean();
            run(
                    out,
                    name -> {
                        if (name.equals(step) && !lost.getAndSet(true)) {
                            if (loss.equals("gc")) {
                                collectGarbage(out);
                            } else {
                                remove(out, loss.equals("all") ? 1 : 0.5, random);
                            }
                        }
                    },
                    "label",
                    videos);
            assertThat(Outputs.labelDigests(out)).as(step).isEqualTo(Outputs.labelDigests(folder.resolve("plain")));
        }
    }

    @Test
    void aSelfTrainingOutlivesACollectionBeforeEachStepAfterItsFirstLabels() throws Exception {
        String[] command = {
            "self-train",
            mice(),
            "--scene",
            "--set=training.steps=5",
            "--set=training.batch=1",
            "--set=rounds.minScore=0"
        };
        run(folder.resolve("plain"), step -> {}, command);
        Path out = folder.resolve("out");
        Set<String> seen = ConcurrentHashMap.newKeySet();
        run(
                out,
                step -> {
                    if (seen.add(step) && seen.contains("publishLabels")) {
                        collectGarbage(out);
                    }
                },
                command);

        assertThat(seen).contains("writeDataset", "trainLeg", "publishModel", "compareLabels");
        assertThat(out.resolve("training/model/model.safetensors"))
                .hasSameBinaryContentAs(folder.resolve("plain/training/model/model.safetensors"));
        assertThat(Outputs.labelDigests(out.resolve("predicted")))
                .isEqualTo(Outputs.labelDigests(folder.resolve("plain/predicted")));
    }
}
