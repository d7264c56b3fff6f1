/**
 * The settings that decide what is computed, with their defaults and limits. They travel in requests, so that every
 * worker computes the same.
 */
package io.flowcut.workflows.config;
