/**
 * A client of the Hugging Face hub. It shares the cache layout and the environment variables of the official client,
 * and resumes downloads.
 */
package io.flowcut.activities.models.hub;
