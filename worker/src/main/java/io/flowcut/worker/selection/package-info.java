/** What is made of the scans of videos: the output of a selection, and the sample of a self-training. */
package io.flowcut.worker.selection;
