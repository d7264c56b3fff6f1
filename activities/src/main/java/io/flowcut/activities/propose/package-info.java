/**
 * The ways to find objects. Each proposer is a folder below this one.
 */
package io.flowcut.activities.propose;
