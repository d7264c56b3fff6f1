/**
 * The ways to find objects. Each proposer is a folder below this one, and a line in {@link io.flowcut.activities.propose.Proposers}.
 */
package io.flowcut.activities.propose;
