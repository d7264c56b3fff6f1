package io.flowcut.activities.models.store.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.models.python.Interpreter;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.models.store.install.ModelAdder.Added;
import io.flowcut.activities.models.store.install.ModelAdder.Request;
import io.flowcut.activities.models.store.install.ModelTrial.Comparison;
import io.flowcut.activities.testing.PythonModelFiles;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.testing.TinyModels;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ModelAdderTest {
    @TempDir
    Path work;

    private ModelCache cache;
    private ModelAdder adder;

    @BeforeEach
    void open() {
        cache = new ModelCache(work.resolve("cache"));
        adder = adder(DiskFiles.FAST);
    }

    private ModelAdder adder(FileSystem files) {
        return new ModelAdder(
                cache,
                files,
                new ModelTrial(
                        "cpu",
                        new FlowConfig("dis", 1, 256),
                        new FeaturesConfig("motion", "64x96", /* flowImage= */ false),
                        Interpreter.DEFAULT),
                new HubModels(
                        () -> {
                            throw new AssertionError("nothing is fetched unless a model of the hub is named");
                        },
                        "main",
                        Progress.NONE));
    }

    private static Request request(Path uri) {
        return request(uri.toString(), Optional.empty());
    }

    private static Request request(String uri, Optional<String> sha256) {
        return new Request(uri, sha256, Optional.empty(), Optional.empty(), List.of(), false, false);
    }

    /** The tiny networks have random weights, which only a card can say. */
    private static Request forced(Path uri) {
        return new Request(
                uri.toString(), Optional.empty(), Optional.empty(), Optional.empty(), List.of(), true, false);
    }

    /** What lies in the cache's folder, hidden work included. */
    private List<String> entries() throws IOException {
        if (Files.notExists(cache.root())) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(cache.root())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.equals(".lock"))
                    .sorted()
                    .toList();
        }
    }

    private void assertRefused(Request request, String cause) throws IOException {
        List<String> before = entries();
        assertThatThrownBy(() -> adder.add(request))
                .isInstanceOfSatisfying(
                        FlowCutException.class, e -> assertThat(e.type()).isEqualTo(ErrorType.MISSING_MODEL))
                .hasMessageContaining(cause)
                .hasMessageNotContaining("\n");
        assertThat(entries()).isEqualTo(before);
    }

    /** The golden data of both engines, by the same way as flowcut models add and verify. */
    @ParameterizedTest
    @ValueSource(strings = {"vit", "vit-onnx", "raft", "raft-onnx"})
    void aModelFolderIsAddedAndItsGoldenPairsAgree(String name) throws IOException {
        TinyModels.create(work.resolve("given"));
        Added added = adder.add(request(work.resolve("given").resolve(name)));
        assertThat(added.comparisons()).hasSize(name.startsWith("vit") ? 3 : 2).allMatch(Comparison::agrees);
        assertThat(added.comparisons()).allMatch(comparison -> comparison.difference() < 1e-4);
        ModelFolder model = cache.find(name);
        model.checkDigest();
        assertThat(model.card()).isEqualTo(added.card());
        assertThat(entries()).containsExactly(name);
        assertThat(adder.add(request(work.resolve("given").resolve(name))).replaced())
                .isTrue();
        assertThat(entries()).containsExactly(name);
    }

    @ParameterizedTest
    @CsvSource({"vit, model.pt, FEATURES", "vit, model.onnx, FEATURES", "raft, model.pt, FLOW", "raft, model.onnx, FLOW"
    })
    void aBareFileGetsACardFromWhatItDoes(String golden, String fileName, ModelCard.Kind kind) throws IOException {
        Path file =
                Files.copy(TestData.golden(golden).resolve(fileName), work.resolve(golden + "." + ending(fileName)));
        Added added = adder.add(forced(file));
        ModelCard card = added.card();
        assertThat(card.name()).isEqualTo(golden);
        assertThat(card.kind()).isEqualTo(kind);
        assertThat(card.input().fixedSize()).isEmpty();
        assertThat(kind == ModelCard.Kind.FLOW && added.finding().isRight()).isFalse();
        assertThat(card.origin().unverified()).isFalse();
        assertThat(card.patch()).isEqualTo(kind == ModelCard.Kind.FEATURES ? TinyModels.PATCH : 0);
        assertThat(card.dimension()).isEqualTo(kind == ModelCard.Kind.FEATURES ? TinyModels.DIMENSION : 0);
        cache.find(golden).checkDigest();
    }

    private static String ending(String fileName) {
        return fileName.substring(fileName.lastIndexOf('.') + 1);
    }

    @Test
    void aWrongDigestIsRefusedUnlessTheUserInsists() throws IOException {
        Path file = Files.copy(TestData.golden("vit").resolve("model.pt"), work.resolve("vit.pt"));
        Optional<String> wrong = Optional.of("0".repeat(64));
        assertRefused(request(file.toString(), wrong), "SHA-256 is " + Sha256.of(file) + ", but 000");
        assertRefused(request(file.toString(), wrong), "--force");
        Added added = adder.add(
                new Request(file.toString(), wrong, Optional.of("mine"), Optional.empty(), List.of(), true, false));
        assertThat(added.card().origin().unverified()).isTrue();
        assertThat(cache.find("mine").card().sha256()).contains(Sha256.of(file));
    }

    @Test
    void aFolderOfThisMachineNeedsNoDigestButNoWrongOne() throws IOException {
        TinyModels.create(work.resolve("given"));
        Path folder = work.resolve("given").resolve("vit");
        Path card = folder.resolve(ModelFolder.CARD);
        String right = Files.readString(card);
        Files.writeString(card, right.replaceFirst("\"sha256\" : \"..", "\"sha256\" : \"00"));
        assertRefused(request(folder), "but 00");
        Files.writeString(card, right.replaceFirst("\"sha256\" : \"[0-9a-f]+\",", ""));
        ModelCard added = adder.add(request(folder)).card();
        assertThat(added.origin().unverified()).isFalse();
        assertThat(added.sha256()).contains(Sha256.of(folder.resolve("model.pt")));
    }

    @Test
    void aModelThatComputesSomethingElseThanItsGoldenPairsIsRefused() throws IOException {
        TinyModels.create(work.resolve("given"));
        Path folder = work.resolve("given").resolve("vit");
        Path keys = folder.resolve("golden").resolve("case1_keys.npy");
        byte[] bytes = Files.readAllBytes(keys);
        bytes[bytes.length - 1] ^= 0x40;
        Files.write(keys, bytes);
        assertRefused(request(folder), "differs from its golden output golden/case1_keys.npy by");
    }

    @Test
    void aGoodModelIsNotOverwrittenByABadOneNorSilentlyByAnother() throws IOException {
        TinyModels.create(work.resolve("given"));
        adder.add(request(work.resolve("given").resolve("vit")));
        ModelFolder good = cache.find("vit");
        Path bad = Files.writeString(work.resolve("vit.pt"), "not a model");
        Request replacing = new Request(
                bad.toString(),
                Optional.of(Sha256.of(bad)),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                false,
                true);
        assertRefused(replacing, "no model that PyTorch can load");
        assertThat(cache.find("vit")).isEqualTo(good);
        good.checkDigest();

        Path other = Files.copy(TestData.golden("vit").resolve("model.onnx"), work.resolve("vit.onnx"));
        Request another = forced(other);
        assertRefused(another, "use --replace to replace it");
        assertThat(cache.find("vit")).isEqualTo(good);
        Request asked =
                new Request(another.uri(), another.sha256(), Optional.empty(), Optional.empty(), List.of(), true, true);
        assertThat(adder.add(asked).replaced()).isTrue();
        assertThat(cache.find("vit").card().file()).isEqualTo("model.onnx");
        assertThat(entries()).containsExactly("vit");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a.pt|no model that PyTorch can load",
                "a.onnx|no model that OnnxRuntime can load",
                "a.pth|weights alone are not a model",
                "a.txt|not a .py, .pt, .onnx or model folder",
            })
    void whatIsNoModelIsRefusedInOneLine(String name, String cause) throws IOException {
        Path file = Files.writeString(work.resolve(name), "this is no model, whatever its name says");
        Request request = request(file.toString(), Optional.of(Sha256.of(file)));
        assertRefused(request, cause);
        assertThatThrownBy(() -> adder.add(request)).hasMessageStartingWith(file + ": ");
    }

    @Test
    void whatIsNotThereIsRefused() throws IOException {
        assertRefused(request(work.resolve("missing.pt")), "missing.pt: no such file or folder");
        assertThatThrownBy(() -> adder.add(request("https://host/a.pt", Optional.empty())))
                .hasMessageContaining("https://host/a.pt: only local paths");
    }

    @Test
    void aCardCanBeGivenForAFile() throws IOException {
        TinyModels.create(work.resolve("given"));
        Path file = Files.copy(TestData.golden("raft").resolve("model.pt"), work.resolve("anything.pt"));
        Path given = work.resolve("given").resolve("raft").resolve(ModelFolder.CARD);
        Path card = Files.write(
                work.resolve("card.json"),
                withoutGoldens(ModelCard.read(Files.readAllBytes(given), "given"))
                        .json());
        Request request = new Request(
                file.toString(), Optional.empty(), Optional.empty(), Optional.of(card), List.of(), false, false);
        assertThat(adder.add(request).card().name()).isEqualTo("raft");
    }

    private static ModelCard withoutGoldens(ModelCard card) {
        return new ModelCard(
                card.name(),
                card.kind(),
                card.origin(),
                card.file(),
                card.sha256(),
                card.precision(),
                card.input(),
                card.patch(),
                card.dimension(),
                card.updates(),
                card.alike(),
                List.of(),
                card.detector());
    }

    /** A properties file of DJL's could name libraries to load. */
    @Test
    void onlyTheFilesThatTheCardNamesReachTheCache() throws IOException {
        TinyModels.create(work.resolve("given"));
        Path folder = work.resolve("given").resolve("vit-onnx");
        Files.writeString(folder.resolve("serving.properties"), "option.customOpLibrary=/tmp/evil.so\n");
        adder.add(request(folder));
        assertThat(cache.folder("vit-onnx").resolve("serving.properties")).doesNotExist();
    }

    @Test
    void whatAKilledProcessLeftGoes() throws IOException {
        Path old = Files.createDirectories(cache.root().resolve(".old.tmp"));
        Files.writeString(old.resolve("archive"), "half");
        Path young = Files.createDirectories(cache.root().resolve(".young.tmp"));
        Files.setLastModifiedTime(old, FileTime.from(Instant.now().minus(Duration.ofDays(2))));
        Path file = Files.copy(TestData.golden("vit").resolve("model.onnx"), work.resolve("vit.onnx"));
        adder.add(forced(file));
        assertThat(old).doesNotExist();
        assertThat(young).exists();
    }

    @Test
    void codeFromS3RunsOnlyOnceItsDigestIsRight() throws Exception {
        Interpreter python = new Interpreter(PythonModelFiles.python(), "cpu", 0, Interpreter.DEFAULT.timeout());
        Path journal = work.resolve("journal");
        Path folder = Files.createDirectories(work.resolve("given/weights")).getParent();
        Files.writeString(folder.resolve("weights/names.txt"), "forklift");
        Files.writeString(
                folder.resolve("model.py"),
                PythonModelFiles.square(journal, "pass") + "CLASSES = open('weights/names.txt').read().split()");
        PythonSource source = new PythonSource(folder);
        try (S3Server server = new S3Server(work.resolve("s3"));
                AnyFiles files = new AnyFiles(server.options("", work))) {
            ModelTrial trial = new ModelTrial("cpu", FlowConfig.DEFAULT, FeaturesConfig.DEFAULT, python);
            adder = new ModelAdder(cache, files, trial, adder.hub());
            Location there = Location.of("s3://" + S3Server.BUCKET + "/models/forklifts");
            source.files().forEach((name, file) -> files.copy(Location.of(file), there.resolve(name)));
            assertRefused(request(there.uri(), Optional.empty()), "it has no checksum");
            assertThat(journal).doesNotExist();

            ModelCard card = adder.add(request(there.uri(), Optional.of(source.digest())))
                    .card();

            assertThat(card.detector().orElseThrow().classes()).containsExactly("forklift");
            assertThat(cache.find("forklifts").actualDigest()).isEqualTo(source.digest());
        }
    }

    @Test
    void whatComesFromS3NeedsADigest() throws Exception {
        TinyModels.create(work.resolve("given"));
        Path folder = work.resolve("given").resolve("raft-onnx");
        try (S3Server server = new S3Server(work.resolve("s3"));
                AnyFiles files = new AnyFiles(server.options("", work))) {
            adder = adder(files);
            Location there = Location.of("s3://" + S3Server.BUCKET + "/models/raft-onnx");
            try (Stream<Path> all = Files.walk(folder)) {
                for (Path file : all.filter(Files::isRegularFile).toList()) {
                    files.copy(
                            Location.of(file),
                            there.resolve(folder.relativize(file).toString()));
                }
            }
            assertThat(adder.add(request(there.uri(), Optional.empty())).comparisons())
                    .hasSize(2);
            String file = there + "/model.onnx";
            assertRefused(
                    request(file, Optional.empty()), "it has no checksum to verify; pass the one that its author");
            Optional<String> digest = Optional.of(Sha256.of(folder.resolve("model.onnx")));
            assertThat(adder.add(new Request(file, digest, Optional.empty(), Optional.empty(), List.of(), true, false))
                            .card()
                            .name())
                    .isEqualTo("model");
            assertRefused(request(there + "-none/model.onnx", digest), "no such file");
        }
    }
}
