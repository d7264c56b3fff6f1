/** Which job may write to an output folder, and whose labels lie there. How these labels change is the subject of the package {@code output}. */
package io.flowcut.worker.jobs.ownership;
