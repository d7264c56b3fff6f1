package io.flowcut.activities.training.experiments;

import io.flowcut.workflows.Markdown;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The Temporal workflow that an MLflow run tells of. */
public record TrackedWorkflow(String namespace, String id, String runId) {

    public static final String ID_TAG = "flowcut.workflowId";

    /** The tags that name it, and a run's description with a link to it where TEMPORAL_UI_URL names Temporal's web interface. */
    public Map<String, String> tags(String description, Map<String, String> environment) {
        Map<String, String> tags = new LinkedHashMap<>();
        tags.put(ID_TAG, id);
        tags.put("flowcut.workflowRunId", runId);
        tags.put("flowcut.namespace", namespace);
        Optional<String> page = Optional.ofNullable(environment.get("TEMPORAL_UI_URL"))
                .map(base -> "%s/namespaces/%s/workflows/%s/%s/history"
                        .formatted(base.replaceAll("/+$", ""), escaped(namespace), escaped(id), runId));
        page.ifPresent(url -> tags.put("flowcut.workflowUrl", url));
        String name = Markdown.longCode(id);
        String link = page.map(url -> "[" + name + "](" + url + ")").orElse(name);
        tags.put(
                OutputOutbox.DESCRIPTION_TAG,
                "%s\n\nTemporal workflow %s, namespace %s.".formatted(description, link, Markdown.longCode(namespace)));
        return tags;
    }

    private static String escaped(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
