package io.flowcut.workflows;

import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.dataset.DatasetRequest;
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

/** Ids of workflows, derived from what they are asked to do, so that submitting twice is one job. */
public final class WorkflowIds {
    private static final int LONGEST_NAME = 100;
    private static final int DIGEST_DIGITS = 16;

    private WorkflowIds() {}

    /**
     * Id of a dataset's workflow: {@code flowcut-NAME-DIGEST}. The digest is over the name, the content of the manifest
     * (not the place where it lies), the output and the configuration.
     */
    public static String dataset(DatasetRequest request) {
        StringBuilder content = new StringBuilder();
        add(content, "manifest", request.manifest().sha256());
        add(content, "videos", request.videos());
        add(content, "output", request.output());
        addRecord(content, "config", request.config());
        return id("flowcut-", request.name(), content);
    }

    /**
     * Id of the workflow that puts a training dataset together: {@code flowcut-assembly-NAME-DIGEST}. The digest is over
     * the name, the label outputs, the output and the configuration.
     */
    public static String assembly(AssemblyRequest request) {
        StringBuilder content = new StringBuilder();
        request.labels().forEach(labels -> add(content, "labels", labels));
        add(content, "output", request.output());
        addRecord(content, "config", request.config());
        return id("flowcut-assembly-", request.name(), content);
    }

    /**
     * Id of the workflow that trains a model: {@code flowcut-training-NAME-DIGEST}. The digest is over the name, the
     * dataset, the output and the configuration.
     */
    public static String training(TrainingRequest request) {
        StringBuilder content = new StringBuilder();
        add(content, "dataset", request.dataset());
        add(content, "output", request.output());
        addRecord(content, "config", request.config());
        return id("flowcut-training-", request.name(), content);
    }

    /**
     * Id of a self-training: {@code flowcut-self-training-NAME-DIGEST}. The digest is over the name, the inputs as they are named, the output,
     * and the settings that differ from the defaults.
     */
    public static String selfTraining(String name, List<String> inputs, String output, Map<String, Object> settings) {
        StringBuilder content = new StringBuilder();
        inputs.forEach(input -> add(content, "input", input));
        add(content, "output", output);
        new TreeMap<>(settings).forEach((key, value) -> add(content, key, value));
        return id("flowcut-self-training-", name, content);
    }

    private static String id(String prefix, String name, StringBuilder content) {
        StringBuilder named = new StringBuilder();
        add(named, "name", name);
        String digest = sha256(named.append(content).toString());
        String safe = name.replaceAll("[^A-Za-z0-9._-]", "-");
        return prefix + safe.substring(0, Math.min(LONGEST_NAME, safe.length())) + "-"
                + digest.substring(0, DIGEST_DIGITS);
    }

    public static String video(String datasetWorkflowId, String videoId) {
        return datasetWorkflowId + "/" + videoId;
    }

    private static void addRecord(StringBuilder content, String key, Record values) {
        for (RecordComponent component : values.getClass().getRecordComponents()) {
            Object value = AddedFields.value(component, values);
            if (AddedFields.leftOut(component, value)) {
                continue;
            }
            String name = key + "." + component.getName();
            if (value instanceof Record nested) {
                addRecord(content, name, nested);
            } else {
                add(content, name, value);
            }
        }
    }

    /** The length in front keeps two fields apart whatever they hold. */
    private static void add(StringBuilder content, String key, Object value) {
        String text = String.valueOf(value);
        content.append(key + "=" + text.length() + ":" + text + "\n");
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
