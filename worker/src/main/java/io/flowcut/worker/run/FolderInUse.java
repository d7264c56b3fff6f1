package io.flowcut.worker.run;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;

/** Another run of this machine is at work in an output folder. */
public final class FolderInUse extends FlowCutException {
    FolderInUse(String out) {
        super(ErrorType.STORAGE, out + ": another run is at work in this folder");
    }
}
