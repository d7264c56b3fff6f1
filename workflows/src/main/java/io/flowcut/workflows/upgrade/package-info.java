/**
 * What lets a job of the last release finish after an upgrade, and keeps the workers of two releases from damaging it meanwhile. A worker hands back
 * a step that is not for it, and {@link io.flowcut.workflows.upgrade.RefusedSteps} offers the step again.
 *
 * <p>The rules for fields are annotations of the types, so they hold with an application's own data converter and in the store as well.
 */
package io.flowcut.workflows.upgrade;
