/**
 * The proposer that adds the instances which motion misses or merges in crowds.
 */
package io.flowcut.activities.propose.crowd;
