package io.flowcut.activities.training.experiments;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class OutputOutboxTest {
    @Test
    @SuppressWarnings("unchecked")
    void aLocalCopyThatVanishedIsAStorageErrorSoThatItIsRetried() {
        Location output = Location.of("s3://bucket/labels");
        Location events = output.resolve(OutputNames.TRACKING).resolve("run.jsonl");
        // It lists one file, and no copy of that arrives.
        FileSystem files = (FileSystem) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {FileSystem.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("list")) {
                        ((Consumer<FileSystem.Entry>) arguments[1])
                                .accept(new FileSystem.Entry(events, false, 1, Instant.EPOCH, ""));
                    }
                    return null;
                });

        assertThatThrownBy(() -> new OutputOutbox(files, output))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining("run.jsonl: cannot be read")
                .extracting(failure -> ((FlowCutException) failure).type())
                .isEqualTo(ErrorType.STORAGE);
    }
}
