/**
 * The workflow that assembles a training dataset from labelling outputs. Its activities, request and result are
 * declared here.
 */
package io.flowcut.workflows.assembly;
