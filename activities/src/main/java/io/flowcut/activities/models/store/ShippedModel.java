package io.flowcut.activities.models.store;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.ModelUse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** A model folder inside the program: an ONNX graph and its card, as {@code tools/models/export_shipped.py} writes them. */
public final class ShippedModel {
    public static final ShippedModel OBJECTNESS = new ShippedModel("objectness");
    public static final ShippedModel FUSION = new ShippedModel("fusion");
    public static final ShippedModel INSTANCES = new ShippedModel("instances");

    /** The default network up to FlowCut 0.8. The {@code tiny} models of those releases refer to it, and nothing else runs it. */
    public static final ShippedModel DAVIS_OBJECTNESS = new ShippedModel("davis/objectness");

    /** Those of the default method. */
    public static final List<ShippedModel> ALL = List.of(OBJECTNESS, FUSION, INSTANCES);

    private final String folder;
    private final ModelCard card;

    private ShippedModel(String name) {
        folder = "/model/" + name + "/";
        card = ModelCard.read(read(ModelFolder.CARD), folder + ModelFolder.CARD);
    }

    public ModelCard card() {
        return card;
    }

    /** What it learned from and under which terms, for the description of a model that is built on it. */
    public String provenance() {
        return card.name() + ": " + card.origin().source() + ".";
    }

    /** Its description as a model. The path names it in messages, and is not on a disk. */
    public ModelFolder folder() {
        return new ModelFolder(Path.of(card.name()), card, ModelFolder.Engine.ONNX_RUNTIME);
    }

    /** What a result that it is used for must say of it. The graph is not read for that. */
    public ModelUse use() {
        return folder().use();
    }

    /** @throws FlowCutException of type MissingModel when the card has another digest, on which the keys of results rest */
    public byte[] read() {
        byte[] graph = read(card.file());
        if (!Sha256.of(graph).equals(use().sha256())) {
            throw missingModel(folder + card.file(), "its card has another SHA-256; export it again");
        }
        return graph;
    }

    /** Copies another file of its folder into one on the disk, and returns the copy. */
    public Path extract(String file, Path into) {
        return write(into.resolve(file), read(file));
    }

    public void copyGraph(Path to) {
        write(to, read());
    }

    private static Path write(Path file, byte[] content) {
        try {
            return Files.write(file, content);
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be written", e);
        }
    }

    private byte[] read(String file) {
        try (InputStream in = Objects.requireNonNull(ShippedModel.class.getResourceAsStream(folder + file), file)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
