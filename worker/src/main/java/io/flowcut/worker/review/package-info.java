/**
 * The server of {@code flowcut review --serve}: one page on which a person accepts, deletes, names and fixes the tracks of an output folder.
 * Edits are stored at once as the corrections that an import from CVAT stores, and reach the labels in the background.
 */
package io.flowcut.worker.review;
