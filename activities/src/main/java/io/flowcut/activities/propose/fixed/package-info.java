/**
 * The proposer for fixed cameras: background subtraction that keeps resting objects, and divides those that touch. {@link
 * io.flowcut.activities.propose.fixed.FixedCamera} says where it is the better way.
 */
package io.flowcut.activities.propose.fixed;
