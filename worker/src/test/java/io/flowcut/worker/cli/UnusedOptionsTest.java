package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.testing.TestData;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** No command ignores an option in silence. */
class UnusedOptionsTest extends CommandTest {
    /** In each line, the last option has no effect. A dot stands for the folder of the test. */
    private static final List<String> REFUSED = """
            export . --out=./e --format=table --every=2
            export . --out=./e --format=rle --complete
            export . --out=./e --format=cvat --skip-filled
            export . --out=./e --format=ctc --classes
            export . --out=./e --format=yolo --split=val
            export . --out=./e --format=yolo --arena=a.yaml
            export . --out=./e --format=yolo --scale=1mm
            export . --out=./e --format=yolo --frame-rate=5
            export . --out=./e --format=yolo --zone=a=1,1,1
            export . --out=./e --format=yolo --line=a=1,1,2,2
            label . --out=./o --add-missing
            label . --out=./o --first-frame=0
            submit . --out=./o --prompts-size=64x48
            self-train . --out=./o --prompts-step=2
            plan --prompts-format=pose
            self-train . --out=./o --learn-from=.
            predict . --out=./o --model=m --learn-from=.
            predict . --out=./o --model=m --detector=d
            train --data=. --out=./o --trainer=own --preset=scene
            self-train . --out=./o --trainer=own --scene
            train --data=. --out=./o --priority=1
            train --data=. --out=./o --fairness-key=team
            status --watch
            status job --watch --once
            result job --replace
            config --markdown --json
            config --markdown --set=flow.stride=2
            gc . --preset=best
            tracking push . --preset=best
            review . --port=80
            review . --host=127.0.0.1
            review . --public-url=https://example.org
            review . --serve --worst=3
            review . --serve --replace
            review . --start=1
            review . --end=1
            evaluate davis --gt=. --pred=. --sheet=./s.png
            evaluate davis --gt=. --pred=. --year=2016 --semi-supervised
            evaluate davis --gt=. --pred=. --semi-supervised --max-proposals=5
            evaluate davis --gt=. --pred=. --split=val
            evaluate mot --gt=. --pred=. --replace
            evaluate ytvis --gt=. --pred=. --replace
            models add . --revision=v2
            models add . --card=card.json
            """.lines().toList();

    /** The other options, which have an effect in every mode, or fail with a message of their own. */
    private static final String ALWAYS_USED = """
            --again --append --approve --benchmark --centres --channel --class --clips --clusters --common --config --confirm --cores --count
            --data --debug --detach --dry-run --examples --force --forget --format --fps --frames --from --gt --gt-class --gt-first-frame --help
            --ignore --into --kind --layout --make-current --markdown --masks --measured --model --name --objects --older-than --out --overwrite
            --param --pred --pred-first-frame --preview --price --prompts --queues --quiet --region --register --rounds --sample --seconds --seed
            --serve --settings --sha256 --size --slice --temporal --trainer --unlike --until-idle --version --video --videos --workers --year
            """;

    private static String lastOption(String line) {
        return line.substring(line.lastIndexOf(' ') + 1).replaceFirst("=.*", "");
    }

    @ParameterizedTest
    @FieldSource("REFUSED")
    void anOptionWithoutAnEffectIsRefusedInOneLine(String line) throws IOException {
        String[] words = Stream.of(line.split(" "))
                .map(word ->
                        word.equals(".") || word.contains("=.") ? word.replaceFirst("\\.", folder.toString()) : word)
                .toArray(String[]::new);

        // A command that fails to refuse must not reach a service of this machine.
        try (ServerSocket own = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            environment = line.matches("(status|result|submit) .*")
                    ? Map.of("TEMPORAL_ADDRESS", "127.0.0.1:" + own.getLocalPort())
                    : Map.of();
            assertThat(run(words)).as(err.toString()).isEqualTo(ExitCode.USAGE);
        }

        assertThat(err.toString().strip()).hasLineCount(1).contains(lastOption(line) + " has no effect");
        assertThat(folder).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"videos.csv", "videos.jsonl"})
    void theOptionsOfPromptsAreAcceptedWithAListWhichMayNamePrompts(String list) throws IOException {
        Files.writeString(
                folder.resolve(list),
                list.endsWith("csv")
                        ? "path,prompts\na.mp4,a.txt\n"
                        : "{\"path\": \"a.mp4\", \"prompts\": \"a.txt\"}\n");

        succeed("plan", path(list), "--first-frame=0", "--add-missing", "--prompts-size=64x48", "--prompts-step=2");
    }

    @ParameterizedTest
    @CsvSource({"--channel, a.mp4", "--slice, a.mts"})
    void aPlaneIsRefusedForVideoFilesUnlessAStackIsAmongTheInputs(String option, String name) throws IOException {
        Files.copy(TestData.path("cases/same-name/later/cam.mp4"), folder.resolve(name));

        assertThat(run("label", path(name), "--out", path("o"), option, "1")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString().strip()).hasLineCount(1).contains(option + " has no effect on", name);

        succeed(
                "plan",
                path(name),
                TestData.golden("tiff/imagej.tif").toString(),
                "--set=footage.channel=1",
                "--set=footage.slice=1");
        assertThat(out.toString()).contains("2 videos to label");
    }

    @Test
    void everyOptionIsEitherAlwaysUsedOrRefusedWhereItIsNot() {
        Set<String> decided = new HashSet<>(List.of(ALWAYS_USED.split("\\s+")));
        REFUSED.forEach(line -> decided.add(lastOption(line)));
        PrintWriter nowhere = new PrintWriter(new StringWriter());

        assertThat(options(RootCommand.commandLine(new Terminal(nowhere, nowhere, false), Map.of(), pipeline))
                        .distinct())
                .as(
                        "a new option needs refuseIf and a line in REFUSED if some mode does not use it, or else a place in ALWAYS_USED")
                .isSubsetOf(decided);
    }

    private static Stream<String> options(CommandLine command) {
        return Stream.concat(
                command.getCommandSpec().options().stream().map(OptionSpec::longestName),
                command.getSubcommands().values().stream().flatMap(UnusedOptionsTest::options));
    }

    @Test
    void theHelpOffersOnlyWhatACommandAccepts() {
        succeed("self-train", "--help");
        succeed("predict", "--help");
        assertThat(out.toString()).contains("--prompts=").doesNotContain("--learn-from=");
        succeed("label", "--help");
        assertThat(out.toString()).contains("--learn-from=");
    }
}
