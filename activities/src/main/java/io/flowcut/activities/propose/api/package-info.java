/**
 * What a proposer declares, and what all proposers share. It knows none of them.
 */
package io.flowcut.activities.propose.api;
