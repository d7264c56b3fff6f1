package io.flowcut.activities.models.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.io.Resources;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Python process that runs {@code flowcut_host.py} or {@code flowcut_trainer.py}, and the pipes to it. It ends with this process, however that ends. One thread may send while another one receives, and any thread may close it. */
final class ModelProcess implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ModelProcess.class);

    private static final String HOST = "flowcut_host.py";
    private static final String TRAINER = "flowcut_trainer.py";
    private static final List<String> HOST_FILES = List.of(HOST, TRAINER, "flowcut_results.py", "flowcut_masks.py");
    private static final String GREETING = "flowcut-host";

    /** How long the process gets to end, and its last words to arrive. */
    private static final Duration ENDING = Duration.ofSeconds(5);

    private final PythonSource source;
    private final boolean trains;
    private final Path file;
    private final Duration timeout;
    private final WorkFolder work;
    private final Path folder;
    private final SharedFrames frames;
    private final Process process;
    private final BufferedReader answers;
    private final ModelOutput output;
    private boolean greeted;
    private volatile boolean timedOut;

    /** @throws ModelNotHere when Python cannot be started */
    static ModelProcess ofDetector(Interpreter python, PythonSource source) {
        return new ModelProcess(python, source, /* trains= */ false, WorkFolder.parent());
    }

    /**
     * @param parent receives the trainer's working directory
     * @throws ModelNotHere when Python cannot be started
     */
    static ModelProcess ofTrainer(Interpreter python, PythonSource source, Path parent) {
        return new ModelProcess(python, source, /* trains= */ true, parent);
    }

    private ModelProcess(Interpreter python, PythonSource source, boolean trains, Path parent) {
        this.source = source;
        this.trains = trains;
        file = source.main();
        timeout = python.timeout();
        work = new WorkFolder(parent);
        try {
            folder = unpack(source);
            frames = new SharedFrames(work.path());
        } catch (IOException e) {
            work.close();
            throw FlowCutException.storage(work.path(), "cannot be written: " + e.getMessage(), e);
        }
        try {
            process = start(python);
        } catch (RuntimeException e) {
            release();
            throw e;
        }
        answers = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        output = new ModelOutput(source.path().getFileName().toString(), process.getErrorStream());
    }

    /** A model of one file runs in an empty folder, so that it cannot come to depend on a file which its digest leaves out. */
    private Path unpack(PythonSource source) throws IOException {
        for (String name : HOST_FILES) {
            byte[] code = Resources.toByteArray(Resources.getResource(ModelProcess.class, "/python/" + name));
            Files.write(work.path().resolve(name), code);
        }
        if (!source.isOneFile()) {
            return source.path();
        }
        Path copy = Files.createDirectory(work.path().resolve("alone"));
        Files.copy(file, copy.resolve(PythonSource.MAIN));
        return copy;
    }

    private Process start(Interpreter python) {
        // With -B, nothing is written into the model's folder. With -u, the log gets each line at once.
        ProcessBuilder builder = new ProcessBuilder(
                python.executable(),
                "-B",
                "-u",
                work.path().resolve(trains ? TRAINER : HOST).toString());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("FLOWCUT_PAYLOAD_KEYS"));
        if (trains) {
            // A library that logs to MLflow by itself then writes into its working directory, and opens no second run.
            environment.keySet().removeIf(name -> name.startsWith("MLFLOW_"));
        }
        if (python.threads() > 0) {
            environment.put("OMP_NUM_THREADS", Integer.toString(python.threads()));
        }
        try {
            return builder.start();
        } catch (IOException e) {
            String reason = String.valueOf(
                    e.getCause() == null ? e.getMessage() : e.getCause().getMessage());
            throw new ModelNotHere("models.python: " + python.executable() + " cannot be started: " + reason, e);
        }
    }

    /** Sends the first request, which names the model. */
    void begin(Map<String, ?> further) {
        Map<String, Object> request = new HashMap<>(further);
        request.putAll(Map.of("folder", folder.toString(), "file", file.toString(), "oneFile", source.isOneFile()));
        send(request);
    }

    /** Sends images of one size to a detector. */
    void send(List<RgbImage> images) {
        try {
            send(frames.put(images));
        } catch (IOException e) {
            // Either this was closed meanwhile, or the memory cannot be had. No answer must be waited for.
            log.info("{}: its process cannot get the images: {}", file, e.toString());
            stop();
        }
    }

    /**
     * Sends a request. Answers come in the order of the requests.
     *
     * If the process has ended or takes too long, {@link #receive} reports that.
     */
    void send(Map<String, ?> request) {
        Future<?> deadline = deadline();
        try {
            process.getOutputStream().write(Json.line(request));
            process.getOutputStream().flush();
        } catch (IOException e) {
            log.debug("{}: its process takes no more requests", file, e);
        } finally {
            deadline.cancel(false);
        }
    }

    /**
     * Waits for the next answer.
     *
     * @param doing what the model does meanwhile, such as "while loading"
     * @throws FlowCutException of type ModelCrashed when the process has ended or took too long; it is closed then
     */
    JsonNode receive(String doing) {
        Future<?> deadline = deadline();
        try {
            return receiveWithoutTimeout(doing);
        } finally {
            deadline.cancel(false);
        }
    }

    /** As {@link #receive}, for a trainer, which may be silent for hours. */
    JsonNode receiveWithoutTimeout(String doing) {
        try {
            awaitGreeting();
            ObjectNode answer = Json.COMPACT.readValue(nextLine(), ObjectNode.class);
            answer.path("released").forEach(offset -> frames.release(offset.asLong()));
            answer.remove("released");
            return answer;
        } catch (IOException e) {
            close();
            throw failure(doing, e);
        }
    }

    /** Stops the process after the timeout, unless it is cancelled. */
    private Future<?> deadline() {
        CompletableFuture<Boolean> deadline =
                new CompletableFuture<Boolean>().completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS);
        var _ = deadline.thenRun(() -> {
            timedOut = true;
            stop();
        });
        return deadline;
    }

    private void awaitGreeting() throws IOException {
        while (!greeted) {
            greeted = nextLine().equals(GREETING);
        }
    }

    private String nextLine() throws IOException {
        String line = answers.readLine();
        if (line == null) {
            // Its own exit code says more than the one that closing it would cause.
            hasEnded();
            throw new EOFException("the process has closed its output");
        }
        return line;
    }

    private FlowCutException failure(String doing, IOException cause) {
        if (timedOut) {
            String message =
                    file + ": no answer for " + timeout.toSeconds() + " s " + doing + " (models.pythonTimeout)";
            return new FlowCutException(ErrorType.MODEL_CRASHED, message, cause);
        }
        String ending = process.isAlive() ? "" : " with " + describeExit(process.exitValue());
        String lastWords = output.lastLine(ENDING)
                .map(line -> "; its last output: " + line)
                .orElse("");
        if (!greeted) {
            return new ModelNotHere(
                    "models.python: it has ended" + ending + " before it ran a model" + lastWords, cause);
        }
        String message = file + ": its process has ended" + ending + " " + doing + lastWords;
        return new FlowCutException(ErrorType.MODEL_CRASHED, message, cause);
    }

    private static String describeExit(int code) {
        return switch (code) {
            case 128 + 6 -> "SIGABRT";
            case 128 + 9 -> "SIGKILL, as when memory runs out,";
            case 128 + 11 -> "SIGSEGV";
            default -> "the exit code " + code;
        };
    }

    boolean isAlive() {
        return process.isAlive() && !timedOut;
    }

    /** The host then kills the model. {@link Process#destroy} would also close the pipes, which waits for a thread that is writing. */
    private void stop() {
        if (trains) {
            // SIGTERM would only ask a trainer to stop.
            try {
                process.getOutputStream().close();
            } catch (IOException e) {
                log.debug("{}: its process has ended", file, e);
            }
        } else {
            terminate();
        }
    }

    /** Sends SIGTERM, which the host passes on to a trainer. */
    void terminate() {
        process.toHandle().destroy();
    }

    private boolean hasEnded() {
        boolean interrupted = Thread.interrupted();
        try {
            return process.waitFor(ENDING.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            interrupted = true;
            return !process.isAlive();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Waits for the end, so that the next model finds the GPU's memory free. */
    @Override
    public void close() {
        stop();
        if (!hasEnded()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.toHandle().destroyForcibly();
        }
        release();
    }

    private void release() {
        try (work) {
            frames.close();
        } catch (IOException e) {
            log.warn("{}: the memory of its images is not freed: {}", file, e.toString());
        }
    }
}
