package io.flowcut.activities.base.step;

import io.flowcut.workflows.video.FrameRange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Records of steps without a store. */
public final class StepRecords {
    private StepRecords() {}

    /** What a step makes of a chunk; closes it. */
    public static <I> List<byte[]> of(FrameStep<I> step, FrameRange chunk) {
        try (step) {
            List<byte[]> records = new ArrayList<>();
            for (int frame = chunk.first(); frame < chunk.end(); ) {
                List<I> inputs = new ArrayList<>();
                for (int end = Math.min(chunk.end(), frame + step.batch()); frame < end; frame++) {
                    inputs.add(step.read(frame));
                }
                records.addAll(step.compute(inputs));
            }
            return records;
        }
    }

    /** The bytes of a file of records. */
    public static byte[] file(List<byte[]> records) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (byte[] record : records) {
            try {
                Records.append(out, record);
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }
        return out.toByteArray();
    }

    /** Records to be read. */
    public static Records open(List<byte[]> records) {
        return new Records("records", new ByteArrayInputStream(file(records)), () -> {});
    }
}
