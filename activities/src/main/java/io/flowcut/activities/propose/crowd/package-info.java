/**
 * The proposer that adds the instances which motion misses or merges, where objects are small or many.
 */
package io.flowcut.activities.propose.crowd;
