/** Finds the videos, prompts and classes that a request names, puts them into the store, and tells whether they have changed. */
package io.flowcut.worker.jobs.inputs;
