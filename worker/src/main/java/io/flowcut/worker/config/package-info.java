/**
 * Loads and checks the settings, from defaults, presets, a YAML file, the environment and {@code --set}. The sections
 * here concern one process; those that change results are in the workflows module.
 */
package io.flowcut.worker.config;
