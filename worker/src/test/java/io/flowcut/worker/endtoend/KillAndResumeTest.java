package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.testing.FileTree;
import io.flowcut.worker.service.ProgramProcess;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The program in a process of its own, stopped in the middle of its work. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class KillAndResumeTest {
    private static final int FRAMES = 16;

    @TempDir
    Path folder;

    @Test
    void afterAKillTheSameCommandGoesOnAndMakesTheSameLabels() throws Exception {
        Path frames = Outputs.clip(folder.resolve("clip"), FRAMES);
        Path out = folder.resolve("killed");
        ProgramProcess process = start(frames, out);
        awaitKeys(out, process);
        process.kill();
        assertThat(process.waitFor(60)).isEqualTo(137);
        assertThat(out.resolve("annotations.json")).doesNotExist();

        Outputs.Run resumed = Outputs.label(frames, out);
        assertThat(resumed.exitCode()).as(resumed.err()).isZero();
        assertThat(resumed.json().get("reused").asInt()).isPositive();
        assertThat(resumed.json().get("computed").asInt()).isPositive();

        Path undisturbed = folder.resolve("undisturbed");
        assertThat(Outputs.label(frames, undisturbed).exitCode()).isZero();
        assertThat(Outputs.labelDigests(out)).isEqualTo(Outputs.labelDigests(undisturbed));
    }

    @Test
    void aTerminatedRunKeepsWhatIsFinishedAndSaysHowToGoOn() throws Exception {
        Path frames = Outputs.clip(folder.resolve("clip"), FRAMES);
        Path out = folder.resolve("terminated");
        ProgramProcess process = start(frames, out);
        awaitKeys(out, process);
        assertThat(process.terminate(60)).isEqualTo(143);
        assertThat(process.err()).contains("stopping", "the same command resumes");
        assertThat(process.out()).contains("\"state\":\"stopped\"");
        assertThat(out.resolve("annotations.json")).doesNotExist();
    }

    private ProgramProcess start(Path frames, Path out) {
        return ProgramProcess.start(folder, "label", Map.of(), Outputs.labelArguments(frames, out));
    }

    /** Waits until some steps are finished, long before all are. */
    private void awaitKeys(Path out, ProgramProcess process) throws Exception {
        Path keys = out.resolve(".flowcut/artifacts/keys");
        while (FileTree.files(keys).size() < 4) {
            assertThat(process.alive())
                    .as(() -> "ended early: " + process.err())
                    .isTrue();
            Thread.sleep(20);
        }
    }
}
