package io.flowcut.workflows;

import io.temporal.workflow.ContinueAsNewOptions;
import io.temporal.workflow.Workflow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What a job remembers beside its request. */
public final class Memos {
    /** A digest of the state that the job's input files had when it was submitted. */
    public static final String INPUTS = "inputs";

    /** A digest of the state of the models that its settings name by their places. */
    public static final String MODELS = "models";

    /** A digest of the state of the inputs of a self-training. */
    public static final String SOURCES = "sources";

    /** How often a job has begun again, because stored objects were lost. */
    static final String RESTARTS = "restarts";

    /** Why a workflow waits for another worker, such as a newer one; empty or missing while it does not. */
    public static final String WAITING = "waiting";

    private Memos() {}

    /** Continues this workflow as new, and hands on what holds for the whole job; the service drops all memos otherwise. */
    public static void continueAsNew(Object... arguments) {
        continueWith(Map.of(), arguments);
    }

    static void continueWith(Map<String, String> changed, Object... arguments) {
        ContinueAsNewOptions.Builder options = ContinueAsNewOptions.newBuilder();
        Map<String, Object> memos = new TreeMap<>();
        for (String name : List.of(INPUTS, MODELS, SOURCES, RESTARTS)) {
            Optional.ofNullable(Workflow.getMemo(name, String.class)).ifPresent(state -> memos.put(name, state));
        }
        memos.putAll(changed);
        Workflow.continueAsNew((memos.isEmpty() ? options : options.setMemo(memos)).build(), arguments);
    }
}
