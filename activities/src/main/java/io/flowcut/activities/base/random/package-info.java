/**
 * Seeded random numbers. The same seed gives the same numbers on every machine, so that results can be reproduced.
 */
package io.flowcut.activities.base.random;
