package io.flowcut.activities.models.python;

import static io.flowcut.activities.testing.PythonModelFiles.noted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.python.PythonDetector.Gives;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.PythonModelFiles;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PythonDetectorTest {
    private static final List<RgbImage> IMAGE = List.of(TestImages.moving(80, 50, 0, 0, 0));

    @TempDir
    Path folder;

    private Path file;
    private Path journal;
    private Interpreter python;
    private final List<PythonDetector> opened = new ArrayList<>();

    @BeforeEach
    void findPython() {
        python = new Interpreter(PythonModelFiles.python(), "cpu", 0, Duration.ofMinutes(1));
        file = folder.resolve("mine.py");
        journal = folder.resolve("journal");
    }

    @AfterEach
    void close() {
        opened.forEach(PythonDetector::close);
    }

    private PythonDetector open(Path path) {
        PythonSource source = new PythonSource(path);
        PythonDetector detector = new PythonDetector(python, source, source.digest(), List.of("cat", "dog"));
        opened.add(detector);
        return detector;
    }

    private PythonDetector of(String code) throws IOException {
        return open(Files.writeString(file, code));
    }

    /** A model whose third line gives the results. */
    private PythonDetector returning(String results) throws IOException {
        return of("import types, numpy as np\ndef load(device, classes):\n    return lambda images: " + results);
    }

    private PythonDetector square(String beforeBatch) throws IOException {
        return of(PythonModelFiles.square(journal, beforeBatch));
    }

    private static AbstractThrowableAssert<?, ?> assertFails(PythonDetector detector, ErrorType type) {
        return assertThatThrownBy(() -> detector.detectAll(IMAGE))
                .isInstanceOfSatisfying(
                        FlowCutException.class,
                        e -> assertThat(e.type()).as(e.getMessage()).isEqualTo(type));
    }

    @ParameterizedTest
    @ValueSource(ints = {37, 38, 40, 44})
    void theModelGetsRgbArraysAndItsMasksComeBackPixelForPixel(int width) throws IOException {
        Random random = new Random(1);
        List<RgbImage> images = new ArrayList<>();
        for (Box part : List.of(new Box(0, 0, width, 23), new Box(5, 0, 9, 23), new Box(width - 7, 20, 7, 3))) {
            byte[] pixels = new byte[3 * width * 23];
            random.nextBytes(pixels);
            for (int i = 0; i < width * 23; i++) {
                pixels[3 * i] =
                        (byte) (part.meets(new Box(i % width, i / width, 1, 1)) && random.nextInt(4) > 0 ? 200 : 0);
            }
            images.add(new RgbImage(width, 23, pixels));
        }

        List<List<FrameObject>> found = returning(
                        "[dict(xyxy=[[0, 0, 1, 1]], confidence=[0.7], class_id=[1], mask=image[None, :, :, 0]) for image in images]")
                .detectAll(images);

        for (int i = 0; i < images.size(); i++) {
            byte[] pixels = images.get(i).pixels();
            assertThat(found.get(i))
                    .extracting(FrameObject::mask, FrameObject::score, FrameObject::category, FrameObject::boxOnly)
                    .containsExactly(tuple(
                            Rle.encode(BinaryMask.where(width, 23, at -> pixels[3 * at] != 0)), 0.7, "dog", false));
        }
    }

    /** Marks as many columns as the first pixel says, always in the same array. It crashes on a black image. */
    private PythonDetector reusingItsArray() throws IOException {
        return of("""
                import os, numpy as np
                mask = np.zeros((1, 50, 80), bool)
                def detect(images):
                    columns = int(images[0][0, 0, 0]) or os.abort()
                    mask[:] = np.arange(80) < columns
                    return [dict(xyxy=[[0, 0, columns, 50]], confidence=[0.9], class_id=[0], mask=mask)]
                def load(device, classes):
                    return detect
                """);
    }

    private static long columnsFound(PythonDetector detector, int columns) {
        byte[] pixels = new byte[3 * 80 * 50];
        pixels[0] = (byte) columns;
        return detector.detectAll(List.of(new RgbImage(80, 50, pixels)))
                        .get(0)
                        .get(0)
                        .mask()
                        .area()
                / 50;
    }

    @Test
    void batchesOfSeveralThreadsGetTheirOwnResultsAlthoughTheModelReusesItsArray() throws Exception {
        PythonDetector detector = reusingItsArray();
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            List<Future<Long>> found = IntStream.range(0, 400)
                    .mapToObj(i -> threads.submit(() -> columnsFound(detector, 1 + i % 80)))
                    .toList();
            for (int i = 0; i < found.size(); i++) {
                assertThat(found.get(i).get()).isEqualTo(1 + i % 80);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void theImagesThatAModelKeepsStayAsTheyWereAndTheOthersShareTheirMemory() throws IOException {
        PythonDetector detector = of("""
                kept, places = [], set()
                def detect(images):
                    level = int(images[0][0, 0, 0])
                    if level % 10 == 0:
                        kept.append((level, images[0][:1, :1]))
                    assert all(part[0, 0, 0] == known for known, part in kept), "an image was overwritten"
                    places.add(images[0].ctypes.data)
                    images[0][1:] = 0
                    return [dict(xyxy=[[0, 0, len(places), 9]], confidence=[0.9], class_id=[0])]
                def load(device, classes):
                    return detect
                """);

        long places = IntStream.range(1, 100)
                .mapToLong(level -> 50 * columnsFound(detector, level) / 9)
                .max()
                .orElseThrow();
        assertThat(places).isBetween(5L, 20L);
    }

    @Test
    void masksWithAChannelAndBoxesThatBfloat16HasRoundedAreAccepted() throws IOException {
        PythonDetector detector = returning("[dict(xyxy=[[1504, 0, 1512, 8]] * 4, confidence=np.ones((4, 1)),"
                + " class_id=[0] * 4, mask=np.broadcast_to(abs(np.arange(1920) - 1502) < 5, (4, 1, 8, 1920)))]");

        assertThat(detector.detectAll(List.of(new RgbImage(1920, 8, new byte[3 * 1920 * 8])))
                        .get(0))
                .extracting(FrameObject::mask)
                .containsExactlyElementsOf(Collections.nCopies(4, Rle.ofBox(new Box(1498, 0, 9, 8), 1920, 8)));
        assertThat(detector.warnings()).isEmpty();
    }

    @Test
    void aMaskWithNaNCostsOnlyAWeakDetection() throws IOException {
        String result = "[dict(xyxy=[[0, 0, 80, 50]] * 2, confidence=[%s, 0.9], class_id=[0, 1],"
                + " mask=np.ones((2, 50, 80)) * [[[np.nan]], [[1]]])]";

        assertThat(returning(result.formatted("0.1")).detectAll(IMAGE).get(0))
                .extracting(FrameObject::category, FrameObject::mask)
                .containsExactly(tuple("dog", Rle.full(80, 50)));
        assertFails(returning(result.formatted("0.3")), ErrorType.BAD_MODEL).hasMessageContaining("NaN");
    }

    @Test
    void aBatchThatCrashesTheModelFailsAtMostOneOtherBatchEver() throws Exception {
        PythonDetector detector = reusingItsArray();
        ExecutorService threads = Executors.newFixedThreadPool(3);
        try {
            List<Future<Boolean>> right = IntStream.range(0, 24)
                    .mapToObj(i -> threads.submit(() -> columnsFound(detector, i % 8) == i % 8))
                    .toList();
            List<Integer> failed = new ArrayList<>();
            for (int i = 0; i < right.size(); i++) {
                try {
                    assertThat(right.get(i).get()).isTrue();
                } catch (ExecutionException e) {
                    assertThat(e).hasMessageContaining("SIGABRT");
                    failed.add(i);
                }
            }
            assertThat(failed).contains(0, 8, 16).hasSizeLessThanOrEqualTo(4);
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void boxesAreClippedAndSortedAndThoseThatAreWeakOrOutsideAreLeftOut() throws IOException {
        PythonDetector detector = returning("[types.SimpleNamespace(mask=None, class_id=np.array([0, 1, 0, 0]),"
                + " xyxy=np.array([[-5, 10.4, 20.6, 99], [1, 2, 3, 4], [1, 2, 3, 4], [90, 0, 99, 9]]),"
                + " confidence=np.array([0.5, 0.75, 0.01, 0.9]))]");

        assertThat(detector.detectAll(IMAGE).get(0))
                .allMatch(FrameObject::boxOnly)
                .extracting(one -> one.mask().box(), FrameObject::category)
                .containsExactly(tuple(new Box(1, 2, 2, 2), "dog"), tuple(new Box(0, 10, 21, 40), "cat"));
        assertThat(detector.test()).isEqualTo(Gives.BOXES);
    }

    @Test
    void aResultWithoutObjectsShowsMasksOnlyIfItHasThatField() throws IOException {
        assertThat(returning("[dict(xyxy=[], confidence=[], class_id=[], mask=[])]")
                        .test())
                .isEqualTo(Gives.MASKS);
        assertThat(returning("[dict(xyxy=[], confidence=[], class_id=[])]").test())
                .isEqualTo(Gives.UNKNOWN);
    }

    @Test
    void aModelWithClassesGetsTheseInPlaceOfTheWordsAndIsLoadedOnce() throws IOException {
        PythonDetector detector = of(PythonModelFiles.square(journal, "pass") + "CLASSES = ['forklift', 'pallet']");

        detector.detectAll(IMAGE);

        assertThat(detector.detectAll(IMAGE).get(0))
                .extracting(FrameObject::category)
                .containsExactly("forklift");
        assertThat(noted(journal, "load")).singleElement().asString().endsWith(" cpu forklift,pallet");
        assertThat(detector.loaded().orElseThrow().takesWords()).isFalse();
        assertThat(detector.loaded().orElseThrow().packages()).matches("Python 3[\\d.]+, numpy [\\d.]+");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            None | the function must return a list of results, but returns NoneType
            [] | the function returns 0 results for 1 images
            [dict(boxes=[])] | a result of the type dict has no xyxy
            [dict(xyxy=[1, 2, 3, 4], confidence=[1], class_id=[0])] | xyxy has the shape (4,), but must have (N, 4)
            [dict(xyxy=[[1, 2, 3, 4]], confidence=[], class_id=[0])] | confidence has the shape (0,), but must have (1,)
            [dict(xyxy=[[1, 2, 3, 4]], confidence=[87], class_id=[0])] | confidence must be from 0 to 1, but is 87; is it in percent
            [dict(xyxy=[[1, 2, 3, 4]], confidence=[np.nan], class_id=[0])] | confidence is None or NaN
            [dict(xyxy=[[1, 2, 3, 4]], confidence=[1], class_id=[2])] | class_id must be a whole number from 0 to 1, but is 2; does the model count from 1?
            [dict(xyxy=[[1, 2, 3, 4]], confidence=[1], class_id=[None])] | class_id is None or NaN
            [dict(xyxy=[[1, 2, 3, 4]], confidence=[1], class_id=[1], data=dict(class_name=["cat"]))] | class_id 1 is 'dog' in the classes, but its class_name is 'cat'
            [dict(xyxy=[[1, 2, 3, np.nan]], confidence=[1], class_id=[0])] | xyxy has a value that is not finite
            [dict(xyxy=[[0.1, 0.2, 0.3, 0.4]], confidence=[1], class_id=[0])] | xyxy must be in pixels
            [dict(xyxy=[[0, 0, 80, 30]] * 4, confidence=[1] * 4, class_id=[0] * 4, mask=np.ones((4, 50, 80)))] | masks lie partly outside their boxes
            [dict(xyxy=[[1, 2, 3, 4]], confidence=[1], class_id=["cat"])] | class_id is no array of numbers
            [dict(xyxy=[[9, 9, 3, 4]], confidence=[1], class_id=[0])] | xyxy must be left, top, right and bottom, but is [9.0, 9.0, 3.0, 4.0]; is it x, y, width, height?
            [dict(xyxy=[[1, 2, 3, 4]], confidence=[1], class_id=[0], mask=np.ones((50, 80)))] | mask must have the shape (1, 50, 80)
            [dict(xyxy=[[1, 2, 3, 4]], confidence=[1], class_id=[0], mask=np.ones((1, 80, 50)))] | mask must have the shape (50, 80)
            """)
    void aWrongResultNamesTheFileTheLineAndTheCause(String results, String cause) throws IOException {
        assertFails(returning(results), ErrorType.BAD_MODEL).hasMessageStartingWith(file + ":3: " + cause);
    }

    @Test
    void weakFaultyDetectionsAreLeftOutAndLogitsAreReadAsSuch() throws IOException {
        PythonDetector detector = returning("[dict(xyxy=[[np.nan] * 4, [0, 0, 9, 9], [0, 0, 80, 50]],"
                + " confidence=[0.001, 0.07, 0.9], class_id=[0, None, 1], tracker_id=[1, 2, 3], metadata={},"
                + " mask=[np.where(np.arange(80) < 10, 0.25, -8) * np.ones((50, 1))] * 3)]");

        assertThat(detector.detectAll(IMAGE).get(0))
                .extracting(one -> one.mask().box(), FrameObject::category)
                .containsExactly(tuple(new Box(0, 0, 10, 50), "dog"));
        detector.detectAll(IMAGE);
        assertThat(detector.warnings())
                .containsExactlyInAnyOrder(
                        "FlowCut ignores the field tracker_id of its results; define load_tracker to use it",
                        "weak detections with a faulty class_id are left out",
                        "mask has negative values, so it is read as logits, which are above 0 inside the object");
    }

    private PythonDetector tracker(String body) throws IOException {
        return of("import numpy as np\nNONE = dict(xyxy=[], confidence=[], class_id=[])\n"
                + "def load_tracker(device, classes):\n    return lambda frames: " + body);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            None | the function must yield a result for each frame, but returns NoneType
            (NONE for frame, _ in zip(frames, range(5))) | the function yields 5 results for 9 frames
            [NONE] * 10 | the function yields more results than its 9 frames
            [dict(xyxy=[[1, 2, 3, 4]], confidence=[1], class_id=[0])] | a result of the type dict has no tracker_id
            [dict(xyxy=[[1, 2, 3, 4]], confidence=[1], class_id=[0], tracker_id=[None])] | tracker_id must be whole numbers
            [dict(xyxy=[[1, 2, 3, 4]], confidence=[1], class_id=[0], tracker_id=[1])] | a model that tracks must give masks
            """)
    void aWrongResultOfATrackerNamesTheCauseAndLeavesItReadyForTheNextWindow(String results, String cause)
            throws IOException {
        PythonDetector detector = tracker(results);
        for (int window = 0; window < 2; window++) {
            assertThatThrownBy(() -> detector.track(_ -> IMAGE.get(0), 9, _ -> {}))
                    .hasMessageStartingWith(file + ":4: " + cause);
        }
    }

    @Test
    void theWindowsOfSeveralVideosDoNotMixAndUnconfirmedDetectionsAreLeftOut() throws Exception {
        PythonDetector detector = tracker("(dict(xyxy=[[0, 0, 80, 50]] * 2, confidence=[1, 1], class_id=[0, 0],"
                + " mask=np.ones((2, 50, 80), bool), tracker_id=[-1, 100 * int(frame[0, 0, 0]) + index])"
                + " for index, frame in enumerate(frames))");

        IntStream.range(0, 6).parallel().forEach(video -> {
            byte[] pixels = new byte[3 * 80 * 50];
            pixels[0] = (byte) video;
            assertThat(detector.track(_ -> new RgbImage(80, 50, pixels), 11, _ -> {}))
                    .flatMap(objects -> objects)
                    .extracting(object -> object.identity().number())
                    .isEqualTo(IntStream.range(100 * video, 100 * video + 11)
                            .boxed()
                            .toList());
        });
    }

    @Test
    void aFileThatANativeLibraryMissesBesideTheCodeGetsTheAdviceToUseAFolder() throws IOException {
        Files.writeString(folder.resolve("best.onnx"), "");

        assertFails(of("WEIGHTS = 'best.onnx'\nraise RuntimeError('cannot load')"), ErrorType.MISSING_MODEL)
                .hasMessageEndingWith("must be a folder with model.py");
    }

    @Test
    void aModelThatHasLeakedItsMemoryIsLoadedAgainWithinTheCall() throws IOException {
        PythonDetector detector =
                square("load.calls = getattr(load, 'calls', 0) + 1; assert load.calls < 2, 'out of memory'");
        detector.detectAll(IMAGE);

        assertThat(detector.detectAll(IMAGE).get(0)).hasSize(1);
        assertThat(noted(journal, "load")).hasSize(2);
        assertFails(square("raise MemoryError"), ErrorType.OUT_OF_MEMORY);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aCrashEndsAChildInAnotherSessionAndHalvesLaterBatches() throws IOException {
        PythonDetector detector = square(
                "if first_time('crash'): note(f'child {os.fork() or os.setsid() or time.sleep(60)}'); time.sleep(0.2); os.kill(os.getpid(), 9)");

        assertThatThrownBy(() -> detector.detectAll(Collections.nCopies(8, IMAGE.get(0))))
                .hasMessageContaining("SIGKILL");
        assertThat(noted(journal, "child")).hasSize(1).noneMatch(PythonModelFiles::runs);
        assertThat(detector.batch().size()).isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            import json\\ndef load(device, classes):\\n    json.loads("{") | :3: JSONDecodeError: Expecting property name
            def load(device, classes):\\n    raise SystemExit("no weights") | :2: SystemExit: no weights
            x = 1\\ndef load(device, classes) | :2: SyntaxError
            def load():\\n    pass | :1: TypeError: load() takes 0 positional arguments
            def load(device, classes):\\n    pass | :1: load must return a function, but returns NoneType
            x = 1 | : it has no function load(device, classes)
            CLASSES = "cat" | : CLASSES must be a list of names
            """)
    void aModelThatDoesNotLoadNamesTheFileTheLineAndTheCause(String code, String cause) throws IOException {
        assertFails(of(code.replace("\\n", "\n")), ErrorType.MISSING_MODEL).hasMessageStartingWith(file + cause);
    }

    @Test
    void aMissingPackageGetsItsPipCommand() throws IOException {
        assertFails(of("import skimage.measure"), ErrorType.MISSING_MODEL)
                .hasMessageContaining(python.executable() + " -m pip install scikit-image");
    }

    @Test
    void onlyAFolderCanReadWhatLiesBesideItsCodeAndNothingIsWrittenThere() throws IOException {
        Path model = Files.createDirectory(folder.resolve("forklifts"));
        Files.writeString(model.resolve("names.txt"), "forklift");
        Files.writeString(model.resolve("helper.py"), "NAMES = open('names.txt').read().split()");
        Files.writeString(
                model.resolve("model.py"),
                PythonModelFiles.square(journal, "pass") + "from helper import NAMES as CLASSES");

        assertThat(open(model).detectAll(IMAGE).get(0))
                .extracting(FrameObject::category)
                .containsExactly("forklift");
        assertThat(model.resolve("__pycache__")).doesNotExist();
        assertFails(open(model.resolve("model.py")), ErrorType.MISSING_MODEL)
                .hasMessageEndingWith("a model that reads files beside it must be a folder with model.py");
    }

    @Test
    void whatAModelPrintsOrReadsDisturbsNothing() throws IOException {
        PythonDetector detector = square(
                "print('x' * 300_000, end=''); os.write(1, b'\\xff{}\\n'); os.system('echo from a child'); sys.stdin.read()");

        assertThat(detector.detectAll(IMAGE))
                .isEqualTo(detector.detectAll(IMAGE))
                .singleElement()
                .satisfies(objects -> assertThat(objects).hasSize(1));
    }

    @Test
    void anExceptionOnAnImageIsFinalForThatStepAndTheModelStaysLoaded() throws IOException {
        PythonDetector detector = square("assert not first_time('fault'), 'too dark'");

        assertFails(detector, ErrorType.BAD_MODEL)
                .hasMessage(file + ":" + PythonModelFiles.LINE_BEFORE_BATCH + ": AssertionError: too dark");
        assertThat(detector.detectAll(IMAGE).get(0)).hasSize(1);
        assertThat(noted(journal, "load")).hasSize(1);
    }

    @Test
    void aCrashCostsOneCallAndEndsWhatTheModelHasStarted() throws Exception {
        PythonDetector detector = square(
                "if first_time('crash'): note(f'child {os.fork() or time.sleep(600)}'); print('last words'); ctypes.string_at(0)");

        assertFails(detector, ErrorType.MODEL_CRASHED).hasMessageContainingAll("SIGSEGV", "last words");
        assertThat(detector.detectAll(IMAGE).get(0)).hasSize(1);
        assertThat(noted(journal, "load")).hasSize(2);
        assertThat(noted(journal, "child")).hasSize(1).noneMatch(PythonModelFiles::runs);
    }

    @Test
    @Tag("slow")
    void aHangInNativeCodeCostsOneCall() throws IOException {
        python = new Interpreter(python.executable(), "cpu", 0, Duration.ofSeconds(5));
        // PyDLL keeps the interpreter's lock, so no thread of that process could end it.
        PythonDetector detector = square("if first_time('hang'): ctypes.PyDLL(None).sleep(600)");

        assertFails(detector, ErrorType.MODEL_CRASHED).hasMessageContaining("no answer for 5 s on an image");
        assertThat(noted(journal, "load")).hasSize(1).noneMatch(PythonModelFiles::runs);
        assertThat(detector.detectAll(IMAGE).get(0)).hasSize(1);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aModelThatHangsEndsAlsoWhenItsSupervisorIsKilled() throws IOException {
        PythonDetector detector = square("os.kill(os.getppid(), 9); ctypes.PyDLL(None).sleep(600)");

        assertFails(detector, ErrorType.MODEL_CRASHED).hasMessageContaining("SIGKILL");
        assertThat(noted(journal, "load")).hasSize(1).noneMatch(PythonModelFiles::runs);
    }

    @Test
    void aFullGpuHalvesTheBatchWithoutAnotherLoad() throws IOException {
        PythonDetector detector =
                square("if len(images) > 5: raise RuntimeError('CUDA out of memory. Tried to allocate 2 GiB')");

        assertThat(detector.batch().run(Collections.nCopies(16, IMAGE.get(0)), detector::detectAll))
                .hasSize(16);
        assertThat(noted(journal, "batch")).containsExactly("4", "4", "4", "4");
        assertThat(noted(journal, "load")).hasSize(1);
    }

    @Test
    void aCudaErrorGetsANewProcess() throws IOException {
        PythonDetector detector =
                square("if first_time('fault'): raise RuntimeError('CUDA error: an illegal memory access')");

        assertFails(detector, ErrorType.DEVICE);
        assertThat(detector.detectAll(IMAGE).get(0)).hasSize(1);
        assertThat(noted(journal, "load")).hasSize(2);
    }

    @Test
    void aGpuIsNamedAsPyTorchNamesIt() throws IOException {
        python = new Interpreter(python.executable(), "gpu:1", 0, python.timeout());

        square("pass").test();

        assertThat(noted(journal, "load")).singleElement().asString().contains(" cuda:1 ");
    }

    @Test
    void filesThatHaveChangedAreNotRun() throws IOException {
        PythonDetector detector = square("pass");
        Files.writeString(file, PythonModelFiles.square(journal, "print()"));

        assertFails(detector, ErrorType.MISSING_MODEL).hasMessageStartingWith(file + ": has changed");
        assertThat(journal).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"no-such-python, cannot be started", "false, before it ran a model"})
    void withoutPythonTheModelIsNotHere(String executable, String cause) throws IOException {
        python = new Interpreter(executable, "cpu", 0, python.timeout());

        assertFails(square("pass"), ErrorType.MISSING_MODEL)
                .isInstanceOf(ModelNotHere.class)
                .hasMessageContainingAll("models.python", cause);
    }
}
