package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.WorkFolder;
import java.nio.file.Path;

/** A CSV file that may be too large for memory. Its folder is removed once it is sent. */
record Download(WorkFolder folder, Path file) {}
