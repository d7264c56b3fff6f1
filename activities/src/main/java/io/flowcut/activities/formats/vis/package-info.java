/**
 * Reads annotation files in the YouTube-VIS format. Evaluation, export and assembly share this reader.
 */
package io.flowcut.activities.formats.vis;
