/** DINO, whose keys are the features of the paper's cuts. */
package io.flowcut.activities.models.dino;
