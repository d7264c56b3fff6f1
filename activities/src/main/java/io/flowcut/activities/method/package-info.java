/**
 * What each way to find objects says of itself, and what follows from that for some labels. Doubts, cards and reports ask
 * {@link io.flowcut.activities.method.ProposerTraits} and {@link io.flowcut.activities.method.Provenance}, and know no proposer by name.
 */
package io.flowcut.activities.method;
