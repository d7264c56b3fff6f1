/**
 * The one way to load and run a network: DJL, with ONNX Runtime and PyTorch as its engines. {@link
 * io.flowcut.activities.models.runtime.ModelRuntime} chooses the device, shares networks between activities and
 * classifies an engine's failures. It knows no architecture; callers pass a loader.
 */
package io.flowcut.activities.models.runtime;
