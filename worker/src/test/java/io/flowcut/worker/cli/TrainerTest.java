package io.flowcut.worker.cli;

import static io.flowcut.activities.testing.PythonModelFiles.noted;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.PythonModelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.commons.lang3.ArrayUtils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A user's own trainer, from the command to the labels of its model. */
@Tag("slow")
class TrainerTest extends CommandTest {

    private Path journal;

    @BeforeEach
    void assemble() {
        journal = folder.resolve("journal");
        environment = Map.of(
                "FLOWCUT_MODELS_CACHE",
                path("cache"),
                "FLOWCUT_MODELS_PYTHON",
                PythonModelFiles.python(),
                "FLOWCUT_STORAGE_SCRATCH",
                path("scratch"));
        succeed("generate", "--clips=2", "--seed=5", "--frames=6", "--size=96x64", "--out", path("labels"));
        succeed("dataset", "assemble", path("labels"), "--out", path("data"));
    }

    private void trainer(String inStep, String... replaced) throws IOException {
        String code = PythonModelFiles.trainer(journal, inStep);
        for (int i = 0; i < replaced.length; i += 2) {
            assertThat(code).contains(replaced[i]);
            code = code.replace(replaced[i], replaced[i + 1]);
        }
        Files.writeString(folder.resolve("own.py"), code);
    }

    private int train(String... more) {
        err.getBuffer().setLength(0);
        return run(ArrayUtils.addAll(
                new String[] {"train", "--data", path("data"), "--trainer", path("own.py"), "--out", path("training")},
                more));
    }

    private int predict(String out, String... more) {
        return run(ArrayUtils.addAll(
                new String[] {"predict", path("labels/frames/seed5-00000"), "--out", path(out)}, more));
    }

    private int area(String out) throws IOException {
        return json(out + "/annotations.json").at("/annotations/0/areas/0").asInt();
    }

    private List<String> starts() {
        return noted(journal, "start").stream().map(line -> line.split(" ")[0]).toList();
    }

    @Test
    void itsModelLabelsUnderEitherOptionAndFollowsItsWeights() throws IOException {
        trainer("pass");

        assertThat(train("--param", "side=20", "--param", "steps=4"))
                .as("%s", err)
                .isZero();
        assertThat(out.toString()).contains("round 1: 4 steps, model of step 4: AP50 ");
        assertThat(Files.readAllLines(folder.resolve("training/curves/round-1.csv")))
                .hasSize(6)
                .first()
                .asString()
                .startsWith("step,timeMillis,loss,metrics/mAP50_B_,val/AP");
        assertThat(folder.resolve("training/checkpoints/round-1/inner/step")).hasContent("4");
        assertThat(predict("predicted", "--model", path("training")))
                .as("%s", err)
                .isZero();
        assertThat(area("predicted")).isEqualTo(400);
        Path photograph =
                FileTree.files(folder.resolve("labels/frames/seed5-00000")).getFirst();
        succeed("predict", photograph.toString(), "--model", path("training/model"), "--out", path("photograph"));
        assertThat(area("photograph")).isEqualTo(400);

        assertThat(train("--param", "steps=4", "--param", "side=20")).isZero();
        assertThat(starts())
                .as("the same parameters in another order are the same job")
                .hasSize(1);

        assertThat(train("--param", "side=10")).as("%s", err).isZero();
        assertThat(noted(journal, "start").stream()
                        .map(line -> line.split(" ")[2])
                        .distinct())
                .as("one export for both")
                .hasSize(1);
        succeed(
                "label",
                path("labels/frames/seed5-00000"),
                "--detector",
                path("training/model"),
                "--out",
                path("predicted"));
        assertThat(area("predicted")).isEqualTo(100);
    }

    @Test
    void itsModelRunsOnlyWhereItsCodeWasAddedAndOnlyWithItsOwnWeights() throws IOException {
        trainer("pass");
        assertThat(train()).as("%s", err).isZero();
        String otherCache = "--set=models.cache=" + path("other");

        assertThat(predict("refused", "--model", path("training/model"), otherCache))
                .isOne();
        assertThat(err.toString())
                .contains("its code is not in the model cache", "flowcut models add " + path("training/model/code"));

        succeed("models", "add", path("training/model/code"), "--name=own", otherCache);
        assertThat(out.toString()).contains("added own: trainer", "on datasets in the format yolo");
        assertThat(predict("refused", "--model", "own", otherCache)).isOne();
        assertThat(err.toString()).contains("own: it is a trainer; name a model that it has trained");

        Files.writeString(folder.resolve("training/model/weights/side.json"), "30");
        assertThat(predict(
                        "refused",
                        "--model",
                        path("training/model"),
                        otherCache,
                        "--set=storage.scratch=" + path("elsewhere")))
                .isNotZero();
        assertThat(err.toString()).contains("side.json: its SHA-256 is not the one in weights.sha256");

        Files.writeString(folder.resolve("training/model/weights/side.json"), "16");
        assertThat(predict("predicted", "--model", path("training/model"), otherCache))
                .as("%s", err)
                .isZero();
        assertThat(area("predicted")).isEqualTo(256);
    }

