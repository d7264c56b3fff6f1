/** Changes published labels without a job or a review: imports corrections, removes videos, and writes the corrections that a review has left behind. */
package io.flowcut.worker.edits;
