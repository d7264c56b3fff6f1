/** The steps of a selection, and the window that spreads the scan of its videos over the workers. */
package io.flowcut.workflows.select;
