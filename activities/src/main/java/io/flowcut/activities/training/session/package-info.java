/**
 * One training in memory, on DJL's PyTorch engine. It holds the network, the AdamW optimiser and the loss scale for
 * mixed precision.
 */
package io.flowcut.activities.training.session;
