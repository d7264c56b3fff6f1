package io.flowcut.activities.models.store.install;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.python.PythonModels;
import io.flowcut.activities.models.python.PythonTrainer;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.commons.lang3.StringUtils;

/** Brings the trainer that the user of a command has named into the model cache. Steps find it there by its digest, and so does every later use of its models. */
public record TrainerAdder(PythonModels models, FileSystem files) {

    private static final int DIGEST_DIGITS = 12;
    private static final int LONGEST_STEM = 60;

    /**
     * Returns the trainer's digest. A cache that has it already is not written to.
     *
     * @param expected the digest that it must have before any of its code runs; or empty
     * @throws FlowCutException that names the file, the line and the cause
     */
    public String add(Path source, String expected) {
        try (WorkFolder work = new WorkFolder()) {
            PythonFiles.Gathered gathered = new PythonFiles(files, work.path()).ofTrainer(Location.of(source));
            PythonSource code = new PythonSource(work.path());
            String digest = code.digest();
            if (!expected.isEmpty() && !expected.equals(digest)) {
                throw FlowCutException.missingModel(
                        source, "SHA-256 is " + digest + ", but trainer.sha256 is " + expected);
            }
            if (models.added(digest).isEmpty()) {
                check(gathered, PythonSource.at(source).orElse(code));
                String stem = StringUtils.left(gathered.name(), LONGEST_STEM).replaceAll("[^A-Za-z0-9._-]", "_");
                String name = "trainer-" + stem + "-" + digest.substring(0, DIGEST_DIGITS);
                install(code, ModelCard.ofTrainer(name, gathered.origin(), digest));
            }
            return digest;
        } catch (IOException e) {
            throw FlowCutException.storage(source, "cannot be added to the model cache: " + e.getMessage(), e);
        }
    }

    private void check(PythonFiles.Gathered gathered, PythonSource code) {
        try {
            PythonTrainer.describe(models.python(), code);
        } catch (FlowCutException e) {
            // The line in an adapter's temporary copy means nothing to the user.
            String message = String.valueOf(e.getMessage());
            String shown = gathered.adapter().isEmpty()
                    ? message
                    : gathered.origin().source() + ": " + StringUtils.substringAfter(message, ": ");
            throw gathered.withRemedy(new FlowCutException(e.type(), shown, e), models.python());
        }
    }

    private void install(PythonSource code, ModelCard card) {
        CacheFolders folders = new CacheFolders(models.cache());
        Path draft = folders.work();
        try {
            code.files().forEach((name, file) -> files.copy(Location.of(file), Location.of(draft.resolve(name))));
            files.write(Location.of(draft.resolve(ModelFolder.CARD)), out -> out.write(card.json()));
            folders.install(draft, card.name(), card.sha256().orElseThrow(), /* replace= */ false);
        } finally {
            WorkFolder.remove(draft);
        }
    }
}