    @Test
    void weightsThatNameCodeAreNotLoaded() throws IOException {
        trainer(
                "pass",
                "(out / \"side.json\").write_text(json.dumps(run.params.get(\"side\", 16)))",
                "(out / 'side.json').write_bytes(pickle.dumps(os.getpid))",
                "json.loads(Path(\"side.json\").read_text())",
                "pickle.loads(Path('side.json').read_bytes())");

        assertThat(train()).isOne();

        assertThat(err.toString())
                .contains(
                        "own.py:28: UnpicklingError: trained weights must be data, but a pickle asks for posix.getpid");
        assertThat(folder.resolve("training/checkpoints/failed/out/side.json")).exists();
    }

    @Test
    void anExceptionFailsTheJobAndKeepsTheCheckpointButACrashIsRetried() throws IOException {
        trainer(
                "(step == 2 and first_time('crash') and os.kill(os.getpid(), signal.SIGKILL)); (step == 3 and first_time('fault') and exec(\"raise RuntimeError('CUDA error: unspecified launch failure')\")); (step == 4 and first_time('bug') and 1 / 0)");

        assertThat(train("--param", "steps=5")).isOne();

        assertThat(err.toString())
                .contains(path("own.py") + ":" + PythonModelFiles.LINE_IN_STEP + ": ZeroDivisionError");
        assertThat(starts()).containsExactly("0", "1", "2");
        assertThat(folder.resolve("training/checkpoints/failed/saved/inner/step"))
                .hasContent("3");

        assertThat(train("--param", "steps=5")).as("%s", err).isZero();
        assertThat(starts()).last().isEqualTo("3");
        assertThat(folder.resolve("training/checkpoints/failed/saved/inner/step"))
                .doesNotExist();
    }

    @Test
    void aTrainerThatSavesNothingWritesNoModelOrLogsNanIsToldSo() throws IOException {
        trainer("saves, loss = False, float('nan') if step == 2 else loss");
        assertThat(train()).as("%s", err).isZero();
        assertThat(out.toString()).contains("saved nothing with run.save", "logged NaN or infinity for loss at step 2");

        trainer("loss = float('nan') if step > 1 else loss");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(train()).isOne();
            assertThat(err.toString())
                    .contains("training diverged: the trainer logged NaN or infinity for loss at step 2");
        }

        trainer("return");
        assertThat(train()).isOne();
        assertThat(err.toString()).contains("own.py: train has written no model");
        assertThat(folder.resolve("training/model/weights/side.json"))
                .as("the earlier model")
                .exists();
    }

    @Test
    void whatIsNoTrainerOrHasNoEffectIsRefusedAtOnce() throws IOException {
        trainer("pass", "FORMAT = \"yolo\"", "FORMAT = 'mp4'");
        assertThat(train()).isOne();
        assertThat(err.toString()).contains("own.py: FORMAT must be one of yolo, yolo-boxes, coco, ytvis-frames");

        trainer("pass");
        assertThat(train("--set=training.steps=5")).isNotZero();
        assertThat(err.toString()).contains("training.steps: has no effect with a trainer");

        assertThat(run("train", "--data", path("data"), "--out", path("training"), "--param", "epochs=1"))
                .isNotZero();
        assertThat(err.toString()).contains("trainer.params: has no effect without a trainer");
        assertThat(folder.resolve("training")).doesNotExist();
    }

    @Test
    void selfTrainingPredictsWithItsModel() throws IOException {
        trainer("pass");

        int exitCode = run(
                "self-train",
                path("labels/frames"),
                "--trainer",
                path("own.py"),
                "--out",
                path("loop"),
                "--set=assembly.confirm=false");

        assertThat(exitCode).as("%s", err).isZero();
        assertThat(area("loop/predicted")).isEqualTo(256);
        assertThat(folder.resolve("loop/comparison.json")).exists();
    }
}
