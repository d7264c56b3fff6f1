/**
 * Adds models to the cache, from a folder, a file, S3 or the Hugging Face hub. Each model first has to pass a trial
 * through the step that will use it, which is why this package stands above those steps and apart from the store.
 */
package io.flowcut.activities.models.store.install;
