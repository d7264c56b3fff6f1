/**
 * The activities by which the public workflows read their plain JSON requests, and publish and track their results. They use the same openers as
 * commands.
 */
package io.flowcut.worker.request;
