/** The packed layout of an output folder: three Parquet tables in parts, and a manifest that names the parts. */
package io.flowcut.activities.output.packed;
