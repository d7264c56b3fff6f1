/**
 * Separates the foreground of a shot from its background, without telling objects apart. Motion and objectness are
 * propagated over a graph of the shot, a background model sharpens the boundaries, and the fusion network decides each
 * pixel. The default proposer is built on it, and normalised cuts ask it what moves.
 */
package io.flowcut.activities.propose.foreground;
