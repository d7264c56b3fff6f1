package io.flowcut.workflows;

import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.select.OpenedSelection;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.upgrade.AddedFields;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Ids of workflows, {@code flowcut-KIND-NAME-DIGEST}. The digest is over what they are asked to do, so that submitting twice is one job. */
public final class WorkflowIds {
    private static final int LONGEST_NAME = 100;
    private static final int DIGEST_DIGITS = 16;

    private final String name;
    private final StringBuilder content = new StringBuilder();

    private WorkflowIds(String name) {
        this.name = name;
        add("name", name);
    }

    /** Of a labelling, which names no kind. The content of the manifest counts, not the place where it lies. */
    public static String dataset(DatasetRequest request) {
        return new WorkflowIds(request.name())
                .add("manifest", request.manifest().sha256())
                .add("videos", request.videos())
                .add("output", request.output())
                .addRecord("config", request.config())
                .id("flowcut-");
    }

    /** The content of the manifest counts, and it holds the settings. */
    public static String selection(OpenedSelection opened) {
        OpenedSelection.Choice asked = opened.choice().orElseThrow();
        WorkflowIds ids = new WorkflowIds(opened.name());
        asked.model().ifPresent(model -> ids.addRecord("model", model));
        return ids.add("manifest", opened.manifest().sha256())
                .add("output", opened.output())
                .add("clips", asked.clips())
                .add("seconds", asked.seconds())
                .add("unlike", asked.unlike().orElse(""))
                .id("flowcut-selection-");
    }

    public static String assembly(AssemblyRequest request) {
        WorkflowIds asked = new WorkflowIds(request.name());
        request.labels().forEach(labels -> asked.add("labels", labels));
        return asked.add("output", request.output())
                .addRecord("config", request.config())
                .id("flowcut-assembly-");
    }

    public static String training(TrainingRequest request) {
        return new WorkflowIds(request.name())
                .add("dataset", request.dataset())
                .add("output", request.output())
                .addRecord("config", request.config())
                .id("flowcut-training-");
    }

    /** The inputs count as they are named, and of the settings those that differ from the defaults. */
    public static String selfTraining(String name, List<String> inputs, String output, Map<String, Object> settings) {
        WorkflowIds asked = new WorkflowIds(name);
        inputs.forEach(input -> asked.add("input", input));
        asked.add("output", output);
        new TreeMap<>(settings).forEach(asked::add);
        return asked.id("flowcut-self-training-");
    }

    private String id(String prefix) {
        String safe = name.replaceAll("[^A-Za-z0-9._-]", "-");
        String digest = sha256(content.toString()).substring(0, DIGEST_DIGITS);
        return prefix + safe.substring(0, Math.min(LONGEST_NAME, safe.length())) + "-" + digest;
    }

    public static String video(String datasetWorkflowId, String videoId) {
        return datasetWorkflowId + "/" + videoId;
    }

    private WorkflowIds addRecord(String key, Record values) {
        for (RecordComponent component : values.getClass().getRecordComponents()) {
            Object value = AddedFields.value(component, values);
            if (AddedFields.leftOut(component, value)) {
                continue;
            }
            String field = key + "." + component.getName();
            if (value instanceof Record nested) {
                addRecord(field, nested);
            } else {
                add(field, value);
            }
        }
        return this;
    }

    /** The length in front keeps two fields apart whatever they hold. */
    private WorkflowIds add(String key, Object value) {
        String text = String.valueOf(value);
        content.append(key + "=" + text.length() + ":" + text + "\n");
        return this;
    }

    private static String sha256(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
