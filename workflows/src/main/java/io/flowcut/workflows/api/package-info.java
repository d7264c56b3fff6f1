/**
 * The public workflows, requests and results that other applications use. They are plain JSON and stay compatible
 * across releases.
 */
package io.flowcut.workflows.api;
