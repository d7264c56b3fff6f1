/**
 * What all steps stand on: storage, the running of steps, native libraries and seeded random numbers.
 */
package io.flowcut.activities.base;
