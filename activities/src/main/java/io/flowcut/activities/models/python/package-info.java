/** Detectors in Python, each of which runs in a process of its own. The Python files lie in the resources, in {@code python}. */
package io.flowcut.activities.models.python;
