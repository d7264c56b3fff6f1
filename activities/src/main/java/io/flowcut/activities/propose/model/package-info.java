/**
 * The step that runs a model that FlowCut trained. It finds the model's files, and stores the objects of each frame.
 */
package io.flowcut.activities.propose.model;
