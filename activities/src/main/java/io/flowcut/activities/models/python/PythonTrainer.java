package io.flowcut.activities.models.python;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** A user's trainer in its own process, which has imported the file and checked that it has what a trainer needs. Any thread may stop or close it. */
public final class PythonTrainer implements AutoCloseable {

    /** What a running trainer tells FlowCut. */
    public sealed interface Message {}

    /**
     * A call of {@code run.log}.
     *
     * @param notFinite the names of the further metrics, whose values were NaN or infinite
     */
    public record Logged(long step, Map<String, Double> metrics, List<String> notFinite) implements Message {}

    /** A call of {@code run.save}, with a copy of its folder that the receiver has to remove. */
    public record Saved(Path copy) implements Message {}

    /** @param packages the versions of Python and of all that the trainer has imported by its end */
    public record Returned(String packages) implements Message {}

    private final Interpreter python;
    private final Path file;
    private final ModelProcess process;
    private final JsonNode description;

    /**
     * @param parent receives its working directory
     * @throws FlowCutException that names the file, the line and the cause
     */
    public PythonTrainer(Interpreter python, PythonSource source, Path parent) {
        this.python = python;
        file = source.main();
        process = ModelProcess.ofTrainer(python, source, parent);
        process.begin(Map.of());
        description = process.receive("while loading");
        if (description.has("error")) {
            process.close();
            throw ModelInstance.failure(description, ErrorType.MISSING_MODEL, "while loading");
        }
    }

    /** Whether a file is written like a trainer. None of its code is run. */
    public static boolean isDeclaredIn(PythonSource source) throws IOException {
        String code = Files.readString(source.main(), StandardCharsets.ISO_8859_1);
        return Pattern.compile("(?m)^FORMAT\\b").matcher(code).find();
    }

    /** Checks a trainer in a process that ends afterwards, and returns one line about it, without its name. */
    public static String describe(Interpreter python, PythonSource source) {
        try (PythonTrainer trainer = new PythonTrainer(python, source, WorkFolder.parent())) {
            return "trains with " + trainer.packages() + " on datasets in the format " + trainer.format();
        }
    }

    /** The export format of its datasets, as users write it. */
    public String format() {
        return description.path("format").asText();
    }

    /** The versions of Python and of the packages that the file imports. */
    public String packages() {
        return description.path("packages").asText();
    }

    /**
     * Calls its function {@code train}.
     *
     * @param restored the folder of an earlier {@code run.save}
     * @param copies receives the copies of what it saves
     * @param params a JSON object, or empty
     */
    public void train(Path data, Path out, Optional<Path> restored, Path copies, String params) {
        process.send(Map.of(
                "data", data.toString(),
                "out", out.toString(),
                "restored", restored.map(Path::toString).orElse(""),
                "copies", copies.toString(),
                "params", params,
                "device", python.torchDevice(),
                "mayUseCpu", python.device().equals("auto")));
    }

    /**
     * Waits for its next message.
     *
     * @throws FlowCutException of type BadModel for an exception in its code, and of a type that is retried when it has crashed or was stopped
     */
    public Message next() {
        JsonNode message = process.receiveWithoutTimeout("while training");
        if (message.has("error")) {
            throw ModelInstance.failure(message, ErrorType.BAD_MODEL, "while training");
        }
        if (message.has("stopped")) {
            throw new FlowCutException(ErrorType.MODEL_CRASHED, file + ": its process was stopped by SIGTERM");
        }
        if (message.has("saved")) {
            return new Saved(Path.of(message.path("saved").asText()));
        }
        return message.has("step")
                ? Json.COMPACT.convertValue(message, Logged.class)
                : new Returned(message.path("packages").asText());
    }

    /** Sends it SIGTERM, after which it ends at its next {@code run.save}. */
    public void askToStop() {
        process.terminate();
    }

    @Override
    public void close() {
        process.close();
    }
}
