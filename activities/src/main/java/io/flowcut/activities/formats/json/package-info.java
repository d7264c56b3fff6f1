/**
 * Streams JSON annotation files that may be larger than memory. Errors name the file and the place in it.
 */
package io.flowcut.activities.formats.json;
