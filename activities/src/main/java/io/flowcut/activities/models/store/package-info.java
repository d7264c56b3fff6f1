/**
 * Models at rest: cards, model folders, the model cache of a machine and the models that ship with the program. Nothing
 * here runs a network.
 */
package io.flowcut.activities.models.store;
