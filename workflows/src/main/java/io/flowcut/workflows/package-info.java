/**
 * What all workflows share: ids, task queues, artifact references, status and progress. This module is deterministic
 * and depends on the Temporal SDK alone.
 */
package io.flowcut.workflows;
