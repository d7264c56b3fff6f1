/**
 * FlowCut as a plugin of the Temporal SDK. It lets another application run FlowCut's workflows and activities in its
 * own workers.
 */
package io.flowcut.worker.plugin;
